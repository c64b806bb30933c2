package rows

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// note is what is remembered of a record.
type note struct {
	// round and position are those of the load that brought it, and of its source in that job.
	round, position int
	// rules is a digest of how it was matched, and values of what it was matched by. whole stands for all of
	// its values if it has no id, and is "-" otherwise.
	rules, values, whole string
	// formerly stands for the earlier ids on which people have answered, if any (former.go).
	formerly string
	// label is the predicate that labels its row, or "" to leave that to the node. It is in the claim's metadata.
	label string
}

func (n note) String() string {
	return strings.TrimSpace(fmt.Sprintf("%d %d %s %s %s %s", n.round, n.position, n.rules, n.values, n.whole, n.formerly))
}

func readNote(a *v1.Assertion) (n note, ok bool) {
	if a.Predicate != assertion.RecordPredicate {
		return note{}, false
	}
	text, _ := a.Object.Text()
	if _, err := fmt.Sscan(text, &n.round, &n.position, &n.rules, &n.values, &n.whole); err != nil {
		return note{}, false
	}
	n.label = labelIn(a.SourceMetadata)
	n.formerly = strings.Join(strings.Fields(text)[5:], " ")
	return n, true
}

// doubt is a pair that was proposed. Its exported fields are the metadata of its claim.
type doubt struct {
	first, second string
	Similarity    float64 `json:"similarity"`
	Reason        string  `json:"reason"`
	// Chance estimates how likely the records are one thing. Version 0.4 did not store it.
	Chance float64 `json:"chance,omitempty"`
	// Tied says that another record fits one of them just as well. That record is not named here, where its
	// erasure would not reach. It is in another tied pair with one of these records.
	Tied bool `json:"tied,omitempty"`
	// Rival says that the pair does not wait, and is only stored to name such a record, or for its Before.
	Rival bool `json:"rival,omitempty"`
	// More counts the doubtful pairs that did not fit into the queue. Only the last one that did has the count.
	More int `json:"more,omitempty"`
	// Duplicates says of the sources of both records whether they may have several in a row.
	Duplicates [2]bool `json:"duplicates"`
	// AboutKey says that the pair decides whether a key follows a record that has changed, or has got another id
	// (key_doubts.go). One of the two may then be a former record.
	AboutKey bool `json:"about_key,omitempty"`
	// Before is a log index at which a record still was what the pair compares it with.
	Before uint64 `json:"before,omitempty"`
	// Lapsed is the log index up to which answers on these names were about something else (lapsed_answers.go).
	Lapsed uint64 `json:"lapsed,omitempty"`
	// since is the log index of its claim.
	since uint64
}

func readDoubt(a *v1.Assertion) (d doubt, ok bool) {
	d.since = a.LogIndex
	d.first, d.second = recordsOf(a.Subject, &a.Object)
	ok = d.first != "" && json.Unmarshal(a.SourceMetadata, &d) == nil
	return d, ok
}

func likeliestFirst(a, b doubt) int {
	return cmp.Or(cmp.Compare(b.Chance, a.Chance), cmp.Compare(b.Similarity, a.Similarity), cmp.Compare(a.first, b.first), cmp.Compare(a.second, b.second))
}

// ledger has notes by their records, and doubts by their subjects.
type ledger struct {
	notes  map[string]note
	doubts map[string]doubt
	// former has the last notes of the records that are gone, if the query has asked for superseded claims.
	former map[string]note
	// undone has, for such a query, the notes that are newer than the one that counts. Their loads were undone.
	undone map[string][]pastNote
	// newest is the highest log index of their claims.
	newest uint64
}

// pastNote has the digest of the values in a note that no longer counts, and the log index of its claim.
type pastNote struct {
	values string
	since  uint64
}

func newLedger() *ledger {
	return &ledger{notes: map[string]note{}, doubts: map[string]doubt{}, former: map[string]note{}, undone: map[string][]pastNote{}}
}

func (l *ledger) equal(other *ledger) bool {
	return maps.Equal(l.notes, other.notes) && maps.EqualFunc(l.doubts, other.doubts, func(a, b doubt) bool {
		a.since = b.since
		return a == b
	})
}

// readLedger reads the notes and doubts that a query selects. It ignores claims of any other form.
func readLedger(ctx context.Context, node *client.Client, q client.Query) (*ledger, error) {
	l, formerSince := newLedger(), map[string]uint64{}
	currentSince := map[string]uint64{}
	q.Limit, q.IncludeRetracted = v1.MaxLimit, true
	for a, err := range node.All(ctx, q) {
		if err != nil {
			return nil, fmt.Errorf("read the earlier matches: %w", err)
		}
		if !a.Superseded {
			l.add(a)
			currentSince[a.Subject] = a.LogIndex
			continue
		}
		n, ok := readNote(a)
		if !ok || a.Void {
			continue
		}
		l.undone[a.Subject] = append(l.undone[a.Subject], pastNote{n.values, a.LogIndex})
		if a.LogIndex > formerSince[a.Subject] {
			l.former[a.Subject], formerSince[a.Subject] = n, a.LogIndex
		}
	}
	for name, notes := range l.undone {
		since, isCurrent := currentSince[name]
		l.undone[name] = slices.DeleteFunc(notes, func(n pastNote) bool { return !isCurrent || n.since < since })
	}
	for name := range l.notes {
		delete(l.former, name)
	}
	return l, nil
}

func (l *ledger) add(a *v1.Assertion) {
	l.newest = max(l.newest, a.LogIndex)
	if n, ok := readNote(a); ok {
		l.notes[a.Subject] = n
	} else if d, ok := readDoubt(a); ok {
		l.doubts[a.Subject] = d
	}
}

// recordsOf returns the records that a claim or a decision on a pair is about, or nothing if it is none.
func recordsOf(subject string, value *assertion.ObjectValue) (first, second string) {
	first, _ = assertion.FirstOfPair(subject)
	if value != nil {
		second, _ = value.Reference()
	}
	if first >= second || assertion.PairSubject(first, second) != subject {
		return "", ""
	}
	return first, second
}

// store makes the ledger the next edition of a source. It goes through the importer as a table, and so
// is compared, signed, staged and undone like any file.
func (l *ledger) store(ctx context.Context, name string, o Options) error {
	var file bytes.Buffer
	lines := [][]string{{"subject", "predicate", "value"}}
	for _, record := range slices.Sorted(maps.Keys(l.notes)) {
		lines = append(lines, []string{record, assertion.RecordPredicate, l.notes[record].String()})
	}
	for _, subject := range slices.Sorted(maps.Keys(l.doubts)) {
		lines = append(lines, []string{subject, assertion.PairPredicate, l.doubts[subject].second})
	}
	if err := csv.NewWriter(&file).WriteAll(lines); err != nil {
		return err
	}
	content, err := table.Unpack(ctx, io.NewSectionReader(bytes.NewReader(file.Bytes()), 0, int64(file.Len())), "matches.csv", "", table.Resources{TempDir: o.TempDir})
	if err != nil {
		return err
	}
	in := &mapping.Input{File: content, Path: "matches"}
	defer in.Close()
	plan, err := in.Plan(ctx, mapping.Mapping{SubjectColumn: "subject", PredicateColumn: "predicate", ObjectColumn: "value", Source: name, Confidence: 0.5, AllRows: true,
		Columns: map[string]mapping.ColumnOptions{assertion.PairPredicate: {ObjectType: "reference"}}, File: table.Options{Format: table.CSV, Separator: "comma", Encoding: "utf-8", Quotes: "double", HeaderRow: 1}}, "")
	if err != nil {
		return err
	}
	plan.Amend = func(claim *assertion.Assertion) {
		addLabel(claim, l.notes[claim.Subject].label)
		if claim.Predicate == assertion.PairPredicate {
			claim.SourceMetadata, _ = json.Marshal(l.doubts[claim.Subject]) // a text and a finite number
			_ = claim.Normalize()                                           // the node refuses what this would
		}
	}
	how := importer.Options{BatchSize: 500, Workers: 4, Node: o.Node, IgnoreQuota: true, NoSettings: true,
		Edition: &compare.Options{TakeOver: o.TakeOver, Consents: []compare.Consent{compare.AllowRemovals}},
		Refused: func(r mapping.Refusal) error { return errors.New(r.Reason) }}
	edition, err := o.Transaction.Compare(ctx, plan, how)
	if err != nil {
		return err
	}
	summary, err := o.Transaction.Stage(ctx, edition, how)
	if err == nil && summary.Quarantined > 0 {
		return errors.New("the content defence has held some of these claims back; load with the key of an administrator, or change its rules")
	}
	return err
}

// Answer says whether two records, which are given by their names, describe the same thing.
type Answer struct {
	A, B string
	Same bool
}

// inOrder returns the answer as it is stored, with the subject of its pair.
func (a Answer) inOrder() (Answer, string) {
	a.A, a.B = min(a.A, a.B), max(a.A, a.B)
	return a, assertion.PairSubject(a.A, a.B)
}

// storedAnswer is the last decision on a pair. Its Answer is empty if that has reopened the question.
type storedAnswer struct {
	Answer
	logIndex uint64
}

// answers are by the subjects of their pairs.
type answers map[string]storedAnswer

// readAnswers reads the answers on all pairs.
func readAnswers(ctx context.Context, node *client.Client) (answers, error) {
	all := answers{}
	_, err := all.read(ctx, node, "", math.MaxInt)
	return all, err
}

// read adds the answers on the pairs that a subject selects, or on all if it is empty. It gives up once it has
// read about most decisions, and reports whether it has read all.
func (all answers) read(ctx context.Context, node *client.Client, subject string, most int) (complete bool, _ error) {
	for q := (client.Query{Subject: subject, Predicate: assertion.PairPredicate, Limit: v1.MaxLimit}); most > 0; most -= q.Limit {
		page, err := node.DecisionHistory(ctx, client.HistoryQuery{Query: q})
		if err != nil {
			return false, fmt.Errorf("read the answers on pairs: %w", err)
		}
		for _, d := range page.Decisions {
			if _, later := all[d.Subject]; !later {
				first, second := recordsOf(d.Subject, d.Value)
				all[d.Subject] = storedAnswer{Answer{first, second, !d.Denied}, d.LogIndex}
			}
		}
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			return true, nil
		}
	}
	return false, nil
}

// given returns the answers that stand, the newest first.
func (all answers) given() []storedAnswer {
	return slices.SortedFunc(slices.Values(slices.DeleteFunc(slices.Collect(maps.Values(all)), func(a storedAnswer) bool { return a.A == "" })),
		func(a, b storedAnswer) int {
			return cmp.Or(cmp.Compare(b.logIndex, a.logIndex), cmp.Compare(a.A, b.A), cmp.Compare(a.B, b.B))
		})
}

// waiting returns the doubts that a person has yet to look at, the likeliest first. There is one for any
// two rows. There is none for rows that an answer keeps apart, nor for a row that an answer has since
// given a record of the same source.
func (all answers) waiting(doubts map[string]doubt, keys map[string]string) (waiting []doubt) {
	rows := func(a, b string) [2]string { return [2]string{min(keys[a], keys[b]), max(keys[a], keys[b])} }
	answered, listed := map[[2]string]uint64{}, map[[2]string]bool{}
	rowAndSource := func(inRowOf, record string) [2]string {
		source, _, _ := (&assertion.Alias{Name: record, Canonical: keys[record]}).Record()
		return [2]string{keys[inRowOf], source}
	}
	filled := map[[2]string]uint64{}
	for _, a := range all {
		answered[rows(a.A, a.B)] = max(answered[rows(a.A, a.B)], a.logIndex)
		if a.Same {
			for _, at := range [][2]string{rowAndSource(a.A, a.B), rowAndSource(a.B, a.A)} {
				filled[at] = max(filled[at], a.logIndex)
			}
		}
	}
	for _, d := range slices.SortedFunc(maps.Values(doubts), likeliestFirst) {
		if d.isAboutOneID() && keys[d.first] == keys[d.second] {
			if keys[d.first] != "" && !d.Rival && all.on(d).A == "" {
				waiting = append(waiting, d)
			}
			continue
		}
		taken := !d.Duplicates[0] && filled[rowAndSource(d.second, d.first)] > d.since || !d.Duplicates[1] && filled[rowAndSource(d.first, d.second)] > d.since
		if pair := rows(d.first, d.second); !d.Rival && !taken && pair[0] != "" && pair[0] != pair[1] && answered[pair] <= d.Lapsed && !listed[pair] {
			listed[pair], waiting = true, append(waiting, d)
		}
	}
	return waiting
}
