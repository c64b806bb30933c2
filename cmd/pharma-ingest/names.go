package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/pharma-ingest/corpus"
)

// namedAt is the timestamp of the agents' names. It is fixed, so that a second run adds nothing.
const namedAt = 1735689600 // 2025-01-01

var shortNames = map[string]string{"US Food and Drug Administration": "FDA", "New England Journal of Medicine": "NEJM"}

// agentName is the name of the agent that quotes an organisation. It is not the organisation's
// own name, because the organisation has signed nothing.
func agentName(organisation string) string {
	return cmp.Or(shortNames[organisation], strings.TrimSuffix(organisation, " (synthetic)")) + " reader"
}

// nameAgents lets each agent sign its name, so that readers see more than ids. The claims are of
// use without the names, so a failure is only reported.
func nameAgents(ctx context.Context, db *client.Client, keys *client.Keyring, entries []corpus.Entry) *names {
	out := &names{}
	if err := out.send(ctx, db, keys, entries); err != nil {
		out.Problem = err.Error()
	}
	return out
}

func (n *names) send(ctx context.Context, db *client.Client, keys *client.Keyring, entries []corpus.Entry) error {
	var claims []*assertion.Assertion
	seen := map[string]bool{}
	for _, e := range entries {
		if seen[e.Organisation] {
			continue
		}
		seen[e.Organisation] = true
		key, err := keys.Key(e.Organisation)
		if err != nil {
			return err
		}
		self := client.AgentSubjectPrefix + assertion.AgentOf(key).String()
		claim, err := client.NewClaim(self, client.AgentNamePredicate, assertion.Text(agentName(e.Organisation))).
			Source(self, assertion.Anecdotal).At(namedAt).Build()
		if err != nil {
			return err
		}
		claim.Sign(key, uint64(time.Now().Unix()))
		claims = append(claims, claim)
	}
	answer, err := db.AssertBatch(ctx, claims)
	if err != nil {
		return err
	}
	for _, result := range answer.Results {
		if result.Status == v1.StatusRefused {
			err = fmt.Errorf("%s: %s", result.Code, result.Detail)
		} else {
			n.Agents++
		}
	}
	return err
}
