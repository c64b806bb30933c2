package writecheck_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// record writes an entry of some kind that bears on a claim, its source or its signer.
func (f *fixture) record(kind string, a *assertion.Assertion) {
	signer, admin := a.Signatures[0].AgentID, assertion.Admission{Authority: "admin"}
	switch kind {
	case "edition":
		f.Write(querytest.Edition("file", now-10, func(s *assertion.ImportStep) { s.Source = a.SourceHash }))
	case "decision":
		f.Write(&assertion.Settlement{Subject: a.Subject, Predicate: a.Predicate, Value: &a.Object, Reason: "a test"})
	case "erasure":
		f.Write(&assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{a.ContentHash()}})
	case "rotation":
		f.Write(&assertion.Admitted{Entry: &assertion.Succession{AgentID: signer, Successor: claimtest.Agent("new"), Timestamp: now}, Admission: admin})
	case "revocation":
		f.Write(&assertion.Admitted{Entry: &assertion.Revocation{AgentID: signer, After: new(assertion.LogPoint)}, Admission: admin})
	}
}

func TestAWriteAfterOtherRecords(t *testing.T) {
	// The record is about the first claim of before.
	for _, c := range []struct{ predicate, before, record, write, want, stated string }{
		{"many", "x+y at=-900", "edition", "z complete", "ok", "z"},
		{"many", "x+y at=-900", "edition", "z complete by=ben", "other_signer y x", "x+y+z"},
		{"changes", "x at=-900", "edition", "y complete at=-20", "ok", "y"},
		{"changes", "x at=-900", "edition", "y complete by=ben", "ok", "y"},
		{"changes", "x at=-900", "edition", "y complete by=ben at=-20", "other_signer x", "x"},

		{"one", "x", "decision", "y complete", "ok", "y"},
		{"many", "x+y", "decision", "unknown complete", "ok", ""},

		{"one", "x at=20", "erasure", "y", "ok", "y"},
		{"one", "x from=50; w", "erasure", "y complete", "ok", "y"},
		{"many", "x+y complete at=20", "erasure", "z", "slower_clock y @20", "y"},
		{"many", "x complete; y at=-9", "erasure", "z", "ok", "y+z"},

		{"many", "x+y", "rotation", "z complete by=new", "ok", "z"},
		{"many", "x; y by=new", "rotation", "z complete by=new", "ok", "z"},
		{"many", "x complete; y complete", "rotation", "x complete by=new", "newer_statement y @0", "y"},
		{"one", "x denied", "rotation", "y complete by=new", "ok beside x", "y"},

		{"one", "x by=ben", "revocation", "y", "ok", "y"},
	} {
		for _, sums := range []bool{false, true} {
			f := newFixture(t)
			if sums {
				f.startSums(c.predicate)
			}
			before := f.claims(c.predicate, c.before)
			f.store(before)
			f.record(c.record, before[0])

			if got := f.play(c.predicate, c.write); got != c.want {
				t.Errorf("%+v, with sums %t: the result is %q", c, sums, got)
			}
			for _, scan := range []bool{false, true} {
				if got := strings.Join(f.stated(c.predicate, scan), "+"); got != c.stated {
					t.Errorf("%+v, with sums %t and a scan %t: the source says %q", c, sums, scan, got)
				}
			}
		}
	}
}
