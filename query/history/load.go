package history

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/query"
)

// record is an entry that bears on one of the questions that are read together.
type record struct {
	// entry is without its hashes if it is a step that lists claims, since those may be thousands.
	entry  assertion.Entry
	stored assertion.Commit
	// shown is the moment from which on readers see it.
	shown Moment
	// hash is set for a step of an import.
	hash assertion.Hash
}

// shelf has the records on each topic that some questions depend on, in log order.
type shelf map[effects.Topic][]*record

// draft is a History that has its claims, and lacks its moments.
type draft struct {
	*History
	records shelf
}

// loadSome reads the first of some questions, and as many further ones as fit into memory beside it.
func loadSome(r query.Reader, req Request, questions []question) (drafts []*draft, _ error) {
	for held := 0; len(drafts) < len(questions) && held < v1.MaxScannedClaims; {
		q := questions[len(drafts)]
		req.Ask = req.About(q.Subject, q.Predicate)
		d := &draft{History: &History{r: r, req: req}}
		if err := d.readPresentNames(); err != nil {
			return nil, err
		}

		drafts = append(drafts, d)
		held += max(len(d.claims), 1)
	}

	// An old schema may tell of a name that the predicate no longer has. Only then is the log read again.
	for pending := drafts; len(pending) > 0; {
		if err := readRecords(r, pending); err != nil {
			return nil, err
		}

		var renamed []*draft
		for _, d := range pending {
			former := d.formerPredicates()
			if len(former) == 0 || d.Truncated {
				continue
			}

			if err := d.readClaims(former); err != nil {
				return nil, err
			}
			renamed = append(renamed, d)
		}
		pending = renamed
	}
	return drafts, nil
}

// readPresentNames reads the claims under every name that the subject has had, and those that the predicate has now.
func (d *draft) readPresentNames() (err error) {
	asked := d.req.Filter
	joins := func(a *assertion.Alias) bool { return a.Predicate == "" && d.r.Sees(a.Name) && d.r.Sees(a.Canonical) }
	d.subjects, d.aliases, err = d.followAliases([]string{asked.Subject}, joins, false)
	if err != nil {
		return err
	}

	predicates, schema, err := d.r.PredicateNames(asked.Predicate)
	if err != nil {
		return err
	}

	d.many, d.changes = assertion.ManyValued(asked.Predicate, schema), schema != nil && schema.Changes
	return d.readClaims(query.Union([]string{asked.Predicate}, predicates))
}

// followAliases returns the names that some have ever been joined to, and the entries that did and undid that. With
// spellings, it also follows the aliases of their other spellings, as the lenses do for values.
func (d *draft) followAliases(start []string, joins func(*assertion.Alias) bool, spellings bool) (
	names []string, entries []assertion.Recorded[*assertion.Alias], _ error) {
	if len(start) == 0 {
		return nil, nil, nil
	}

	aliased, err := d.r.View.HasAliases()
	if err != nil || !aliased {
		return start, nil, err
	}

	known, followed := map[string]bool{}, map[assertion.Position]bool{}
	add := func(more ...string) {
		for _, name := range more {
			if !known[name] {
				known[name], names = true, append(names, name)
			}
		}
	}
	add(start...)

	own := len(names)
	for i := 0; i < len(names); i++ {
		if len(names) > own+query.MaxNames {
			d.Truncated = true
			break
		}

		if spellings && i < own {
			others, err := d.r.View.AliasSpellings(names[i])
			if err != nil {
				return nil, nil, err
			}
			add(others...)
		}

		near, err := d.r.View.AliasRecords(names[i])
		if err := cmp.Or(err, d.r.Step()); err != nil {
			return nil, nil, err
		}
		for _, a := range near {
			if joins(a.Entry) && !followed[a.Commit.Position] {
				followed[a.Commit.Position], entries = true, append(entries, a)
				add(a.Entry.Name, a.Entry.Canonical)
			}
		}
	}
	return names, entries, nil
}

// readClaims adds the claims under some further names of the predicate, and the horizons of those names.
func (d *draft) readClaims(predicates []string) error {
	before := len(d.subjects) * len(d.predicates)
	d.predicates = append(d.predicates, predicates...)
	styles := map[style]*style{}

	for _, subject := range d.subjects {
		for _, predicate := range predicates {
			left := v1.MaxScannedClaims - max(len(d.claims), before)
			if left <= 0 {
				d.Truncated = true
				return nil
			}
			before++

			if err := d.readClaimsUnder(assertion.Question{Subject: subject, Predicate: predicate}, left, styles); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *draft) readClaimsUnder(names assertion.Question, most int, styles map[style]*style) error {
	if !d.r.Sees(names.Subject) {
		return nil
	}

	horizon, err := d.r.View.Thinned(names.Subject, names.Predicate)
	if err != nil {
		return err
	}
	d.add(event{Moment: Moment{At: horizon.KnownAt}})
	d.expired = d.expired || horizon.KnownAt != 0

	if read, err := d.readWithoutRepetitions(names, most, styles); read || err != nil {
		return err
	}

	anyState := assertion.Filter{Subject: names.Subject, Predicate: names.Predicate,
		Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Transitions: true, Void: true}
	var failed error
	complete, err := d.r.Walk(anyState, most, func(c *assertion.Claim) bool {
		failed = d.addClaim(c, styles)
		return failed == nil
	})

	d.Truncated = d.Truncated || !complete
	return cmp.Or(failed, err)
}

func (d *draft) addClaim(c *assertion.Claim, styles map[style]*style) error {
	shown, err := d.r.View.ShownAt(c.Commit)
	if err != nil {
		return err
	}
	d.claims = append(d.claims, newClaim(c, Moment{shown.At, shown.Index}, d.req.Filter.MinConfidence, styles))

	if len(c.DerivedFrom) == 0 && !c.Transition() {
		return nil
	}
	if d.originals == nil {
		d.originals = map[assertion.Hash]bool{}
	}
	for _, original := range c.DerivedFrom { // an erased one keeps its copies one voice
		d.originals[original] = true
	}
	if c.Transition() {
		d.originals[*c.ParentHash] = true
	}
	return nil
}

// topics returns those of the question apart from its own claims, each once.
func (d *draft) topics() []effects.Topic {
	topics := []effects.Topic{{}}
	for _, predicate := range d.predicates {
		topics = append(topics, effects.Topic{Question: assertion.Question{Predicate: predicate}})
		for _, subject := range d.subjects {
			topics = append(topics, effects.Topic{Question: assertion.Question{Subject: subject, Predicate: predicate}})
		}
	}

	hashes := map[assertion.Hash]bool{}
	add := func(h assertion.Hash) {
		if !hashes[h] {
			hashes[h], topics = true, append(topics, effects.Topic{Hash: h})
		}
	}
	for original := range d.originals {
		add(original)
	}
	var last *style
	for _, c := range d.claims {
		if c.style != last {
			last = c.style
			add(c.source)
			add(c.namedSource)
		}
	}
	return topics
}

// readRecords finds the other entries of some questions. No index has them by question, so it reads all of them, but
// neither claims nor aliases.
func readRecords(r query.Reader, drafts []*draft) error {
	records := shelf{}
	for _, d := range drafts {
		d.records = records
		for _, topic := range d.topics() {
			records[topic] = nil
		}
		for _, c := range d.claims {
			records[effects.Topic{Hash: c.hash}] = nil
		}
	}

	kinds := slices.DeleteFunc((effects.Answers | effects.Opinions).Kinds(), func(k assertion.Kind) bool {
		return k == assertion.KindAssertion || k == assertion.KindAlias
	})
	for after, more := (assertion.Position{}), true; more; {
		events, hasMore, err := r.View.Feed(after, r.Engine.Limits.Events, kinds...)
		if err := cmp.Or(err, r.Step()); err != nil {
			return err
		}

		for i := range events {
			after = events[i].Commit.Position
			if err := records.add(r, &events[i]); err != nil {
				return err
			}
		}
		more = hasMore
	}
	return nil
}

// add keeps an event under those of its topics that the shelf has.
func (s shelf) add(r query.Reader, e *assertion.Event) (err error) {
	var kept *record
	for topic := range effects.Topics(e.Entry) {
		earlier, wanted := s[topic]
		if !wanted {
			continue
		}

		if kept == nil {
			kept, err = newRecord(r, e.Entry, e.Commit)
			if err != nil {
				return err
			}
		}
		s[topic] = append(earlier, kept)
	}
	return nil
}

func newRecord(r query.Reader, entry assertion.Entry, stored assertion.Commit) (*record, error) {
	shown, err := r.View.ShownAt(stored)
	if err != nil {
		return nil, err
	}

	kept := &record{entry: entry, stored: stored, shown: Moment{shown.At, shown.Index}}
	if step, ok := entry.(*assertion.ImportStep); ok {
		kept.hash = step.Hash()
		if !effects.NamesSteps(step) {
			short := *step
			short.Hashes = nil
			kept.entry = &short
		}
	}
	return kept, nil
}

// formerPredicates returns the names that schemas have given the predicate, and under which no claims were read yet.
func (d *draft) formerPredicates() (former []string) {
	for _, predicate := range d.predicates {
		for _, r := range d.records[effects.Topic{Question: assertion.Question{Predicate: predicate}}] {
			if schema, ok := r.entry.(*assertion.Schema); ok {
				former = query.Union(former, schema.Names())
			}
		}
	}
	return slices.DeleteFunc(former, func(name string) bool { return slices.Contains(d.predicates, name) })
}
