package scenario

import (
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

var errDisk = errors.New("the disk has failed")

// failures makes one read of the index fail each time that it is armed: the first one that is made
// from a call stack which has not seen a failure yet.
type failures struct {
	mu    sync.Mutex
	armed bool
	seen  map[[40]uintptr]bool
	where string
}

func (f *failures) arm() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.armed = true
}

func (f *failures) count() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.seen)
}

// last names the calls that led to the last failure.
func (f *failures) last() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.where
}

// strike reports whether the read that calls it is to fail. f may be nil.
func (f *failures) strike() bool {
	if f == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var stack [40]uintptr
	if !f.armed || runtime.Callers(2, stack[:]) == 0 || f.seen[stack] {
		return false
	}
	if f.seen == nil {
		f.seen = map[[40]uintptr]bool{}
	}
	f.seen[stack], f.armed, f.where = true, false, ""
	for frames, i := runtime.CallersFrames(stack[:]), 0; i < 8; i++ {
		frame, _ := frames.Next()
		f.where += fmt.Sprintf("\n\t%s:%d", frame.File, frame.Line)
	}
	return true
}

// view shortens the scans of a View, and lets its reads fail.
type view struct {
	query.View
	shrink int
	failed *failures
}

func (v view) shortened(scan int) int {
	if scan == math.MaxInt {
		return scan
	}
	return max(scan/v.shrink, 1)
}

func (v view) Fork() io.Closer {
	v.View = v.View.Fork().(query.View)
	return v
}

func (v view) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (bool, error) {
	if v.failed.strike() {
		return false, errDisk
	}
	return v.View.Walk(f, v.shortened(scan), visit)
}

func (v view) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	if v.failed.strike() {
		return nil, 0, false, errDisk
	}
	return v.View.Claims(f, most, v.shortened(scan))
}

func (v view) Predicate(name string) (*assertion.Recorded[*assertion.Schema], error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.Predicate(name)
}

func (v view) Aliases(name string) ([]string, []assertion.Recorded[*assertion.Alias], error) {
	if v.failed.strike() {
		return nil, nil, errDisk
	}
	return v.View.Aliases(name)
}

func (v view) AliasesWithin(name, prefix string) ([]string, []assertion.Recorded[*assertion.Alias], error) {
	if v.failed.strike() {
		return nil, nil, errDisk
	}
	return v.View.AliasesWithin(name, prefix)
}

func (v view) AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.AliasPage(after, limit)
}

func (v view) AliasNames(begin, after string, limit int) ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.AliasNames(begin, after, limit)
}

func (v view) AliasedOutside(prefix string) ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.AliasedOutside(prefix)
}

func (v view) SubjectsAfter(begin, after string, limit int) ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.SubjectsAfter(begin, after, limit)
}

func (v view) DecidedSubjects(begin, after string, limit int) ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.DecidedSubjects(begin, after, limit)
}

func (v view) DecidedPredicates() ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.DecidedPredicates()
}

func (v view) HasAliases() (bool, error) {
	if v.failed.strike() {
		return false, errDisk
	}
	return v.View.HasAliases()
}

func (v view) Subjects(begin, cursor string, limit int) ([]string, string, error) {
	if v.failed.strike() {
		return nil, "", errDisk
	}
	return v.View.Subjects(begin, cursor, limit)
}

func (v view) SubjectSpellings(names ...string) (map[string][]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.SubjectSpellings(names...)
}

func (v view) StatedPredicates(subject string, limit int) ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.StatedPredicates(subject, limit)
}

func (v view) PredicateNames(after string, limit int) ([]string, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.PredicateNames(after, limit)
}

func (v view) CountValues(subject, predicate string) (uint64, uint64, error) {
	if v.failed.strike() {
		return 0, 0, errDisk
	}
	return v.View.CountValues(subject, predicate)
}

func (v view) ClaimsWithFindings(subject, predicate string) ([]*assertion.Claim, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.ClaimsWithFindings(subject, predicate)
}

func (v view) HasSettlements(subject string) (bool, error) {
	if v.failed.strike() {
		return false, errDisk
	}
	return v.View.HasSettlements(subject)
}

func (v view) Settlements(begin string, after assertion.Question, at uint64, limit int) ([]assertion.Recorded[*assertion.Settlement], error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.Settlements(begin, after, at, limit)
}

func (v view) LastSettlements(subjects, predicates []string, before assertion.Position) ([]assertion.Recorded[*assertion.Settlement], error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.LastSettlements(subjects, predicates, before)
}

func (v view) Source(h assertion.Hash) (assertion.SourceRecord, error) {
	if v.failed.strike() {
		return assertion.SourceRecord{}, errDisk
	}
	return v.View.Source(h)
}

func (v view) Sources(after *assertion.Hash, limit int) ([]assertion.Hash, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.Sources(after, limit)
}

func (v view) HasRetractedSources() (bool, error) {
	if v.failed.strike() {
		return false, errDisk
	}
	return v.View.HasRetractedSources()
}

func (v view) Editions(source assertion.Hash, until uint64) (assertion.Editions, error) {
	if v.failed.strike() {
		return nil, errDisk
	}
	return v.View.Editions(source, until)
}

func (v view) ComputedAt(k assertion.Kind) (assertion.Position, bool, error) {
	if v.failed.strike() {
		return assertion.Position{}, false, errDisk
	}
	return v.View.ComputedAt(k)
}

func (v view) Feed(after assertion.Position, limit int, kinds ...assertion.Kind) ([]assertion.Event, bool, error) {
	if v.failed.strike() {
		return nil, false, errDisk
	}
	return v.View.Feed(after, limit, kinds...)
}

func (v view) FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	if v.failed.strike() {
		return nil, false, errDisk
	}
	return v.View.FeedItems(after, limit, kinds...)
}

func (v view) ReadAhead(questions []assertion.Question) error {
	if v.failed.strike() {
		return errDisk
	}
	return v.View.ReadAhead(questions)
}
