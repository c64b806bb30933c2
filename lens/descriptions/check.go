package descriptions

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/currency"
	"github.com/stemedb/stemedb/lens/measure"
)

// Check validates a normalised schema, also in what package assertion cannot know: its unit, its lens and its allowed
// values. The error is an *assertion.Error with the code predicate_invalid.
func Check(p *assertion.Schema) error {
	if err := p.Validate(); err != nil {
		return err
	}

	if p.Unit != "" && !measure.KnowsUnit(p.Unit) && !currency.IsCode(p.Unit) {
		return &assertion.Error{Code: assertion.CodePredicateInvalid, Field: "unit", Detail: "the unit " + series.Quote(p.Unit) + " is unknown",
			Fix: "use a UCUM code such as mg, % or [ft_i], or a currency such as USD"}
	}

	if _, err := lens.Described(p); err != nil {
		return err
	}
	return measure.CheckAllow(p)
}
