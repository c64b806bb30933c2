package v1_test

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestSourceName(t *testing.T) {
	source := assertion.Hash{1}
	for _, c := range []struct{ metadata, registered, want string }{
		{`{"title":"Tide table","url":"https://example.org"}`, "Almanac", "Tide table"},
		{`{"source":"Pilot book"}`, "Almanac", "Almanac"},
		{`{"title":7,"source":"Pilot book"}`, "", "Pilot book"},
		{`{"name":"` + strings.Repeat("ä", 301) + `"}`, "", strings.Repeat("ä", 300) + "…"},
		{`[1]`, "", source.Short()},
		{"", "", source.Short()},
	} {
		if got := v1.SourceName(source, []byte(c.metadata), func() string { return c.registered }); got != c.want {
			t.Errorf("%s, registered as %q: got %q, want %q", c.metadata, c.registered, got, c.want)
		}
	}
}
