package shell

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/clustertest"
)

func TestWarningsAboutAFolderArePassedOn(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "Thumbs.db"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var warnings strings.Builder
	node := &privateNode{program: clustertest.Binary(t, "stemedb"), dataDir: dir, warnings: &warnings}
	if _, err := node.current(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := node.leave(t.Context()); err != nil || !strings.Contains(warnings.String(), "Thumbs.db") {
		t.Errorf("%v; the warnings are %q", err, &warnings)
	}
}

func TestAClientOfAFolderTakesWhicheverDatabaseIsThere(t *testing.T) {
	node := &privateNode{program: clustertest.Binary(t, "stemedb"), dataDir: t.TempDir(), warnings: io.Discard}
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://folder.invalid/v1/health", nil)
	request.Header.Set(v1.HeaderDatabase, "an earlier one")

	answer, err := node.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	answer.Body.Close()

	if err := node.leave(t.Context()); err != nil || answer.StatusCode != http.StatusOK {
		t.Errorf("%v; the answer is %s", err, answer.Status)
	}
}
