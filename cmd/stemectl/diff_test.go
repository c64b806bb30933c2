package main

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestADiffSaysWhichCountsAreCutShort(t *testing.T) {
	var out strings.Builder
	printDiff(&out, &v1.DiffResponse{Subject: "Pump", Questions: []v1.QuestionDiff{
		{Subject: "Pump", Predicate: "manual", Truncated: true},
		{Subject: "Pump", Predicate: "state"},
	}})
	if got := out.String(); !strings.Contains(got, "Pump manual are lower bounds") || strings.Contains(got, "Pump state are") {
		t.Errorf("the table is\n%s", got)
	}
}
