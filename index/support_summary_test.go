package index

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
)

// A question that version 0.6 has changed has no summary. Its claims are read once, and from then on it has the
// summary that this version would have stored.
func TestAMissingSummaryIsMadeUpForOnce(t *testing.T) {
	const updates = 2 * maxInlineClaims
	update := func(n int, list string, confidence float64) *assertion.Assertion {
		a := &assertion.Assertion{Subject: "host", Predicate: "ports", Object: assertion.Number(float64(n % 3)),
			Confidence: confidence, SourceHash: assertion.Hash{1}, Timestamp: shelfTime - 1000 + uint64(n)}
		succeed(t, a.JoinList(list))
		signBy(a, 0)
		return a
	}
	fill := func(options Options) *ledger {
		db, err := Open("db", options)
		succeed(t, err)
		s := &ledger{t, db, shelfTime}
		raiseTo(t, s.db, inlineFormat)
		for n := range updates {
			s.put(update(n, "web", 0.5+0.25*float64(n%2)), "")
		}
		return s
	}
	summary := func(s *ledger) (encoded []byte, surveyed bool) {
		keys := keysRead(t, s.db, func(v *View) error {
			h, err := v.History("host", "ports", nil, 1)
			succeed(t, err)
			whole, err := h.Summary()
			succeed(t, err)
			encoded = whole.Append(nil)
			return nil
		})
		return encoded, keys > updates
	}

	options := Options{FS: vfs.NewMem()}
	old, fresh := fill(options), fill(Options{FS: vfs.NewMem()})
	defer fresh.db.Close()
	k := questionStateKey(question("host", "ports"))
	raw, err := old.db.get(old.db.db, k)
	succeed(t, err)
	state, err := decodeQuestionState(raw)
	succeed(t, err)
	added := state.summary.append([]byte{0}) // behind the number of complete claims
	succeed(t, errors.Join(old.db.db.Set(k, bytes.TrimSuffix(raw, added), pebble.NoSync), old.db.Flush(), old.db.Close()))
	old.db, err = Open("db", options)
	succeed(t, err)
	defer old.db.Close()

	for i, list := range []string{"web", "mail", assertion.ApartList, "web"} {
		got, surveyed := summary(old)
		want, _ := summary(fresh)
		if !bytes.Equal(got, want) || surveyed != (i == 0) {
			t.Errorf("step %d: all claims were read: %t, and the summary is %x, want %x", i, surveyed, got, want)
		}

		old.put(update(updates+i, list, 1), "")
		fresh.put(update(updates+i, list, 1), "")
	}
}
