package doctor

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestALostQuorumIsOneFinding(t *testing.T) {
	kill := func(s []Sighting) {
		s[1] = Sighting{URL: s[1].URL, Err: "refused"}
		s[2] = Sighting{URL: s[2].URL, Err: "refused"}
	}
	for name, tc := range map[string]struct {
		change func([]Sighting)
		checks string
	}{
		"gossip has not missed them yet": {kill, "quorum"},
		"only gossip gets through": {func(s []Sighting) {
			for i := range s {
				s[i].Ready.Checks = []v1.Check{{Name: peersCheck, Detail: "at n1:18182: refused; at n2:18182: refused; at n3:18182: refused"}}
			}
		}, "quorum"},
		"a certificate has expired": {func(s []Sighting) {
			kill(s)
			s[0].CertificateEnds = diagnosed
		}, "quorum certificate"},
		"an election is under way": {func([]Sighting) {}, ""},
	} {
		seen := healthy()
		for i, s := range seen {
			s.Health.Leader = ""
			s.Cluster.Leader = ""
			s.Cluster.Members[i].Reachable = new(true)
		}
		tc.change(seen)

		d := diagnose(seen, nil, diagnosed)
		var checks []string
		for _, f := range d {
			checks = append(checks, f.Check)
		}
		lost := strings.Contains(d[0].Detail, "1 of 3 voters answer, 2 must; the cluster waits for n2, n3")
		if lost != (tc.checks != "") || lost && strings.Join(checks, " ") != tc.checks || d.Worst() != Fail {
			t.Errorf("%s: %+v", name, d)
		}
	}
}
