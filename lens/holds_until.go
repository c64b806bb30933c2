package lens

import (
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// HoldsUntil returns the first time after At at which the same claims may give another answer. That is the next second
// if one of them fades, and otherwise the next start or end of a period. It is math.MaxUint64 if there is none.
func (in *Input) HoldsUntil() uint64 {
	if in.Source == FromAggregates { // sums tell neither of periods, nor of all claims that an answer lists
		return in.At + 1
	}

	until, decay := uint64(math.MaxUint64), in.Rules.ageing(in.Version)
	for _, c := range in.Stated {
		if fades(decay.Of(c), c.SourceClass) {
			return in.At + 1
		}

		period := c.Qualifiers()
		for _, bound := range []*int64{period.From, period.Until} {
			if bound != nil && *bound > int64(in.At) {
				until = min(until, uint64(*bound))
			}
		}
	}
	return until
}

func fades(d assertion.Decay, class assertion.SourceClass) bool {
	if d.ByClass() {
		return class.HalfLifeSeconds() != 0
	}
	return !d.None()
}
