package archive

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestASizeIsRounded(t *testing.T) {
	for bytes, want := range map[int64]string{1: "1 byte", 1023: "1023 bytes", 1250: "1.2 KiB", 1<<20 - 1: "1.0 MiB", 5000 << 40: "5000.0 TiB"} {
		if got := sizeText(bytes); got != want {
			t.Errorf("%d bytes are %q, want %q", bytes, got, want)
		}
	}
}

func TestARestoreSaysWhatItHasLeftOut(t *testing.T) {
	var out strings.Builder
	restored{Added: 1, Existing: 5, Diverged: 2, LeftOut: 1, Refused: 3, Refusals: []v1.RestoreRefusal{{Code: "erased", Detail: "it was erased"}}}.say(&out)
	want := `Added 1 record from the backup. The cluster had 3 already.
Left out 2 records of decisions and aliases, because the cluster keeps its own.
Left out 1 record of API keys, which --with-keys adds.
The cluster has refused 3 records:
  erased	it was erased
  and 2 more
`
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", out.String(), want)
	}
}
