package erasure

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// examineEntry adds the redactions that an entry other than a claim needs.
func (p *Planner) examineEntry(view View, e *assertion.Event) (err error) {
	r := assertion.Redaction{Position: e.Commit.Position}
	whole, owned, err := p.ofPrefixes(view, e)
	if err != nil {
		return err
	}
	byPerson := p.names.isPerson(e.Authority)
	if s, ok := e.Entry.(*assertion.Settlement); ok && byPerson && s.By != "" && s.By != assertion.ErasedText {
		owned |= assertion.FieldBy
	}
	// Erasing a claim would take its votes along, but any number of them may not fit into one log entry.
	vote, onErased := e.Entry.(*assertion.Vote)
	onErased = onErased && p.claims[vote.AssertionHash]
	whole = whole || onErased
	stays := !whole && !p.erasesEntirely(e.Entry)
	if stays && p.request.Texts != nil {
		return nil
	}
	if key, ok := e.Entry.(*assertion.APIKey); ok {
		return p.examineAPIKey(view, r.Position, key)
	}
	if stays {
		if r.Fields, err = p.fieldsOf(view, e.Entry); err != nil || r.Fields|owned == 0 && !byPerson {
			return err
		}
		r.Fields |= owned
	}
	if r.Hash, err = assertion.EntryHash(e.Entry); err != nil {
		return err
	}
	if byPerson {
		p.plan.First = append(p.plan.First, assertion.Redaction{Position: r.Position, Hash: r.Hash, Fields: assertion.OnlyAuthority})
	}
	// Within a team, a second try finds the claims with a staff number only by its alias.
	leadsToClaims := e.Kind == assertion.KindAlias && p.team.prefix != ""
	switch {
	case stays && r.Fields == 0:
	case whole && !leadsToClaims || owned != 0:
		p.plan.First = append(p.plan.First, r)
	default:
		p.plan.Redactions = append(p.plan.Redactions, r)
	}
	p.Summary.Entries[e.Kind.String()]++
	return nil
}

func (p *Planner) erasesEntirely(entry assertion.Entry) bool {
	switch e := entry.(type) {
	case *assertion.Alias:
		if e.Predicate != "" && (p.takesText(e.Predicate) || p.takesText(e.Name) || p.takesText(e.Canonical)) {
			return true
		}
		return p.takesSubject(e.Name) || p.takesSubject(e.Canonical)
	case *assertion.Label:
		return p.takesSubject(e.Subject) || p.takesText(e.Predicate)
	case *assertion.Settlement:
		return p.takesSubject(e.Subject) || p.takesText(e.Predicate)
	case *assertion.Schema:
		return p.takesText(e.Name)
	case *assertion.Epoch:
		return p.takesText(e.Name)
	case *assertion.Supersession: // the reason may quote the claim that took the other's place
		return e.By != nil && p.claims[*e.By] || p.takesText(e.Reason)
	case *assertion.Computed: // models name agents and predicates, but no subjects or values
		return slices.ContainsFunc(textsOfModel(e), p.takesText)
	}
	return false
}

// fieldsOf selects the texts to blank in an entry that stays.
func (p *Planner) fieldsOf(view View, entry assertion.Entry) (fields uint64, err error) {
	switch e := entry.(type) {
	case *assertion.Source:
		fields, err = p.sourceFields(view, e)
	case *assertion.ImportStep: // the file's name says as much as the source's title
		if e.File != "" && e.File != assertion.ErasedText && slices.Contains(p.request.Sources, e.Source) {
			fields = 1
		}
	case *assertion.AuditEvent:
		for field, subject := range map[uint64]string{assertion.FieldActSubject: e.Subject, assertion.FieldActCanonical: e.Canonical} {
			if subject != "" && subject != assertion.ErasedText && (p.names.cover(subject) || p.covers(subject) && e.Topic != assertion.ActAPIKey) {
				fields |= field
			}
		}

		quotes, err := p.quotesErasedSource(view, e)
		if err != nil {
			return 0, err
		}
		if quotes || p.quotesErasedPrefix(e) {
			fields |= assertion.FieldActDetail
		}
	case *assertion.Label:
		fields, err = p.valueFields(view, statement{e.Subject, e.Predicate, e.Object})
	case *assertion.Settlement:
		for i, v := range e.Standing() {
			if erased, err := p.valueFields(view, statement{e.Subject, e.Predicate, v.Value}); err != nil {
				return 0, err
			} else if erased != 0 {
				fields |= assertion.FieldOfDecided(i)
			}
		}
		cites := slices.ContainsFunc(e.Evidence, func(h assertion.Hash) bool { return p.claims[h] })
		if (cites || fields != 0) && e.Reason != assertion.ErasedText {
			fields |= assertion.FieldReason
		}
	}
	for i, text := range assertion.Texts(entry) {
		if fields>>i&1 == 0 && text != assertion.ErasedText && p.takesText(text) {
			fields |= 1 << i
		}
	}
	if act, ok := entry.(*assertion.AuditEvent); ok && act.By.Type == assertion.ActorPerson {
		fields = p.withActor(act.By, fields)
	}
	return fields, err
}

// withActor settles what an act loses of the person who did it. Their name goes with their address.
// An address stays if only the name is erased, which others may share, and is then listed.
func (p *Planner) withActor(person assertion.Actor, fields uint64) uint64 {
	if p.names.isPerson(person.ID) {
		return fields | assertion.FieldActorID | assertion.FieldActorName
	}
	if fields&assertion.FieldActorName != 0 && person.ID != assertion.ErasedText {
		list(&p.Summary.Kept, person.ID)
	}
	return fields &^ assertion.FieldActorID
}

// sourceFields selects all texts of a requested source, and those with a bare name if a
// claim on the person rests on the source.
func (p *Planner) sourceFields(view View, source *assertion.Source) (fields uint64, err error) {
	requested := slices.Contains(p.request.Sources, source.Hash)
	for i, text := range assertion.Texts(source) {
		selected := requested
		for _, bare := range p.names.bare {
			selected = selected || bare.Mentions(text)
		}
		if selected && text != "" && text != assertion.ErasedText {
			fields |= 1 << i
		}
	}
	if requested || fields == 0 {
		return fields, nil
	}
	cited, err := anyClaim(view, assertion.Filter{Source: &source.Hash}, func(c *assertion.Claim) bool { return p.names.cover(c.Subject) })
	if !cited {
		return 0, err
	}
	return fields, err
}

// anyClaim reports whether one of the claims that f selects, in whatever state, matches.
func anyClaim(view View, f assertion.Filter, matches func(*assertion.Claim) bool) (found bool, err error) {
	f.Lifecycles, f.Superseded, f.Retracted, f.Quarantined, f.Void = assertion.Lifecycles(), true, true, true, true
	_, err = view.Walk(f, math.MaxInt, func(c *assertion.Claim) bool {
		found = matches(c)
		return !found
	})
	return found, err
}

// valueFields selects the value of a label or settlement if it names the person, or if only
// erased claims have stated it.
func (p *Planner) valueFields(view View, s statement) (uint64, error) {
	if p.takesValue(s.predicate, s.value) {
		return assertion.FieldValue, nil
	}
	if !p.values[s] {
		return 0, nil
	}
	stated, err := anyClaim(view, assertion.Filter{Subject: s.subject, Predicate: s.predicate}, func(c *assertion.Claim) bool {
		return c.Object == s.value && !p.claims[c.Hash]
	})
	if stated {
		return 0, err
	}
	return assertion.FieldValue, err
}
