package read

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestADiffSaysWhichCountsAreCutShort(t *testing.T) {
	var out strings.Builder
	printDiff(&out, &v1.DiffResponse{Subject: "Pump", Questions: []v1.QuestionDiff{
		{Subject: "Pump", Predicate: "manual", Truncated: true},
		{Subject: "Pump", Predicate: "state"},
	}}, false)
	if got := out.String(); !strings.Contains(got, "Pump manual are lower bounds") || strings.Contains(got, "Pump state are") {
		t.Errorf("the table is\n%s", got)
	}
}

func TestADiffReadsPastPagesWithoutChanges(t *testing.T) {
	pump, valve := v1.QuestionDiff{Subject: "Pump"}, v1.QuestionDiff{Subject: "Valve"}
	pages := map[string]*v1.DiffResponse{
		"":  {NextCursor: "a"},
		"a": {NextCursor: "b", Questions: []v1.QuestionDiff{pump}, Truncated: true},
		"b": {NextCursor: "c", Questions: []v1.QuestionDiff{pump}},
		"c": {NextCursor: "d", Questions: []v1.QuestionDiff{valve}},
	}
	got, err := changedAnswers(client.Query{Limit: 2}, func(q client.Query) (*v1.DiffResponse, error) { return pages[q.Cursor], nil })
	if err != nil || len(got.Questions) != 2 || got.Questions[1].Subject != "Valve" || got.NextCursor != "d" || !got.Truncated {
		t.Errorf("got %+v, %v", got, err)
	}
}
