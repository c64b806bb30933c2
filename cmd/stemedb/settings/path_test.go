package settings

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestPathsMeantForAShellAreRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	dataDir := All()[slices.IndexFunc(All(), func(s Setting) bool { return s.Name == "data-dir" })]
	for path, want := range map[string]string{
		"~/db": "home folder", "$HOME/db": "variables", `"db"`: "quotes", "'db'": "quotes", "db\r": "carriage return", "db ": "space",
	} {
		if _, err := Build([]Effective{{Setting: dataDir, Value: path}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error about %s", path, err, want)
		}
		if err := os.MkdirAll(path, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := checkPath(path); err != nil {
			t.Errorf("%q exists, but: %v", path, err)
		}
	}
}
