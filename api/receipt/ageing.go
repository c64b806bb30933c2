package receipt

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// noteAgeing records what decides which claims fade by default.
func noteAgeing(r *v1.Receipt, in *lens.Input) {
	unchosen := lens.Rules{AgeByClass: in.Rules.AgeByClass}
	r.Statement.DefaultDecay = unchosen.Ageing().String()
	for _, c := range in.Stated {
		if c.Imported {
			r.Evidence.Imported = append(r.Evidence.Imported, c.SourceHash)
		}
	}
	slices.SortFunc(r.Evidence.Imported, func(a, b assertion.Hash) int { return slices.Compare(a[:], b[:]) })
	r.Evidence.Imported = slices.Compact(r.Evidence.Imported)
}

// readAgeing gives the claims and the rules what noteAgeing has recorded.
func readAgeing(r *v1.Receipt, claims []*assertion.Claim, rules *lens.Rules) error {
	if r.Statement.Version < lens.RulesV4 {
		return nil
	}
	switch r.Statement.DefaultDecay {
	case assertion.HearsayDecay().String():
	case assertion.Decay{}.String():
		rules.AgeByClass = true
	default:
		return invalid("the default decay %q is neither hearsay nor class", r.Statement.DefaultDecay)
	}
	for _, c := range claims {
		c.Imported = c.SourceClass.Hearsay() && slices.Contains(r.Evidence.Imported, c.SourceHash)
	}
	return nil
}
