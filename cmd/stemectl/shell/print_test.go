package shell

import (
	"strings"
	"testing"
)

func TestACellStaysText(t *testing.T) {
	var out strings.Builder
	Row(&out, "é\x1b[2J\u202e", "a\tb\nc")
	if want := `é\x1b[2J\u202e` + "\t" + `a\tb\nc` + "\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
