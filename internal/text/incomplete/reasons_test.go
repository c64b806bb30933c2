package incomplete_test

import (
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/text/incomplete"
)

func TestTheMarksOfAResponseAreFound(t *testing.T) {
	expired := v1.Answer{Truncated: true, HistoryExpired: &v1.QuestionHorizon{}}
	matches := func(a v1.Answer) *v1.FindResponse {
		return &v1.FindResponse{Matches: []v1.FindMatch{{}, {Answers: []v1.Answer{a}}}}
	}
	notes := func(note string) *v1.TableEnd { return &v1.TableEnd{Notes: []string{note}} }

	for name, c := range map[string]struct {
		response any
		own, all incomplete.Reason
	}{
		"nothing":               {nil, "", ""},
		"no response":           {(*v1.FindResponse)(nil), "", ""},
		"a whole one":           {matches(v1.Answer{}), "", ""},
		"a count":               {v1.Expiry{Expired: 5}, "", ""},
		"a name in a note":      {notes(`"milk has expired" has no answer in any column`), "", ""},
		"expired rows":          {v1.TableEnd{Expired: true}, incomplete.Expired, incomplete.Expired},
		"expired cells":         {notes("1 cell is empty because its history at that time has expired"), incomplete.Expired, incomplete.Expired},
		"truncated cells":       {notes("2 cells rest on only the newest 100000 claims"), incomplete.TruncatedCells, incomplete.TruncatedCells},
		"an expired subject":    {v1.DescribeResponse{Expired: true, Truncated: true}, incomplete.Expired, incomplete.Expired},
		"an expired diff":       {v1.DiffResponse{Expired: true, Truncated: true}, incomplete.Expired, incomplete.Expired},
		"a truncated trace":     {v1.TraceResponse{Truncated: true}, incomplete.Truncated, incomplete.Truncated},
		"an estimated total":    {v1.SearchResponse{Truncated: true, NextCursor: "1"}, "", ""},
		"a search that gave up": {v1.SearchResponse{Truncated: true}, incomplete.Truncated, incomplete.Truncated},
		"a much changed answer": {v1.DiffResponse{Questions: []v1.QuestionDiff{{Truncated: true}}}, "", ""},
		"thinned claims":        {v1.QueryResponse{Thinned: []v1.ThinnedQuestion{{}}}, incomplete.Thinned, incomplete.Thinned},
		"an embedded answer":    {v1.AnswerResponse{Answer: v1.Answer{Truncated: true}}, incomplete.Truncated, incomplete.Truncated},
		"a truncated entry":     {matches(v1.Answer{Truncated: true}), "", incomplete.Truncated},
		"an entry that expired": {matches(expired), "", incomplete.Expired},
	} {
		only := func(got []incomplete.Reason, want incomplete.Reason) bool {
			return want == "" && len(got) == 0 || slices.Equal(got, []incomplete.Reason{want})
		}
		if own, all := incomplete.Own(c.response), incomplete.All(c.response); !only(own, c.own) || !only(all, c.all) {
			t.Errorf("%s has the reasons %q, and %q with its entries", name, own, all)
		}
	}
}

func TestOnlyIncompleteAnswersAreRefused(t *testing.T) {
	for reason, want := range map[incomplete.Reason]bool{incomplete.Expired: true, incomplete.Truncated: true, incomplete.TruncatedCells: true, incomplete.Thinned: false} {
		if err := incomplete.Refuse([]incomplete.Reason{incomplete.Thinned, reason}); (err != nil) != want {
			t.Errorf("%s: %v", reason, err)
		}
	}
}
