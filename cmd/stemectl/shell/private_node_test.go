package shell

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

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
