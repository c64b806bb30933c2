package ingest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// copiedEntry makes the entry for a word: "sky=red" is a decision, "sky=" a reopening, "sky.hue=red" a
// decision on another predicate, "sky:red" a claim, "+sea" and "-sea" set and remove an alias of the
// sky, and "hue" makes that another name of the predicate. The value "invalid" makes a decision so.
func copiedEntry(word string) assertion.Entry {
	if subject, colour, ok := strings.Cut(word, ":"); ok {
		return says("ann", subject, colour)
	}
	if question, colour, ok := strings.Cut(word, "="); ok {
		subject, predicate, named := strings.Cut(question, ".")
		decision := settles(subject, colour)
		if named {
			decision.Predicate = predicate
		}
		switch colour {
		case "":
			decision.Value = nil
		case "invalid":
			decision.Reason = ""
		}
		return decision
	}
	if word == "hue" {
		return &assertion.Schema{Name: "colour", Aliases: []string{"hue"}, Values: assertion.ValuesOne}
	}
	return &assertion.Alias{Name: word[1:], Canonical: "sky", Removed: word[0] == '-'}
}

// copiedWord is the opposite of copiedEntry.
func copiedWord(e *assertion.Event) string {
	switch entry := e.Entry.(type) {
	case *assertion.Settlement:
		word := strings.TrimSuffix(entry.Subject+"."+entry.Predicate, ".colour") + "="
		if entry.Value != nil {
			word += entry.Value.String()
		}
		return word
	case *assertion.Alias:
		return map[bool]string{false: "+", true: "-"}[entry.Removed] + entry.Name
	case *assertion.Schema:
		return "hue"
	}
	return e.Claim.Subject + ":" + e.Claim.Object.String()
}

// copiedRecords makes a request from words, with " | " between log entries. An "!" lets a decision
// overrule, and "(a,b)c" says that c continues the history a, b.
func (f *fixture) copiedRecords(log string) (records []v1.RestoreRecord) {
	f.t.Helper()
	for i, entry := range strings.Split(log, " | ") {
		for word := range strings.FieldsSeq(entry) {
			record := v1.RestoreRecord{LogIndex: uint64(i + 1)}
			word, record.Overrule = strings.CutSuffix(word, "!")
			var err error
			if earlier, rest, ok := strings.Cut(word, ")"); ok {
				word, record.Previous = rest, new(assertion.Hash)
				for before := range strings.SplitSeq(earlier[1:], ",") {
					*record.Previous, err = history.Extend(*record.Previous, copiedEntry(before))
					f.must(err)
				}
			}
			record.Record, err = assertion.AppendEntry(nil, copiedEntry(word))
			f.must(err)
			records = append(records, record)
		}
	}
	return records
}

// holdsWords gives each word a log entry of its own.
func (f *fixture) holdsWords(words string) *fixture {
	f.t.Helper()
	for word := range strings.FieldsSeq(words) {
		f.holds(copiedEntry(word))
	}
	return f
}

// loggedWords is the log after an index, in the words of copiedRecords.
func (f *fixture) loggedWords(after uint64) string {
	f.t.Helper()
	view, err := f.DB.View()
	f.must(err)
	defer view.Close()
	events, _, err := view.Records(assertion.EndOf(after), 10_000)
	f.must(err)
	var words []string
	for i := range events {
		if i > 0 && events[i].Commit.Index != events[i-1].Commit.Index {
			words = append(words, "|")
		}
		words = append(words, copiedWord(&events[i]))
	}
	return strings.Join(words, " ")
}

func (f *fixture) restoreInOrder(records []v1.RestoreRecord) *v1.RestoreResponse {
	f.t.Helper()
	answer, err := f.RestoreInOrder(f.t.Context(), with(assertion.RoleAdmin, ""), records)
	f.must(err)
	return answer
}

func TestARestoreChecksHistoriesAndChoosesLogEntries(t *testing.T) {
	for name, c := range map[string]struct {
		own, sent, want string
		// counts has the numbers of added and existing records, the diverged ones, and the refused ones.
		counts string
	}{
		"claims share an entry":               {"", "sky:red | sky:blue | +sea", "sky:red sky:blue +sea", "3 0 [] []"},
		"a claim after a decision":            {"", "sky:red | sky=red | sky:blue | sky:grey", "sky:red | sky=red | sky:blue sky:grey", "4 0 [] []"},
		"a claim that came with a decision":   {"", "sky=red sky:blue | sky:grey", "sky=red sky:blue | sky:grey", "3 0 [] []"},
		"decisions that were made together":   {"", "sky:red | sky=red sea=red | sea=blue | sky=", "sky:red | sky=red sea=red | sea=blue | sky=", "5 0 [] []"},
		"the beginning is there":              {"sky=red", "sky=red | sky=blue", "sky=blue", "1 1 [] []"},
		"more is there":                       {"sky=red sky=blue sky=red", "sky=red | sky=blue", "", "0 2 [] []"},
		"it continues an earlier request":     {"sky=red sky=blue", "(sky=red,sky=blue)sky=red | sky=blue", "sky=red | sky=blue", "2 0 [] []"},
		"the same request again":              {"sky=red sky=blue sky=red sky=blue", "(sky=red,sky=blue)sky=red | sky=blue", "", "0 2 [] []"},
		"only the last record is the same":    {"sky=grey sky=blue", "(sky=red,sky=blue)sky=red", "", "0 1 [0] []"},
		"an earlier request is missing":       {"sky=red", "(sky=red,sky=blue)sky=grey", "", "0 1 [0] []"},
		"the cluster has decided since":       {"sky=red sky=grey", "sky=red | sky=blue sea=blue | sky=grey", "sea=blue", "1 3 [1 3] []"},
		"an alias continues":                  {"+sea", "(+sea)-sea | +sea", "-sea +sea", "2 0 [] []"},
		"the cluster has its own alias":       {"+sea -sea", "(+sea,-sea,+sea)-sea!", "", "0 1 [0] []"},
		"a refused decision is passed over":   {"sky=red", "(sky=red)sky=invalid | sky=blue", "sky=blue", "1 0 [] [0]"},
		"a decision is repeated":              {"", "sky=red | sky:blue | sea=red sky=red air=red", "sky=red | sky:blue | sea=red sky=red air=red", "5 0 [] []"},
		"it is repeated within an entry":      {"", "sky=red sky=red sky=blue", "sky=red | sky=red sky=blue", "3 0 [] []"},
		"a repetition withdraws nothing":      {"sky=red sea=blue +sea", "(sky=red)sky=red", "sky=red", "1 0 [] []"},
		"a repetition with its withdrawal":    {"sky=red sky.hue=blue hue", "sea=red (sky.hue=blue)sky.hue= (sky=red)sky=red", "sea=red sky.hue= sky=red", "2 1 [] []"},
		"a decision under another name stays": {"sky.hue=blue hue", "sky=red", "sky=red", "1 0 [] []"},
		"a repetition that would withdraw it": {"sky=red sky.hue=blue hue", "sky=red | sky=red | sky=grey", "sky=grey", "1 2 [1] []"},
		"a name that comes with the decision": {"sky.hue=blue sky=red", "hue (sky=red)sky=grey", "hue sky=grey", "2 0 [] []"},
		"overruling":                          {"sky=grey", "sky=red | sky=blue!", "sky=blue", "1 1 [0] []"},
		"overruling what came later":          {"sky=red sky=grey", "sky=red!", "sky=red", "1 0 [] []"},
		"overruling what is the same":         {"sky=grey sky=red", "sky=red!", "", "0 1 [] []"},
		"overruling under another name":       {"sky=grey sea=blue +sea", "sky=red!", "sky=red sea=", "1 0 [] []"},
		"overruling with a reopening":         {"sky=grey", "sky=red | sky=!", "sky=", "1 1 [0] []"},
		"a reopening for another name":        {"sky=grey sea=blue +sea", "sky=red | sky=!", "", "0 2 [0] []"},
		"a history that overruling has ended": {"sky=grey sea=blue +sea", "sea=blue | sky=red! | sea=red", "sky=red sea=", "1 2 [2] []"},
	} {
		f := newFixture(t).holdsWords(c.own)
		before := f.Entries
		answer := f.restoreInOrder(f.copiedRecords(c.sent))
		var refused []int
		for _, refusal := range answer.Refused {
			refused = append(refused, refusal.Record)
		}
		if got, counts := f.loggedWords(before), fmt.Sprint(answer.Added, answer.Existing, answer.Diverged, refused); got != c.want || counts != c.counts {
			t.Errorf("%s: the log has %q and the counts are %s, want %q and %s", name, got, counts, c.want, c.counts)
		}
		if again := f.restoreInOrder(f.copiedRecords(c.sent)); again.Added != 0 || f.loggedWords(before) != c.want {
			t.Errorf("%s: repeating it added %d records: %q", name, again.Added, f.loggedWords(before))
		}
	}
}

func TestOverrulingComparesAllThatADecisionSays(t *testing.T) {
	for name, edit := range map[string]func(*assertion.Settlement){
		"reason":   func(s *assertion.Settlement) { s.Reason = "heard" },
		"author":   func(s *assertion.Settlement) { s.By = "ben" },
		"evidence": func(s *assertion.Settlement) { s.Evidence = []assertion.Hash{{1}} },
	} {
		own := settles("sky", "red")
		edit(own)
		f := newFixture(t).holds(own)
		if answer := f.restoreInOrder(f.copiedRecords("sky=red!")); answer.Added != 1 {
			t.Errorf("a decision with another %s does not overrule: %+v", name, answer)
		}
	}
}

func TestARestoreWithoutLogIndexesIsOneEntry(t *testing.T) {
	f := newFixture(t)
	answer := f.restore(settles("sky", "red"), settles("sky", "red"), says("ann", "sky", "blue"), settles("sky", "blue"))
	if got := f.loggedWords(0); got != "sky=red sky:blue sky=blue" || answer.Added != 3 || answer.Existing != 1 || answer.Index != f.Entries {
		t.Errorf("the log has %q after %+v", got, answer)
	}
}

func TestAnEmptyRecordIsRefused(t *testing.T) {
	if answer := newFixture(t).restoreInOrder([]v1.RestoreRecord{{}}); len(answer.Refused) != 1 || answer.Refused[0].Code != assertion.CodeRecordInvalid {
		t.Errorf("%+v", answer)
	}
}

func TestARestoreThatFailsHalfwayCanBeRepeated(t *testing.T) {
	const log = "sky=red | sky:blue | sky=red sea=red | sky=blue | sky=red | sky:grey"
	for failAt := 1; failAt <= 6; failAt++ {
		f, store, _ := newHooked(t)
		store.before = func(_ context.Context, write int) error {
			if write == failAt {
				return cluster.ErrNoLeader
			}
			return nil
		}
		_, err := f.RestoreInOrder(t.Context(), with(assertion.RoleAdmin, ""), f.copiedRecords(log))
		if !errors.Is(err, cluster.ErrNoLeader) || errors.Is(err, cluster.ErrOutcomeUnknown) != (failAt > 1) {
			t.Errorf("write %d fails: %v", failAt, err)
		}
		f.restoreInOrder(f.copiedRecords(log))
		if got := f.loggedWords(0); got != log {
			t.Errorf("write %d fails: the log has %q", failAt, got)
		}
	}
}

func TestAHistoryMayBeLongerThanARequest(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	f := newFixture(t)
	var entries []string
	for i := range 5000 {
		entries = append(entries, "sky="+strconv.Itoa(i%3))
	}
	log := strings.Join(entries, " | ")
	var digest assertion.Hash
	for request := range slices.Chunk(f.copiedRecords(log), v1.MaxBatchClaims) {
		request[0].Previous = new(digest)
		for attempt, want := range []int{len(request), 0} {
			if answer := f.restoreInOrder(request); answer.Added != want || len(answer.Diverged) > 0 {
				t.Fatalf("attempt %d added %d records, and %d diverge", attempt+1, answer.Added, len(answer.Diverged))
			}
		}
		for _, record := range request {
			var err error
			digest, err = history.Extend(digest, copiedEntry(entries[record.LogIndex-1]))
			f.must(err)
		}
	}
	if f.loggedWords(0) != log {
		t.Error("the log differs from the original")
	}
}

func TestOverruledDecisionsAreCounted(t *testing.T) {
	for name, c := range map[string]struct {
		own, sent string
		want      int
	}{
		"a newer decision":           {"sky=red sky=grey sea=grey", "sky=red! sea=red!", 2},
		"a newer reopening":          {"sky=red sky=", "sky=red!", 1},
		"one under another name too": {"sky=grey sea=blue +sea", "sky=red!", 1},
		"the same decision":          {"sky=grey sky=red", "sky=red!", 0},
		"the history only goes on":   {"sky=red", "sky=red | sky=blue!", 0},
		"the cluster has none":       {"", "(sky=red)sky=blue!", 0},
	} {
		f := newFixture(t).holdsWords(c.own)
		if answer := f.restoreInOrder(f.copiedRecords(c.sent)); answer.Overruled != c.want {
			t.Errorf("%s: %+v, want %d overruled", name, answer, c.want)
		}
	}
}
