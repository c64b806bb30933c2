package index

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/guess"
)

func TestTheSumsRuleOutGuessesOnlyIfThereAreNone(t *testing.T) {
	sure := func(source int, confidence float64) *assertion.Assertion {
		return stating(ann, "a", "p", "1", citing(byte(source)), func(a *assertion.Assertion) { a.Confidence = confidence })
	}
	denial := stating(bob, "a", "p", "1", func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"denies":true}`) })
	for name, c := range map[string]struct {
		first, last *assertion.Assertion
		want        bool
	}{
		"half as sure":                {sure(100, 0.3), sure(101, 0.6), false},
		"a guess before the sums":     {sure(100, 0.29), sure(101, 0.6), true},
		"a guess after them":          {sure(100, 0.6), sure(101, 0.29), true},
		"a surer claim makes a guess": {sure(100, 0.4), sure(101, 0.9), true},
		"a denial":                    {denial, sure(101, 0.6), true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLedger(t)
			raiseTo(t, s.db, inlineFormat)
			s.store(c.first)
			expect(t, printed(s.viewAt(0).MayHaveGuesses("a", "p")), "true") // an inline list cannot tell

			for source := range maxInlineClaims + 1 {
				s.store(sure(source, 0.6))
			}
			s.store(c.last)
			expect(t, printed(s.viewAt(0).MayHaveGuesses("a", "p")), printed(c.want))
			expect(t, printed(s.viewAt(1).MayHaveGuesses("a", "p")), "true")
		})
	}
}

func TestConfidencesThatAnOlderVersionMayHaveOutdatedAreUnknown(t *testing.T) {
	state := questionState{values: 1, confidences: storedConfidences{guess.Range{Least: 0.5, Most: 0.75}, true}}
	stored, own := state.append(nil), state.confidences.append(nil)
	before, after, _ := bytes.Cut(stored, own)
	for name, c := range map[string]struct {
		raw  []byte
		want storedConfidences
	}{
		"this version":            {stored, state.confidences},
		"0.7 has written zeros":   {slices.Concat(before, make([]byte, 18), after), storedConfidences{}},
		"figures of 0.2 are left": {slices.Concat(before, own), storedConfidences{}},
	} {
		got, err := decodeQuestionState(c.raw)
		succeed(t, err)
		if got.confidences != c.want {
			t.Errorf("%s: %+v, want %+v", name, got.confidences, c.want)
		}

		got.confidences.Add(0.5)
		again, err := decodeQuestionState(got.append(nil))
		succeed(t, err)
		if again.confidences != c.want {
			t.Errorf("%s, after a further claim: %+v, want %+v", name, again.confidences, c.want)
		}
	}
}
