package erasure_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
)

// addModels adds a model of each kind that names a predicate.
func (s *store) addModels(predicate, want string) {
	scores, err := trust.Compute(trust.Input{At: now, Verdicts: []trust.Verdict{{Agent: signer, Predicate: predicate, Right: true, At: now}}})
	s.must(err)
	data, err := scores.Encode()
	s.must(err)
	s.add(record{&assertion.Computed{Of: assertion.KindTrust, Data: data}, want})

	model := truth.Model{Predicates: []truth.Predicate{}, Agents: []truth.Agent{}, Copies: []truth.Copy{}, Records: []truth.Record{{Predicate: predicate, Rate: 0.3, Voices: 1}}}
	data, err = model.Encode()
	s.must(err)
	s.add(record{&assertion.Computed{Of: assertion.KindTruth, Data: data}, want})
}

func TestAModelGoesWithANameThatNoClaimHasAnyMore(t *testing.T) {
	for _, team := range []string{"", "north/"} {
		s := newStore(t)
		s.addModels("Zelda Quimby", "whole")
		s.addModels("owes zelda_quimby", "whole")
		s.addModels(strings.Repeat("long ", 60)+"Zelda Quimby", "whole")
		s.addModels("town", "")

		s.next(s.planner(erasure.Request{Subjects: []string{"Zelda Quimby"}, Team: team}))
	}
}
