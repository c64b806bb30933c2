package kindtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Profile gives a history its names, sizes and weights. The zero value is a few flats on which everything happens.
type Profile struct {
	// These are drawn evenly, so a name that is listed twice comes twice as often.
	Subjects, Predicates, Sources, Signers []string
	Values                                 []assertion.ObjectValue
	Confidences                            []float64
	Classes                                []assertion.SourceClass
	// Texts are the reasons, titles and descriptions.
	Texts []string
	// Ages are how many seconds before its write a claim or an edition is dated.
	Ages []uint64

	// Span is the scale of periods, of lateness and of expiry, in seconds.
	Span uint64
	// A source keeps its signer, confidence and class on a question for about Habit claims, and its value for about Repeats.
	Habit, Repeats int

	// Weights replace those in the tables of operations and traits.
	Weights map[string]int
	// Without has the operations and traits that are excluded, each with the reason.
	Without map[string]string
	// These two are for the operations and traits that Weights does not name. Seldom makes them so many times as rare.
	// Sparse lets each history use only one in so many of them, so that they also occur alone.
	Seldom, Sparse int
}

// Editions is a profile of sources that are loaded again and again, with claims that are old enough to fade.
func Editions() Profile {
	return Profile{Signers: []string{"ann"}, Ages: []uint64{0, 1e5, 1e6, 3e6, 1e7}, Weights: map[string]int{"edition": 50, "undo": 15, "schema": 15}}
}

// Excluding returns the profile with more exclusions, all for one reason.
func (p Profile) Excluding(reason string, names ...string) Profile {
	without := map[string]string{}
	maps.Copy(without, p.Without)
	for _, name := range names {
		without[name] = reason
	}

	p.Without = without
	return p
}

func orDefault[T any](given []T, usual ...T) []T {
	if len(given) > 0 {
		return given
	}
	return usual
}

func (p Profile) withDefaults() Profile {
	p.Subjects = orDefault(p.Subjects, "a", "b/1", "b/2")
	p.Predicates = orDefault(p.Predicates, "rent", "price")
	p.Sources = orDefault(p.Sources, "one", "two", "three")
	p.Signers = orDefault(p.Signers, "ann", "ann", "ben")
	p.Values = orDefault(p.Values, assertion.Reference("Lyon"), assertion.Reference("Lyons"), assertion.Reference("Paris"))
	p.Confidences = orDefault(p.Confidences, 0.9)
	p.Classes = orDefault(p.Classes, assertion.Expert)
	p.Texts = orDefault(p.Texts, "as agreed", "after a visit")
	p.Ages = orDefault(p.Ages, 0, 0, 100)
	p.Span, p.Seldom = cmp.Or(p.Span, 35), cmp.Or(p.Seldom, 1)
	return p
}

// usualWeights has the weight of every operation and trait.
func usualWeights() map[string]int {
	weights := map[string]int{}
	for _, o := range operations {
		weights[o.name] = o.weight
	}
	for _, t := range traits {
		weights[t.name] = t.percent
	}
	return weights
}

// check refuses a profile that would lose an operation without a reason, or names an unknown one.
func (p Profile) check() error {
	weights := usualWeights()
	for name, weight := range p.Weights {
		if _, known := weights[name]; !known || weight < 1 {
			return fmt.Errorf("the profile gives %q the weight %d: name an operation or a trait, and use Without to exclude it", name, weight)
		}
	}
	for name, reason := range p.Without {
		if _, known := weights[name]; !known || reason == "" || name == newClaim {
			return fmt.Errorf("the profile excludes %q: name a trait or an operation other than %q, and give a reason", name, newClaim)
		}
	}
	return nil
}

// weights returns those of one history, multiplied by Seldom. 0 is off.
func (p Profile) weights(random Random) map[string]int {
	weights := usualWeights()
	for _, name := range slices.Sorted(maps.Keys(weights)) {
		if p.Sparse > 1 && name != newClaim && random(p.Sparse) > 0 {
			weights[name] = 0
		}
	}
	for name, weight := range p.Weights {
		weights[name] = weight * p.Seldom
	}
	for name := range p.Without {
		weights[name] = 0
	}
	return weights
}
