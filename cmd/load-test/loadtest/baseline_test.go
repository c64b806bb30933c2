package loadtest

import (
	"testing"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// The baseline ends after a number of writes, and not after a time, so a slow machine passes too.
func TestTheBaselineOnARealNode(t *testing.T) {
	server, err := localcluster.Build(t.Context(), "cmd/stemedb")
	if err != nil {
		t.Fatal(err)
	}

	o := tiny(t, server, Baseline)
	o.Nodes = 1
	report, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if len(report.Results) != 1 {
		t.Fatalf("%d results of one scenario", len(report.Results))
	}

	mustBeClean(t, report.Results[0])
	if v := report.Results[0].Verification; v.Acknowledged != uint64(o.Assertions) {
		t.Errorf("of %d claims: %s", o.Assertions, v.text())
	}
}
