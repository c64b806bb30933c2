package restate

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestStore(t *testing.T) {
	because := func(reason v1.WhyNotReason, winsAt uint64) v1.AssertResponse {
		return v1.AssertResponse{Status: v1.StatusExists, Counts: new(false), WhyNot: &v1.WhyNot{Reason: reason, WinsAt: winsAt}}
	}
	withdrawn, slow := because(v1.ReasonRetracted, 0), because(v1.ReasonSlowerClock, 105)
	type responses = []v1.AssertResponse

	for name, c := range map[string]struct {
		when      When
		responses responses // and then "created"
		tries     int
		date      uint64
	}{
		"a repeat that counts":        {IfOutdated, responses{{Status: v1.StatusExists, Counts: new(true)}}, 1, 100},
		"a return":                    {IfOutdated, responses{because(v1.ReasonNewerStatement, 100)}, 2, 100},
		"withdrawn, and a slow clock": {IfOutdated, responses{withdrawn, slow}, 3, 105},
		"always overtaken":            {IfOutdated, responses{slow, slow, slow, slow}, 3, 105},
		"another signer":              {IfOutdated, responses{because(v1.ReasonOtherSigner, 0)}, 1, 100},
		"a dated claim":               {Never, responses{withdrawn}, 1, 100},
	} {
		claim, err := client.NewClaim("gate", "state", assertion.Text("open")).Source("desk", assertion.Expert).At(100).Build()
		if err != nil {
			t.Fatal(err)
		}

		built, sent := claim.ContentHash(), map[assertion.Hash]bool{}
		pending := append(c.responses, v1.AssertResponse{Status: v1.StatusCreated})
		_, err = Store(claim, c.when, []assertion.PrivateKey{claimtest.Key(1), claimtest.Key(2)}, func() (*v1.AssertResponse, error) {
			sent[claim.ContentHash()] = true
			next := &pending[0]
			pending = pending[1:]
			return next, nil
		})

		if err != nil || !sent[built] || len(sent) != c.tries || claim.Timestamp != c.date || len(claim.Signatures) != 2 {
			t.Errorf("%s: %d claims were sent, the last of them %+v (%v)", name, len(sent), claim, err)
		}
	}
}
