package assertion

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Decay says how confidence in a claim fades as it ages. The zero value is that of
// the claim's source class.
type Decay struct {
	// halfLife is in seconds; 0 is that of the class, infinity none, and -1 that of HearsayDecay.
	halfLife float64
}

// NoDecay leaves confidence as it was stated.
func NoDecay() Decay { return Decay{math.Inf(1)} }

// HearsayDecay lets only hearsay fade, with the half-life of its class: the claims of the classes
// Community and Anecdotal that no import has brought in or repeats. It is the default of answers. No request
// or description can choose it, so ParseDecay does not read it.
func HearsayDecay() Decay { return Decay{-1} }

// Hearsay reports whether the claims of a class fade under HearsayDecay, unless they are imported.
func (c SourceClass) Hearsay() bool { return c == Community || c == Anecdotal }

// For returns how the claims of one class age if they are imported, or if they are not.
func (d Decay) For(class SourceClass, imported bool) Decay {
	switch {
	case d != HearsayDecay():
		return d
	case class.Hearsay() && !imported:
		return Decay{}
	}
	return NoDecay()
}

// Of returns how a claim ages.
func (d Decay) Of(c *Claim) Decay { return d.For(c.SourceClass, c.Imported) }

// maxHalfLife is in seconds: a hundred years.
const maxHalfLife = 36_500 * secondsPerDay

// ParseDecay reads "class", "none", or a half-life in hours, days or years: "36h",
// "180d", "2y". The error is an *Error with the code invalid_field.
func ParseDecay(s string) (Decay, error) {
	switch s {
	case "class":
		return Decay{}, nil
	case "none":
		return NoDecay(), nil
	}
	for unit, seconds := range map[string]float64{"h": 3600, "d": secondsPerDay, "y": 365 * secondsPerDay} {
		number, ok := strings.CutSuffix(s, unit)
		if !ok {
			continue
		}
		if n, err := strconv.ParseFloat(number, 64); err == nil && n > 0 && n*seconds <= maxHalfLife {
			return Decay{n * seconds}, nil
		}
	}
	return Decay{}, &Error{Code: CodeInvalidField, Field: "decay", Detail: quoted(s) + " is no way to decay",
		Fix: "use class, none, or a half-life of at most 100 years, as in 36h, 180d or 2y"}
}

// ByClass reports whether each class has its own half-life.
func (d Decay) ByClass() bool { return d.halfLife == 0 }

// None reports whether nothing decays.
func (d Decay) None() bool { return math.IsInf(d.halfLife, 1) }

func (d Decay) String() string {
	switch {
	case d.ByClass():
		return "class"
	case d.None():
		return "none"
	case d == HearsayDecay():
		return "hearsay"
	}
	return fmt.Sprintf("%gd", d.halfLife/secondsPerDay)
}

// Left is what is left at the time at of a confidence that was stated at timestamp
// on a source of a class, times in unix seconds. For a claim that may be imported, call Of or For first.
func (d Decay) Left(class SourceClass, confidence float64, timestamp, at uint64) float64 {
	d = d.For(class, false)
	switch {
	case d.ByClass():
		return class.EffectiveConfidence(confidence, timestamp, at)
	case d.None(), at <= timestamp:
		return confidence
	}
	return confidence * math.Exp2(-float64(at-timestamp)/d.halfLife)
}

// HalfLifeSeconds is the time in which confidence in a claim of this class
// halves; 0 means that it never decays.
func (c SourceClass) HalfLifeSeconds() float64 {
	switch c {
	case Clinical:
		return 730 * secondsPerDay
	case Observational:
		return 365 * secondsPerDay
	case Expert:
		return 180 * secondsPerDay
	case Community:
		return 90 * secondsPerDay
	case Anecdotal:
		return 30 * secondsPerDay
	}
	return 0
}

// EffectiveConfidence is the confidence that is left at the time at of a claim
// made at timestamp (both unix seconds):
//
//	confidence × 0.5^(max(0, at − timestamp) / half-life)
//
// A claim from the future of at has not aged. The result is computed at read
// time and never stored.
func (c SourceClass) EffectiveConfidence(confidence float64, timestamp, at uint64) float64 {
	halfLife := c.HalfLifeSeconds()
	if halfLife == 0 || at <= timestamp {
		return confidence
	}
	return confidence * math.Exp2(-float64(at-timestamp)/halfLife)
}
