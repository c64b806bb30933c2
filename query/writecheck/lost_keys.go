package writecheck

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// An agent that comes back in a fresh container has a new key. If it then states that its user has moved, the old city
// stays beside the new one. So a memory asks before it stores a fact, and stops if a claim of its own agent would stay.
// Other agents' claims never stop it, since agents may disagree.

// maxNewestFacts bounds the claims that are read for a question, or for a whole scope.
const maxNewestFacts = 10_000

// LostKeyRequest is what a memory is about to do.
type LostKeyRequest struct {
	v1.SignerCheckRequest
	// CannotStateName says that the API key is restricted to other subjects than the names of agents.
	CannotStateName bool
}

// lostKeySearch is one call of FindLostKey.
type lostKeySearch struct {
	r query.Reader
	LostKeyRequest
	// names has the names of the keys that were looked up, and "" for a key without one.
	names map[assertion.AgentID]string
	// found is the first claim that a lost key has signed.
	found *assertion.Claim
}

// FindLostKey reports a claim that a call would replace or retract if its agent still had the key that has signed it.
func FindLostKey(r query.Reader, req LostKeyRequest) (*v1.SignerCheckResponse, error) {
	s := lostKeySearch{r: r, LostKeyRequest: req, names: map[assertion.AgentID]string{}}
	s.Name = strings.TrimSpace(s.Name)

	out := &v1.SignerCheckResponse{Index: r.Index()}
	for _, search := range []func() error{s.onSameSources, s.onUpdatedQuestions, s.amongNamedClaims, s.inScope} {
		if err := search(); err != nil {
			return nil, err
		}
		if s.found != nil {
			out.LostKey = s.report()
			break
		}
	}
	return out, nil
}

// onSameSources looks at the claims with which the new ones would make their source contradict itself.
func (s *lostKeySearch) onSameSources() error {
	write := Write{Index: s.r.Index() + 1}
	for _, a := range slices.Concat(s.Claims, s.Updates) {
		a.Signatures = []assertion.Signature{{AgentID: s.AgentID, Version: assertion.SignatureV2}}
		write.Lines = append(write.Lines, Line{Claim: &a, Hash: a.ContentHash(), Status: v1.StatusCreated})
	}

	results, err := Judge(s.r, write)
	if err != nil {
		return err
	}

	var inTheWay []assertion.Hash
	for line := range write.Lines {
		if result := results[line]; result.is(v1.ReasonOtherSigner) {
			for _, c := range result.WhyNot.Claims {
				inTheWay = append(inTheWay, c.Hash)
			}
		}
	}
	return s.eachOf(inTheWay, s.consider)
}

// onUpdatedQuestions looks at the claims of any source that the updates leave out.
func (s *lostKeySearch) onUpdatedQuestions() error {
	searched := map[assertion.Question]bool{}
	for i := range s.Updates {
		q := questionOf(&s.Updates[i])
		if searched[q] {
			continue
		}
		searched[q] = true

		rules, filters, err := s.r.EveryName(q)
		if err != nil {
			return err
		}

		updates := slices.DeleteFunc(slices.Clone(s.Updates), func(a assertion.Assertion) bool { return questionOf(&a) != q })
		for _, filter := range filters {
			err := s.walk(filter, func(c *assertion.Claim) error {
				if !s.isOutdatedBy(updates, c, rules) {
					return nil
				}
				return s.considerIfCurrent(c)
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// isOutdatedBy reports whether some updates of one question are meant to take the place of a claim.
func (s *lostKeySearch) isOutdatedBy(updates []assertion.Assertion, c *assertion.Claim, rules lens.Rules) bool {
	in, said := lens.Input{Rules: rules}, c.Qualifiers()
	isItsValue := func(v assertion.ObjectValue) bool {
		return in.SameValues([]lens.Value{{Object: v}}, []lens.Value{{Object: c.Object}})
	}

	restates := func(a assertion.Assertion) bool { return a.Qualifiers().Denies == said.Denies && isItsValue(a.Object) }
	if slices.ContainsFunc(updates, restates) {
		return false
	}
	if len(s.Replaces) > 0 {
		return slices.ContainsFunc(s.Replaces, isItsValue)
	}

	return slices.ContainsFunc(updates, func(a assertion.Assertion) bool {
		isNewer := c.Timestamp > a.Timestamp+assertion.MaxFutureSeconds
		eitherDenies := said.Denies || a.Qualifiers().Denies // a denial concerns only its own value
		return !isNewer && said.HoldsAt(a.Timestamp) && (!eitherDenies || isItsValue(a.Object))
	})
}

// amongNamedClaims looks at the claims that the plans for a text or for forgetting have named.
func (s *lostKeySearch) amongNamedClaims() error {
	if err := s.eachOf(s.Outdated, s.considerIfCurrent); err != nil {
		return err
	}
	return s.eachOf(s.Others, s.consider)
}

func (s *lostKeySearch) inScope() error {
	if !s.All {
		return nil
	}

	return s.walk(query.Under(s.r.Scope, ""), func(c *assertion.Claim) error {
		if assertion.IsReserved(c.Predicate) || !extracted.ByMemory(&c.Assertion) {
			return nil
		}
		return s.consider(c)
	})
}

// walk visits the newest claims of a filter until one is found.
func (s *lostKeySearch) walk(filter assertion.Filter, visit func(*assertion.Claim) error) error {
	var failure error
	_, err := s.r.Walk(filter, maxNewestFacts, func(c *assertion.Claim) bool {
		failure = visit(c)
		return failure == nil && s.found == nil
	})
	return errors.Join(err, failure)
}

// eachOf visits the stored claims with some hashes.
func (s *lostKeySearch) eachOf(hashes []assertion.Hash, visit func(*assertion.Claim) error) error {
	for _, h := range hashes {
		c, err := s.r.View.Get(h)
		if errors.Is(err, cluster.ErrNotFound) || errors.Is(err, cluster.ErrErased) {
			continue
		}
		if err != nil {
			return err
		}

		if err := visit(c); err != nil {
			return err
		}
	}
	return nil
}

// consider notes a claim if a lost key has signed it.
func (s *lostKeySearch) consider(c *assertion.Claim) error {
	lost, err := s.isByLostKey(c)
	if lost && s.found == nil {
		s.found = c
	}
	return err
}

// considerIfCurrent is consider for a claim that its own key has not replaced since.
func (s *lostKeySearch) considerIfCurrent(c *assertion.Claim) error {
	lost, err := s.isByLostKey(c)
	if err != nil || !lost || s.found != nil {
		return err
	}

	why, err := Foresee(s.r, &c.Assertion, nil)
	if err == nil && !silences(why) {
		s.found = c
	}
	return err
}

// isByLostKey knows an agent by its name. Where there are no names, all memories count as one agent.
func (s *lostKeySearch) isByLostKey(c *assertion.Claim) (bool, error) {
	if c.Owner(s.AgentID) || !s.r.Sees(c.Subject) || !s.r.ShowsClaim(&c.Assertion) {
		return false, nil
	}

	name, err := s.nameOf(c.Signatures[0].AgentID)
	switch {
	case err != nil:
		return false, err
	case name != "":
		return name == s.Name, nil
	case !extracted.ByMemory(&c.Assertion):
		return false, nil
	default:
		return s.Name == "" || s.CannotStateName && s.mayBeOwnSource(c), nil
	}
}

// mayBeOwnSource tells apart agents whose names are not stored: those that write for different sources are different ones.
func (s *lostKeySearch) mayBeOwnSource(c *assertion.Claim) bool {
	written := slices.Concat(s.Claims, s.Updates)
	return len(written) == 0 || slices.ContainsFunc(written, func(a assertion.Assertion) bool { return a.NamedSource() == c.NamedSource() })
}

// nameOf returns the newest name that a key has given itself, or "".
func (s *lostKeySearch) nameOf(key assertion.AgentID) (string, error) {
	name, known := s.names[key]
	if known {
		return name, nil
	}

	filter := assertion.Filter{Subject: assertion.AgentSubjectPrefix + key.String(), Predicate: assertion.AgentNamePredicate}
	_, err := s.r.Whole.Walk(filter, query.ShortScan, func(c *assertion.Claim) bool {
		if _, own := c.NamesItsSigner(); own {
			name, _ = c.Object.Text()
		}
		return name == ""
	})

	s.names[key] = strings.TrimSpace(name)
	return s.names[key], err
}

func (s *lostKeySearch) report() *v1.WhyNot {
	c, q := s.found, s.found.Qualifiers()
	signer := c.Signatures[0].AgentID
	return &v1.WhyNot{
		Reason: v1.ReasonOtherSigner,
		Claims: []v1.StandingClaim{{Hash: c.Hash, Object: c.Object, Timestamp: c.Timestamp, AgentID: signer, Denies: q.Denies, ValidFrom: q.From, ValidUntil: q.Until}},
		Detail: fmt.Sprintf("this agent has stored the claim %s with another signing key", c.Hash.Short()),
		Fix: fmt.Sprintf("give it that key again, and keep it in a keyring or in STEMEDB_SIGNING_KEY. If the key is lost, have an administrator run "+
			"`stemectl keys signing-keys succeed %s %s`, and call again. If it is another agent's, give each agent a name and a source of its own", signer, s.AgentID),
	}
}
