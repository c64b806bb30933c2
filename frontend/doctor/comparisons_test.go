package doctor

import (
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// findings are those of one check.
func findings(seen []Sighting, check string) Diagnosis {
	return slices.DeleteFunc(diagnose(seen, nil, diagnosed), func(f Finding) bool { return f.Check != check })
}

func TestACheckWithoutDataIsUnknown(t *testing.T) {
	for name, tc := range map[string]struct {
		change     func(s []Sighting, n2 *v1.Member)
		check, why string
	}{
		"reports have stopped":     {func(_ []Sighting, m *v1.Member) { m.ReportsMissing = true }, "digest", "n1 has no recent report"},
		"a follower misses them":   {func(s []Sighting, _ *v1.Member) { s[2].Cluster.Members[0].ReportsMissing = true }, "digest", "n3 has no recent report"},
		"it has never reported":    {func(_ []Sighting, m *v1.Member) { m.AppliedIndex, m.DigestUnknown = 0, true }, "digest", "no recent report"},
		"only Raft reaches it":     {func(_ []Sighting, m *v1.Member) { m.State, m.Reachable = "dead", new(true) }, "digest", "no recent report"},
		"it is far behind":         {func(_ []Sighting, m *v1.Member) { m.DigestUnknown, m.Recovering = true, true }, "digest", "too far"},
		"no version":               {func(_ []Sighting, m *v1.Member) { m.Version = "" }, "versions", "not heard"},
		"no format":                {func(s []Sighting, _ *v1.Member) { s[0].Cluster.CommandFormat = &v1.CommandFormat{Current: 7} }, "format", "not every member"},
		"no size":                  {func(s []Sighting, _ *v1.Member) { delete(s[0].Metrics, "stemedb_disk_size_bytes") }, "space", "its size"},
		"every request is refused": {func(s []Sighting, _ *v1.Member) { s[0].openUnknown = "status 503" }, "authentication", "503"},
	} {
		seen := healthy()
		tc.change(seen, &seen[0].Cluster.Members[1])

		got := findings(seen, tc.check)
		if f := got[0]; !f.Unknown || f.Verdict != Warn || f.Fix == "" || !strings.Contains(f.Detail, tc.why) {
			t.Errorf("%s: %+v", name, got)
		}
		if tc.check == "digest" && len(got) != 1 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestBlockedUDPIsOnlyAWarning(t *testing.T) {
	seen := healthy()
	seen[2].Cluster.Members[1].UDPBlocked = true
	if f := findings(seen, "ports")[0]; f.Verdict != Warn || f.About != "n2" || !strings.Contains(f.Detail, "UDP packets do not reach n3") {
		t.Errorf("%+v", f)
	}
}
