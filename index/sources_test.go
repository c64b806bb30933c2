package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func titled(source byte, title string) *assertion.Source {
	return &assertion.Source{Hash: assertion.Hash{source}, Title: title, SourceClass: assertion.Expert}
}

func TestDescriptionsAndStatusesOfSources(t *testing.T) {
	s := newLedger(t)
	status := func(source byte, retracted bool) assertion.Entry {
		return &assertion.SourceStatus{Source: assertion.Hash{source}, Retracted: retracted, Reason: "checked"}
	}
	for i, c := range []struct {
		entry     assertion.Entry
		want      cluster.Outcome
		retracted bool
	}{
		{status(3, true), cluster.TargetNotFound, false},
		{status(3, false), cluster.Exists, false},
		{titled(3, "draft"), cluster.Created, false},
		{titled(3, "draft"), cluster.Exists, false},
		{byAdmin(titled(3, "draft")), cluster.Created, false},
		{titled(3, "final"), cluster.Created, false},
		{status(3, true), cluster.Created, true},
		{status(3, true), cluster.Exists, true},
		{status(3, false), cluster.Created, false},
		{titled(1, "first"), cluster.Created, false},
		{titled(5, "last"), cluster.Created, false},
		{stating(ann, "a", "p", "1"), cluster.Created, false},
		{status(7, true), cluster.Created, true},
	} {
		got := s.put(withAuthority(c.entry))
		if retracted, err := s.viewAt(0).HasRetractedSources(); got != c.want || retracted != c.retracted || err != nil {
			t.Errorf("entry %d: got %v, and %v for a retracted source (%v)", i+1, got, retracted, err)
		}
	}
	source := func(v *View, source byte) string {
		record, err := v.Source(assertion.Hash{source})
		return logIndexOf(record.Source, err) + " " + logIndexes(record.Statuses, nil)
	}
	v := s.viewAt(0)
	expect(t, source(v, 3), "6 [7 9]")
	expect(t, source(v, 7), "0 [13]")
	expect(t, source(s.viewAt(3), 3), "3 []")

	list := func(v *View, after *assertion.Hash, limit int) string { return firstBytes(v.Sources(after, limit)) }
	expect(t, list(v, nil, 9), "[1 3 5]")
	expect(t, list(v, nil, 2), "[1 3]")
	expect(t, list(v, &assertion.Hash{1}, 1), "[3]")
	expect(t, list(s.viewAt(10), nil, 9), "[1 3]")
}

func firstBytes(hashes []assertion.Hash, err error) string {
	var first []byte
	for _, h := range hashes {
		first = append(first, h[0])
	}
	return printed(first, err)
}

func TestTheFirstClaimOnASourceIsTheFirstInTheLog(t *testing.T) {
	s := newLedger(t)
	aged := func(seconds uint64) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.Timestamp -= seconds }
	}
	s.store(stating(ann, "other", "p", "1", citing(8)), stating(ann, "first", "p", "1", aged(5)), stating(ann, "older", "p", "1", aged(9)), stating(ann, "newer", "p", "1"))
	v := s.viewAt(0)
	first, err := v.FirstOnSource(assertion.Hash{7})
	expect(t, printed(first.Subject, err), "first")
	expect(t, printed(v.FirstOnSource(assertion.Hash{9})), "<nil>")
	expect(t, printed(v.CitedBy(assertion.Hash{7}, assertion.Position{Index: 1})), "false")
	expect(t, printed(v.CitedBy(assertion.Hash{7}, assertion.Position{Index: 2})), "true")
	expect(t, printed(v.CitedBy(assertion.Hash{7}, assertion.Position{Index: 4})), "true")
}
