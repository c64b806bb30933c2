package expiry

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/stemedb/stemedb/assertion"
)

// For example, one source sets these values, one a second, and all of them are old:
//
//	second  1 2 3 4 5 6 7 8 9 10 11 12
//	value   a a a b b b a a a c  c  c
//	stays   a . a b . b a . a c  .  c
//
// Second 12 is the base, and second 1 is the first reading of the stretch. Each value keeps its last reading, which is
// 12 for c, 9 for a and 6 for b. It also keeps the one before that run began: 9, 6 and 3. The readings after those are
// 10, 7 and 4, which tell since when the source gave each value. Nothing needs 2, 5, 8 and 11, so they expire, and
// so would any further readings in the middle of a run.

const (
	// recentValues is how many values of a stretch keep their readings, besides those of its base. That is more than an
	// answer looks at, so that it need not step over the deleted keys of all older ones.
	recentValues = 12
	// maxPerSecond bounds the claims of one second that are held in memory, and so the size of a reading in a Step.
	maxPerSecond = 5000
	// maxPlanned bounds the claims that one Plan lists.
	maxPlanned = 1 << 20
)

// Claim is a claim that is dated up to the horizon, with what the index knows about it.
type Claim struct {
	*assertion.Claim
	// Late says that it was committed after the horizon.
	Late bool
	// Changed says that it has not always been as it is now, as after a restoration or a change of its stage.
	Changed bool
	// Cited says that another record refers to it, and HeldByImport that an import of its source holds it.
	Cited, HeldByImport bool
	// Agrees has the decided values of its question that it agrees with.
	Agrees []assertion.DecidedValue
}

// Agreements has a test for each decided value of a question, which says whether a claim agrees with it. Package
// decided makes them.
type Agreements map[assertion.DecidedValue]func(*assertion.Claim) bool

// Of returns the decided values that a claim agrees with, in no order.
func (a Agreements) Of(c *assertion.Claim) (values []assertion.DecidedValue) {
	for value, agrees := range a {
		if agrees(c) {
			values = append(values, value)
		}
	}
	return values
}

// Plan says what becomes of the old claims on one question.
type Plan struct {
	Stretches []Stretch
	// Expiring counts the claims that expire. If they are very many, the stretches list only some of them.
	Expiring uint64
	Held     Counts
	// Young counts the claims that had to be read although they are not old.
	Young uint64
}

// Stretch lists the claims that expire because one base has replaced them.
type Stretch struct {
	Base assertion.Position
	// Committed is when the last of its claims was committed, whether that one expires or not.
	Committed uint64
	// Claims are in order of their dates, the oldest first.
	Claims []Dated
}

// Dated is where a claim is stored, and its timestamp.
type Dated struct {
	assertion.Position
	Timestamp uint64
}

// Planner applies the rule to the claims on one question. It takes them one by one, so that a history of any length
// needs little memory.
type Planner struct {
	question Question
	plan     Plan
	listed   int

	// second has the claims of the second that is being read, unless they are too many.
	timestamp uint64
	second    []fact
	crowded   bool

	// sources has those with a base.
	sources map[assertion.Hash]*source
	// heldSources and periodStarts bear on newer claims, which have been read by the time that they are found.
	heldSources  map[assertion.Hash]Reason
	periodStarts map[assertion.Hash][]uint64
}

// fact is what the rule needs of a claim.
type fact struct {
	commit                assertion.Commit
	style                 Style
	value                 uint64
	complete, late, cited bool
	agrees                []assertion.DecidedValue
	// unfit says that it can be part of no stretch, for the reason.
	unfit  bool
	reason Reason
}

// NewPlanner returns a planner that has read no claim.
func NewPlanner(q Question) *Planner {
	return &Planner{
		question: q, sources: map[assertion.Hash]*source{},
		heldSources: map[assertion.Hash]Reason{}, periodStarts: map[assertion.Hash][]uint64{},
	}
}

// Add takes the next claim. They must come newest first, and include the hidden ones.
func (p *Planner) Add(c Claim) {
	if c.Timestamp != p.timestamp {
		p.endSecond()
		p.timestamp = c.Timestamp
	}
	p.NoteOnSource(c.Claim)
	if c.Late {
		p.plan.Young++
	}

	p.second = append(p.second, p.factOf(c))
	if p.crowded || len(p.second) > maxPerSecond {
		p.holdCrowd()
	}
}

// AddNewer takes a claim that is dated after the horizon. The caller may leave those out unless one may be a copy.
func (p *Planner) AddNewer(c *assertion.Claim) {
	p.plan.Young++
	if len(c.DerivedFrom) > 0 {
		p.NoteOnSource(c)
	}
}

// NoteOnSource notes what a claim means for the other claims of its source. Add does that too.
func (p *Planner) NoteOnSource(c *assertion.Claim) {
	q := c.Qualifiers()
	switch {
	case q.Denies: // it would count again if the later claim of its value expired
		p.heldSources[c.SourceHash] = Denied
	case len(c.DerivedFrom) > 0: // it has a voice of its own if the source has ever given the value at first hand
		p.heldSources[c.SourceHash] = Copied
	case q.From != nil && *q.From > int64(c.Timestamp): // when it begins, it replaces what was said meanwhile
		p.periodStarts[c.SourceHash] = append(p.periodStarts[c.SourceHash], uint64(*q.From))
	}
}

func (p *Planner) factOf(c Claim) fact {
	f := fact{commit: c.Commit, style: StyleOf(c.Claim), late: c.Late, cited: c.Cited, agrees: c.Agrees}
	f.reason, f.unfit = p.question.Holds(c.Commit.Index)

	switch {
	case f.unfit:
	case c.HeldByImport:
		f.reason, f.unfit = Imported, true
	case c.Late:
		f.reason, f.unfit = Current, true
	case c.Changed || !IsPlain(c.Claim):
		f.reason, f.unfit = Special, true
	default:
		f.value, f.complete = xxhash.Sum64(c.Object.Canonical()), c.Complete()
	}
	return f
}

// holdCrowd holds the claims of a second that has too many. That ends every stretch.
func (p *Planner) holdCrowd() {
	if !p.crowded {
		for _, s := range p.sources {
			p.endStretch(s)
		}
	}

	p.hold(p.second, Crowded)
	p.second, p.crowded = p.second[:0], true
}

// hold counts the old claims among some as held.
func (p *Planner) hold(claims []fact, reason Reason) {
	for i := range claims {
		switch f := &claims[i]; {
		case f.late:
		case f.unfit:
			p.plan.Held[f.reason]++
		default:
			p.plan.Held[reason]++
		}
	}
}

// endSecond splits the claims of a second into the readings of their sources.
func (p *Planner) endSecond() {
	claims := p.second
	slices.SortStableFunc(claims, func(a, b fact) int { return bytes.Compare(a.style.source[:], b.style.source[:]) })

	for len(claims) > 0 {
		n := 1
		for n < len(claims) && claims[n].style.source == claims[0].style.source {
			n++
		}
		p.addReading(claims[:n])
		claims = claims[n:]
	}
	p.second, p.crowded = p.second[:0], false
}

// source is what has been read of one source since its newest base.
type source struct {
	stretches []Stretch
	// unlisted counts the claims that expire, but for which the plan has no room.
	unlisted uint64
	// first is the position of its first claim in the log.
	first assertion.Position
	// style is that of the last stretch.
	style Style

	// The rest describes the last stretch, while it is open.
	open bool
	// seen has its last values, and running those of them that every reading has had since their last one.
	seen, running map[uint64]bool
	// lists has a sum of the values of each of its last different readings.
	lists []uint64
	// agreed has the decided values that one of its readings agrees with.
	agreed []assertion.DecidedValue
	// wanted is how many values it follows, or 0 until its base has been read.
	wanted int
	// newer is the reading that was read last. Whether it is kept also depends on the next one.
	newer []Dated
	keep  bool
	why   Reason
}

func (p *Planner) addReading(reading []fact) {
	style := reading[0].style
	s := p.sources[style.source]
	if s != nil {
		s.noteFirst(reading)
	}

	if reason, unfit := whyUnfit(reading); unfit {
		p.endStretch(s)
		p.hold(reading, reason)
		return
	}
	if s != nil && s.open && s.style == style {
		p.continueStretch(s, reading)
		return
	}

	p.endStretch(s)
	base := slices.IndexFunc(reading, func(f fact) bool { return f.complete })
	if base < 0 {
		p.hold(reading, Current)
		return
	}
	p.beginStretch(s, reading, reading[base].commit.Position)
}

// whyUnfit reports whether a reading can be part of no stretch, and why.
func whyUnfit(reading []fact) (Reason, bool) {
	for i := range reading {
		if reading[i].unfit {
			return reading[i].reason, true
		}
	}
	return Varying, slices.ContainsFunc(reading, func(f fact) bool { return f.style != reading[0].style })
}

func (s *source) noteFirst(reading []fact) {
	for i := range reading {
		if at := reading[i].commit.Position; at.Compare(s.first) < 0 {
			s.first = at
		}
	}
}

// beginStretch begins one with its base. The source is nil if this is its newest.
func (p *Planner) beginStretch(s *source, reading []fact, base assertion.Position) {
	style, why := reading[0].style, Recent
	switch {
	case s == nil:
		s, why = &source{first: base, seen: map[uint64]bool{}, running: map[uint64]bool{}}, Current
		s.noteFirst(reading)
		p.sources[style.source] = s
	case s.style != style:
		why = Varying
	}

	clear(s.seen)
	clear(s.running)
	s.open, s.style, s.wanted, s.agreed, s.lists = true, style, 0, nil, nil
	s.stretches = append(s.stretches, Stretch{Base: base})
	p.continueStretch(s, reading)
	s.why = why
}

// continueStretch adds the next older reading to the open stretch, and settles the one before.
func (p *Planner) continueStretch(s *source, reading []fact) {
	needed := s.follow(reading)
	s.keep = s.keep || needed
	p.settle(s)

	stretch := &s.stretches[len(s.stretches)-1]
	s.keep, s.why = needed, Recent
	if s.noteAgreement(reading) && !needed {
		s.keep, s.why = true, Decided
	}
	for i := range reading {
		s.newer = append(s.newer, Dated{reading[i].commit.Position, p.timestamp})
		stretch.Committed = max(stretch.Committed, reading[i].commit.At)
		if reading[i].cited {
			s.keep, s.why = true, Cited
		}
	}
}

// follow notes the values of a reading. It reports whether that is the last reading of a recent value or list, or the
// one before the run of such a value began.
func (s *source) follow(reading []fact) (needed bool) {
	if len(s.running) == 0 && s.wanted > 0 && len(s.seen) >= s.wanted && len(s.lists) > recentValues {
		return false
	}

	values := make(map[uint64]bool, len(reading))
	for i := range reading {
		values[reading[i].value] = true
	}

	if s.wanted == 0 {
		s.wanted = len(values) + recentValues
	}

	before := len(s.running)
	maps.DeleteFunc(s.running, func(value uint64, _ bool) bool { return !values[value] })
	needed = len(s.running) < before

	if len(s.seen) < s.wanted {
		for value := range values {
			if !s.seen[value] {
				s.seen[value], s.running[value] = true, true
				needed = true
			}
		}
	}
	return s.noteList(values) || needed
}

// noteList reports whether a reading is the last with just these values. The run of a value that is spelled in several
// ways begins after a reading that lacks it. Its values may all have been seen in later lists, but never without it.
func (s *source) noteList(values map[uint64]bool) (last bool) {
	var sum uint64
	for value := range values {
		sum += value
	}

	if len(s.lists) > recentValues || slices.Contains(s.lists, sum) {
		return false
	}
	s.lists = append(s.lists, sum)
	return true
}

// noteAgreement reports whether a reading is the last of its stretch to agree with a decided value.
func (s *source) noteAgreement(reading []fact) (last bool) {
	for i := range reading {
		for _, value := range reading[i].agrees {
			if !slices.Contains(s.agreed, value) {
				s.agreed, last = append(s.agreed, value), true
			}
		}
	}
	return last
}

// settle holds the reading that was read last, or lets it expire.
func (p *Planner) settle(s *source) {
	n := len(s.newer)
	stretch := &s.stretches[len(s.stretches)-1]
	switch {
	case s.keep:
		p.plan.Held[s.why] += uint64(n)
	case p.listed+n > maxPlanned:
		s.unlisted += uint64(n)
	default:
		p.listed += n
		stretch.Claims = append(stretch.Claims, s.newer...)
	}
	s.newer = s.newer[:0]
}

// endStretch ends the open stretch of a source, if there is one. Its first reading stays.
func (p *Planner) endStretch(s *source) {
	if s == nil || !s.open {
		return
	}

	s.keep = true
	p.settle(s)
	s.open = false
	if last := len(s.stretches) - 1; len(s.stretches[last].Claims) == 0 {
		s.stretches = s.stretches[:last]
	}
}

// Plan ends the reading. The planner must not be used afterwards.
func (p *Planner) Plan() *Plan {
	p.endSecond()

	for hash, s := range p.sources {
		p.endStretch(s)
		if reason, held := p.heldSources[hash]; held {
			p.holdSource(s, reason)
			continue
		}

		p.plan.Expiring += s.unlisted
		for _, stretch := range s.stretches {
			p.addStretch(stretch, s.first, p.periodStarts[hash])
		}
	}

	slices.SortFunc(p.plan.Stretches, func(a, b Stretch) int { return a.Base.Compare(b.Base) })
	return &p.plan
}

func (p *Planner) holdSource(s *source, reason Reason) {
	p.plan.Held[reason] += s.unlisted
	for _, stretch := range s.stretches {
		p.plan.Held[reason] += uint64(len(stretch.Claims))
	}
}

// addStretch puts a stretch into the plan. It leaves out the reading with the source's first claim, and the first one
// in each period that was announced, since a run may begin there.
func (p *Planner) addStretch(stretch Stretch, first assertion.Position, periodStarts []uint64) {
	claims := stretch.Claims
	slices.Reverse(claims)

	kept := map[uint64]bool{}
	if at := slices.IndexFunc(claims, func(c Dated) bool { return c.Position == first }); at >= 0 {
		kept[claims[at].Timestamp] = true
	}
	for _, start := range periodStarts {
		at, _ := slices.BinarySearchFunc(claims, start, func(c Dated, start uint64) int { return cmp.Compare(c.Timestamp, start) })
		if at < len(claims) {
			kept[claims[at].Timestamp] = true
		}
	}

	stretch.Claims = slices.DeleteFunc(claims, func(c Dated) bool { return kept[c.Timestamp] })
	p.plan.Held[Recent] += uint64(len(claims) - len(stretch.Claims))
	p.plan.Expiring += uint64(len(stretch.Claims))
	if len(stretch.Claims) > 0 {
		p.plan.Stretches = append(p.plan.Stretches, stretch)
	}
}
