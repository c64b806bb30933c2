package archive

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/node/backup"
)

func TestARestoreSaysWhatItHasLeftOut(t *testing.T) {
	var out strings.Builder
	restored{Added: 1, Existing: 5, Diverged: 2, LeftOut: 1, Refused: 3, Refusals: []v1.RestoreRefusal{{Code: "erased", Detail: "it was erased"}}}.say(&out)
	want := `Added 1 record from the backup. The cluster had 3 already.
Records are the claims and all that is stored with them, such as sources and decisions.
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

func TestAnExtraBackupIsMarkedOnlyForPeople(t *testing.T) {
	extra := listed{Metadata: &backup.Metadata{Kind: backup.Full}, Extra: true}
	for forPeople, want := range map[bool]string{true: "full (extra)", false: "full"} {
		if got := extra.kind(forPeople); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
