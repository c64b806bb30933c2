package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
)

// History returns a question with sums, or only what one source says on it, for a reader that wants only the latest
// claims. The result is valid for as long as the view. The error is timeline.ErrNeedsAllClaims if the question has
// copies, no updates or more than so many speakers, and in a view of the past.
func (v *View) History(subject, predicate string, source *assertion.Hash, speakers int) (*timeline.History, error) {
	if v.known != nil || v.recounting() || assertion.IsPassage(predicate) {
		return nil, timeline.ErrNeedsAllClaims
	}
	state, err := v.storedState(question(subject, predicate))
	if err != nil {
		return nil, err
	}
	if state.inline || state.values == 0 || state.pendingOriginals > 0 {
		return nil, timeline.ErrNeedsAllClaims
	}

	r := &historyReader{view: v, asked: assertion.Question{Subject: subject, Predicate: predicate}, state: state}
	if source != nil {
		r.source = source[:]
	}
	h, err := r.open(speakers)
	return h, v.db.checkCorruption(err)
}

// historyReader implements timeline.Store with the keys of the sums.
type historyReader struct {
	view  *View
	asked assertion.Question
	state questionState
	// source is empty, or the only one that is read.
	source   []byte
	speakers []speakerHistory
	// These are nil until they are asked for.
	summary  *timeline.Summary
	repeated *bool
}

// speakerHistory is what has been read of one speaker.
type speakerHistory struct {
	agentOnSource
	// statements are its newest ones, in order. It has no more than most.
	statements []*timeline.Entry
	most       int
}

func (r *historyReader) open(most int) (*timeline.History, error) {
	v := r.view
	all, err := r.findSpeakers(most)
	if err != nil {
		return nil, err
	}
	if !all {
		return nil, timeline.ErrNeedsAllClaims
	}
	m, err := v.compositionOf(r.asked.Subject, r.asked.Predicate, &r.state)
	if err != nil {
		return nil, err
	}
	if m.copies > 0 {
		return nil, timeline.ErrNeedsAllClaims
	}

	h := &timeline.History{Store: r, Claims: int(m.claims), Values: int(r.state.values), HasLists: m.lists > 0, HasComplete: m.complete > 0}
	for i := range r.speakers {
		h.Speakers = append(h.Speakers, timeline.Speaker{Source: r.speakers[i].source, Agent: r.speakers[i].agent})
	}
	if r.state.qualified == 0 {
		return h, nil
	}

	_, err = v.WalkQualified(r.asked, func(c *assertion.Claim) bool {
		if !c.SourceRetracted && r.includes(c) {
			h.Qualified = append(h.Qualified, c)
		}
		return true
	})
	return h, err
}

func (r *historyReader) includes(c *assertion.Claim) bool {
	return r.source == nil || c.SourceHash == assertion.Hash(r.source) || c.RestsOn(assertion.Hash(r.source))
}

// findSpeakers reads the current statement of each speaker. It reports false if there are more than most.
func (r *historyReader) findSpeakers(most int) (all bool, _ error) {
	kept := map[assertion.Hash]uint64{}
	first := r.source == nil
	all, err := r.view.eachKey(supportKey(supportSource, r.state.id[:], r.source), most, func(k, value []byte) error {
		k = r.withSource(k)
		record, err := decodeSource(value)
		if err != nil {
			return err
		}
		if first && record.kept == 0 { // the question may have many sources, which would be read in vain
			if err := r.checkUpdated(); err != nil {
				return err
			}
		}
		first = false

		if record.kept > 0 {
			kept[assertion.Hash(k)] = record.kept
			return nil
		}
		return r.addSpeaker(assertion.Hash(k), record.agent, &record.only, 1)
	})
	if err != nil {
		return false, err
	}
	if !all || len(kept) == 0 {
		return all, nil
	}

	return r.view.eachKey(supportKey(supportCurrent, r.state.id[:], r.source), most-len(r.speakers), func(k, value []byte) error {
		k = r.withSource(k)
		current, err := decodeStatement(value)
		if err != nil {
			return err
		}
		source := assertion.Hash(k)
		return r.addSpeaker(source, assertion.AgentID(k[len(source):]), &current, kept[source])
	})
}

// withSource completes the end of a key that was found below the only source.
func (r *historyReader) withSource(k []byte) []byte {
	if r.source == nil {
		return k
	}
	return slices.Concat(r.source, k)
}

// checkUpdated returns timeline.ErrNeedsAllClaims if nobody has replaced or repeated a claim.
func (r *historyReader) checkUpdated() error {
	repeated, err := r.HasRepetitions()
	if repeated || err != nil {
		return err
	}

	replaced, err := r.view.db.hasPrefix(r.view.snapshot, supportKey(supportLatest, r.state.id[:]))
	if replaced || err != nil {
		return err
	}
	return timeline.ErrNeedsAllClaims
}

func (r *historyReader) addSpeaker(source assertion.Hash, agent assertion.AgentID, current *statement, most uint64) error {
	retracted, err := r.view.isRetracted(source)
	if err != nil {
		return err
	}
	if !retracted {
		newest := entryAt(len(r.speakers), current.value, current.order)
		r.speakers = append(r.speakers, speakerHistory{agentOnSource{r.state.id, source, agent}, []*timeline.Entry{newest}, int(most)})
	}
	return nil
}

func entryAt(speaker int, value valueID, o orderKey) *timeline.Entry {
	return &timeline.Entry{Speaker: speaker, Value: value, Timestamp: o.timestamp(), Position: o.seq().position()}
}

func orderOfEntry(e *timeline.Entry) []byte {
	o := newOrder(e.Timestamp, newSeq(e.Position))
	return o[:]
}

// Statement implements timeline.Store.
func (r *historyReader) Statement(speaker, n int) (*timeline.Entry, error) {
	s := &r.speakers[speaker]
	for len(s.statements) <= n && len(s.statements) < s.most {
		read := r.readNextStatements
		if s.most <= fewStatements {
			read = r.readAllStatements
		}
		if err := read(speaker); err != nil {
			return nil, r.view.db.checkCorruption(err)
		}
	}

	if n >= len(s.statements) {
		return nil, nil
	}
	return s.statements[n], nil
}

// listedStatements is how many replaced statements an answer looks at to list ten earlier values: one more to know
// that it leaves some out, another to know that the last second is complete, and the one that the walk reads ahead.
const listedStatements = 13

// readNextStatements reads a speaker's share of listedStatements, since opening an iterator costs far more than moving it.
func (r *historyReader) readNextStatements(speaker int) (err error) {
	s := &r.speakers[speaker]
	list := s.key(supportLatest)
	it, err := r.iterateOlder(s.statements[len(s.statements)-1], list, upperBound(list))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, it.Close()) }()

	wanted := min(len(s.statements)+max(listedStatements/len(r.speakers), 1), s.most)
	for ok := it.First(); ok; ok = it.Next() {
		o, err := orderAtEnd(it.Key())
		if err != nil {
			return err
		}
		next := entryAt(speaker, valueID{}, o)
		copy(next.Value[:], it.Value())

		s.statements = append(s.statements, next)
		if len(s.statements) == wanted {
			return nil
		}
	}
	s.most = len(s.statements)
	return nil
}

func (r *historyReader) readAllStatements(speaker int) error {
	s := &r.speakers[speaker]
	replaced, err := r.view.replacedStatements(&s.agentOnSource)
	if err != nil {
		return err
	}

	for _, st := range replaced {
		s.statements = append(s.statements, entryAt(speaker, st.value, st.order))
	}
	s.most = len(s.statements)
	return nil
}

// StatementOn implements timeline.Store.
func (r *historyReader) StatementOn(speaker int, value valueID) (*timeline.Entry, error) {
	s := &r.speakers[speaker]
	if at := slices.IndexFunc(s.statements, func(e *timeline.Entry) bool { return e.Value == value }); at >= 0 {
		return s.statements[at], nil
	}
	if len(s.statements) == s.most {
		return nil, nil
	}

	st, err := r.view.replacedStatement(&s.agentOnSource, value)
	if err != nil {
		return nil, err
	}
	if st == nil {
		return nil, nil
	}
	return entryAt(speaker, value, st.order), nil
}

// Before implements timeline.Store.
func (r *historyReader) Before(e *timeline.Entry) (*timeline.Entry, error) {
	list := r.speakers[e.Speaker].key(supportEarlier, e.Value[:])
	return r.findOlder(e, list, upperBound(list), (*pebble.Iterator).First)
}

// OldestAfter implements timeline.Store.
func (r *historyReader) OldestAfter(e *timeline.Entry, timestamp uint64) (*timeline.Entry, error) {
	if e.Timestamp <= timestamp {
		return nil, nil
	}
	list := r.speakers[e.Speaker].key(supportEarlier, e.Value[:])
	end := newOrder(timestamp, seq{})
	return r.findOlder(e, list, slices.Concat(list, end[:orderLen-seqLen]), (*pebble.Iterator).Last)
}

// iterateOlder opens an iterator over the keys between a claim and an end, in a list of orders.
func (r *historyReader) iterateOlder(than *timeline.Entry, list, end []byte) (*pebble.Iterator, error) {
	return r.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: slices.Concat(list, orderOfEntry(than), zero), UpperBound: end})
}

// findOlder picks one of the repetitions between a claim and an end.
func (r *historyReader) findOlder(than *timeline.Entry, list, end []byte, pick func(*pebble.Iterator) bool) (_ *timeline.Entry, err error) {
	it, err := r.iterateOlder(than, list, end)
	if err != nil {
		return nil, r.view.db.checkCorruption(err)
	}
	defer func() { err = r.view.db.checkCorruption(errors.Join(err, it.Close())) }()

	if !pick(it) {
		return nil, nil
	}
	o, err := orderAtEnd(it.Key())
	if err != nil {
		return nil, err
	}
	return entryAt(than.Speaker, than.Value, o), nil
}

// Entries implements timeline.Store. It reads two keys for each claim, and decodes none.
func (r *historyReader) Entries() (entries []timeline.Entry, err error) {
	for speaker := range r.speakers {
		entries, err = r.appendEntriesOf(entries, speaker)
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(entries, func(a, b timeline.Entry) int { return a.Position.Compare(b.Position) })

	for i, e := range entries {
		cosigned := i > 0 && entries[i-1].Position == e.Position
		if cosigned || e.Position.Offset >= sliceOffset {
			return nil, timeline.ErrNeedsAllClaims
		}
	}

	stored := 0
	err = r.view.db.walkGroups(r.view.snapshot, key(spaceQuestion, question(r.asked.Subject, r.asked.Predicate)), orderLen, func(_, _ []byte) (bool, error) {
		stored++
		return false, nil
	})
	if err == nil && stored != len(entries) {
		err = timeline.ErrNeedsAllClaims
	}
	return entries, err
}

// appendEntriesOf appends the statements of a speaker, and their repetitions.
func (r *historyReader) appendEntriesOf(entries []timeline.Entry, speaker int) ([]timeline.Entry, error) {
	for n := 0; ; n++ {
		statement, err := r.Statement(speaker, n)
		if err != nil {
			return nil, err
		}
		if statement == nil {
			break
		}
		entries = append(entries, *statement)
	}

	list := r.speakers[speaker].key(supportEarlier)
	err := r.view.db.walkGroups(r.view.snapshot, list, len(valueID{})+orderLen, func(k, _ []byte) (bool, error) {
		entries = append(entries, *entryAt(speaker, valueID(k[len(list):]), orderKey(k[len(k)-orderLen:])))
		return false, nil
	})
	return entries, err
}

// Load implements timeline.Store.
func (r *historyReader) Load(e *timeline.Entry) (*assertion.Claim, error) {
	return r.view.load(newSeq(e.Position))
}

// WithFindings implements timeline.Store.
func (r *historyReader) WithFindings(claims []*assertion.Claim) (flagged []*assertion.Claim, _ error) {
	prefix := lookup(aboutFinding, question(r.asked.Subject, r.asked.Predicate))
	found, err := r.view.db.hasPrefix(r.view.snapshot, prefix)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, nil
	}

	seen := map[assertion.Hash]bool{}
	for _, c := range claims {
		value := c.Object.Key()
		if seen[value] {
			continue
		}
		seen[value] = true

		more, err := r.view.findingsBelow(slices.Concat(prefix, value[:]))
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(more, func(other *assertion.Claim) bool { return !r.includes(other) }) { // it may hide one of the source's own
			return nil, timeline.ErrNeedsAllClaims
		}
		flagged = append(flagged, more...)
	}
	return flagged, nil
}

// HasRepetitions implements timeline.Store.
func (r *historyReader) HasRepetitions() (bool, error) {
	if r.repeated == nil {
		repeated, err := r.view.db.hasPrefix(r.view.snapshot, supportKey(supportEarlier, r.state.id[:]))
		if err != nil {
			return false, err
		}
		r.repeated = &repeated
	}
	return *r.repeated, nil
}

// HasImports implements timeline.Store.
func (r *historyReader) HasImports(source assertion.Hash) (bool, error) {
	return r.view.hasImports(source)
}

// Summary implements timeline.Store.
func (r *historyReader) Summary() (_ *timeline.Summary, err error) {
	if r.summary == nil {
		r.summary, err = r.view.summaryOf(r.asked, &r.state)
	}
	return r.summary, err
}
