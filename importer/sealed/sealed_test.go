package sealed

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyTheSecretOpensAWholeFile(t *testing.T) {
	var got string
	f := File{Path: filepath.Join(t.TempDir(), "new", "note"), Secret: [32]byte{1}}
	if f.Read(&got) {
		t.Error("a missing file is there")
	}
	if err := f.Write("Semaglutide"); err != nil || !f.Read(&got) || got != "Semaglutide" {
		t.Fatalf("%q, %v", got, err)
	}
	raw, _ := os.ReadFile(f.Path)
	if other := (File{Path: f.Path}); other.Read(&got) || bytes.Contains(raw, []byte(got)) {
		t.Error("it can be read without the secret")
	}
	for length := range raw {
		if err := os.WriteFile(f.Path, raw[:length], 0o600); err != nil || f.Read(&got) {
			t.Fatalf("its first %d bytes are taken: %v", length, err)
		}
	}
}
