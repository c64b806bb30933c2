package disputes

import (
	"cmp"
	"hash/maphash"
	"math"
	"slices"
	"sync/atomic"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// dispute is what the disputeList keeps of a question on which sources disagree, or may come to
// disagree without a new entry on it. Reads can share it.
type dispute struct {
	assertion.Question // under its main names
	// names are all those of the subject.
	names           []string
	listed, settled bool
	// ruled says that a preferred source has taken it out of the queue, and outvoted that the evidence is against that source.
	ruled, outvoted bool
	// needs are those of its lens.
	needs lens.Needs
	// watched says that the list keeps it. Of other questions, only the verdict is counted.
	watched bool
	verdict lens.AnswerVerdict
	// score, dissent and gap order the list. They were worked out at the time rankedAt.
	score, dissent, gap float64
	rankedAt            uint64
	// sources are those of its claims. It is nil if there are too many claims to say.
	sources *sourceSet
	// changesAt is when the period of one of its claims next begins or ends, or its decision ends, or forever.
	changesAt uint64
	// values has the names among its values, which an alias may join or part.
	values nameFilter
	// doubt is nil until a read asks for it. It is the only field that changes.
	doubt atomic.Pointer[truthDisagreement]
}

// needsLearning are the needs of the lenses whose answers change with the trust in agents and sources.
const needsLearning = lens.NeedsTrust | lens.NeedsTruth

// needsOpinions are the needs of the lenses that read votes or epochs.
const needsOpinions = lens.NeedsVotes | lens.NeedsEpochs

// waits reports whether the question is in the queue.
func (d *dispute) waits() bool { return awaitsDecision(d.verdict) && !d.ruled }

func askOfDispute(q assertion.Question) query.Ask {
	return query.Ask{Aliases: true, WithSources: true}.About(q.Subject, q.Predicate)
}

// nameFilter is a set of names in 64 bits. It may seem to have names that were never added.
type nameFilter uint64

func (f *nameFilter) add(name string) { *f |= 1 << (maphash.String(query.RecentSeed, name) % 64) }

// anyName seems to have every name. A dispute that was loaded has it, since the file holds no hashes of values.
const anyName nameFilter = math.MaxUint64

// dependencyRecorder is a View that records what an answer depends on, apart from the visible claims and the
// decisions of its question.
type dependencyRecorder struct {
	query.View
	dispute *dispute
	*dependencies
}

// dependencies are what a dependencyRecorder has recorded.
type dependencies struct {
	// filter has the names whose aliases were looked up, and aliases are those that were found.
	filter  nameFilter
	aliases []assertion.Position
	// first is the first of the names, or nil, and several says that there was another.
	first   *string
	several bool
	// records are what a decision or a copy has led to: cited claims, originals, hidden claims and former aliases.
	records []assertion.Position
	// err is a failure that CommonValue cannot report.
	err error
}

func (n *dependencies) add(name string) {
	if n.first == nil {
		n.first = new(name)
	}
	n.several = n.several || name != *n.first
	if name != "" { // which stands for a value that is no name, such as a number
		n.filter.add(name)
	}
}

func (n *dependencies) addAliases(joins []assertion.Recorded[*assertion.Alias]) {
	for _, join := range joins {
		n.aliases = append(n.aliases, join.Commit.Position)
	}
}

func (v dependencyRecorder) CommonValue(predicates []string, value string) string {
	v.add(value)
	common := v.View.CommonValue(predicates, value)
	if common != "" {
		_, joins, err := v.View.EqualValues(predicates, value)
		v.addAliases(joins)
		v.err = cmp.Or(v.err, err)
	}
	return common
}

func (v dependencyRecorder) Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error) {
	names, joins, err := v.View.Aliases(name)
	if name != v.dispute.Subject {
		v.add(name)
		v.addAliases(joins)
	}
	return names, joins, err
}

func (v dependencyRecorder) AliasesBefore(canonical string, before assertion.Position) ([]assertion.Recorded[*assertion.Alias], error) {
	joins, err := v.View.AliasesBefore(canonical, before)
	for _, join := range joins {
		v.records = append(v.records, join.Commit.Position)
	}
	return joins, err
}

func (v dependencyRecorder) Get(h assertion.Hash) (*assertion.Claim, error) {
	c, err := v.View.Get(h)
	if err == nil {
		v.records = append(v.records, c.Commit.Position)
	}
	return c, err
}

func (v dependencyRecorder) Claims(f assertion.Filter, most, scan int) (claims []*assertion.Claim, scanned int, truncated bool, err error) {
	claims, scanned, truncated, err = v.View.Claims(f, most, scan)
	if f.Superseded { // the past of a decision is being read
		for _, c := range claims {
			v.records = append(v.records, c.Commit.Position)
			v.dispute.notePeriod(c)
		}
	}
	return claims, scanned, truncated, err
}

func (v dependencyRecorder) SettlementAt(subject, predicate string, at uint64) (*assertion.Recorded[*assertion.Settlement], error) {
	decision, err := v.View.SettlementAt(subject, predicate, at)
	if decision != nil {
		v.dispute.noteBounds(decision.Entry.Period())
	}
	return decision, err
}

// resolveDispute resolves a question, given all names of its subject and of its predicate, the main ones
// first. The result is not watched if only a new entry on the question can change its verdict.
func resolveDispute(r query.Reader, subjects, predicates []string, sets sourceSets) (q resolvedQuestion, err error) {
	d := &dispute{Question: assertion.Question{Subject: subjects[0], Predicate: predicates[0]}, names: subjects, rankedAt: r.At, changesAt: query.Forever}
	q = resolvedQuestion{dispute: d, predicates: predicates}
	q.stated, err = findStated(r, d, predicates)
	if q.stated.Subject == "" || err != nil {
		return q, err
	}
	read := new(dependencies)
	r.View = dependencyRecorder{r.View, d, read}
	err = judgeDispute(r, d, sets)
	q.used = read.records
	if d.listed || read.several { // an alias can only join or part two names
		d.values = read.filter
		q.used = append(q.used, read.aliases...)
		d.watched = d.watched || d.values != 0
	}
	return q, cmp.Or(err, read.err)
}

// judgeDispute fills in the verdict on a question, and the figures that order the list.
func judgeDispute(r query.Reader, d *dispute, sets sourceSets) error {
	a := askOfDispute(d.Question)
	a.Terse = true
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil {
		return err
	}
	j := resolution.Judgement
	status := resolution.Conflict.Status
	d.verdict = j.Verdict
	d.listed = status == lens.Agreed || status == lens.Contested || j.Verdict == lens.Challenged
	if p := j.Preferred; p != nil {
		d.ruled = j.Ruled()
		d.outvoted = p.Outvoted
	}
	// What a lens has learnt may bring another of several values to the top.
	d.needs = q.Lens.Needs()
	learns := d.needs&needsLearning != 0 && resolution.Explanation.Values > 1
	// Two ranges may both fit the shown value but not each other, and ageing may bring one to the top.
	d.watched = d.listed || learns || d.changesAt != query.Forever || len(j.Compatible) > 1
	if !d.listed {
		return nil
	}
	// Claims that are minutes apart differ a little in age, and that must not come before the gap.
	d.dissent = math.Round(j.Dissent*1e4) / 1e4
	d.score = math.Round(resolution.Conflict.Score*1e12) / 1e12
	d.gap = gapOf(j, q.Rules.Description)
	d.settled = j.Verdict == lens.Settled
	if !q.Truncated && len(q.Stated) > 0 && len(q.Stated) <= query.SampledForSources {
		d.sources = sets.of(q.Stated)
	}
	return nil
}

// disputesInScope returns the listed disputes as the reader's scope has them. The Tracker's list reads
// an entity under all its names, so one that has names outside the scope is resolved again.
func disputesInScope(r query.Reader, all []*dispute) ([]*dispute, error) {
	if r.Scope == "" {
		return all, nil
	}
	aliases, err := r.Whole.AliasPage(nil, math.MaxInt)
	if err != nil {
		return nil, err
	}
	var parted []string
	for _, a := range aliases {
		name := a.Entry.Name
		other := a.Entry.Canonical
		if r.Sees(name) != r.Sees(other) {
			if r.Sees(other) {
				name = other
			}
			names, err := query.SubjectField.Joined(r, name)
			if err != nil {
				return nil, err
			}
			parted = append(parted, names...)
		}
	}
	var own disputeState
	own.restart(r)
	if err = own.stale.markSubjects(r, query.SortedSet(parted)); err == nil {
		err = own.resolveStale(r, func() bool { return false })
	}
	outside := func(name string) bool { return !r.Sees(name) }
	all = slices.DeleteFunc(all, func(d *dispute) bool { return slices.ContainsFunc(d.names, outside) })
	return append(all, own.listed()...), cmp.Or(err, r.Ctx.Err())
}

// findStated returns a pair of a question's names that has a claim or a decision. It is empty if there
// is none, and so no answer. It also finds when the period of a claim next begins or ends.
func findStated(r query.Reader, d *dispute, predicates []string) (stated assertion.Question, _ error) {
	if assertion.IsReserved(d.Predicate) {
		return stated, nil
	}
	for _, subject := range d.names {
		for _, predicate := range predicates {
			values, qualified, err := r.View.CountValues(subject, predicate)
			if err == nil && qualified > 0 {
				err = d.notePeriods(r, assertion.Question{Subject: subject, Predicate: predicate})
			}
			if err != nil {
				return stated, err
			}
			if values+qualified > 0 {
				stated = assertion.Question{Subject: subject, Predicate: predicate}
			}
		}
	}
	if stated.Subject != "" {
		return stated, nil
	}
	decisions, err := r.Settlements(d.names, d.Predicate, &assertion.Schema{Name: d.Predicate, Aliases: predicates[1:]}, query.Forever)
	for _, decision := range decisions {
		if !decision.Entry.EndedBy(r.At) {
			stated = assertion.Question{Subject: decision.Entry.Subject, Predicate: decision.Entry.Predicate}
		}
	}
	return stated, err
}

func (d *dispute) notePeriods(r query.Reader, q assertion.Question) error {
	walked, err := r.View.WalkQualified(q, func(c *assertion.Claim) bool { return c.SourceRetracted || d.notePeriod(c) })
	if walked || err != nil {
		return err
	}
	_, err = r.Walk(assertion.Filter{Subject: q.Subject, Predicate: q.Predicate}, v1.MaxScannedClaims, d.notePeriod)
	return err
}

func (d *dispute) notePeriod(c *assertion.Claim) bool {
	d.noteBounds(c.Qualifiers())
	return true
}

func (d *dispute) noteBounds(period assertion.Qualifiers) {
	for _, bound := range []*int64{period.From, period.Until} {
		if bound != nil && *bound > int64(d.rankedAt) {
			d.changesAt = min(d.changesAt, uint64(*bound))
		}
	}
}

// gapOf is the widest distance from the first shown number or amount to a rival, as a part of the
// larger of the two. It is 0 for other values.
func gapOf(j *lens.Judgement, description *assertion.Schema) (gap float64) {
	reader := measure.NewReader(description)
	shown := reader.Read(j.Shown[0].Object)
	if shown.Type != assertion.TypeNumber {
		return 0
	}
	for _, v := range slices.Concat(j.Shown[1:], j.Rivals) {
		rival := reader.Read(v.Object)
		if rival.Type != shown.Type || rival.Unit != shown.Unit || v.Verdict != "" && v.Verdict != lens.Tied {
			continue
		}
		low := min(shown.High, rival.High)
		high := max(shown.Low, rival.Low)
		if low < high {
			larger := max(math.Abs(low), math.Abs(high))
			gap = max(gap, high/larger-low/larger)
		}
	}
	return gap
}
