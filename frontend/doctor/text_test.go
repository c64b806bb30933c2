package doctor

import (
	"os"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestRunbooksExist(t *testing.T) {
	findings := []Finding{{Check: "leader"}, {Check: "digest", Fix: "see docs/runbooks/divergence.md"}}
	for check := range runbookByCheck {
		findings = append(findings, Finding{Check: check})
	}
	for _, f := range findings {
		f.Verdict = Warn
		if _, err := os.Stat("../../docs/runbooks/" + f.Runbook() + ".md"); err != nil {
			t.Errorf("%s: %v", f.Check, err)
		}
	}
}

func TestARunbookFitsItsFinding(t *testing.T) {
	var d Diagnosis
	d.disk(&Sighting{Health: &v1.Health{}, Metrics: map[string]float64{}})
	if got := d[0].Runbook(); got != "" {
		t.Errorf("%q leads to the runbook %s", d[0].Detail, got)
	}

	for leader, want := range map[string]string{"": "no-leader", "n1": "node-down"} {
		s := Sighting{Health: &v1.Health{Leader: leader}}
		if got := (Finding{Verdict: Warn, Fix: s.peersFix()}).Runbook(); got != want {
			t.Errorf("with the leader %q: %s, want %s", leader, got, want)
		}
	}
}
