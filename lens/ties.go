package lens

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/few"
	"github.com/stemedb/stemedb/lens/internal/sorted"
)

// The dates of an edition's claims are often only the times of files. So where all claims that are
// tied or equal belong to editions, the order of their sources decides. Otherwise their own dates do.

// sourceOrder orders sources by their position in a job, and then by name. Those without a position come last.
type sourceOrder struct {
	position uint64
	name     string
	source   assertion.Hash
}

// lastInOrder comes behind every source's.
var lastInOrder = sourceOrder{position: math.MaxUint64, name: "\xff"}

func (r *Rules) orderOf(edition *assertion.ImportStep) sourceOrder {
	return sourceOrder{cmp.Or(edition.Position, math.MaxUint64), r.SourceNames[edition.Source], edition.Source}
}

func (p sourceOrder) compare(o sourceOrder) int {
	return cmp.Or(cmp.Compare(p.position, o.position), cmp.Compare(p.name, o.name), bytes.Compare(p.source[:], o.source[:]))
}

// CompareSources orders sources that have editions as the tie rule does.
func (r *Rules) CompareSources(a, b assertion.Hash) int {
	orderOf := func(source assertion.Hash) sourceOrder {
		if edition := r.Editions[source]; edition != nil {
			return r.orderOf(edition.Entry)
		}
		return r.orderOf(&assertion.ImportStep{Source: source})
	}
	return orderOf(a).compare(orderOf(b))
}

// tieInfo is what the tie rule knows of the claims for a value, or of those against it.
type tieInfo struct {
	first sourceOrder
	// date is the newest of the claims' own dates.
	date uint64
	// separate says that a claim belongs to no edition, and dated that a date is more than a file's.
	separate, dated bool
}

// add notes a claim, which belongs to an edition unless that is nil.
func (s *tieInfo) add(r *Rules, edition *assertion.ImportStep, date uint64) {
	s.date, s.separate, s.dated = max(s.date, date), s.separate || edition == nil, s.dated || edition == nil || edition.KeepsDates
	if edition != nil && cmp.Or(edition.Position, math.MaxUint64) <= s.first.position {
		if own := r.orderOf(edition); own.compare(s.first) < 0 {
			s.first = own
		}
	}
}

// tieTable has the tieInfo of each value. It is filled on first use, since most questions have only one value. It
// is nil if no source has an edition, because the candidates then have all that the tie rule needs.
type tieTable struct {
	statements []statement
	editions   map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]
	names      map[assertion.Hash]string
	once       sync.Once // the copies of an Input share its tieTable
	bySide     *few.Map[side, tieInfo]
}

func (in *Input) tieTableOf(statements []statement) *tieTable {
	if in.Version < RulesV4 || len(in.Rules.Editions) == 0 {
		return nil
	}
	return &tieTable{statements: statements, editions: in.Rules.Editions, names: in.Rules.SourceNames}
}

// at returns the tieInfo of a side, which is zero if no current claim takes that side.
func (t *tieTable) at(s side) tieInfo {
	if t == nil {
		return tieInfo{}
	}
	t.once.Do(t.compute)
	return t.bySide.At(s)
}

func (t *tieTable) compute() {
	in := Input{Rules: Rules{Editions: t.editions, SourceNames: t.names}}
	t.bySide = new(few.Map[side, tieInfo])
	for i := range t.statements {
		s := &t.statements[i]
		v, _ := t.bySide.Add(side{s.value, s.denies}, tieInfo{first: lastInOrder})
		if s.bundle == nil {
			v.add(&in.Rules, in.editionOf(s.claim), s.ownDate())
		} else {
			for _, m := range s.bundle.members {
				v.add(&in.Rules, m.edition, m.ownDate())
				if v.separate { // so the order of sources does not count, and the rest are older
					break
				}
			}
		}
		t.bySide.Set(side{s.value, s.denies}, v)
	}
}

// of returns the tieInfo of a value, or else that of its denials. A value that only held before has none.
func (t *tieTable) of(c *Candidate) (s tieInfo, current bool) {
	for _, denies := range [...]bool{false, true} {
		s = t.at(side{c.Object, denies})
		if s != (tieInfo{}) {
			return s, true
		}
	}
	return tieInfo{first: lastInOrder, date: c.Newest}, false
}

// bySourceOrder reports whether all current claims on some values belong to editions.
func (t *tieTable) bySourceOrder(values []Candidate) (all bool) {
	for i := 0; t != nil && i < len(values); i++ {
		s, current := t.of(&values[i])
		all = all || current
		if s.separate {
			return false
		}
	}
	return all
}

// order sorts values that are tied or equal.
func (t *tieTable) order(values []Candidate) {
	bySourceOrder := len(values) > 1 && t.bySourceOrder(values)
	slices.SortFunc(values, func(a, b Candidate) int {
		x, _ := t.of(&a)
		y, _ := t.of(&b)
		first := cmp.Compare(y.date, x.date)
		if bySourceOrder {
			first = x.first.compare(y.first)
		}
		return cmp.Or(first, compareSums(b.Support, a.Support), a.Object.Compare(b.Object))
	})
}

// sortTies applies the tie rule to each run of ranked values that alike does not tell apart.
func (t *tieTable) sortTies(ranked []Candidate, alike func(a, b *Candidate) bool) []Candidate {
	for rest := ranked; t != nil && len(rest) > 1; {
		run := sorted.Leading(rest, alike)
		t.order(run)
		rest = rest[len(run):]
	}
	return ranked
}

// isTie reports whether neither score nor support separates two values.
func isTie(a, b *Candidate) bool {
	return compareSums(a.Score, b.Score) == 0 && compareSums(a.Support, b.Support) == 0
}

// rank is the function rank with the whole tie rule.
func (t *tieTable) rank(all []Candidate) {
	rank(all)
	t.sortTies(all, isTie)
}

// tieBreak is the function tieBreak with the whole tie rule.
func (t *tieTable) tieBreak(ranked []Candidate) string {
	if t == nil || len(ranked) < 2 || !isTie(&ranked[0], &ranked[1]) {
		return tieBreak(ranked)
	}
	a, _ := t.of(&ranked[0])
	b, _ := t.of(&ranked[1])
	switch bySourceOrder := t.bySourceOrder(sorted.Leading(ranked, isTie)); {
	case bySourceOrder && a.first != b.first:
		return tieByPosition
	case !bySourceOrder && a.date != b.date:
		return tieByNewest
	}
	return tieByCanonical
}

// orderSources sorts statements by the tie rule where they are equally strong. They must be sorted by strength.
func (in *Input) orderSources(statements []statement) {
	for len(statements) > 1 && in.ties != nil {
		run := sorted.Leading(statements, func(a, b *statement) bool { return in.compareStrength(*a, *b) == 0 })
		separate := slices.ContainsFunc(run, func(s statement) bool { return in.editionOf(s.claim) == nil })
		slices.SortStableFunc(run, func(a, b statement) int {
			if separate {
				return cmp.Or(cmp.Compare(b.ownDate(), a.ownDate()), b.claim.Commit.Compare(a.claim.Commit.Position))
			}
			return cmp.Or(in.Rules.CompareSources(a.claim.SourceHash, b.claim.SourceHash), a.claim.Object.Compare(b.claim.Object))
		})
		statements = statements[len(run):]
	}
}

// memberOrder reports whether a member of a bundle goes before an earlier one. nil leaves them in their order.
type memberOrder func(later, earlier *entry) bool

// memberOrders are the orders that equally strong members of a bundle may come to be in. The first of each
// are all that orderSources needs, since a separate claim comes first in that order.
func (in *Input) memberOrders() []memberOrder {
	switch {
	case in.Version < RulesV4:
		return []memberOrder{func(later, earlier *entry) bool { return later.newestFirst(earlier) < 0 }}
	case in.ties == nil:
		return []memberOrder{nil}
	}
	return []memberOrder{nil, func(later, earlier *entry) bool {
		if earlier.edition == nil || later.edition == nil {
			return earlier.edition != nil
		}
		return cmp.Or(in.Rules.orderOf(later.edition).compare(in.Rules.orderOf(earlier.edition)), later.newestFirst(earlier)) < 0
	}}
}

// datesComparable reports whether the date of a rival can be compared with those of an answer. The
// times of files cannot.
func (t *tieTable) datesComparable(rival Value, answer []shownValue) bool {
	return t == nil || t.at(side{rival.Object, rival.Denied}).dated || slices.ContainsFunc(answer, func(s shownValue) bool { return t.at(side{s.Object, s.denied}).dated })
}

// newerOfTied returns the tied value that is newer than all that it contradicts, or nil. Between
// editions there is none.
func (j *judge) newerOfTied(values []Value) (newer *Value) {
	t, separate := j.in.ties, j.in.ties == nil
	date := func(v *Value) uint64 { return cmp.Or(t.at(side{v.Object, v.Denied}).date, v.Newest) }
	for i := range values {
		if v := &values[i]; v.Verdict == Tied {
			separate = separate || t.at(side{v.Object, v.Denied}).separate
			if newer == nil || date(v) > date(newer) {
				newer = v
			}
		}
	}
	if newer == nil || !separate || slices.ContainsFunc(values, func(v Value) bool {
		return v != *newer && date(&v) >= date(newer) && (v.Object == newer.Object || j.contradict(v.Object, newer.Object))
	}) {
		return nil
	}
	return new(*newer)
}
