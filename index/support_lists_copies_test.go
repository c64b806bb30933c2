package index

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
)

// A question that version 0.3 has changed has no composition. Its claims are read once, and all later
// changes are added to what they showed.
func TestAQuestionOfAnOlderVersionIsSurveyedOnce(t *testing.T) {
	options := Options{FS: vfs.NewMem()}
	db, err := Open("db", options)
	succeed(t, err)
	s := &ledger{t, db, shelfTime}
	raiseTo(t, s.db, inlineFormat)
	copyOn := func(source int) *assertion.Assertion {
		a := onSource(0, source)
		a.DerivedFrom = []assertion.Hash{{1}}
		return a
	}
	s.put(copyOn(200), "")
	for source := range 2 * maxInlineClaims {
		s.put(onSource(0, source), "")
	}
	a := onSource(0, 0)
	k := questionStateKey(question(a.Subject, a.Predicate))
	raw, err := db.get(db.db, k)
	succeed(t, err)
	state, err := decodeQuestionState(raw)
	succeed(t, errors.Join(err, db.db.Set(k, bytes.TrimSuffix(raw, state.summary.append(state.composition.append(nil))), pebble.NoSync), db.Flush(), db.Close()))
	s.db, err = Open("db", options)
	succeed(t, err)
	defer s.db.Close()

	for i, step := range []struct {
		entry     assertion.Entry
		noneAfter uint64
		sums      bool
	}{
		{onSource(0, 100), 0, false},
		{supersede(0, copyOn(200), assertion.Retracts, shelfTime), 0, true},
		{copyOn(201), 0, false},
		{supersede(0, copyOn(201), assertion.Retracts, shelfTime), 1000, true},
		{&assertion.Alias{Name: "a", Canonical: "b"}, maxInlineClaims, false},
	} {
		s.put(step.entry, "")
		var sums bool
		keys := keysRead(t, s.db, func(v *View) (err error) {
			_, sums, err = v.Support(a.Subject, a.Predicate, s.now, assertion.Counting{NoListsOrCopies: true, NoneAfter: step.noneAfter})
			return err
		})
		if surveyed := keys > 2*maxInlineClaims; sums != step.sums || surveyed != (i == 0) {
			t.Errorf("step %d: the sums answer: %t, from %v keys", i, sums, keys)
		}
	}
}
