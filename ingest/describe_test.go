package ingest_test

import (
	"context"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestRulesAreCopiedBeforeTheLogUnlessAWriteIsVerbatim(t *testing.T) {
	for verbatim, want := range map[bool][]string{false: {"staff"}, true: nil} {
		f := newFixture(t).holds(&assertion.Schema{Name: "hue", Values: assertion.ValuesOne, Prefer: []string{"staff"}})
		for _, status := range []v1.Status{v1.StatusCreated, v1.StatusExists} {
			answer, err := f.Put(t.Context(), ingest.Request{Verbatim: verbatim}, alsoCalled("colour", "hue"))
			f.must(err)

			told := slices.ContainsFunc(answer.Warnings, func(w v1.NameWarning) bool { return w.Field == v1.WarningRules })
			if answer.Status != status || told != (!verbatim && status == v1.StatusCreated) {
				t.Errorf("verbatim %t: got %+v", verbatim, answer)
			}
		}

		if got := f.sent[0].Entry.(*assertion.Schema).Prefer; !slices.Equal(got, want) {
			t.Errorf("verbatim %t: the log gets the preferred sources %q", verbatim, got)
		}
	}
}

// Older clients import an export without hints, and stage an undo. Neither sends X-Verbatim.
func TestImportsAndUndosOfOlderClientsCopyNoRules(t *testing.T) {
	for name, req := range map[string]ingest.Request{
		"without hints": {NoHints: true},
		"staged":        {Staged: true, Import: assertion.NewStageID().String()},
	} {
		f := newFixture(t).holds(&assertion.Schema{Name: "hue", Values: assertion.ValuesOne, Prefer: []string{"staff"}})
		_, err := f.Put(t.Context(), req, alsoCalled("colour", "hue"))
		f.must(err)

		if got := f.sent[0].Entry.(*assertion.Schema).Prefer; got != nil {
			t.Errorf("%s: the log gets the preferred sources %q", name, got)
		}
	}
}

// overtaken is a store in which another node's write arrives just before the first one.
type overtaken struct {
	ingest.Store
	first assertion.Entry
}

func (s *overtaken) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	if s.first != nil {
		if _, err := s.Store.Write(ctx, caller, s.first); err != nil {
			return cluster.WriteResult{}, err
		}
		s.first = nil
	}
	return s.Store.Write(ctx, caller, entries...)
}

func TestAChangeKeepsOneThatAnotherNodeMakesMeanwhile(t *testing.T) {
	for _, other := range []*assertion.Schema{
		{Name: "colour", Values: assertion.ValuesMany},
		{Name: "hue", Values: assertion.ValuesMany, Aliases: []string{"colour"}},
	} {
		f := newFixture(t, func(c *ingest.Config) { c.Store = &overtaken{c.Store, other} })
		_, err := f.ChangePredicate(t.Context(), ingest.Request{}, "colour", map[string]any{"loose_text": true})
		f.must(err)

		last := f.sent[len(f.sent)-1].Entry.(*assertion.Schema)
		if len(f.sent) != 3 || last.Name != other.Name || last.Values != assertion.ValuesMany || !last.LooseText {
			t.Errorf("after %d writes: %+v", len(f.sent), last)
		}
	}
}

func TestAnotherUnitIsRefusedWhilePlainNumbersAreStored(t *testing.T) {
	measured := func(unit string) *assertion.Schema {
		return &assertion.Schema{Name: "colour", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Unit: unit}
	}
	plain, amount := says("ann", "laser", "650"), says("ann", "laser", "650 nm")

	for name, c := range map[string]struct {
		stored  []assertion.Entry
		request ingest.Request
		refused bool
	}{
		"a claim":            {stored: []assertion.Entry{plain, amount}, refused: true},
		"a decision":         {stored: []assertion.Entry{amount, settles("laser", "650")}, refused: true},
		"without hints":      {stored: []assertion.Entry{plain}, request: ingest.Request{NoHints: true}, refused: true},
		"a retracted source": {stored: []assertion.Entry{plain, &assertion.SourceStatus{Source: plain.SourceHash, Retracted: true, Reason: "in doubt"}}, refused: true},
		"an amount":          {stored: []assertion.Entry{amount}},
		"retracted":          {stored: []assertion.Entry{plain, retracts("ann", plain)}},
		"an export":          {stored: []assertion.Entry{plain}, request: ingest.Request{Verbatim: true}},
		"a load":             {stored: []assertion.Entry{plain}, request: ingest.Request{Staged: true, Import: assertion.NewStageID().String()}},
	} {
		f := newFixture(t).holds(measured("nm")).holds(c.stored...)
		_, err := f.Put(t.Context(), c.request, measured("mm"))
		if got := refusal(err); got != map[bool]string{true: "predicate_invalid unit"}[c.refused] {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
