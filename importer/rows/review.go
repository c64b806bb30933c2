package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/importer/table"
)

// ErrRefused comes with the error of answers that cannot be taken as they are.
var ErrRefused = errors.New("nothing was stored")

// Record is a record with the key of its row.
type Record struct {
	Name   string `json:"name"`
	Source string `json:"source"`
	ID     string `json:"id"`
	Key    string `json:"key"`
}

func (l *layout) record(name string) Record {
	source, id, _ := (&assertion.Alias{Name: name, Canonical: l.keys[name]}).Record()
	return Record{name, source, id, l.keys[name]}
}

// Author says who answers, and why. Both may be empty.
type Author struct {
	By, Reason string
	// Seen, unless it is 0, is the log index at which the author has looked at the pairs. Decide then returns a
	// *ChangedError for a pair that was answered otherwise since, or that no longer waits for its first answer.
	Seen uint64
}

// ChangedError says what the author of an answer has not seen. Nothing was stored.
type ChangedError struct{ News string }

func (e *ChangedError) Error() string { return ErrRefused.Error() + ": " + e.News }

func (e *ChangedError) Unwrap() error { return ErrRefused }

// checkSeen refuses a new answer whose pair has changed since a log index. earlier is the stored answer, if there is one.
func checkSeen(ctx context.Context, node *client.Client, a Answer, earlier storedAnswer, seen uint64) error {
	both := table.Quote(a.A) + " and " + table.Quote(a.B)
	switch {
	case seen == 0, earlier.A != "" && earlier.logIndex <= seen:
		return nil
	case earlier.Same:
		return &ChangedError{"somebody has answered that " + both + " are the same"}
	case earlier.A != "":
		return &ChangedError{"somebody has answered that " + both + " are different"}
	}

	queue, err := Waiting(ctx, node)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(queue.Pairs, func(p Pair) bool { return p.A.Name == a.A && p.B.Name == a.B }) {
		return &ChangedError{both + " no longer wait for an answer, because their rows have changed"}
	}
	return nil
}

// Values returns what one record states, by predicate. For a former record, that is what it stated last.
func Values(ctx context.Context, node *client.Client, record string) (map[string][]string, error) {
	values, current := map[string][]string{}, false
	for a, err := range node.All(ctx, client.Query{Subject: record, NoAliases: true, Limit: v1.MaxLimit}) {
		if err != nil {
			return nil, fmt.Errorf("read the record %s: %w", table.Name(record), err)
		}
		current = current || a.Subject == record
		if a.Subject == record && !assertion.IsReserved(a.Predicate) { // the name may end in *
			values[a.Predicate] = slices.Insert(values[a.Predicate], 0, textOf(a))
		}
	}
	if !current {
		return lastValues(ctx, node, record)
	}
	return values, nil
}

// readRows reads the rows that have some names, and returns their current records, the oldest first.
func readRows(ctx context.Context, node *client.Client, names []string) (_ *layout, members []member, _ error) {
	l, entities, err := lookUpRows(ctx, node, names)
	if err != nil {
		return nil, nil, err
	}
	notes := map[string]note{}
	for _, entity := range entities {
		found, err := readLedger(ctx, node, client.Query{Subject: entity, Predicate: assertion.RecordPredicate})
		if err != nil {
			return nil, nil, err
		}
		maps.Copy(notes, found.notes)
	}
	for name, n := range notes {
		if l.keys[name] != "" {
			members = append(members, member{name, n})
		}
	}
	slices.SortFunc(members, byAge)
	return l, members, nil
}

// Records returns the current records of the row that has a name, the oldest first. Any other subject has none.
func Records(ctx context.Context, node *client.Client, name string) ([]Record, error) {
	l, members, err := readRows(ctx, node, []string{name})
	records := []Record{}
	for _, m := range members {
		records = append(records, l.record(m.name))
	}
	return records, err
}

// ShareARow reports whether two records, current or former, have the same key.
func ShareARow(ctx context.Context, node *client.Client, a, b string) (bool, error) {
	l, _, err := lookUpRows(ctx, node, []string{a})
	if err != nil {
		return false, err
	}
	return l.keys[a] != "" && l.keys[a] == l.keys[b], nil
}

func noRecord(name string) error {
	return fmt.Errorf("%w: %s is no current record of a job that matches; a record is named SOURCE:ID, and stemectl names pairs row KEY lists those of a row", ErrRefused, table.Quote(name))
}

// Part takes a record out of its row, by answering that it differs from each of the others.
func Part(ctx context.Context, node *client.Client, record string, by Author) (*Changes, error) {
	row, err := Records(ctx, node, record)
	if err != nil {
		return nil, err
	}
	var given []Answer
	for _, other := range row {
		if other.Name != record {
			given = append(given, Answer{A: record, B: other.Name})
		}
	}
	switch len(given) {
	case len(row):
		return nil, noRecord(record)
	case 0:
		return nil, fmt.Errorf("%w: %s is the only record of its row", ErrRefused, table.Quote(record))
	}
	return Decide(ctx, node, given, by)
}

// Decide stores answers, and changes the rows to fit them. An answer replaces an earlier one on the same
// two records. Giving the same answers again completes a call that was interrupted.
func Decide(ctx context.Context, node *client.Client, given []Answer, by Author) (*Changes, error) {
	var names []string
	for _, a := range given {
		if a.A == a.B {
			return nil, fmt.Errorf("%w: %s is named twice; a pair has two records", ErrRefused, table.Quote(a.A))
		}
		a, _ = a.inOrder()
		names = append(names, a.A, a.B)
	}
	l, members, err := readRows(ctx, node, names)
	if err != nil {
		return nil, err
	}
	stored, err := l.readAnswers(ctx, node)
	if err != nil {
		return nil, err
	}
	all, asked := maps.Clone(stored), map[string]Answer{}
	standing := stored.standingOn(members)
	var decisions []assertion.ConditionalSettlement
	for _, a := range given {
		a, subject := a.inOrder()
		switch earlier, twice := asked[subject]; {
		case twice && earlier != a:
			return nil, fmt.Errorf("%w: %s and %s are called both same and different; keep one answer", ErrRefused, table.Quote(a.A), table.Quote(a.B))
		case !twice && (stored[subject].Answer != a || !standing[subject]):
			if err := checkSeen(ctx, node, a, stored[subject], by.Seen); err != nil {
				return nil, err
			}
			all[subject] = storedAnswer{a, math.MaxUint64}
			decisions = append(decisions, assertion.ConditionalSettlement{Subject: subject, Predicate: assertion.PairPredicate,
				Value: new(assertion.Reference(a.B)), Denied: !a.Same, LastDecision: stored[subject].logIndex})
		}
		asked[subject] = a
	}
	if err := l.checkFormerRecords(ctx, node, members, stored, given); err != nil {
		return nil, err
	}
	if err := l.checkAnswers(ctx, members, all, given); err != nil {
		return nil, err
	}
	overtaken, err := storeAnswers(ctx, node, decisions, by)
	if err != nil {
		return nil, err
	}
	changes, err := fit(ctx, node, names)
	if err != nil {
		return nil, fmt.Errorf("the answers are stored, but the table may not show them until you give them again or load the job: %w", err)
	}
	if overtaken != nil {
		first, second := recordsOf(overtaken.Subject, overtaken.Value)
		return changes, fmt.Errorf("somebody has just answered on %s and %s, and that stands unless you answer again; your other answers are stored", table.Quote(first), table.Quote(second))
	}
	return changes, nil
}

// checkAnswers refuses new answers that span two jobs, or that cannot hold together with all others.
func (l *layout) checkAnswers(ctx context.Context, members []member, all answers, given []Answer) error {
	for _, a := range given {
		first, _, _ := assertion.ParseRowKey(l.keys[a.A])
		second, _, _ := assertion.ParseRowKey(l.keys[a.B])
		if first != second {
			return fmt.Errorf("%w: %s and %s belong to jobs with different prefixes, so they cannot share a row", ErrRefused, table.Quote(a.A), table.Quote(a.B))
		}
	}
	found, err := l.group(ctx, members, all, match.Input{})
	if err == nil && len(found.Refused) > 0 {
		return fmt.Errorf("%w: %s", ErrRefused, contradiction(members, found.Refused[0]))
	}
	return err
}

func contradiction(members []member, pair match.Pair) string {
	return fmt.Sprintf("%s and %s are called the same, but other answers keep them apart, or their row would have more than %d records; "+
		"change one of the answers, which stemectl names pairs part does for all of a record", table.Quote(members[pair[0]].name), table.Quote(members[pair[1]].name), MaxRecords)
}

// storeAnswers returns a decision that was not stored because somebody else was faster, if there is one.
func storeAnswers(ctx context.Context, node *client.Client, decisions []assertion.ConditionalSettlement, by Author) (overtaken *assertion.ConditionalSettlement, _ error) {
	for some := range slices.Chunk(decisions, assertion.MaxSettlements/4) { // which leaves room for long names
		got, err := node.SettleAll(ctx, &assertion.Settlements{Decisions: some, By: by.By, Reason: cmp.Or(by.Reason, "compared the records")})
		if err != nil {
			return nil, fmt.Errorf("store the answers: %w", err)
		}
		for i, result := range got.Results {
			if result.Status == v1.StatusRefused {
				overtaken = &some[i]
			}
		}
	}
	return overtaken, nil
}

// fit changes the rows that have some names until they fit the stored answers. It looks again after
// writing, because a load or another reviewer may have written at the same time.
func fit(ctx context.Context, node *client.Client, names []string) (first *Changes, _ error) {
	const tries = 5
	for range tries {
		changes, err := planFit(ctx, node, names)
		if err != nil {
			return nil, err
		}
		first = cmp.Or(first, changes)
		if len(changes.added)+len(changes.removed) == 0 {
			return first, nil
		}
		if err := changes.store(ctx, node); err != nil {
			return nil, err
		}
		for _, a := range changes.added {
			names = append(names, a.Name)
		}
	}
	return nil, errors.New("somebody else keeps changing these rows")
}

func planFit(ctx context.Context, node *client.Client, names []string) (*Changes, error) {
	l, members, err := readRows(ctx, node, names)
	if err != nil {
		return nil, err
	}
	all, err := l.readAnswers(ctx, node)
	if err != nil {
		return nil, err
	}
	in, err := l.readLikeness(ctx, node, members, all)
	if err != nil {
		return nil, err
	}
	found, err := l.group(ctx, members, all, in)
	if err != nil {
		return nil, err
	}
	l.heedAnswersOnFormerRecords(members, all)
	rounds := map[string]int{}
	changes, _ := l.arrange(rowsOf(members, found.Groups), func(row []member) string {
		prefix, _, _ := assertion.ParseRowKey(l.keys[row[0].name])
		if rounds[prefix] == 0 && err == nil {
			var last int
			last, err = readLastRound(ctx, node, prefix)
			rounds[prefix] = last + 1
		}
		return newKey(prefix, rounds[prefix], row)
	})
	return changes, err
}

// readLikeness gives the matcher the values of the rows that an answer splits, so that each of their other
// records goes with the one that it resembles. Only the job knows what they were matched by, so all values count.
func (l *layout) readLikeness(ctx context.Context, node *client.Client, members []member, all answers) (in match.Input, err error) {
	split, sizes := map[string]bool{}, map[string]int{}
	for _, a := range all.givenOn(members) {
		if !a.Same && l.keys[a.A] == l.keys[a.B] {
			split[l.keys[a.A]] = true
		}
	}
	for _, m := range members {
		sizes[l.keys[m.name]]++
	}
	values, stated := make([]texts, len(members)), texts{}
	for i, m := range members {
		if key := l.keys[m.name]; split[key] && sizes[key] > 2 {
			if values[i], err = Values(ctx, node, m.name); err != nil {
				return in, err
			}
			maps.Copy(stated, values[i])
		}
	}
	in = match.Input{Columns: slices.Sorted(maps.Keys(stated)), Duplicates: map[string]bool{"": true}}
	for i, m := range members {
		in.Records = append(in.Records, match.Record{ID: m.name, Values: values[i].of(in.Columns), Unchanged: true})
	}
	return in, nil
}

// repair makes all rows fit the answers.
func repair(ctx context.Context, node *client.Client) error {
	all, err := readAnswers(ctx, node)
	if err != nil || len(all) == 0 {
		return err
	}
	stored, err := importer.ReadAliases(ctx, node)
	if err != nil {
		return err
	}
	l := newLayout(stored)
	var names []string
	untidy, _ := l.arrange(nil, nil)
	for _, a := range untidy.removed {
		names = append(names, a.Name)
	}
	for _, a := range all.given() {
		if a.Same != (l.keys[a.A] == l.keys[a.B]) {
			names = append(names, a.A, a.B)
		}
	}
	_, err = fit(ctx, node, names)
	return err
}
