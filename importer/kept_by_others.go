package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// This file foresees which cells of a plain import the node refuses with other_signer. The node decides, and also
// looks under a question's other names, so the count may be too low. It is not meant ever to be too high.

// KeptByOthers counts the claims of some of a plan's sources that the API key may write, but that another signing key is
// in the way of. It reads at most mostStored claims, and passes over a source that has more.
func (k *Remote) KeptByOthers(ctx context.Context, plan *mapping.Plan, o Options, sources []string, mostStored int) (n int, _ error) {
	if err := k.begin(ctx, &o); err != nil {
		return 0, err
	}

	search := keeperSearch{options: o, keys: k, left: mostStored}
	kept := map[string]map[assertion.Question]bool{}
	for _, source := range sources {
		questions, err := search.keptOn(ctx, source)
		if _, refused := delivery.RefusalOf(err); err != nil && !refused {
			return 0, fmt.Errorf("look for other signing keys on the source %s: %w", table.Quote(source), err)
		}
		if len(questions) > 0 {
			kept[source] = questions
		}
	}
	if len(kept) == 0 {
		return 0, nil
	}

	rights, err := ReadRights(ctx, o.Node)
	if err != nil {
		return 0, err
	}

	check := newClaimCheck(o.Node, cmp.Or(rights, new(v1.KeyRights)))
	adapted := &adopter{plan: plan, options: o, keys: k, earlier: o.Node}
	err = adapted.each(ctx, nil, func(row *mapping.MappedRow) {
		for i := range row.Claims {
			u := &row.Claims[i]
			if kept[u.Source][assertion.Question{Subject: u.Claim.Subject, Predicate: u.Claim.Predicate}] && check.claim(ctx, u) == nil {
				n++
			}
		}
	})
	return n, cmp.Or(err, check.failed)
}

type keeperSearch struct {
	options Options
	keys    signers
	// left is how many more claims may be read.
	left int
}

// sourceSigner is a signing key that has claims on a source.
type sourceSigner struct {
	// own says that it is one voice with the importer's key.
	own, revoked bool
	// importedUntil is the log index of its last import of the source, or 0.
	importedUntil uint64
}

// keptOn returns the questions on which another key has set or imported a value for a source, and the importer's has none.
func (s *keeperSearch) keptOn(ctx context.Context, source string) (map[assertion.Question]bool, error) {
	hash := client.SourceHash(source)
	known := map[assertion.AgentID]sourceSigner{}
	kept, open := map[assertion.Question]bool{}, map[assertion.Question]bool{}

	for a, err := range s.options.Node.All(ctx, client.Query{Subject: s.options.Scope, Source: &hash, Limit: v1.MaxLimit}) {
		s.left--
		if err != nil || s.left < 0 {
			return nil, err
		}

		q, claim := assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, a.Signed()
		for i, signature := range a.Signatures {
			by, ok := known[signature.AgentID]
			if !ok {
				by, err = s.describe(ctx, source, signature.AgentID)
				if err != nil {
					return nil, err
				}
				known[signature.AgentID] = by
			}

			switch {
			case by.own, claim.Unsets():
				open[q] = true
				delete(kept, q)
			case i == 0 && !open[q] && !by.revoked && (claim.SetsValue() || a.LogIndex <= by.importedUntil):
				kept[q] = true
			}
		}
	}
	return kept, nil
}

func (s *keeperSearch) describe(ctx context.Context, source string, agent assertion.AgentID) (by sourceSigner, _ error) {
	own, err := s.keys.agentFor(ctx, source)
	by.own = own != nil && *own == agent
	if err != nil || by.own {
		return by, err
	}

	voice, err := s.options.Node.SigningKeys(ctx, &agent, client.Consistency{})
	if err != nil {
		return by, err
	}
	by.own = own != nil && slices.ContainsFunc(voice, func(key v1.SigningKey) bool { return key.AgentID == *own })
	by.revoked = slices.ContainsFunc(voice, func(key v1.SigningKey) bool { return key.Revocation != nil })

	_, err = basis.EachImport(ctx, s.options.Node, new(client.SourceHash(source)), func(made *v1.Import) (bool, error) {
		of := &made.Sources[0]
		if made.State == v1.ImportUndone || of.AgentID != agent {
			return true, nil
		}

		by.importedUntil = made.LogIndex
		if of.Edition != nil {
			by.importedUntil = of.Edition.LogIndex
		}
		return false, nil
	})
	return by, err
}
