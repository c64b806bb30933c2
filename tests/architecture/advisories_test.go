package architecture

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// scripts/govulncheck.sh accepts two advisories only because of this.
func TestEchosRealIPAndMiddlewareAreNotUsed(t *testing.T) {
	for name, p := range ownPackages(t) {
		if slices.Contains(p.Imports, "github.com/labstack/echo/v4/middleware") {
			t.Errorf("%s imports Echo's middleware", name)
		}

		for _, file := range p.GoFiles {
			text, err := os.ReadFile(filepath.Join("../..", name, file))
			if err != nil {
				t.Fatal(err)
			}
			if bytes.Contains(text, []byte(".RealIP(")) || bytes.Contains(text, []byte("echo.ExtractIP")) {
				t.Errorf("%s/%s takes the address of a client from Echo", name, file)
			}
		}
	}
}
