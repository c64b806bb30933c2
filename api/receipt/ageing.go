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
		if c.Imported && in.Version >= lens.RulesV5 {
			r.Evidence.ImportedClaims = append(r.Evidence.ImportedClaims, c.Hash)
		}
	}
	r.Evidence.Imported, r.Evidence.ImportedClaims = sortedSet(r.Evidence.Imported), sortedSet(r.Evidence.ImportedClaims)
}

func sortedSet(hashes []assertion.Hash) []assertion.Hash {
	slices.SortFunc(hashes, func(a, b assertion.Hash) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(hashes)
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
		imported := slices.Contains(r.Evidence.ImportedClaims, c.Hash)
		if r.Statement.Version < lens.RulesV5 {
			imported = slices.Contains(r.Evidence.Imported, c.SourceHash)
		}
		c.Imported = imported && c.SourceClass.Hearsay()
	}
	return nil
}
