package ingest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/query"
)

// A limited API key may not make a claim count that is outside its limits, whether it stores the claim, co-signs
// it or brings it back. Only for the sources on its list may it do what makes a signer speak for a source. Taking
// claims back is always allowed; the log decides whether they are the signer's own.

// broughtBack is what a refusal calls a claim that was withdrawn.
const broughtBack = "a claim that this brings back"

// limitCheck checks the entries of one request against the limits of its API key.
type limitCheck struct {
	*auth.SourceLimits
	// w is a copy of the write, since a pointer to it would move every write to the heap.
	w write
	// view is set while one is open, and caughtUp says that one was linearizable.
	view     View
	caughtUp bool
	// failed is why the state could not be read. That is no refusal of one entry, so it fails the whole request.
	failed error

	// preferred has the sources that predicates prefer.
	preferred map[string][]assertion.Hash
	// texts has the name that each source hash is known to be a text of.
	texts map[assertion.Hash]assertion.Hash
	// steps has the stored steps of an import on a source, by their hashes.
	steps map[[2]assertion.Hash]map[assertion.Hash]*assertion.ImportStep
}

// sourceLimits returns the check of a request whose API key is limited.
func (w *write) sourceLimits() *limitCheck {
	if w.limitCheck == nil {
		w.limitCheck = &limitCheck{
			SourceLimits: auth.SourceLimitsOf(w.Key), w: *w,
			preferred: map[string][]assertion.Hash{}, texts: map[assertion.Hash]assertion.Hash{},
			steps: map[[2]assertion.Hash]map[assertion.Hash]*assertion.ImportStep{},
		}
	}
	w.limitCheck.w.sourceNames = w.sourceNames
	return w.limitCheck
}

// mayPublish checks what an open stage of the request's API key holds, because the key's limits or the standing
// rules may have changed since that was staged. A stage can be large, so this does not start the request's time limit.
func (w *write) mayPublish(id assertion.Hash) error {
	if !w.Key.Limited() {
		return nil
	}

	ctx, cancel := context.WithTimeout(w.ctx, w.config.Timeout)
	defer cancel()

	c := w.sourceLimits()
	return c.readWithin(ctx, func(v View) error {
		stage, err := v.Stage(id)
		if err != nil {
			return err
		}
		if stage == nil || stage.State != cluster.Open || stage.Holder != w.holder() {
			return nil
		}

		return v.WalkStaged(id, func(e assertion.Entry, _ assertion.Hash) error {
			if err := w.ctx.Err(); err != nil {
				return err
			}
			if claim, ok := e.(*assertion.Assertion); ok {
				return c.claim("a staged claim", claim)
			}
			return c.entry(e)
		})
	})
}

func (c *limitCheck) entry(e assertion.Entry) error {
	switch e := e.(type) {
	case *assertion.Assertion:
		return c.claim("this claim", e)
	case *assertion.Supersession:
		if e.Type == assertion.Restores {
			return c.storedClaims(broughtBack, e.Superseded)
		}
	case *assertion.ImportStep:
		return c.step(e)
	case *assertion.Source:
		return c.description(e)
	}
	return nil
}

// learn lets the key's prefixes cover a source by its name: the one that the entry or the request has, or else the
// registered one. A source without a name stays outside them.
func (c *limitCheck) learn(source assertion.Hash, inEntry string) error {
	if !c.w.Key.SourcePrefixes || c.Lists(source) {
		return nil
	}

	c.Learn(inEntry)
	c.Learn(c.w.sourceNames[source])
	if c.Lists(source) {
		return nil
	}

	return c.read(func(v View) error {
		registered, err := v.SourceName(source)
		c.Learn(registered)
		return err
	})
}

// claim checks a claim that would count. what is how a refusal calls it.
func (c *limitCheck) claim(what string, a *assertion.Assertion) error {
	if err := c.CheckClass(what, a.SourceClass); err != nil {
		return err
	}

	named := a.NamedSource()
	if _, own := a.NamesItsSigner(); own && named == a.SourceHash && named == query.SourceHash(a.Subject) {
		return c.parent(a)
	}

	if err := c.learn(named, a.TextName()); err != nil {
		return err
	}
	if !c.MayCite(named) {
		return c.RefuseCitation(what, c.sourceText(named, a))
	}
	if !c.MayCite(a.SourceHash) {
		if err := c.text(what, a, named); err != nil {
			return err
		}
	}

	for _, source := range []assertion.Hash{named, a.SourceHash} {
		if err := c.preference(source, a); err != nil {
			return err
		}
	}
	return c.parent(a)
}

// parent checks the claim whose stage a transition changes. That claim may count again afterwards, in its own class.
func (c *limitCheck) parent(a *assertion.Assertion) error {
	if a.ParentHash == nil {
		return nil
	}
	return c.storedClaims("the claim whose stage this changes", *a.ParentHash)
}

// text checks the source hash of a claim from a text with a listed name. Each text has a hash of its own, which cannot
// be verified from one claim. So it must not be known as anything else, or the name would be a cover for any source.
func (c *limitCheck) text(what string, a *assertion.Assertion, named assertion.Hash) error {
	if c.texts[a.SourceHash] == named {
		return nil
	}

	other := c.w.sourceNames[a.SourceHash] != ""
	err := c.read(func(v View) error {
		record, err := v.Source(a.SourceHash)
		if err != nil {
			return err
		}
		other = other || record.Source != nil

		every := query.OnSource(a.SourceHash)
		every.Quarantined, every.Void, every.OwnSource = true, true, true
		_, err = v.Walk(every, query.ShortScan, func(stored *assertion.Claim) bool {
			other = other || stored.NamedSource() != named
			return false
		})
		return err
	})
	if err != nil {
		return err
	}
	if other {
		return c.RefuseCitation(what, c.sourceText(a.SourceHash, nil))
	}

	c.texts[a.SourceHash] = named
	return nil
}

// preference refuses a claim of a source that is not listed, if its predicate prefers that source.
func (c *limitCheck) preference(source assertion.Hash, a *assertion.Assertion) error {
	if c.Lists(source) {
		return nil
	}

	preferred, known := c.preferred[a.Predicate]
	if !known {
		err := c.read(func(v View) error {
			described, err := v.Predicate(a.Predicate)
			if described != nil {
				preferred = described.Entry.Preferred()
			}
			return err
		})
		if err != nil {
			return err
		}
		c.preferred[a.Predicate] = preferred
	}

	if slices.Contains(preferred, source) {
		return c.RefuseUnlisted(fmt.Sprintf("cite %s for %s, which prefers that source", c.sourceText(source, a), series.Quote(a.Predicate)))
	}
	return nil
}

// storedClaims checks claims that would count again. One that is not stored either comes with the same request or
// stage, and is checked there, or nothing happens to it.
func (c *limitCheck) storedClaims(what string, hashes ...assertion.Hash) error {
	return c.read(func(v View) error {
		for _, h := range hashes {
			claim, err := v.Get(h)
			if errors.Is(err, cluster.ErrNotFound) {
				continue
			}
			if err != nil {
				return err
			}
			if auth.CheckSubject(c.w.Key, claim.Subject) != nil { // the scope refuses this, without telling of another team's claim
				continue
			}

			if err := c.claim(what, &claim.Assertion); err != nil {
				return err
			}
		}
		return nil
	})
}

func (c *limitCheck) step(s *assertion.ImportStep) error {
	if err := c.learn(s.Source, ""); err != nil {
		return err
	}

	switch {
	case s.Action == assertion.ImportUndo:
		return c.undo(s)
	case (s.Action == assertion.ImportEdition || s.Action == assertion.ImportGone) && !c.Lists(s.Source):
		return c.RefuseUnlisted("record an edition of " + c.sourceText(s.Source, nil))
	case !c.MayCite(s.Source):
		return c.RefuseCitation("this import", c.sourceText(s.Source, nil))
	case s.Action == assertion.ImportRestored:
		return c.storedClaims(broughtBack, s.Hashes...)
	}
	return nil
}

// undo checks the undo of an edition, which puts the one before it in force and brings back what it had withdrawn.
// Undoing any other step only takes claims back, and the log refuses to undo one that is not stored.
func (c *limitCheck) undo(s *assertion.ImportStep) error {
	known, err := c.stepsOf(s.Import, s.Source)
	if err != nil {
		return err
	}

	for _, h := range s.Hashes {
		undone := known[h]
		if undone == nil || undone.Action != assertion.ImportEdition {
			continue
		}
		if !c.Lists(s.Source) {
			return c.RefuseUnlisted("undo an edition of " + c.sourceText(s.Source, nil))
		}

		for _, list := range undone.Hashes {
			if gone := known[list]; gone != nil {
				if err := c.storedClaims(broughtBack, gone.Hashes...); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (c *limitCheck) stepsOf(id, source assertion.Hash) (map[assertion.Hash]*assertion.ImportStep, error) {
	of := [2]assertion.Hash{id, source}
	if steps, known := c.steps[of]; known {
		return steps, nil
	}

	steps := map[assertion.Hash]*assertion.ImportStep{}
	err := c.read(func(v View) error {
		return v.ImportSteps(id, &source, assertion.Position{}, func(s assertion.Recorded[*assertion.ImportStep]) bool {
			steps[s.Entry.Hash()] = s.Entry
			return true
		})
	})
	if err != nil {
		return nil, err
	}

	c.steps[of] = steps
	return steps, nil
}

// description lets a key be the first to describe a source that it may cite but does not list, and repeat that description.
func (c *limitCheck) description(s *assertion.Source) error {
	if err := c.learn(s.Hash, s.HashedName()); err != nil {
		return err
	}
	if c.Lists(s.Hash) {
		return nil
	}

	if !c.MayCite(s.Hash) && !onlyNamesAnAgent(s) {
		return c.RefuseUnlisted("describe " + c.sourceText(s.Hash, nil))
	}

	replaces := false
	err := c.read(func(v View) error {
		return v.Descriptions(s.Hash, func(newest assertion.Recorded[*assertion.Source]) (bool, error) {
			own := newest.Authority == scope.Owner(c.w.Key) || newest.Authority == scope.OwnerOfShared(c.w.Key)
			replaces = !own || *newest.Entry != *s
			return false, nil
		})
	})
	if err != nil {
		return err
	}
	if replaces {
		return c.RefuseUnlisted("replace the description of " + c.sourceText(s.Hash, nil))
	}
	return nil
}

// onlyNamesAnAgent reports whether a description is the one that comes with the claim by which an agent names itself.
// An export of what a key with a list has written may have it.
func onlyNamesAnAgent(s *assertion.Source) bool {
	return strings.HasPrefix(s.HashedName(), assertion.AgentSubjectPrefix) && s.URI == "" && s.Content == ""
}

// sourceText names a source in a refusal, by the text that its hash was made from if that is known. claim may be nil.
func (c *limitCheck) sourceText(source assertion.Hash, claim *assertion.Assertion) string {
	var metadata struct{ Source string }
	if claim != nil {
		_ = json.Unmarshal(claim.SourceMetadata, &metadata) // other metadata name no source
	}
	for _, name := range []string{c.w.sourceNames[source], metadata.Source} {
		if name != "" && query.SourceHash(name) == source {
			return series.Quote(name)
		}
	}

	registered := ""
	if auth.Scope(c.w.Key) == "" { // the name may be another team's
		_ = c.read(func(v View) error { // without the name, the refusal has the hash
			record, err := v.Source(source)
			if record.Source != nil {
				registered = record.Source.Entry.HashedName()
			}
			return err
		})
	}
	if registered != "" {
		return series.Quote(registered)
	}
	return "the source " + source.Short()
}

// read reads the state. Only the first read of a request asks the leader, so that a follower knows every rule that was
// set before the request. A claim of a listed source needs none.
func (c *limitCheck) read(use func(View) error) error {
	if c.view != nil {
		return use(c.view)
	}
	return c.readWithin(c.w.waitContext(), use)
}

func (c *limitCheck) readWithin(ctx context.Context, use func(View) error) error {
	if c.failed != nil {
		return c.failed
	}

	want := cluster.Consistency{}
	if c.caughtUp {
		want.Level = cluster.Local
	}
	err := c.w.config.Open.With(ctx, want, func(v View) error {
		c.view, c.caughtUp = v, true
		defer func() { c.view = nil }()
		return use(v)
	})

	if _, refused := errors.AsType[*fault.Error](err); !refused {
		c.failed = err
	}
	return err
}
