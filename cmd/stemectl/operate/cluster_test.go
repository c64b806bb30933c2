package operate

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestMemberTableTellsUnknownFromDifferent(t *testing.T) {
	for member, want := range map[v1.Member]string{
		{State: "alive", AppliedIndex: 7, DigestAgrees: true}: "7\t0\tagrees",
		{State: "alive", AppliedIndex: 7}:                     "7\t0\tDIFFERS",
		{State: "alive"}:                                      "–\t–\tunknown",
		{State: "dead", Disk: "ok"}:                           "–\t–\tunknown\t–",
	} {
		var out strings.Builder
		memberTable(&out, &v1.Cluster{Members: []v1.Member{member}})
		if !strings.Contains(out.String(), want) {
			t.Errorf("%+v: want %q in\n%s", member, want, &out)
		}
	}
}
