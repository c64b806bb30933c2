package answercache

import (
	"math"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// ofClaims are the needs of a lens that reads nothing but the claims of its question.
const ofClaims = lens.NeedsTally | lens.NeedsNewest | lens.NeedsClaims

// mayKeep reports whether the cache is for a read at all. A passage rests on the claims that were drawn from it, and the
// label of a row on a predicate that is chosen for its whole table. While the log has unfinished work, records take
// effect at other positions than their own.
func mayKeep(r query.Reader, k key) bool {
	return r.Own == nil && r.KnownAt == nil && r.View.Work().Jobs == 0 && !r.Publishing() &&
		!assertion.IsReserved(k.predicate) && !assertion.IsRowKey(k.subject)
}

// trace is a view that notes what an answer depends on. A read asks for the names of each subject whose claims it reads,
// apart from the other spellings and the narrower subjects of those names.
type trace struct {
	query.View
	cache *Cache
	// whole is the view without its scope, or nil if it has none.
	whole query.View

	slots []slot
	until uint64
	// doubtful says that the answer may depend on something that the cache does not follow.
	doubtful bool
}

func newTrace(c *Cache, r query.Reader) *trace {
	t := &trace{View: r.View, cache: c, until: math.MaxUint64}
	if r.Scope != "" {
		t.whole = r.Whole
	}
	return t
}

// Aliases notes the names of a subject.
func (t *trace) Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error) {
	names, joins, err := t.View.Aliases(name)
	for _, subject := range names {
		t.slots = append(t.slots, t.cache.subjectSlot(subject))
	}
	return names, joins, err
}

// SourceName notes a source.
func (t *trace) SourceName(source assertion.Hash) (string, error) {
	t.slots = append(t.slots, t.cache.sourceSlot(source))
	return t.View.SourceName(source)
}

// Source notes a source. Whether a scope sees the description that an API key has written depends on that key, of which
// the feed tells nothing.
func (t *trace) Source(source assertion.Hash) (assertion.SourceRecord, error) {
	t.slots = append(t.slots, t.cache.sourceSlot(source))
	if t.whole == nil {
		return t.View.Source(source)
	}

	err := t.whole.Descriptions(source, func(d assertion.Recorded[*assertion.Source]) (bool, error) {
		t.doubtful = t.doubtful || d.Authority != ""
		return !t.doubtful, nil
	})
	if err != nil {
		return assertion.SourceRecord{}, err
	}
	return t.View.Source(source)
}

// Resolved implements query.Observer. A decision is compared with earlier states and counts hidden claims, and who speaks
// for a preferred source depends on the dates of editions.
func (t *trace) Resolved(q query.QuestionInput) {
	t.until = min(t.until, q.HoldsUntil())
	t.doubtful = t.doubtful || q.Truncated || q.Settled != nil || len(q.Rules.Description.Preferred()) > 0 || q.Lens.Needs()&^ofClaims != 0
}

// covers reports whether the trace has all that an answer depends on. Suggestions may come from any subject, even if
// there are none so far.
func (t *trace) covers(req query.AnswerRequest, answer *v1.AnswerResponse) bool {
	suggests := answer.Verdict == v1.VerdictNone && !req.OmitPrevious
	return !t.doubtful && !suggests && !answer.NarrowerTruncated
}
