package ingest_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// hookedStore calls a function before each write, with the write's number from 1. An error of that fails the write.
type hookedStore struct {
	ingest.Store
	writes int
	before func(ctx context.Context, write int) error
}

func (s *hookedStore) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	s.writes++
	if err := s.before(ctx, s.writes); err != nil {
		return cluster.WriteResult{}, err
	}
	return s.Store.Write(ctx, caller, entries...)
}

// newHooked returns a fixture with a hookedStore, and the Writer of another node of the same cluster.
func newHooked(t *testing.T) (f *fixture, store *hookedStore, otherNode *ingest.Writer) {
	t.Helper()
	f = newFixture(t, func(c *ingest.Config) {
		otherNode = ingest.New(*c)
		store = &hookedStore{Store: c.Store}
		c.Store = store
	})
	return f, store, otherNode
}

func TestTwoNodesThatRestoreAtOnceStoreEachDecisionOnce(t *testing.T) {
	entries := []string{"sky=red", "sky=blue sea=red", "sky=blue", "sky=red", "sea=grey"}
	log := strings.Join(entries, " | ")
	for overtakenAt := 1; overtakenAt <= len(entries); overtakenAt++ {
		for upTo := overtakenAt; upTo <= len(entries); upTo++ {
			f, store, otherNode := newHooked(t)
			addedByOther := 0
			store.before = func(ctx context.Context, write int) error {
				if write == overtakenAt {
					answer, err := otherNode.RestoreInOrder(ctx, ingest.Request{}, f.copiedRecords(strings.Join(entries[:upTo], " | ")))
					f.must(err)
					addedByOther = answer.Added
				}
				return nil
			}
			answer := f.restoreInOrder(f.copiedRecords(log))
			if got := f.loggedWords(0); got != log || answer.Added+addedByOther != 6 || answer.Existing != addedByOther || len(answer.Diverged) > 0 {
				t.Errorf("overtaken at write %d up to entry %d: the log has %q after %+v", overtakenAt, upTo, got, answer)
			}
		}
	}
}

func TestADecisionThatIsMadeDuringARestore(t *testing.T) {
	for name, c := range map[string]struct{ sent, meanwhile, want, counts string }{
		"is kept":                      {"sky=red | sky=blue | sky=", "sky=grey", "sky=red | sky=grey", "1 2 [1 2] 0"},
		"is overruled on request":      {"sky=red | sky=blue!", "sky=grey", "sky=red | sky=grey | sky=blue", "2 0 [] 1"},
		"under another name is kept":   {"sky=red | sky=blue", "hue sky.hue=grey", "sky=red | hue | sky.hue=grey | sky=blue", "2 0 [] 0"},
		"on another question is aside": {"sky=red | sky=blue", "sea=grey", "sky=red | sea=grey | sky=blue", "2 0 [] 0"},
	} {
		f, store, _ := newHooked(t)
		store.before = func(_ context.Context, write int) error {
			if write == 2 {
				f.holdsWords(c.meanwhile)
			}
			return nil
		}
		answer := f.restoreInOrder(f.copiedRecords(c.sent))
		if got, counts := f.loggedWords(0), fmt.Sprint(answer.Added, answer.Existing, answer.Diverged, answer.Overruled); got != c.want || counts != c.counts {
			t.Errorf("%s: the log has %q and the counts are %s, want %q and %s", name, got, counts, c.want, c.counts)
		}
	}
}

func TestARestoreGivesUpOnAQuestionThatKeepsChanging(t *testing.T) {
	f, store, _ := newHooked(t)
	f.holdsWords("hue")
	store.before = func(context.Context, int) error {
		f.holdsWords("sky.hue=grey sky.hue=")
		return nil
	}
	if _, err := f.RestoreInOrder(t.Context(), ingest.Request{}, f.copiedRecords("sky=red")); !errors.Is(err, cluster.ErrOutcomeUnknown) || store.writes != 2 {
		t.Errorf("%v after %d writes", err, store.writes)
	}
}

func TestRestoresOfHistoriesAtOneNodeWaitForEachOther(t *testing.T) {
	for second, waits := range map[string]bool{"+sea | -sea": true, "sky=red sky=blue": true, "sky:red": false} {
		f, store, _ := newHooked(t)
		store.before = func(ctx context.Context, write int) error {
			if write > 1 {
				return nil
			}
			ctx, cancel := context.WithTimeout(ctx, time.Millisecond)
			defer cancel()
			if _, err := f.RestoreInOrder(ctx, ingest.Request{}, f.copiedRecords(second)); (store.writes == 1) != waits || waits && !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s: %v after %d writes", second, err, store.writes)
			}
			return nil
		}
		f.restoreInOrder(f.copiedRecords("+sea | -sea"))
	}
}

func TestARestoreGetsFurtherWithEachAttemptThatIsCutShort(t *testing.T) {
	const decisions, writesPerAttempt = 16, 2
	var entries []string
	for i := range decisions {
		entries = append(entries, "sky:"+strconv.Itoa(i), "sky="+strconv.Itoa(i))
	}
	log := strings.Join(entries, " | ")
	f, store, _ := newHooked(t)
	store.before = func(_ context.Context, write int) error {
		if write > writesPerAttempt {
			return context.DeadlineExceeded
		}
		return nil
	}
	for range decisions {
		store.writes = 0
		if _, err := f.RestoreInOrder(t.Context(), ingest.Request{}, f.copiedRecords(log)); err != nil && !errors.Is(err, cluster.ErrOutcomeUnknown) {
			t.Fatal(err)
		}
	}
	if got := f.loggedWords(0); got != log {
		t.Errorf("the log has %q", got)
	}
}

func TestEachLogEntryOfARestoreHasItsOwnTimeLimit(t *testing.T) {
	f, store, _ := newHooked(t)
	var earlierErr func() error
	store.before = func(ctx context.Context, write int) error {
		if _, limited := ctx.Deadline(); !limited || ctx.Err() != nil || write > 1 && earlierErr() == nil {
			t.Errorf("write %d has no time limit of its own", write)
		}
		earlierErr = ctx.Err
		return nil
	}
	f.restoreInOrder(f.copiedRecords("sky=red | sky=blue"))
}

// erasesDecision erases some fields of the decision in a log entry, or all of it if there are none.
func (f *fixture) erasesDecision(logIndex, fields uint64) {
	f.t.Helper()
	view, err := f.DB.View()
	f.must(err)
	defer view.Close()
	stored, err := view.SettlementsIn(logIndex)
	f.must(err)
	hash, err := assertion.EntryHash(stored[0].Entry)
	f.must(err)
	f.holds(&assertion.Erasure{ID: fmt.Sprint("e", f.Entries), Reason: "ticket 7",
		Redactions: []assertion.Redaction{{Position: stored[0].Commit.Position, Hash: hash, Fields: fields}}})
}

func TestAHistoryGoesOnAfterAnErasedDecision(t *testing.T) {
	const whole, reason, value = 0, assertion.FieldReason, assertion.FieldReason | assertion.FieldValue
	for name, c := range map[string]struct {
		own string
		// erased has the fields that the first decision loses in each erasure.
		erased     []uint64
		sent, want string
		// counts has the numbers of added and existing records, the diverged ones, and the skipped ones.
		counts string
	}{
		"its reason":                 {"sky=red sky=blue", []uint64{reason}, "sky=red | sky=blue | sky=grey", "sky=grey", "1 2 [] []"},
		"its value":                  {"sky=red", []uint64{value}, "sky=red | sky=blue | sky=grey", "sky=blue | sky=grey", "2 1 [] []"},
		"one after the other":        {"sky=red", []uint64{reason, value}, "sky=red | sky=blue", "sky=blue", "1 1 [] []"},
		"in an earlier request":      {"sky=red", []uint64{reason}, "(sky=red)sky=blue", "sky=blue", "1 0 [] []"},
		"all of it":                  {"sky=red", []uint64{whole}, "sky=red | sky=blue", "sky=blue", "1 1 [] [0]"},
		"it is made again later":     {"sky=red", []uint64{reason}, "sky=red | sky=blue | sky=red | sky=grey", "sky=blue | sky=grey", "2 2 [] [2]"},
		"another history stays out":  {"sky=red", []uint64{reason}, "sky=grey | sky=blue", "", "0 2 [0 1] []"},
		"it withdraws nothing there": {"sky=red sea=blue +sea", []uint64{value}, "sky=red!", "", "0 1 [] []"},
	} {
		f := newFixture(t).holdsWords(c.own)
		for _, fields := range c.erased {
			f.erasesDecision(1, fields)
		}
		before := f.Entries
		answer := f.restoreInOrder(f.copiedRecords(c.sent))
		if got, counts := f.loggedWords(before), fmt.Sprint(answer.Added, answer.Existing, answer.Diverged, answer.Skipped); got != c.want || counts != c.counts {
			t.Errorf("%s: the log has %q and the counts are %s, want %q and %s", name, got, counts, c.want, c.counts)
		}
		if again := f.restoreInOrder(f.copiedRecords(c.sent)); again.Added != 0 || fmt.Sprint(again.Diverged, again.Skipped) != fmt.Sprint(answer.Diverged, answer.Skipped) {
			t.Errorf("%s: repeating it gives %+v", name, again)
		}
	}
}

func TestAHistoryGoesOnIfBothLogsHaveErasedTheSame(t *testing.T) {
	f := newFixture(t).holdsWords("sky=red")
	f.erasesDecision(1, assertion.FieldReason)
	redacted := settles("sky", "red")
	redacted.Reason = assertion.ErasedText
	if answer := f.restore(redacted, settles("sky", "blue")); answer.Added != 1 || len(answer.Diverged) > 0 {
		t.Errorf("%+v", answer)
	}
}
