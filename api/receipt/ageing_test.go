package receipt

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestAReceiptAgesClaimsAsItsNodeDid(t *testing.T) {
	const tenYears = 3650 * 24 * 60 * 60
	claims := []*assertion.Claim{claim(t, 1, "a0", assertion.Number(1), tenYears), claim(t, 2, "a1", assertion.Number(1), tenYears), claim(t, 3, "a2", assertion.Number(2), 0)}
	for name, c := range map[string]struct {
		rules  lens.Rules
		decay  string
		winner float64
	}{
		"by default":       {lens.Rules{}, "hearsay", 1},
		"with the setting": {lens.Rules{AgeByClass: true}, "class", 2},
		"in version 0.3":   {lens.Rules{Version: lens.RulesV3}, "", 2},
	} {
		r := makeOf(t, lens.Weigh("Semaglutide", "nausea_rate", claims, at, lens.Grouping{}, c.rules), claims, nil, "skeptic").receipt
		if _, err := Verify(r); err != nil || r.Statement.DefaultDecay != c.decay || *r.Statement.Answer.Object != assertion.Number(c.winner) {
			t.Errorf("%s: the statement is %+v (%v)", name, r.Statement, err)
		}
	}
}

func TestAnUnknownDefaultDecayIsRefused(t *testing.T) {
	r := &v1.Receipt{Statement: v1.ReceiptStatement{Version: lens.RulesV4, DefaultDecay: "none"}}
	if err := readAgeing(r, nil, new(lens.Rules)); !errors.Is(err, ErrInvalid) {
		t.Errorf("the error is %v", err)
	}
}
