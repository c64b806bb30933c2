package sealed

import (
	"math"
	"os"
	"path/filepath"
	"testing"
)

func TestAWriteReplacesTheFileOrLeavesItAsItWas(t *testing.T) {
	f := File{Path: filepath.Join(t.TempDir(), "new", "note")}
	for _, c := range []struct {
		value, want float64
	}{{1, 1}, {2, 2}, {math.NaN(), 2}} {
		var got float64
		if err := f.Write(c.value); (err == nil) != (c.value == c.want) || !f.Read(&got) || got != c.want {
			t.Errorf("writing %v gives %v, and then the file has %v", c.value, err, got)
		}
	}
	if f.Read(new(string)) {
		t.Error("a number is read as a text")
	}
	if info, err := os.Stat(filepath.Dir(f.Path)); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("its folder is %v (%v)", info, err)
	}
	if err := (&File{Path: filepath.Join(f.Path, "below")}).Write(1); err == nil {
		t.Error("a file is written below another")
	}
}

func TestAFileThatIsNotSealedIsNotThere(t *testing.T) {
	f := File{Path: filepath.Join(t.TempDir(), "note")}
	if err := os.WriteFile(f.Path, []byte(`"plain JSON that is longer than a nonce and a tag"`), 0o600); err != nil || f.Read(new(string)) {
		t.Errorf("it is read, or cannot be written: %v", err)
	}
}
