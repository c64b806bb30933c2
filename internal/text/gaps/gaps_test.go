package gaps_test

import (
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/text/gaps"
)

func TestTheMarksOfAResponseAreFound(t *testing.T) {
	expired := v1.Answer{Truncated: true, HistoryExpired: &v1.QuestionHorizon{}}
	matches := func(a v1.Answer) *v1.FindResponse {
		return &v1.FindResponse{Matches: []v1.FindMatch{{}, {Answers: []v1.Answer{a}}}}
	}
	notes := func(note string) *v1.TableEnd { return &v1.TableEnd{Notes: []string{note}} }

	for name, c := range map[string]struct {
		response any
		own, all gaps.Gap
	}{
		"nothing":               {nil, "", ""},
		"no response":           {(*v1.FindResponse)(nil), "", ""},
		"a whole one":           {matches(v1.Answer{}), "", ""},
		"a count":               {v1.Expiry{Expired: 5}, "", ""},
		"a name in a note":      {notes(`"milk has expired" has no answer in any column`), "", ""},
		"expired rows":          {v1.TableEnd{Expired: true}, gaps.Expired, gaps.Expired},
		"expired cells":         {notes("1 cell is empty because its history at that time has expired"), gaps.Expired, gaps.Expired},
		"truncated cells":       {notes("2 cells rest on only the newest 100000 claims"), gaps.TruncatedCells, gaps.TruncatedCells},
		"an expired subject":    {v1.DescribeResponse{Expired: true, Truncated: true}, gaps.Expired, gaps.Expired},
		"an expired diff":       {v1.DiffResponse{Expired: true, Truncated: true}, gaps.Expired, gaps.Expired},
		"a truncated trace":     {v1.TraceResponse{Truncated: true}, gaps.Truncated, gaps.Truncated},
		"an estimated total":    {v1.SearchResponse{Truncated: true, NextCursor: "1"}, "", ""},
		"a search that gave up": {v1.SearchResponse{Truncated: true}, gaps.Truncated, gaps.Truncated},
		"a much changed answer": {v1.DiffResponse{Questions: []v1.QuestionDiff{{Truncated: true}}}, "", ""},
		"thinned claims":        {v1.QueryResponse{Thinned: []v1.ThinnedQuestion{{}}}, gaps.Thinned, gaps.Thinned},
		"an embedded answer":    {v1.AnswerResponse{Answer: v1.Answer{Truncated: true}}, gaps.Truncated, gaps.Truncated},
		"a truncated entry":     {matches(v1.Answer{Truncated: true}), "", gaps.Truncated},
		"an entry that expired": {matches(expired), "", gaps.Expired},
	} {
		only := func(got []gaps.Gap, want gaps.Gap) bool {
			return want == "" && len(got) == 0 || slices.Equal(got, []gaps.Gap{want})
		}
		if own, all := gaps.Own(c.response), gaps.All(c.response); !only(own, c.own) || !only(all, c.all) {
			t.Errorf("%s has the gaps %q, and %q with its entries", name, own, all)
		}
	}
}

func TestOnlyIncompleteAnswersAreRefused(t *testing.T) {
	for gap, want := range map[gaps.Gap]bool{gaps.Expired: true, gaps.Truncated: true, gaps.TruncatedCells: true, gaps.Thinned: false} {
		if err := gaps.Refuse([]gaps.Gap{gaps.Thinned, gap}); (err != nil) != want {
			t.Errorf("%s: %v", gap, err)
		}
	}
}
