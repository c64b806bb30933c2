package expiry_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
)

func TestAStretchKeepsItsLastAgreementWithEachDecidedValue(t *testing.T) {
	const recent = "d e f g h i j k l m n o p q"
	claims := history("a x X x y y b c " + recent)
	for i, c := range claims {
		if letter := strings.ToLower(strings.Trim(c.Object.String(), `"`)); letter == "x" || letter == "y" {
			claims[i].Agrees = []assertion.DecidedValue{{Value: assertion.Text(letter)}}
		}
	}

	plan := planOf(expiry.Question{}, claims)
	if got := left(claims, plan); got != "a . . x . y . . "+recent || plan.Held[expiry.Decided] != 2 {
		t.Errorf("there is left %q, and %d are held for the decision", got, plan.Held[expiry.Decided])
	}
}
