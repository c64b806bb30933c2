package compare

import (
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

// owner says whose claims the next edition of a source replaces.
type owner struct {
	// agent is the key that will sign the edition. It is nil if the source has no key yet.
	agent *assertion.AgentID
	// ownKeys are agent and the keys that it has succeeded. They are read when another key first turns up.
	ownKeys []assertion.AgentID
	// signedLatest says that one of those keys has signed the latest edition.
	signedLatest bool
	// takenKeys are the keys that the source is taken over from. takesAll says that it is taken from every key.
	takenKeys []assertion.AgentID
	takesAll  bool
	// takesClaims says that some of the stored claims are those of such a key alone.
	takesClaims bool
	// undoneUntil is the latest date of another signer's import that was undone. The new edition must be
	// later, or its claims could be the very ones that the undo has withdrawn.
	undoneUntil uint64
}

// isOwn reports whether signedBy holds for the source's own key, or for a key that this one has succeeded.
func (c *comparer) isOwn(ctx context.Context, s *source, signedBy func(assertion.AgentID) bool) (own bool, err error) {
	if s.agent == nil {
		return false, nil
	}
	if signedBy(*s.agent) {
		return true, nil
	}
	if s.ownKeys == nil {
		s.ownKeys, err = c.withPredecessors(ctx, *s.agent)
	}
	return slices.ContainsFunc(s.ownKeys, signedBy), err
}

func (c *comparer) isOwnKey(ctx context.Context, s *source, key assertion.AgentID) (bool, error) {
	return c.isOwn(ctx, s, func(own assertion.AgentID) bool { return own == key })
}

// withPredecessors returns a key and the keys before it, whose claims it may withdraw.
func (c *comparer) withPredecessors(ctx context.Context, agent assertion.AgentID) (keys []assertion.AgentID, _ error) {
	all, err := c.reader.SigningKeys(ctx, &agent, client.Consistency{})
	if err != nil {
		return nil, fmt.Errorf("read the predecessors of the signing key %.12s: %w", agent.String(), err)
	}
	for _, key := range all {
		if key.AgentID == agent {
			break
		}
		keys = append(keys, key.AgentID)
	}
	return append(keys, agent), nil
}

// findOwner finds the latest edition of a source, and checks that the importer may replace it.
func (c *comparer) findOwner(ctx context.Context, s *source) (err error) {
	if s.agent, err = c.AgentFor(ctx, s.Name); err != nil {
		return err
	}
	signer, own, err := c.readImports(ctx, s)
	s.signedLatest = own && s.Latest != nil
	switch {
	case err != nil:
		return err
	case c.TakeOver && (signer == nil || own && s.Latest == nil): // no record says whose the source is
		s.takesAll = true
	case own || signer == nil:
	case c.TakeOver:
		s.takenKeys, err = c.withPredecessors(ctx, *signer)
	default:
		return c.refuseForOwner(ctx, s, *signer)
	}
	return err
}

// maxCountedPages bounds what refuseForOwner reads.
const maxCountedPages = 100

// refuseForOwner returns the error for a source that belongs to another key.
func (c *comparer) refuseForOwner(ctx context.Context, s *source, key assertion.AgentID) error {
	q := client.Query{Source: &s.Hash, Agent: &key, IncludeRetracted: true, Limit: v1.MaxLimit}
	claims := 0
	for range maxCountedPages {
		page, err := c.reader.Query(ctx, q)
		if err != nil {
			return fmt.Errorf("read the claims of the source %s: %w", table.Quote(s.Name), err)
		}

		claims += len(page.Assertions)
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			break
		}
	}

	amount := table.Count(claims, "value")
	if q.Cursor != "" {
		amount += " or more"
	}
	return fmt.Errorf("%w: the source %s was imported with the signing key %.12s, which is not its key in this keyring, and no other key can replace "+
		"its values; import the file as another source, or have that key's imports undone; only if this import has lost that key, "+
		"use the keyring of the earlier import, or put that key into STEMEDB_SIGNING_KEY, or have an administrator add --take-over; the file then replaces that key's %s",
		ErrNoEdition, table.Quote(s.Name), key.String(), amount)
}

// readImports goes through the imports of a source, newest first, until it finds an edition. It returns the
// key that the source belongs to, or nil, and whether that is the importer's own. Without an edition, that
// is the key of a plain import.
func (c *comparer) readImports(ctx context.Context, s *source) (signer *assertion.AgentID, signerIsOwn bool, err error) {
	var otherTeam *v1.ImportSource // with its latest edition
	s.Basis, err = basis.EachImport(ctx, c.reader, &s.Hash, func(made *v1.Import) (bool, error) {
		of := &made.Sources[0]
		own, err := c.isOwnKey(ctx, s, of.AgentID)
		switch {
		case made.State == v1.ImportUndone:
			if !own {
				s.undoneUntil = max(s.undoneUntil, latestDate(made))
			}
		case !own && of.Team != "" && of.Team != c.Team:
			if otherTeam == nil && of.Edition != nil {
				otherTeam = of
			}
		case of.Edition != nil, signer == nil, own && !c.TakeOver:
			s.Latest, signer, signerIsOwn = of.Edition, &of.AgentID, own
			s.Settings = of.Settings
		}
		return s.Latest == nil, err
	})
	if c.TakeOver && signer == nil && otherTeam != nil {
		s.Latest, s.TakenFrom, signer = otherTeam.Edition, otherTeam.Team, &otherTeam.AgentID
	}
	return signer, signerIsOwn, err
}

// latestDate is when an import was made, or the date of its edition if that is later.
func latestDate(made *v1.Import) uint64 {
	if edition := made.Sources[0].Edition; edition != nil {
		return max(made.CommittedAt, edition.Timestamp)
	}
	return made.CommittedAt
}
