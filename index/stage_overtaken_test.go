package index_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func TestAClaimThatIsRestoredBetweenTheSlicesOfItsWithdrawalStays(t *testing.T) {
	const oneRecord = 12 // steps of a slice
	claims := rows(20, 1)
	last := claims[len(claims)-1]
	byHand := func(how assertion.SupersessionType) []assertion.Entry {
		e := &assertion.Supersession{Superseded: last.ContentHash(), Type: how, Reason: "r", Timestamp: 1500}
		e.Sign(claimtest.Key("owner"))
		return []assertion.Entry{e}
	}
	again := &assertion.ImportStep{Import: assertion.Hash{8}, Source: register, Action: assertion.ImportRestored, Hashes: []assertion.Hash{last.ContentHash()}, Timestamp: 1600}
	again.Sign(claimtest.Key("owner"))

	for name, c := range map[string]struct{ before, between []assertion.Entry }{
		"after a retraction":   {byHand(assertion.Retracts), byHand(assertion.Restores)},
		"while it still shows": {nil, byHand(assertion.Restores)},
		"by another import":    {indextest.Edition(assertion.Hash{7}, register, 1500, claims[:1], claims[len(claims)-1:])[1:], []assertion.Entry{again}},
	} {
		for _, format := range []uint16{9, 10} {
			t.Run(fmt.Sprint(name, " in format ", format), func(t *testing.T) {
				s := newStaging(t)
				s.Log = indextest.NewAtVersion(t, s.Clock, format)
				for _, claim := range claims {
					s.Tell(claim)
				}
				for _, e := range c.before {
					s.Tell(e)
				}

				s.stage(1, rows(1, 2), claims)
				s.Tell(indextest.Publishing(assertion.Hash{1}))
				for range 12 { // which store the edition, and then withdraw one claim each
					_, err := s.Slice(oneRecord)
					s.must(err)
				}
				if outcome := s.Tell(c.between...); !outcome.Stored() {
					t.Fatal(outcome)
				}
				s.finish(index.SliceSteps)

				past := s.view()
				past.KnownAt(s.Clock)
				rewound, err := past.Get(last.ContentHash())
				s.must(err)
				stored, err := s.view().Get(last.ContentHash())
				s.must(err)

				// In format 9 a node must store what one of version 0.8 does.
				if rewound.Superseded || stored.Superseded != (format == 9) {
					t.Errorf("withdrawn in a view of the past: %t, and in the present: %t", rewound.Superseded, stored.Superseded)
				}
			})
		}
	}
}
