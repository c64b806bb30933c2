package history

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// effect says how much an event can change.
type effect uint8

const (
	// changesRules may change anything, as a decision, a schema or an alias does.
	changesRules effect = iota
	// changesClaims changes which claims count, or how they are compared.
	changesClaims
	// changesAgeing decides whether hearsay fades.
	changesAgeing
	// repeats renews the date of what a source says.
	repeats
	// changesNothing is for an event without effect, except perhaps under a lens that reads votes or epochs.
	changesNothing
)

// event is a reason why the answer may have changed at a moment.
type event struct {
	Moment
	// cause is the position of the record behind it, or zero.
	cause  assertion.Position
	effect effect
	// source is set for the effect repeats.
	source *assertion.Hash
}

func (h *History) add(e event) {
	if h.req.From < e.At && e.At <= h.req.To {
		h.events = append(h.events, e)
	}
}

// addPeriod adds the times at which a record begins or ceases to hold, which takes no write. The event has its effect.
func (h *History) addPeriod(period assertion.Qualifiers, stored assertion.Commit, e event) {
	for _, bound := range []*int64{period.From, period.Until} {
		if bound != nil && *bound > int64(stored.At) {
			e.Moment, e.cause = Moment{At: uint64(*bound)}, stored.Position
			h.add(e)
		}
	}
}

func (h *History) eventsAt(i int) []event {
	if i+1 == len(h.starts) {
		return h.events[h.starts[i]:]
	}
	return h.events[h.starts[i]:h.starts[i+1]]
}

func (h *History) momentAt(i int) Moment { return h.events[h.starts[i]].Moment }

// Causes returns the positions of the records that may have led to an answer at its moment, in order.
func (h *History) Causes(a *Answer) (positions []assertion.Position) {
	for _, e := range h.eventsAt(a.index) {
		if e.cause != (assertion.Position{}) {
			positions = append(positions, e.cause)
		}
	}

	slices.SortFunc(positions, assertion.Position.Compare)
	return slices.Compact(positions)
}

// finish works out the moments.
func (d *draft) finish() (*History, error) {
	slices.SortFunc(d.claims, oldestFirst)
	d.many = d.many || slices.ContainsFunc(d.predicates, func(name string) bool { return assertion.ManyValued(name, nil) })
	d.lists = slices.ContainsFunc(d.claims, func(c *claim) bool { return c.list != "" })

	entries := d.newEntryReader()
	for _, r := range entries.records {
		entries.add(r)
	}
	if err := d.addAliases(entries.decidedValues); err != nil {
		return nil, err
	}
	d.addClaims(entries)
	d.keysChanged = entries.lastKeyChange != Moment{}

	d.events = append(d.events, event{Moment: Moment{At: d.req.From}})
	slices.SortFunc(d.events, func(a, b event) int { return a.compare(b.Moment) })
	if d.events[len(d.events)-1].At < d.req.To { // ageing may have changed the answer since
		d.events = append(d.events, event{Moment: Moment{At: d.req.To}, effect: changesNothing})
	}

	for i := range d.events {
		if i == 0 || d.events[i].Moment != d.events[i-1].Moment {
			d.starts = append(d.starts, i)
		}
	}
	return d.History, nil
}

// addAliases adds the events of the aliases of the subject, and of every value that was claimed or decided.
func (d *draft) addAliases(decided []assertion.ObjectValue) error {
	joins := func(a *assertion.Alias) bool { return a.Predicate == "" || slices.Contains(d.predicates, a.Predicate) }
	_, ofValues, err := d.followAliases(d.namesOfValues(decided), joins, true)
	if err != nil {
		return err
	}

	idle := d.idleNames()
	for i, a := range slices.Concat(d.aliases, ofValues) {
		r, err := newRecord(d.r, a.Entry, a.Commit)
		if err != nil {
			return err
		}

		joined := event{Moment: r.shown, cause: r.stored.Position}
		if i < len(d.aliases) && (idle[a.Entry.Name] || idle[a.Entry.Canonical]) {
			joined.effect = changesNothing
		}
		d.add(joined)
	}
	return nil
}

// namesOfValues returns the values whose aliases may matter. Those of a lone value can only change its spelling.
func (d *draft) namesOfValues(decided []assertion.ObjectValue) (names []string) {
	values := decided
	for i, c := range d.claims {
		if i == 0 || c.value != d.claims[i-1].value {
			values = append(values, c.value)
		}
	}
	if d.req.valuesOnly && len(values) == 1 {
		return nil
	}

	for _, v := range values {
		if name := nameIn(v); name != "" && len(name) <= assertion.MaxNameBytes {
			names = append(names, name)
		}
	}
	return names
}

// nameIn returns a reference or a text, and "" for any other value.
func nameIn(v assertion.ObjectValue) string {
	reference, _ := v.Reference()
	text, _ := v.Text()
	return cmp.Or(reference, text)
}

// idleNames returns the other names of the subject that bring nothing to the question: they have no claim on it, and
// lead to no further name. A decision may be challenged by any name that comes or goes.
func (d *draft) idleNames() map[string]bool {
	if len(d.aliases) == 0 || d.decided || len(d.subjects) >= assertion.MaxEntityNames {
		return nil
	}

	idle, neighbours := map[string]bool{}, map[string]string{}
	note := func(name, neighbour string) {
		first, known := neighbours[name]
		if !known {
			neighbours[name] = neighbour
		}
		idle[name] = !known || idle[name] && first == neighbour
	}
	for _, a := range d.aliases {
		note(a.Entry.Name, a.Entry.Canonical)
		note(a.Entry.Canonical, a.Entry.Name)
	}

	delete(idle, d.req.Filter.Subject)
	for _, c := range d.claims {
		delete(idle, c.names.Subject)
	}
	return idle
}

// addClaims adds the events of the claims, and notes from when on answers can do without each.
func (d *draft) addClaims(entries *entryReader) {
	bySource := map[assertion.Hash][]*claim{}
	for _, c := range d.claims {
		c.plain = c.plain && c.touched == Moment{} && !d.originals[c.hash]
		if c.withdrawn && c.touched != (Moment{}) {
			c.needlessFrom = latest(c.touched, entries.lastKeyChange)
		}
		bySource[c.source] = append(bySource[c.source], c)
	}

	for source, claims := range bySource {
		d.findSeries(claims, entries.editions[source])
	}

	for _, c := range d.claims {
		stated, ended := event{effect: changesClaims}, event{effect: changesClaims}
		repetition := event{effect: repeats, source: &c.source}
		if c.class.Hearsay() && entries.imported[c.source] { // it fades until an import lists it
			repetition = event{effect: changesAgeing}
		}
		if c.repeats {
			stated = repetition
		}
		if c.outlasted {
			ended = repetition
		}

		stated.Moment, stated.cause = c.shown, c.stored.Position
		d.add(stated)
		d.addPeriod(c.period, c.stored, ended)
	}
}
