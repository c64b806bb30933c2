package rowlabel

import (
	"context"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

type countingNode struct{ requests int }

func (n *countingNode) Spellings(_ context.Context, req v1.SpellingsRequest) (*v1.SpellingsResponse, error) {
	n.requests++
	out := new(v1.SpellingsResponse)
	for _, key := range req.Subjects {
		out.Subjects = append(out.Subjects, v1.Spelling{Given: key, Use: key, Label: "of " + key})
	}
	return out, nil
}

func TestOnlyTheKeysOfRowsAreAskedForAndEachOnce(t *testing.T) {
	for keys, requests := range map[int]int{0: 0, keysPerRequest: 1, keysPerRequest + 1: 2} {
		node, subjects := new(countingNode), []string{"Everest", "atlas:1"}
		for round := range keys {
			key := assertion.RowKey("", round, assertion.Hash{})
			subjects = append(subjects, key, key)
		}
		labels, err := Of(t.Context(), node, subjects)
		if err != nil || len(labels) != keys || node.requests != requests || keys > 0 && labels[subjects[2]] != "of "+subjects[2] {
			t.Errorf("%d keys: %d labels in %d requests, %v", keys, len(labels), node.requests, err)
		}
	}
}

func TestTextKeepsTheWholeKey(t *testing.T) {
	for label, want := range map[string]string{"": "key", "Rye": "Rye (key)", strings.Repeat("ä", 61): strings.Repeat("ä", 59) + "… (key)"} {
		if got := Text("key", label); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestASubjectWithAnswersIsNotLookedUp(t *testing.T) {
	answer := func(verdict, suggested string) *v1.AnswerResponse {
		return &v1.AnswerResponse{Answer: v1.Answer{Subject: "Rye", Verdict: verdict}, DidYouMean: []v1.Suggestion{{Subject: suggested}}}
	}
	for name, c := range map[string]struct {
		got  *v1.AnswerResponse
		err  error
		want bool
	}{
		"answered":            {answer(v1.VerdictConfirmed, ""), nil, false},
		"another predicate":   {answer(v1.VerdictNone, "Rye"), nil, false},
		"an unknown subject":  {answer(v1.VerdictNone, "Ryde"), nil, true},
		"outside the scope":   {nil, client.Code(v1.CodeOutOfScope), true},
		"the request was cut": {nil, context.Canceled, false},
	} {
		if got := WorthFinding(c.got, c.err); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
