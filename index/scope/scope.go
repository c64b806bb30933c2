package scope

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// View is one state of the index; package index documents the methods.
type View interface {
	Get(h assertion.Hash) (*assertion.Claim, error)
	Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (complete bool, err error)
	Source(h assertion.Hash) (assertion.SourceRecord, error)
	Descriptions(source assertion.Hash, visit func(assertion.Recorded[*assertion.Source]) (more bool, err error)) error
	FirstOnSource(source assertion.Hash) (*assertion.Claim, error)
	Epoch(h assertion.Hash) (assertion.Recorded[*assertion.Epoch], error)
	ImportSteps(id assertion.Hash, source *assertion.Hash, after assertion.Position, visit func(assertion.Recorded[*assertion.ImportStep]) bool) error
	APIKey(id string) (*assertion.APIKey, error)
	APIKeys() ([]*assertion.APIKey, error)
	PinnedOwner(source assertion.Hash) (*assertion.SourceOwner, error)
}

// Scope is the part of one view that belongs to a prefix. One goroutine may use it at a time.
type Scope struct {
	ctx    context.Context
	view   View
	prefix string
	memory *Cache
	// seen is what occurs in the first walked claims of the prefix, which are all if complete is set.
	seen     map[claimPart]bool
	walked   int
	complete bool
	imports  map[assertion.Hash]bool
}

// claimPart is something that occurs in claims. One of its fields is set.
type claimPart struct {
	agent         assertion.AgentID
	source, epoch assertion.Hash
	predicate     string
}

// New returns the part of a view that belongs to a prefix. Its methods fail once ctx has ended.
func New(ctx context.Context, view View, prefix string, memory *Cache) *Scope {
	return &Scope{ctx: ctx, view: view, prefix: prefix, memory: memory, seen: map[claimPart]bool{}, imports: map[assertion.Hash]bool{}}
}

// Everything is the scope of the empty prefix. It has no view, and so no Source.
var Everything = new(Scope)

// HasSubject reports whether a subject has the prefix.
func (s *Scope) HasSubject(subject string) bool { return strings.HasPrefix(subject, s.prefix) }

// Overlaps reports whether the prefix shares subjects with that of a team.
func (s *Scope) Overlaps(team string) bool { return assertion.Overlap(s.prefix, team) }

// OfATeam reports whether a name lies within the prefix of some team. The prefixes of people are not
// stored, so any name with a slash does, unless it is a URL.
func OfATeam(keys []*assertion.APIKey, name string) bool {
	return strings.Contains(name, "/") && !strings.Contains(name, "://") || HasKey(keys, name)
}

// HasKey reports whether one of some API keys is restricted to a prefix of a name.
func HasKey(keys []*assertion.APIKey, name string) bool {
	return slices.ContainsFunc(keys, func(k *assertion.APIKey) bool {
		return k.SubjectPrefix != "" && strings.HasPrefix(name, k.SubjectPrefix)
	})
}

// HasAlias reports whether both names of an alias have the prefix.
func (s *Scope) HasAlias(a *assertion.Alias) bool {
	return s.HasSubject(a.Name) && s.HasSubject(a.Canonical)
}

// HasClaim reports whether a claim is stored on a subject with the prefix.
func (s *Scope) HasClaim(h assertion.Hash) (bool, error) {
	if s.prefix == "" {
		return true, nil
	}
	claim, err := s.view.Get(h)
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	return err == nil && s.HasSubject(claim.Subject), err
}

// HasAgent reports whether an agent has signed a claim of the prefix.
func (s *Scope) HasAgent(agent assertion.AgentID) (bool, error) {
	return s.occurs(claimPart{agent: agent}, &assertion.Filter{Agent: &agent})
}

// HasPredicate reports whether a claim of the prefix has a predicate.
func (s *Scope) HasPredicate(name string) (bool, error) {
	return s.occurs(claimPart{predicate: name}, &assertion.Filter{Predicate: name})
}

// Cites reports whether a claim of the prefix rests on a source.
func (s *Scope) Cites(source assertion.Hash) (bool, error) {
	return s.occurs(claimPart{source: source}, &assertion.Filter{Source: &source})
}

// HasEpoch reports whether a claim of the prefix names an epoch, or one that it has superseded.
func (s *Scope) HasEpoch(h assertion.Hash) (bool, error) {
	for at := &h; at != nil; {
		if named, err := s.occurs(claimPart{epoch: *at}, nil); named || err != nil {
			return named, err
		}
		epoch, err := s.view.Epoch(*at)
		if errors.Is(err, cluster.ErrNotFound) {
			break
		}
		if err != nil {
			return false, err
		}
		at = epoch.Entry.Supersedes
	}
	return false, nil
}

// inAnyState widens a filter to the claims that answers leave out.
func inAnyState(f assertion.Filter) assertion.Filter {
	f.Lifecycles, f.Superseded, f.Retracted, f.Quarantined, f.Transitions, f.Void = assertion.Lifecycles(), true, true, true, true, true
	return f
}

// occurs reports whether a claim of the prefix has a part. It reads in turn, and further each time,
// the claims of the prefix and those that an index lists for the part, so it costs about as much as
// the shorter of the two.
func (s *Scope) occurs(p claimPart, indexed *assertion.Filter) (found bool, err error) {
	if s.prefix == "" {
		return true, nil
	}
	for scan := 64; !s.seen[p] && !s.complete; scan *= 8 {
		if indexed != nil {
			complete, err := s.view.Walk(inAnyState(*indexed), scan, func(c *assertion.Claim) bool {
				found = s.HasSubject(c.Subject)
				return !found && s.ctx.Err() == nil
			})
			if found {
				s.seen[p] = true
			}
			err = cmp.Or(err, s.ctx.Err())
			if found || complete || err != nil {
				return found, err
			}
		}
		if err := s.walk(scan); err != nil {
			return false, err
		}
	}
	return s.seen[p], nil
}

// walk notes what occurs in the first claims of the prefix.
func (s *Scope) walk(scan int) (err error) {
	if scan <= s.walked {
		return nil
	}
	s.walked = scan
	s.complete, err = s.view.Walk(inAnyState(assertion.Filter{Subject: s.prefix, SubjectPrefix: true}), scan, func(c *assertion.Claim) bool {
		s.seen[claimPart{source: c.SourceHash}], s.seen[claimPart{source: c.NamedSource()}], s.seen[claimPart{predicate: c.Predicate}] = true, true, true
		for i := range c.Signatures {
			s.seen[claimPart{agent: c.Signatures[i].AgentID}] = true
		}
		if c.Epoch != nil {
			s.seen[claimPart{epoch: *c.Epoch}] = true
		}
		return s.ctx.Err() == nil
	})
	return cmp.Or(err, s.ctx.Err())
}
