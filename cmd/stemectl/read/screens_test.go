package read

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestAChangedAnswerSaysWhatHasChanged(t *testing.T) {
	outcome := func(text, verdict, status string, winner float64) v1.Outcome {
		return v1.Outcome{Answer: &v1.Answer{Text: text, Verdict: verdict}, Status: status, Winner: new(assertion.Number(winner))}
	}
	settled := outcome("2", v1.VerdictSettled, "Contested", 2)
	for want, after := range map[string]v1.Outcome{
		"2 (settled) → 2 (challenged)":                    outcome("2", v1.VerdictChallenged, "Contested", 2),
		"still 2 (settled), but all sources now agree":    outcome("2", v1.VerdictSettled, "Unanimous", 2),
		"still 2 (settled), but the sources now favour 3": outcome("2", v1.VerdictSettled, "Contested", 3),
		"2 (settled) → no answer":                         outcome("", v1.VerdictNone, "NoClaims", 0),
	} {
		got := describeResolution(&v1.ResolutionChange{Subject: "hut", Predicate: "beds", Before: &settled, After: after})
		if got != "hut beds: "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheDifferenceOfLongAnswersIsInView(t *testing.T) {
	const start = "The United Kingdom of Great Britain and "
	before, after := contrast(&v1.Answer{Text: start + "Ireland"}, &v1.Answer{Text: start + "Northern Ireland"})
	if before != "…ain and Ireland" || after != "…ain and Northern Ireland" {
		t.Errorf("got %q and %q", before, after)
	}
}

func TestALongTableIsPrintedInPages(t *testing.T) {
	var out strings.Builder
	cmd := &cobra.Command{}
	cmd.SetOut(&out)
	table := &screenTable{screen: new(shell.App).Screen(cmd), predicates: []string{"beds"}, marked: map[string]int{}}
	table.addLabels = func([]*v1.TableRow) {}
	ruled := v1.TableCell{Verdict: v1.VerdictDisputed, Rule: &v1.StandingRule{Prefer: "club"}, Answer: &v1.Answer{Text: "7"}}
	for i := range 2*pageRows + 1 {
		err := table.add(&v1.TableRow{Subject: fmt.Sprint("hut ", i), Cells: map[string]v1.TableCell{"beds": ruled}})
		if err != nil {
			t.Fatal(err)
		}
	}
	got := out.String()
	if len(table.page) != 1 || strings.Count(got, "SUBJECT  beds\n") != 2 || strings.Count(got, "  7\n") != 2*pageRows {
		t.Errorf("%d rows are held, and the table begins with\n%.100s", len(table.page), got)
	}
}

func TestASubjectSaysWhyItsListsMayBeIncomplete(t *testing.T) {
	for expired, want := range map[bool]string{false: "too much to read", true: "has expired"} {
		var out strings.Builder
		cmd := &cobra.Command{}
		cmd.SetOut(&out)
		screen := new(shell.App).Screen(cmd)
		entityTable(screen, &v1.DescribeResponse{Subject: "hut", Truncated: true, Expired: expired})

		err := screen.Flush()
		if err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("got %q, %v", out.String(), err)
		}
	}
}
