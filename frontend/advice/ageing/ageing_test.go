package ageing_test

import (
	"context"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/ageing"
)

// node has one answer without ageing, and one schema.
type node struct {
	without v1.Answer
	schema  *assertion.Schema
	asked   int
}

func (n *node) Answer(context.Context, client.Query) (*v1.AnswerResponse, error) {
	n.asked++
	return &v1.AnswerResponse{Answer: n.without}, nil
}

func (n *node) Predicate(_ context.Context, name string, _ client.Consistency) (*v1.Predicate, error) {
	return &v1.Predicate{Name: name, Description: n.schema}, nil
}

// value is a text that rests on one claim.
func value(text string, claim byte) v1.AnswerValue {
	return v1.AnswerValue{Value: assertion.Text(text), Sources: []v1.AnswerSource{{Claim: assertion.Hash{claim}}}}
}

// answer shows the first values, and has the others against them.
func answer(verdict string, shown int, values ...v1.AnswerValue) v1.Answer {
	return v1.Answer{Predicate: "town", Verdict: verdict, Shown: values[:shown], Against: values[shown:]}
}

func TestAdvise(t *testing.T) {
	graz, porto, oslo := value("Graz", 1), value("Porto", 2), value("Oslo", 3)
	notGraz := value("Graz", 4)
	notGraz.Denied = true
	disputed := func(values ...v1.AnswerValue) v1.Answer { return answer(v1.VerdictDisputed, 1, values...) }
	tied := answer(v1.VerdictTied, 2, graz, porto)

	for name, c := range map[string]struct {
		with, without     v1.Answer
		decay             string
		schema            *assertion.Schema
		requests, schemas int
	}{
		"another winner":            {with: disputed(porto, graz), without: disputed(graz, porto), requests: 1, schemas: 2},
		"in other spellings":        {with: disputed(porto, graz), without: disputed(value("GRAZ", 1), value("PORTO", 2)), requests: 1, schemas: 2},
		"a tie without ageing":      {with: disputed(porto, graz), without: tied, requests: 1, schemas: 2},
		"a tie with ageing":         {with: tied, without: disputed(graz, porto), requests: 1, schemas: 2},
		"the same winner":           {with: disputed(porto, graz, oslo), without: disputed(porto, oslo, graz), requests: 1},
		"the same winner respelled": {with: disputed(porto, graz), without: disputed(value("PORTO", 2), graz), requests: 1},
		"the same denial":           {with: disputed(notGraz, graz), without: disputed(notGraz, graz), requests: 1},
		"no rival":                  {with: answer(v1.VerdictConfirmed, 1, graz)},
		"the query has chosen":      {with: disputed(porto, graz), decay: "30d"},
		"the schema has a decay": {with: disputed(porto, graz), without: disputed(graz, porto), requests: 1,
			schema: &assertion.Schema{Name: "town", Decay: "class"}},
		"the fact changes": {with: disputed(porto, graz), without: disputed(graz, porto), requests: 1,
			schema: &assertion.Schema{Name: "town", Changes: true}},
		"a denial among many values": {with: disputed(notGraz, graz), without: disputed(graz, notGraz), requests: 1, schemas: 1,
			schema: &assertion.Schema{Name: "town", Values: assertion.ValuesMany}},
	} {
		t.Run(name, func(t *testing.T) {
			n := &node{without: c.without, schema: c.schema}
			advice, err := ageing.Advise(t.Context(), n, client.Query{Decay: c.decay}, &c.with)
			if err != nil || n.asked != c.requests || (advice != nil) != (c.schemas > 0) {
				t.Fatalf("%+v, %v after %d requests", advice, err, n.asked)
			}
			if advice == nil {
				return
			}

			if advice.Lasting != "stemectl names predicate set town --ageing none" {
				t.Errorf("for a lasting fact: %s", advice.Lasting)
			}
			if (advice.Changing == "stemectl names predicate set town --changes") != (c.schemas == 2) {
				t.Errorf("for a changing fact: %s", advice.Changing)
			}
		})
	}
}
