package rows

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/claims/recordname"
)

// A former record is one that its source no longer has. It stays an alias of its key. If a record was replaced
// under the same id, what it was before gets a name of its own, so that a person can compare the two. That name is
// also the only link from the earlier row to the claims that it has left under the id, which an erasure has to take.

// lastValues returns what a former record stated last.
func lastValues(ctx context.Context, node *client.Client, name string) (texts, error) {
	record, _, isEarlier := recordname.Parse(name)
	if !isEarlier {
		return valuesUpTo(ctx, node, client.Query{Subject: name}, math.MaxUint64)
	}
	d, err := readKeyDoubt(ctx, node, assertion.PairSubject(record, name))
	if err != nil || !d.AboutKey {
		return texts{}, err
	}
	return valuesUpTo(ctx, node, client.Query{Subject: record}, d.Before)
}

// readKeyDoubt returns the doubt about a key that a load has stored for a pair, even if a later one has withdrawn it.
// It is empty if there is none.
func readKeyDoubt(ctx context.Context, node *client.Client, subject string) (doubt, error) {
	for a, err := range node.All(ctx, client.Query{Subject: subject, Predicate: assertion.PairPredicate, IncludeSuperseded: true, IncludeRetracted: true}) {
		if err != nil {
			return doubt{}, fmt.Errorf("read the pair %s: %w", table.Name(subject), err)
		}
		if d, ok := readDoubt(a); ok && d.AboutKey {
			return d, nil
		}
	}
	return doubt{}, nil
}

// valuesUpTo returns the newest values that a record has got up to a log index, whether they still count or not.
func valuesUpTo(ctx context.Context, node *client.Client, q client.Query, upTo uint64) (texts, error) {
	values := texts{}
	return values, fillUpTo(ctx, node, q, upTo, map[string]texts{q.Subject: values})
}

// fillUpTo is valuesUpTo for several records, whose values it adds to the given ones.
func fillUpTo(ctx context.Context, node *client.Client, q client.Query, upTo uint64, records map[string]texts) error {
	newest := map[assertion.Question]uint64{}
	q.NoAliases, q.IncludeSuperseded, q.Limit = true, true, v1.MaxLimit
	for a, err := range node.All(ctx, q) {
		if err != nil {
			return fmt.Errorf("read the earlier values of %s: %w", table.Name(cmp.Or(q.Subject, q.Predicate)), err)
		}
		values := records[a.Subject]
		cell := assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
		switch {
		case values == nil || assertion.IsReserved(a.Predicate) || a.Void || a.LogIndex > upTo:
		case a.LogIndex > newest[cell]:
			values[a.Predicate], newest[cell] = []string{textOf(a)}, a.LogIndex
		case a.LogIndex == newest[cell]:
			values[a.Predicate] = slices.Insert(values[a.Predicate], 0, textOf(a))
		}
	}
	return nil
}

// lastUnchanged returns a log index at which a record had its values of the last edition. That is the present one,
// unless a load that was undone has stored others since.
func (m *Matching) lastUnchanged(ctx context.Context, r *record) (index uint64, _ error) {
	if len(r.source.stored.undone[r.name]) == 0 {
		return m.options.Node.SeenIndex(), nil
	}
	for a, err := range m.claimsOf(ctx, r.source, map[string]note{r.name: {}}, nil) {
		if err != nil {
			return 0, fmt.Errorf("read the earlier values of %s: %w", table.Name(r.name), err)
		}
		index = max(index, a.LogIndex)
	}
	return index, nil
}

// readLast returns the last values of a former record of a source, by the main names of their predicates.
func (m *Matching) readLast(ctx context.Context, s *source, name string) (texts, error) {
	stated, err := valuesUpTo(ctx, m.options.Node, client.Query{Subject: name, Source: new(client.SourceHash(s.name))}, math.MaxUint64)
	if err != nil {
		return nil, err
	}
	return m.byMainNames(ctx, stated)
}

// readLastOfMany is readLast for several records. If they are more than a few, it reads only some predicates.
func (m *Matching) readLastOfMany(ctx context.Context, s *source, names, predicates []string) (_ map[string]texts, err error) {
	last := map[string]texts{}
	var queries []client.Query
	for _, name := range names {
		last[name] = texts{}
		queries = append(queries, client.Query{Subject: name})
	}
	if len(names) > fewLookups {
		queries = nil
		for _, predicate := range predicates {
			queries = append(queries, client.Query{Predicate: predicate})
		}
	}

	for _, q := range queries {
		q.Source = new(client.SourceHash(s.name))
		if err := fillUpTo(ctx, m.options.Node, q, math.MaxUint64, last); err != nil {
			return nil, err
		}
	}

	for name, stated := range last {
		last[name], err = m.byMainNames(ctx, stated)
		if err != nil {
			return nil, err
		}
	}
	return last, nil
}

func (m *Matching) byMainNames(ctx context.Context, stated texts) (texts, error) {
	values := texts{}
	for predicate, list := range stated {
		main, err := m.mainName(ctx, predicate)
		if err != nil {
			return nil, err
		}
		values[main] = append(values[main], list...)
	}
	return values, nil
}

// maxFormerIDs bounds the earlier ids of a record whose answers still count for it.
const maxFormerIDs = 16

// handOver returns note.formerly for the successor of a record, which is given by its name and its own note.formerly.
// Each entry has the digest of a name and the log index of the last answer on it, because later answers on that
// name are about whatever has it then.
func (all answers) handOver(name, formerly string) string {
	last := all.lastOn(name, math.MaxUint64)
	entries := strings.Fields(formerly)
	entry := fmt.Sprint(digest([]string{name}), "@", last)
	if last == 0 || slices.Contains(entries, lapsedMark+entry) { // none was given while the record had the name
		return formerly
	}
	entries = append(entries, entry)
	return strings.Join(entries[max(0, len(entries)-maxFormerIDs):], " ")
}

// givenOn returns the answers that stand, the newest first, with the names that their records have now.
// It leaves out those that have lapsed.
func (all answers) givenOn(members []member) []storedAnswer {
	type heir struct {
		name string
		upTo uint64
	}
	heirs := map[string][]heir{}
	for _, m := range members {
		for entry := range strings.FieldsSeq(m.formerly) {
			former, index, _ := strings.Cut(entry, "@")
			if upTo, err := strconv.ParseUint(index, 10, 64); err == nil {
				heirs[former] = append(heirs[former], heir{m.name, upTo})
			}
		}
	}
	if len(heirs) == 0 {
		return all.given()
	}
	nameNow := func(name string, a storedAnswer) string {
		first := heir{name, math.MaxUint64}
		for _, h := range heirs[digest([]string{name})] {
			if a.logIndex <= h.upTo && h.upTo < first.upTo {
				first = h
			}
		}
		for _, h := range heirs[lapsedMark+digest([]string{name})] {
			if a.Same && a.logIndex <= h.upTo && h.upTo < first.upTo {
				return ""
			}
		}
		return first.name
	}
	var given []storedAnswer
	seen := map[[2]string]bool{}
	for _, a := range all.given() {
		first, second := nameNow(a.A, a), nameNow(a.B, a)
		a.A, a.B = min(first, second), max(first, second)
		if pair := [2]string{a.A, a.B}; a.A != "" && a.A != a.B && !seen[pair] {
			seen[pair], given = true, append(given, a)
		}
	}
	return given
}

// checkFormerRecords refuses the answers on records that are not current, apart from those that checkFormer accepts.
func (l *layout) checkFormerRecords(ctx context.Context, node *client.Client, members []member, stored answers, given []Answer) error {
	current := map[string]bool{}
	for _, m := range members {
		current[m.name] = true
	}
	for _, a := range given {
		var err error
		switch {
		case !current[a.A] && !current[a.B]:
			err = noRecord(a.A)
		case !current[a.A]:
			err = l.checkFormer(ctx, node, members, stored, a, a.A)
		case !current[a.B]:
			err = l.checkFormer(ctx, node, members, stored, a, a.B)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkFormer refuses an answer on a record that is not current, unless a load has asked about that pair.
// stored are the answers before this one.
func (l *layout) checkFormer(ctx context.Context, node *client.Client, members []member, stored answers, given Answer, former string) error {
	given, subject := given.inOrder()
	if l.keys[former] == "" {
		return noRecord(former)
	}
	proposed, err := readKeyDoubt(ctx, node, subject)
	if err != nil {
		return err
	}
	if !proposed.AboutKey {
		return noRecord(former)
	}
	at := slices.IndexFunc(members, func(m member) bool { return l.keys[m.name] == l.keys[former] })
	if given.Same && at >= 0 && l.keys[given.A] != l.keys[given.B] && stored[subject].Answer != given {
		return fmt.Errorf("%w: %s is gone, and %s has its key now; answer on that record instead", ErrRefused, table.Quote(former), table.Quote(members[at].name))
	}
	return nil
}
