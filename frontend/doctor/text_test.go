package doctor

import (
	"os"
	"testing"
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
