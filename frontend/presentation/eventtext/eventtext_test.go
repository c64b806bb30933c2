package eventtext

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTheCauseOfAStep(t *testing.T) {
	imported := func(actions ...assertion.ImportAction) v1.AnswerStep {
		step := v1.AnswerStep{Cause: v1.CauseEntry}
		for _, action := range actions {
			step.Events = append(step.Events, v1.Event{ImportStep: &assertion.ImportStep{Action: action}})
		}
		return step
	}

	for want, step := range map[string]v1.AnswerStep{
		"imported edition of 1970-01-01 (import 000000000000)": imported(assertion.ImportAdded, assertion.ImportGone, assertion.ImportEdition),
		"undone import 000000000000":                           imported(assertion.ImportUndo, assertion.ImportUndo),
		"added 0 claims (import 000000000000)":                 imported(assertion.ImportAdded),
		"described predicate price (prefers maker)":            {Cause: v1.CauseEntry, Events: []v1.Event{{Predicate: &assertion.Schema{Name: "price", Prefer: []string{"maker"}}}}},
		"log entry 7":                     {Cause: v1.CauseEntry, LogIndex: 7},
		"the earlier history has expired": {Cause: v1.CauseHorizon},
	} {
		if got := Cause(&step); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
