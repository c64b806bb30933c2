package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query"
)

func TestAResponseWithAnUncitedAnswerDoesNotCiteAll(t *testing.T) {
	cited := v1.Answer{Shown: []v1.AnswerValue{{Sources: []v1.AnswerSource{{Name: "shop"}}}}}
	decided := v1.Answer{Shown: []v1.AnswerValue{{Text: "asthma"}}}
	passage := func(drawn []v1.Drawn, replies ...v1.Reply) *v1.SearchResponse {
		return &v1.SearchResponse{Hits: []v1.SearchHit{{Answer: &cited, Drawn: drawn, Reply: replies}}}
	}

	for name, tc := range map[string]struct {
		response any
		want     bool
	}{
		"a passage with a cited fact":   {passage([]v1.Drawn{{Answer: cited}}, v1.Reply{Answer: cited}), true},
		"a passage with a decided fact": {passage([]v1.Drawn{{Answer: decided}}), false},
		"a reply with a decided fact":   {passage(nil, v1.Reply{Answer: cited, Drawn: []v1.Drawn{{Answer: decided}}}), false},
		"a report with a bare offer":    {&v1.DecisionReport{Offers: []v1.RuleOffer{{ID: "rule"}}}, true},
		"a report with a preview":       {&v1.DecisionReport{Offers: []v1.RuleOffer{{Preview: &v1.RulePreview{}}}}, false},
		"a report with a candidate":     {&v1.DecisionReport{Candidates: []v1.RuleCandidate{{Reason: "untested"}}}, false},
	} {
		if got := query.CitesAll(tc.response); got != tc.want {
			t.Errorf("%s cites all: %t, want %t", name, got, tc.want)
		}
	}
}
