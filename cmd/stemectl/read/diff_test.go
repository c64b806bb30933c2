package read

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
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
	got, err := changedAnswers(client.Query{Limit: 2}, false, func(q client.Query) (*v1.DiffResponse, error) { return pages[q.Cursor], nil })
	if err != nil || len(got.Questions) != 2 || got.Questions[1].Subject != "Valve" || got.NextCursor != "d" || !got.Truncated {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestAFileOfChangesHasThemAllOrFails(t *testing.T) {
	write := func(last v1.DiffResponse) (string, error) {
		first := v1.DiffResponse{NextCursor: "a"}
		for i := range v1.MaxLimit {
			first.Questions = append(first.Questions, v1.QuestionDiff{Subject: fmt.Sprint(i), Cell: new(v1.CellDiff)})
		}
		var out strings.Builder
		cmd := new(cobra.Command)
		shell.AddStrictFlag(cmd)
		cmd.SetOut(&out)
		cmd.SetErr(io.Discard)
		pages := map[string]*v1.DiffResponse{"": &first, "a": &last}
		err := writeDiff(cmd, nil, Output{Format: "csv", ExactCSV: true}, client.Query{}, func(q client.Query) (*v1.DiffResponse, error) { return pages[q.Cursor], nil })
		return out.String(), err
	}
	cell := &v1.CellDiff{Before: &v1.TableCell{Value: 1e7}, After: &v1.TableCell{Value: "+a\tb", Verdict: v1.VerdictTied}}
	got, err := write(v1.DiffResponse{Questions: []v1.QuestionDiff{{Subject: "Pump", Cell: cell}}})
	if err != nil || strings.Count(got, "\n") != v1.MaxLimit+2 || !strings.HasSuffix(got, ",Pump,10000000,+a\tb,tied,,\n") {
		t.Errorf("the file ends with %q, %v", got[len(got)-100:], err)
	}
	if _, err := write(v1.DiffResponse{Truncated: true, Incomplete: true}); err == nil || !strings.Contains(err.Error(), "would lack changes") {
		t.Errorf("a truncated diff gives %v", err)
	}
}
