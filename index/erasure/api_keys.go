package erasure

import (
	"strconv"

	"github.com/stemedb/stemedb/assertion"
)

// examineAPIKey adds the redactions that one state of an API key needs. Its list of sources can have more names than a
// redaction has bits, so each name gets a redaction of its own, which names the key as the one before has left it.
func (p *Planner) examineAPIKey(view View, at assertion.Position, stored *assertion.APIKey) error {
	var steps []uint64
	name, err := p.fieldsOf(view, stored)
	if err != nil {
		return err
	}
	if name != 0 {
		steps = append(steps, name)
	}

	for i, source := range stored.ListedSources() {
		goes, err := p.takesSourceName(view, source)
		if err != nil {
			return err
		}
		if goes {
			steps = append(steps, assertion.FieldOfListedSource(i))
		}
	}

	key := *stored
	for _, fields := range steps {
		hash, err := assertion.EntryHash(&key)
		if err != nil {
			return err
		}
		p.plan.Redactions = append(p.plan.Redactions, assertion.Redaction{Position: at, Hash: hash, Fields: fields})
		assertion.Redact(&key, fields)
	}

	if len(steps) > 0 {
		p.Summary.Entries[key.Kind().String()]++
	}
	return nil
}

// takesSourceName reports whether the name of a source goes, as it would if it were that source's title.
func (p *Planner) takesSourceName(view View, name string) (bool, error) {
	source := &assertion.Source{Hash: assertion.SourceNamed(name), Title: name}
	if source.Hash.String() == name {
		return false, nil
	}

	fields, err := p.fieldsOf(view, source)
	return fields != 0, err
}

// quotesErasedSource reports whether the audit event of an API key quotes the name of a source that goes.
func (p *Planner) quotesErasedSource(view View, act *assertion.AuditEvent) (bool, error) {
	if act.Topic != assertion.ActAPIKey {
		return false, nil
	}

	for _, name := range quotedIn(act.Detail) {
		if goes, err := p.takesSourceName(view, name); goes || err != nil {
			return goes, err
		}
	}
	return false, nil
}

// quotedIn returns the names that the detail of an audit event may quote.
func quotedIn(detail string) (names []string) {
	for i, mark := range detail { // the name of a key may have a quotation mark too, so try each
		if mark != '"' {
			continue
		}
		quoted, err := strconv.QuotedPrefix(detail[i:])
		if err != nil {
			continue
		}

		name, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
		names = append(names, name)
	}
	return names
}
