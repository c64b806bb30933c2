package lens

import (
	"cmp"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/guess"
)

// maxUpdates bounds the updates of each source class, newest first, that can overtake statements.
const maxUpdates = 100

// dateOrigin says where the time of a statement comes from.
type dateOrigin uint8

const (
	separate dateOrigin = iota // it belongs to no edition
	datedRow                   // it is in its source's edition, with a date or a start of its own
	undated                    // it is in its source's edition, whose date may be a mere file time
)

// dateOriginOf says where the date of an agent's claim comes from. The edition may be nil.
func dateOriginOf(edition *assertion.Recorded[*assertion.ImportStep], c *assertion.Claim, agent assertion.AgentID) dateOrigin {
	switch {
	case !assertion.Covers(edition, c), agent != c.Keys.Voice(edition.Entry.AgentID):
		return separate
	case edition.Entry.KeepsDates:
		return datedRow
	}
	return undated
}

// recencyInfo says when something was last stated and with what confidence, and since when its source has stated
// it.
type recencyInfo struct {
	at, since int64
	sure      float64
	dating    dateOrigin
}

// recencyOfStatement returns the report of a statement, or of a member of a bundle.
func (in *Input) recencyOfStatement(e *entry, since uint64) recencyInfo {
	r := recencyInfo{at: int64(e.timestamp), since: int64(since)}
	if in.Version < RulesV4 {
		return r
	}
	if e.dating == undated && e.from != math.MinInt64 {
		return recencyInfo{e.from, e.from, e.confidence, datedRow}
	}
	return recencyInfo{max(r.at, e.from), max(r.since, e.from), e.confidence, e.dating} // what was announced is new when it begins
}

func (in *Input) recencyOf(s *statement) recencyInfo {
	e := entryOf(s.claim)
	e.dating = dateOriginOf(in.Rules.Editions[s.claim.SourceHash], s.claim, s.agent)
	return in.recencyOfStatement(&e, s.since)
}

// isGuess reports whether a confidence is less than half of an earlier one.
func isGuess(sure, earlier float64) bool { return guess.Beside(sure, earlier) }

// outdates reports whether r may overtake a report that is old enough. A guess does not, an undated
// edition states its rows for as long as it is current, and its date decides nothing about another edition.
func (r *recencyInfo) outdates(earlier *recencyInfo) bool {
	return !isGuess(r.sure, earlier.sure) && earlier.dating != undated && (r.dating != undated || earlier.dating == separate)
}

// update is a value or a denial that can overtake older statements.
type update struct {
	updateContent
	recencyInfo
	// cutoff is the latest time at which a statement can have been made for this to overtake it.
	cutoff int64
	// ended says that it was itself ended by a denial, which brings no earlier value back.
	ended bool
}

// updateContent is what an update says, apart from when and how confidently.
type updateContent struct {
	side
	list  string
	class assertion.SourceClass
}

// cutoffOf returns the cutoff of an update. A value overtakes another if it began after the other's last
// statement, and is stated, first or again, at least wait seconds after it. Updates are sorted and pruned by this
// one number, so none is dropped for another that overtakes less.
func (in *Input) cutoffOf(r recencyInfo, wait int64) int64 {
	if in.Version < RulesV7 {
		return r.since - wait
	}
	return min(r.since-1, max(r.at, r.since)-wait)
}

func newestUpdateFirst(a, b update) int {
	return cmp.Or(cmp.Compare(b.cutoff, a.cutoff), cmp.Compare(b.sure, a.sure))
}

// appendUpdates adds the updates among some statements. Of a bundle, it leaves out the members that are
// neither newer nor surer than the last one that it took.
func (in *Input) appendUpdates(updates []update, statements []statement, ended bool) []update {
	wait := in.rivalSeconds()
	for i := range statements {
		s := &statements[i]
		if in.Rules.IsUnknown(s.value) || s.claim.Confidence == 0 || s.origin != in.sourceOf(s.claim) { // a copy only repeats
			continue
		}
		u := update{updateContent: updateContent{side{s.value, s.denies}, s.list, s.claim.SourceClass}, ended: ended}
		if s.bundle == nil {
			u.recencyInfo = in.recencyOf(s)
			u.cutoff = in.cutoffOf(u.recencyInfo, wait)
			updates = append(updates, u)
			continue
		}
		last := -1
		for _, m := range s.bundle.members {
			u.recencyInfo = in.recencyOfStatement(m.entry, m.since)
			u.cutoff = in.cutoffOf(u.recencyInfo, wait)
			if last < 0 || u.cutoff > updates[last].cutoff || u.sure > updates[last].sure || u.dating != updates[last].dating {
				last, updates = len(updates), append(updates, u)
			}
		}
	}
	slices.SortStableFunc(updates, newestUpdateFirst)
	return updates
}

// latestUpdates returns the updates that by accepts, without those that say the same as a newer and surer one.
func (in *Input) latestUpdates(by func(*update) bool) (latest []*update) {
	type key struct {
		updateContent
		undated bool
	}
	surest := map[key]float64{}
	var count [assertion.NumTiers]int
	for i := range in.updates {
		u := &in.updates[i]
		if count[u.class] == maxUpdates || !by(u) {
			continue
		}
		k := key{u.updateContent, u.dating == undated}
		if sure, known := surest[k]; !known || u.sure > sure {
			surest[k], latest = u.sure, append(latest, u)
			count[u.class]++
		}
	}
	return latest
}

// overtake divides statements into those that an update of at least their class has overtaken, and the
// others. Only the updates that by accepts count, and only against the statements that ends names.
func (in *Input) overtake(statements []statement, by func(*update) bool, ends func(*update, *statement) bool) (older, kept []statement) {
	if len(in.updates) == 0 {
		return nil, statements
	}
	updates := in.latestUpdates(by)
	tested, ending := make([]bool, len(updates)), make([]bool, len(updates))
	overtaken := func(s *statement, r recencyInfo) bool {
		for i, u := range updates {
			if u.cutoff < r.at {
				break
			}
			if u.class > s.claim.SourceClass || !u.outdates(&r) {
				continue
			}
			if !tested[i] {
				tested[i], ending[i] = true, ends(u, s)
			}
			if ending[i] {
				return true
			}
		}
		return false
	}
	for i := range statements {
		clear(tested)
		switch s := &statements[i]; {
		case s.bundle != nil:
			older, kept = s.partition(older, kept, func(m member) bool { return overtaken(s, in.recencyOfStatement(m.entry, m.since)) })
		case overtaken(s, in.recencyOf(s)):
			older = append(older, *s)
		default:
			kept = append(kept, *s)
		}
	}
	return older, kept
}

// contradiction returns a test of whether an update and a statement cannot both hold.
func (in *Input) contradiction() func(*update, *statement) bool {
	type item struct {
		value assertion.ObjectValue
		list  string
	}
	values, listed, version := in.relations(), map[item]bool{}, in.Version
	for i := range in.updates {
		if u := &in.updates[i]; u.list != "" && !u.denies {
			listed[item{u.value, u.list}] = true
		}
	}
	return func(u *update, s *statement) bool {
		switch {
		case u.denies:
			return !s.denies && (u.value == s.value || values.contains(u.value, s.value))
		case s.denies:
			return version >= RulesV4 && (u.value == s.value || values.contains(s.value, u.value))
		}
		return values.exclude(u.value, s.value) && !listed[item{s.value, u.list}]
	}
}
