package index

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// store puts entries that must be accepted, each in a log entry of its own.
func (s *ledger) store(entries ...assertion.Entry) { s.t.Helper(); s.storeAs("", entries...) }

func (s *ledger) storeAs(authority string, entries ...assertion.Entry) {
	s.t.Helper()
	for _, e := range entries {
		if outcome := s.put(e, authority); !outcome.Stored() {
			s.t.Fatalf("the outcome of %+v is %v", e, outcome)
		}
	}
}

// inBatch makes one log entry of whatever write does at its commit.
func (s *ledger) inBatch(write func(b *Batch, c assertion.Commit) error) {
	s.t.Helper()
	s.now++
	c := assertion.Commit{Position: assertion.Position{Index: s.now - shelfTime}, At: s.now}
	b, err := s.db.NewBatch()
	succeed(s.t, err)
	err = write(b, c)
	b.SetApplied(cluster.Applied{Index: c.Index, Term: 1, CommittedAt: c.At})
	succeed(s.t, errors.Join(err, b.Commit(), b.Close()))
}

// viewAt is a view that is closed at the end of the test. It knows the first log entries, or all if known is 0.
func (s *ledger) viewAt(known uint64) *View {
	s.t.Helper()
	v, err := s.db.View()
	succeed(s.t, err)
	s.t.Cleanup(func() { succeed(s.t, v.Close()) })
	if known > 0 {
		v.KnownAt(shelfTime + known)
	}
	return v
}

// printed joins the results of a read. A last result that is a nil error is left out.
func printed(results ...any) string {
	if results[len(results)-1] == nil {
		results = results[:len(results)-1]
	}
	text := fmt.Sprintln(results...)
	return text[:len(text)-1]
}

// logIndexes stands for some records by the log entries that they are in.
func logIndexes[E assertion.Entry](records []assertion.Recorded[E], err error) string {
	var indexes []uint64
	for _, r := range records {
		indexes = append(indexes, r.Commit.Index)
	}
	return printed(indexes, err)
}

// logIndexOf is 0 for no record.
func logIndexOf[E assertion.Entry](record *assertion.Recorded[E], err error) string {
	if record == nil {
		return printed(0, err)
	}
	return printed(record.Commit.Index, err)
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// stating is a claim on the source {7} from before the first log entry.
func stating(signer int, subject, predicate, value string, changes ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Text(value), Confidence: 0.9,
		SourceClass: assertion.Expert, SourceHash: assertion.Hash{7}, Timestamp: shelfTime - 100}
	for _, change := range changes {
		change(a)
	}
	a.Sign(testSigningKeys[signer], shelfTime)
	return a
}

func citing(source byte) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceHash = assertion.Hash{source} }
}

func agentNumber(k int) assertion.AgentID { return assertion.AgentOf(testSigningKeys[k]) }

// sortedIndexes is logIndexes for records whose order depends on the ids of agents.
func sortedIndexes[E assertion.Entry](records []assertion.Recorded[E], err error) string {
	slices.SortFunc(records, func(a, b assertion.Recorded[E]) int { return a.Commit.Compare(b.Commit.Position) })
	return logIndexes(records, err)
}
