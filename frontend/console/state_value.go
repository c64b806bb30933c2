package console

import (
	"cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/literal"
)

// claimValue is the value in the form for a new claim, as the script must sign it.
type claimValue struct {
	Object *assertion.ObjectValue `json:"object,omitempty"`
	// Problem says why the value is refused. Nothing may be signed then.
	Problem string `json:"problem,omitempty"`
}

// answerValueField reads the parameter value for the script: in the parameter type, or else in the type that its question has.
func answerValueField(v *visit) (*page, error) {
	text, kind := v.Param("value"), v.Param("type")
	if kind != "" {
		return v.sendJSON(readInType(text, kind))
	}

	q := question{v.Param("subject"), v.Param("predicate")}
	found, err := v.answer(q)
	if err != nil && !unaskable(err) { // of such names, signing says what is wrong
		return nil, err
	}

	var stored []assertion.ObjectValue
	if err == nil {
		stored = found.Objects()
	}
	return v.sendJSON(claimValue{Object: new(literal.Like(text, v.description(q.Predicate), stored))})
}

func readInType(text, kind string) claimValue {
	value, err := literal.Value(text, kind)
	if err == nil {
		return claimValue{Object: &value}
	}

	problem := ""
	if _, notNumber := literal.Number(text); kind == assertion.KindNumber.String() && notNumber != nil {
		problem = "the value must be a number such as 44.2, without a unit"
	}
	return claimValue{Problem: cmp.Or(problem, err.Error())}
}
