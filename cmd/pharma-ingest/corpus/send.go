package corpus

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// Keys returns the signing key that stands for an organisation, the same one at every call.
type Keys func(organisation string) (ed25519.PrivateKey, error)

// Sign signs every claim with the key of its organisation, at a time in Unix seconds.
func Sign(entries []Entry, keys Keys, now uint64) ([]*assertion.Assertion, error) {
	claims := make([]*assertion.Assertion, len(entries))
	for i, e := range entries {
		key, err := keys(e.Organisation)
		if err != nil {
			return nil, fmt.Errorf("the key of %q: %w", e.Organisation, err)
		}
		e.Claim.Sign(key, now)
		claims[i] = e.Claim
	}
	return claims, nil
}

// Describe says how values are compared, of the predicates that nobody has described. It counts
// those that it has described and those that it has left alone, also if it fails.
func Describe(ctx context.Context, db *client.Client) (described, exist int, err error) {
	list, err := Predicates()
	if err != nil {
		return 0, 0, err
	}
	known := map[string]bool{}
	for after, more := "", true; more; more = after != "" {
		answer, err := db.Predicates(ctx, after, v1.MaxLimit)
		if err != nil {
			return 0, 0, err
		}
		for _, one := range answer.Predicates {
			known[one.Name] = one.Description != nil
		}
		after = answer.Next
	}
	for _, one := range list {
		if known[one.Name] {
			exist++
			continue
		}
		if _, err := db.DescribePredicate(ctx, one); err != nil {
			return described, exist, err
		}
		described++
	}
	return described, exist, nil
}

// namedAt is the timestamp of the agents' names. It is fixed, so that a second run adds nothing.
const namedAt = 1735689600 // 2025-01-01

var shortNames = map[string]string{"US Food and Drug Administration": "FDA", "New England Journal of Medicine": "NEJM"}

// AgentName is the name of the agent that quotes an organisation. It is not the organisation's
// own name, because the organisation has signed nothing.
func AgentName(organisation string) string {
	return cmp.Or(shortNames[organisation], strings.TrimSuffix(organisation, " (synthetic)")) + " reader"
}

// NameAgents lets each agent sign its name, so that readers see more than ids. It counts the
// agents that have their name, also if it fails.
func NameAgents(ctx context.Context, db *client.Client, entries []Entry, keys Keys, now uint64) (named int, err error) {
	var claims []*assertion.Assertion
	seen := map[string]bool{}
	for _, e := range entries {
		if seen[e.Organisation] {
			continue
		}
		seen[e.Organisation] = true
		key, err := keys(e.Organisation)
		if err != nil {
			return 0, err
		}
		self := client.AgentSubjectPrefix + assertion.AgentOf(key).String()
		claim, err := client.NewClaim(self, client.AgentNamePredicate, assertion.Text(AgentName(e.Organisation))).
			Source(self, assertion.Anecdotal).At(namedAt).Build()
		if err != nil {
			return 0, err
		}
		claim.Sign(key, now)
		claims = append(claims, claim)
	}
	answer, err := db.AssertBatch(ctx, claims)
	if err != nil {
		return 0, err
	}
	for _, result := range answer.Results {
		if result.Status == v1.StatusRefused {
			err = fmt.Errorf("%s: %s", result.Code, result.Detail)
		} else {
			named++
		}
	}
	return named, err
}
