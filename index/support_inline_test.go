package index

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// isInline also checks the question's count and hints against a scan of its claims.
func (s *ledger) isInline(t *testing.T, a *assertion.Assertion) (inline bool) {
	s.view(func(v *View) {
		state, err := v.recentState(question(a.Subject, a.Predicate))
		succeed(t, err)
		summed, err := s.db.hasPrefix(v.snapshot, supportKey(supportSums, state.id[:]))
		succeed(t, err)
		inline = state.inline
		if inline == summed {
			t.Fatalf("it has a roll: %t, and sums: %t", inline, summed)
		}
		claims, _, _, err := v.Claims(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate}, 1000, 1000)
		succeed(t, err)
		at := v.Applied().CommittedAt
		got, ok, err := v.Support(a.Subject, a.Predicate, at, assertion.Counting{Many: true})
		if err != nil || !ok {
			t.Fatalf("no support: %v", err)
		}
		want := assertion.Count(a.Subject, a.Predicate, claims, at, assertion.Counting{Many: true})
		if diff := countDiff(got, want); diff != "" || state.values != uint64(len(want.Values)) {
			t.Fatalf("%d values, want %d; %s", state.values, len(want.Values), diff)
		}
		checkOtherClaims(t, v, a)
	})
	return inline
}

// fullAt is the length at which the inline list of a question is full, if it has some claims already.
func fullAt(subject, predicate string, length int) int {
	for !make(inlineList, length*inlineEntryLen).isFull(subject, predicate) {
		length++
	}
	return length
}

func TestAQuestionGetsSumsWhenItsInlineListIsFull(t *testing.T) {
	s := newLedgerAt(t, firstFormat)
	raiseTo(t, s.db, inlineFormat)
	for i := range maxInlineClaims + 2 {
		a := onSource(i%3, i)
		s.put(a, "")
		if inline := s.isInline(t, a); inline != (i < fullAt(a.Subject, a.Predicate, 0)) {
			t.Fatalf("with %d claims it has a roll: %t", i+1, inline)
		}
	}
}

// Version 0.7 leaves lists of any length up to maxInlineClaims.
func TestQuestionsThatGrowInStepGetTheirSumsInEqualShares(t *testing.T) {
	const questions = 3000
	for _, begin := range []int{0, minInlineClaims, 28, maxInlineClaims} {
		full := map[int]int{}
		for device := range questions {
			full[fullAt(fmt.Sprint("device-", device), "status", begin)]++
		}

		shortest := max(begin, minInlineClaims)
		share := questions / (maxInlineClaims - shortest + 1)
		for length, count := range full {
			if length < shortest || length > maxInlineClaims || count > share*3/2 {
				t.Errorf("from %d claims on, %d lists are full at %d, want about %d at each length from %d to %d", begin, count, length, share, shortest, maxInlineClaims)
			}
		}
	}
}

func TestNewSumsAreWrittenOnceAndNotLookedUp(t *testing.T) {
	s := newLedgerAt(t, firstFormat)
	raiseTo(t, s.db, inlineFormat)
	for i := range minInlineClaims {
		s.store(stating(ann, "a", "p", fmt.Sprint(i), func(a *assertion.Assertion) { a.Timestamp += uint64(i) }))
	}
	s.db.writer.support.discard(s.db.writer.head.applied.Index) // as after a restart

	s.inBatch(func(b *Batch, _ assertion.Commit) error {
		state, err := b.questionStateOf(&storedClaim{claim: assertion.Claim{Assertion: *stating(ann, "a", "p", "")}})
		succeed(t, err)
		seeks := b.readableIter.Stats().ForwardSeekCount
		succeed(t, b.startSums(state))

		if now := b.readableIter.Stats().ForwardSeekCount; now != seeks {
			t.Errorf("Pebble was asked for keys of the new sums: %v seeks, and %v before", now, seeks)
		}
		for writes := b.readable.Reader(); len(writes) > 0; {
			kind, k, _, _, err := writes.Next()
			succeed(t, err)
			if kind != pebble.InternalKeyKindSet {
				t.Fatalf("the key %q was written and deleted again", k)
			}
		}
		return nil
	})
}

func TestWhatEndsAnInlineList(t *testing.T) {
	cosigned, copied, large := onSource(0, 1), onSource(1, 5), onSource(1, 6)
	large.Object = assertion.Text(strings.Repeat("x", maxInlineClaimBytes))
	cosigned.Signatures = onSource(1, 1).Signatures
	copied.DerivedFrom = []assertion.Hash{onSource(0, 1).ContentHash()}
	for name, c := range map[string]struct {
		next   assertion.Entry
		inline bool
	}{
		"a retraction":    {supersede(0, onSource(0, 1), assertion.Retracts, shelfTime), true},
		"an erasure":      {&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{onSource(0, 1).ContentHash()}}, true},
		"a second signer": {cosigned, false},
		"a large value":   {large, false},
		"a copy":          {copied, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLedgerAt(t, firstFormat)
			raiseTo(t, s.db, inlineFormat)
			for source := range 3 {
				s.put(onSource(0, source), "")
			}
			if outcome := s.put(c.next, ""); !outcome.Stored() {
				t.Fatal(outcome)
			}
			if inline := s.isInline(t, onSource(0, 0)); inline != c.inline {
				t.Errorf("it has a roll: %t", inline)
			}
		})
	}
}

// A node may go back to a version without inline lists until the format is raised.
func TestOnlyQuestionsFromAfterTheRaiseHaveInlineLists(t *testing.T) {
	s, later := newLedgerAt(t, firstFormat), onSource(0, 2)
	later.Subject = "another subject"
	raiseTo(t, s.db, inlineFormat-1)
	s.put(onSource(0, 0), "")
	raiseTo(t, s.db, inlineFormat)
	s.put(onSource(0, 1), "")
	s.put(later, "")
	if old, fresh := s.isInline(t, onSource(0, 0)), s.isInline(t, later); old || !fresh {
		t.Errorf("the old question has a roll: %t, and the new one: %t", old, fresh)
	}
}
