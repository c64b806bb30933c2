package archive

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestAnErasureIsToldInSentences(t *testing.T) {
	var out strings.Builder
	new(eraseFlags).say(&out, &v1.EraseResponse{
		Claims: 3, Entries: map[string]int{"act": 2, "alias": 2, "import_step": 1, "settlement": 1},
		Subjects: []string{"Jane", "J. Doe"}, Affected: []string{"a", "b", "c", "d", "e"}, Kept: []string{"Janet"},
	})
	want := `Erased 3 claims, 2 aliases, 1 import step record, 1 decision and details of 2 audit entries.
That includes everything on "Jane" and "J. Doe".
It includes some claims on:
  a
  b
  c
  d
  e
Similar names are NOT erased: "Janet".
If one of these names means the same person, add it with --subject.
`
	if out.String() != want {
		t.Errorf("got\n%s\nwant\n%s", out.String(), want)
	}
}

func TestAnErasureOfExpiredClaimsSaysThatItCannotListThem(t *testing.T) {
	for _, until := range []uint64{0, 1000} {
		var said, printed strings.Builder
		answer := &v1.EraseResponse{ID: "e", ExpiredUntil: until}
		new(eraseFlags).say(&said, answer)
		new(eraseFlags).print(&printed, answer)

		for _, out := range []string{said.String(), printed.String()} {
			if strings.Contains(out, " list") != (until > 0) {
				t.Errorf("with expired_until %d: %s", until, out)
			}
		}
	}
}
