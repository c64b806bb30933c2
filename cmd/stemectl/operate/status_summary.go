package operate

import (
	"fmt"
	"io"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/importer/table"
)

func (s *status) say(w io.Writer, a *shell.App) {
	if a.DataDir != "" {
		shell.Say(w, "The database is in the folder %s.", a.DataDir)
	} else if s.Cluster != nil {
		shell.Row(w, nodesSentence(s.Cluster))
		if isTroubled(s.Cluster) {
			shell.Say(w, "Something is wrong. To find out what, run: stemectl cluster doctor")
		}
	}
	got := s.Answers
	var held []string
	if s.Cluster != nil {
		held = append(held, claimsText(s.Cluster.AssertionsCount))
	}
	if got != nil && !got.Counting {
		held = append(held, table.Count(got.Counts.Total, "answer")+" on "+table.Count(got.Entities, "subject"))
	}
	if len(held) > 0 {
		shell.Say(w, "The database holds %s.", strings.Join(held, ", and has "))
	}
	if s.hasPausedExpiry() {
		shell.Say(w, "Expiry is paused, so replaced claims are kept. To see how to resume it, run: stemectl cluster expiry show%s", a.Where())
	}
	if got != nil {
		sayDisputes(w, got, a.Where())
	}
}

func sayDisputes(w io.Writer, got *v1.VerdictsResponse, where string) {
	list := "stemectl " + shell.DisputesWith(v1.WaitingVerdicts()...) + where
	switch {
	case got.Counting:
		shell.Say(w, "The answers are being counted. Ask again in a moment.")
		return
	case got.Counts.Open == 0:
		shell.Say(w, "No dispute waits for a decision.")
	case got.Counts.Open == 1:
		shell.Say(w, "1 dispute waits for a decision. To see it, run: %s", list)
	default:
		shell.Say(w, "%d disputes wait for a decision. To list them, run: %s", got.Counts.Open, list)
	}
	if got.Outdated {
		shell.Say(w, "The answers were counted at %s, and may have changed since.", shell.Moment(got.CountedAt))
	}
}

// sayDiagnosis lists only the findings that need attention.
func sayDiagnosis(w io.Writer, d doctor.Diagnosis) {
	problems := slices.DeleteFunc(slices.Clone(d), func(f doctor.Finding) bool { return f.Verdict == doctor.OK })
	if len(problems) == 0 {
		shell.Say(w, "All %d checks have passed.", len(d))
		return
	}
	printFindings(w, problems)
	if len(problems) == len(d) {
		return
	}
	shell.Row(w)
	shell.Say(w, "%d of %s passed. To see them all, add --verbose.", len(d)-len(problems), table.Count(len(d), "check"))
}

func healthSentence(url string, h *v1.Health) string {
	role := "It knows no leader"
	if h.Leader == h.Node {
		role = "It leads"
	} else if h.Leader != "" {
		role = "It follows " + h.Leader
	}
	return fmt.Sprintf("The node %s at %s is %s. %s, and holds %s.", h.Node, url, h.Status, role, claimsText(h.AssertionsCount))
}
