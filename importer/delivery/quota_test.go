package delivery

import (
	"context"
	"errors"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// meteredNode gives the same status for every agent.
type meteredNode v1.AdmissionStatus

func (n *meteredNode) AdmissionStatus(context.Context, assertion.AgentID) (*v1.AdmissionStatus, error) {
	return (*v1.AdmissionStatus)(n), nil
}

func TestCheckQuota(t *testing.T) {
	const claims, price = 100, 11
	left := func(claims uint64) v1.Quota { return v1.Quota{Limit: 10_000, Remaining: claims * price} }
	for name, test := range map[string]struct {
		stored      int
		agent       uint64
		sender      *v1.SenderQuota
		startAnyway bool
		want        string
	}{
		"an admin key":                      {},
		"just enough":                       {agent: 50, sender: &v1.SenderQuota{Quota: left(50), FirstClaims: 50}},
		"the agent has too little":          {agent: 49, sender: &v1.SenderQuota{Quota: left(900), FirstClaims: 50}, want: "would stop"},
		"the key has too little":            {agent: 900, sender: &v1.SenderQuota{Quota: left(49), FirstClaims: 50}, want: "would stop"},
		"the key pays all":                  {agent: 0, sender: &v1.SenderQuota{Quota: left(100), PaysAll: true}},
		"the key cannot pay all":            {agent: 100, sender: &v1.SenderQuota{Quota: left(99), PaysAll: true}, want: "would stop"},
		"the key pays the excess":           {agent: 10, sender: &v1.SenderQuota{Quota: left(90), PaysExcess: true}},
		"the key cannot pay the excess":     {agent: 10, sender: &v1.SenderQuota{Quota: left(89), PaysExcess: true}, want: "would stop"},
		"a bound key has only one quota":    {agent: 99, sender: &v1.SenderQuota{Quota: left(99), Bound: true}, want: "would stop"},
		"a bound key pays for every claim":  {sender: &v1.SenderQuota{Quota: left(100), Bound: true}},
		"it stops if the claims are new":    {stored: 50, agent: 10, sender: &v1.SenderQuota{Quota: left(900)}, want: "may stop"},
		"it stops if the claims are stored": {stored: 50, agent: 900, sender: &v1.SenderQuota{Quota: left(10)}, want: "may stop"},
		"told to start anyway":              {sender: &v1.SenderQuota{Quota: left(10)}, startAnyway: true, want: "will stop"},
	} {
		node, said := &meteredNode{Assertions: test.stored, Quota: new(left(test.agent)), Sender: test.sender}, ""
		err := CheckQuota(t.Context(), node, test.startAnyway, func(warning string) { said = warning }, func(d *Demand) error {
			for range claims {
				d.Add(&assertion.Assertion{Object: assertion.Number(1)}, new(assertion.AgentID))
			}
			return nil
		})
		if err != nil {
			said = err.Error()
		}
		if !strings.Contains(said, test.want) || test.want == "" && said != "" || errors.Is(err, ErrQuota) != (test.want == "would stop") {
			t.Errorf("%s: %q, want %q", name, said, test.want)
		}
	}
}
