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

// name gives the agents and the sources names, so that readers see more than hashes. The claims
// are of use without them, so a failure is only reported.
func name(ctx context.Context, db *client.Client, keys *client.Keyring, entries []corpus.Entry) *names {
	out := &names{}
	err := out.ofAgents(ctx, db, keys, entries)
	if err == nil {
		err = out.ofSources(ctx, db, entries)
	}
	if err != nil {
		out.Problem = err.Error()
	}
	return out
}

func (n *names) ofAgents(ctx context.Context, db *client.Client, keys *client.Keyring, entries []corpus.Entry) error {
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

// ofSources registers the sources that nobody has described.
func (n *names) ofSources(ctx context.Context, db *client.Client, entries []corpus.Entry) error {
	untitled := map[assertion.Hash]bool{}
	for _, e := range entries {
		untitled[e.Source.Hash] = true
	}
	all := len(untitled)
	defer func() { n.Sources = all - len(untitled) }()
	for q, more := (client.Query{Limit: v1.MaxLimit}), true; more; more = q.Cursor != "" {
		page, err := db.Sources(ctx, q)
		if err != nil {
			return err
		}
		for _, s := range page.Sources {
			delete(untitled, s.Hash)
		}
		q.Cursor = page.NextCursor
	}
	for _, e := range entries {
		if untitled[e.Source.Hash] {
			if _, err := db.RegisterSource(ctx, e.Source); err != nil {
				return err
			}
			delete(untitled, e.Source.Hash)
		}
	}
	return nil
}
