package lens

import "github.com/stemedb/stemedb/assertion"

// Status says in a word how contested a question is.
type Status string

// The statuses.
const (
	// NoClaims: nothing answers the question.
	NoClaims Status = "NoClaims"
	// Unanimous: there is one value, or several that nobody denies where values can
	// coexist.
	Unanimous Status = "Unanimous"
	// Agreed: the verdict Leading; before RulesV3, a conflict score below 0.5.
	Agreed Status = "Agreed"
	// Contested: the verdict Disputed or Tied; before RulesV3, a score of 0.5 or more.
	Contested Status = "Contested"
)

// contestedFrom is the conflict score from which on a question is Contested.
const contestedFrom = 0.5

// Conflict is how much the values of a question disagree.
type Conflict struct {
	Status Status
	// Score is the Shannon entropy of the support shares over ln(values), 0..1;
	// 0 for one value. Where values can coexist it is that of the support
	// for and against the value of which this is the highest.
	Score float64
	// Disagreement is 1 − the largest share, 0..1.
	Disagreement float64
	// Aged says that only evidence that has aged keeps the quarrel up: by the
	// weights that ageing has left it is not Contested.
	Aged bool
}

// weight is what stands for or against something, in two ways.
type weight struct {
	support float64
	voices  uint64
}

// conflictAmong is the conflict between weights that exclude each other.
func conflictAmong(all []weight) Conflict {
	if len(all) == 0 {
		return Conflict{Status: NoClaims}
	}
	var support float64
	var voices uint64
	for _, w := range all {
		support, voices = support+w.support, voices+w.voices
	}
	shares := make([]float64, len(all))
	var top float64
	for i, w := range all {
		if support > 0 {
			shares[i] = w.support / support
		} else {
			shares[i] = float64(w.voices) / float64(max(voices, 1))
		}
		top = max(top, shares[i])
	}
	c := Conflict{Status: Unanimous, Score: assertion.ConflictScore(shares)}
	if len(all) > 1 {
		c.Status, c.Disagreement = statusOf(c.Score), min(max(1-top, 0), 1)
	}
	return c
}

func statusOf(score float64) Status {
	if score < contestedFrom {
		return Agreed
	}
	return Contested
}

// conflictOf is the conflict between candidates by the support that they have left,
// whatever their order.
func conflictOf(all []Candidate) Conflict {
	weights := make([]weight, len(all))
	for i := range all {
		weights[i] = weight{all[i].Support, all[i].Voices}
	}
	return conflictAmong(weights)
}

// conflict is that of all candidates of an input.
func (in *Input) conflict(all []Candidate) Conflict {
	if in.Version < RulesV2 {
		return conflictOf(all)
	}
	aged := in.conflictBy(all, func(c *Candidate) (pro, contra weight) {
		return weight{c.Support, c.Voices}, weight{c.Denied.Support, c.Denied.Voices}
	})
	if _, chosen := in.Rules.decay(); chosen {
		return aged
	}
	c := in.conflictBy(all, func(c *Candidate) (pro, contra weight) {
		return weight{c.Stated, c.Voices}, weight{c.Denied.Stated, c.Denied.Voices}
	})
	c.Aged = c.Status == Contested && aged.Status != Contested
	return c
}

// conflictBy is the conflict by one way of weighing what stands for and against a
// value. Who does not know the answer contradicts nobody.
func (in *Input) conflictBy(all []Candidate, weigh func(*Candidate) (pro, contra weight)) Conflict {
	weights := make([]weight, 0, 2)
	var none weight // of who says that there is no value
	most := Conflict{Status: Unanimous}
	for i := range all {
		pro, contra := weigh(&all[i])
		if all[i].is(UnknownValue) && len(all) > 1 {
			continue
		}
		if all[i].is(NoValue) {
			none = pro
		}
		weights = append(weights, pro)
		if contra.voices > 0 {
			weights = append(weights, contra)
		}
	}
	if !in.Rules.many(in.Predicate) || len(weights) == 0 {
		return conflictAmong(weights)
	}
	for i := range all {
		pro, contra := weigh(&all[i])
		if !all[i].is(NoValue) {
			contra.support, contra.voices = contra.support+none.support, contra.voices+none.voices
		}
		if contra.voices > 0 && !all[i].is(UnknownValue) {
			if c := conflictAmong([]weight{pro, contra}); most.Status == Unanimous || c.Score > most.Score {
				most = c
			}
		}
	}
	return most
}
