package rows

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/internal/claims/recordname"
)

// The reasons for which a person is asked whether a key should follow a record.
const (
	reasonLeft = "They were in one row until one of them changed. The thing may have been renamed, or the id may name something else now. " +
		"The key stays with the record that has changed less, and is the key of both if they are the same."
	reasonReplaced = "The record has little in common with what its id named before. The thing may have been renamed, or the id may name something else now. " +
		"The record has another key, and gets the earlier one back with its decisions if the two are the same."
	reasonRecoded = "Both the code and the name of a record have changed, so it may be another thing. " +
		"It has another key, and gets the earlier one back with its decisions if the two are the same."
	reasonNewID = "One record is gone and the other is new, so the thing may have got another id. " +
		"The key of the earlier row and its decisions follow only if the two are the same."
)

// maxNamesakes bounds the new records with the same values that are proposed for one that is gone.
const maxNamesakes = 3

// keyDoubts collects the pairs of a load about which it is unclear whether a key should follow.
type keyDoubts struct {
	*Matching
	records map[string]*record
	rows    [][]member
	// earlier has the names of what records were before this load.
	earlier map[string]string
	// numbers has the highest number among the names that earlier loads have given in this way, by record.
	numbers map[string]int
	found   []doubt
	// rowsWith counts the rows that have each value. It is nil until it is needed.
	rowsWith map[sourceValue]int
}

// doubtKeys finds those pairs. It changes the layout where a key has to wait for the answer.
func (m *Matching) doubtKeys(ctx context.Context, records []*record, rows [][]member) ([]doubt, error) {
	k := &keyDoubts{Matching: m, records: make(map[string]*record, len(records)), rows: rows, earlier: map[string]string{}, numbers: map[string]int{}}
	for name := range m.layout.keys {
		if record, number, isEarlier := recordname.Parse(name); isEarlier {
			k.numbers[record] = max(k.numbers[record], number)
		}
	}
	bySource := map[*source][]*record{}
	for _, r := range records {
		k.records[r.name], bySource[r.source] = r, append(bySource[r.source], r)
	}
	parts := m.layout.parts(rows)
	changedKeys := map[string]bool{}
	for name := range m.layout.changed {
		changedKeys[m.layout.keys[name]] = true
	}
	for _, key := range slices.Sorted(maps.Keys(changedKeys)) {
		k.nameReplacedRecords(key, parts[key])
		switch {
		case len(parts[key]) == 0:
		case parts[key][0].change == replaced:
			parts[key] = k.retire(parts[key])
		default:
			k.askAboutLeavers(parts[key])
		}
	}
	for record, key := range m.layout.reused {
		k.nameEarlier(record, key)
	}
	if err := k.adoptByCodes(ctx, records, parts); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(m.sources)) {
		s := m.sources[name]
		if !s.hasIDs {
			k.askAboutRecoded(bySource[s], parts)
		} else if err := k.askAboutNewIDs(ctx, s, bySource[s], parts); err != nil {
			return nil, err
		}
	}
	err := k.noteEarlierValues(ctx)
	return k.found, err
}

// noteEarlierValues says where a reviewer finds the values of each earlier name that is asked about. That is in the
// pair of this name and its record, which is therefore stored even if it does not wait.
func (k *keyDoubts) noteEarlierValues(ctx context.Context) (err error) {
	asked, own := map[string]bool{}, map[string]int{}
	for i, d := range k.found {
		asked[d.first] = true
		asked[d.second] = true
		if d.isAboutOneID() {
			own[d.first] = i
		}
	}
	for record, earlier := range k.earlier {
		if !asked[earlier] {
			continue
		}
		if _, has := own[record]; !has {
			own[record] = len(k.found)
			k.ask(record, earlier, 0, "").Rival = true
		}
		if k.found[own[record]].Before, err = k.lastUnchanged(ctx, k.records[record]); err != nil {
			return err
		}
	}
	return nil
}

func (k *keyDoubts) ask(a, b string, similarity float64, reason string) *doubt {
	similarity = math.Round(100*similarity) / 100
	var lapsed uint64
	for _, name := range []string{a, b} {
		if r := k.records[name]; r != nil {
			lapsed = max(lapsed, r.lapsed)
		}
	}
	k.found = append(k.found, doubt{first: min(a, b), second: max(a, b), Similarity: similarity, Chance: similarity,
		Reason: reason, AboutKey: true, Lapsed: lapsed, since: math.MaxUint64})
	return &k.found[len(k.found)-1]
}

// nameReplacedRecords names what the replaced records of a row were, unless they stay with records that were not replaced.
func (k *keyDoubts) nameReplacedRecords(key string, parts []part) {
	for i, p := range parts {
		for _, m := range p.members {
			if k.layout.changed[m.name] == replaced && (i > 0 || p.change == replaced) {
				k.nameEarlier(m.name, key)
			}
		}
	}
}

// nameEarlier gives what a record was before a name in the row with a key. The name depends only on the record's
// own history, so that a load which is undone and repeated finds the answers on it again.
func (k *keyDoubts) nameEarlier(record, key string) {
	for number := max(k.numbers[record], 1) + 1; ; number++ {
		if name := recordname.Earlier(record, number); k.records[name] == nil && k.layout.keys[name] == "" {
			k.layout.keys[name], k.earlier[record] = key, name
			return
		}
	}
}

// stayers are the records of a part that the last edition had too.
func (k *keyDoubts) stayers(p part) []member {
	return slices.DeleteFunc(slices.Clone(p.members), func(m member) bool { return k.hasReturned(k.records[m.name]) })
}

// askAboutLeavers proposes the records that have changed and left a row. Nobody is asked if they have clearly
// become something else, and most of the row has stayed together.
func (k *keyDoubts) askAboutLeavers(parts []part) {
	size := 0
	for _, p := range parts {
		size += len(k.stayers(p))
	}
	mostStayed := 2*len(k.stayers(parts[0])) > size
	keeper := k.records[slices.MinFunc(parts[0].members, k.byChange).name]
	for _, p := range parts[1:] {
		leavers := k.stayers(p)
		if mostStayed {
			leavers = slices.DeleteFunc(leavers, func(m member) bool { return k.isSomethingElse(k.records[m.name], parts[0]) })
		}
		if p.change == unchanged || len(leavers) == 0 {
			continue
		}
		leaver := k.records[leavers[0].name]
		editions := match.CompareEditions(k.by, [][]string{k.equated(keeper.texts, k.by)}, [][]string{k.equated(leaver.texts, k.by)})
		k.ask(keeper.name, leaver.name, editions.Similarity(0, 0), reasonLeft)
	}
}

// isSomethingElse reports whether a record was replaced, and shares no telling value with the rest of its earlier
// row or with what it was before. A recoded record is always asked about.
func (k *keyDoubts) isSomethingElse(r *record, rest part) bool {
	if k.layout.changed[r.name] != replaced || r.recodedFrom != "" {
		return false
	}
	others := [][]string{k.equated(r.source.earlier[r.name], k.by)}
	for _, m := range rest.members {
		others = append(others, k.equated(k.records[m.name].texts, k.by))
	}
	for column, text := range k.equated(r.texts, k.by) {
		value := newSourceValue(r.source, column, text)
		shared := slices.ContainsFunc(others, func(other []string) bool { return newSourceValue(r.source, column, other[column]) == value })
		if text != "" && shared && k.isTelling(value) {
			return false
		}
	}
	return true
}

// sourceValue is a value that a source has in a column of "by", whatever its case and spacing.
type sourceValue struct {
	source *source
	column int
	text   string
}

func newSourceValue(s *source, column int, text string) sourceValue {
	return sourceValue{s, column, strings.ToLower(strings.Join(strings.Fields(text), " "))}
}

// isTelling reports whether a source has a value in only one row.
func (k *keyDoubts) isTelling(value sourceValue) bool {
	if k.rowsWith == nil {
		k.rowsWith = k.countRowsByValue()
	}
	return k.rowsWith[value] == 1
}

func (k *keyDoubts) countRowsByValue() map[sourceValue]int {
	counts, inRow := map[sourceValue]int{}, map[sourceValue]bool{}
	for _, row := range k.rows {
		clear(inRow)
		for _, m := range row {
			r := k.records[m.name]
			for column, text := range k.equated(r.texts, k.by) {
				inRow[newSourceValue(r.source, column, text)] = true
			}
		}
		for value := range inRow {
			counts[value]++
		}
	}
	return counts
}

func (k *keyDoubts) byChange(a, b member) int {
	return int(k.layout.changed[a.name] - k.layout.changed[b.name])
}

// retire takes the key from a row whose records were all replaced, and proposes each of its parts with what it was
// before. It returns the parts that keep their claim to the key, because a person has answered that already.
func (k *keyDoubts) retire(parts []part) (kept []part) {
	for _, p := range parts {
		r := k.records[p.members[0].name]
		reason := reasonReplaced
		if r.recodedFrom != "" {
			reason = reasonRecoded
		}
		if k.answers.on(*k.ask(r.name, k.earlier[r.name], r.resemblance, reason)).Same {
			kept = append(kept, p)
		} else {
			k.layout.leaving[r.name] = true
		}
	}
	return kept
}

// askAboutNewIDs proposes the new and the replaced records of a source for those that have left their key without a record,
// because they are gone or their id names something else.
func (k *keyDoubts) askAboutNewIDs(ctx context.Context, s *source, records []*record, parts map[string][]part) error {
	var fresh []*record
	byValues := map[string][]*record{}
	recent := maps.Clone(s.vanished)
	for _, r := range records {
		if was, known := s.stored.notes[r.name]; known && k.earlier[r.name] != "" {
			recent[k.earlier[r.name]] = was
		}
		isNew := k.layout.keys[r.name] == "" || k.layout.changed[r.name] == replaced && k.earlier[r.name] != ""
		if isNew && k.hasValues(r) {
			fresh, byValues[r.values] = append(fresh, r), append(byValues[r.values], r)
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	gone := maps.Clone(s.stored.former)
	maps.Copy(gone, recent)
	var unexplained []string
	asked := map[string]int{}
	for _, name := range slices.Sorted(maps.Keys(gone)) {
		key, values := k.layout.keys[name], gone[name].values
		if key == "" || len(parts[key]) > 0 {
			continue
		}
		namesakes := byValues[values]
		for i := range min(len(namesakes), maxNamesakes) {
			k.ask(name, namesakes[(asked[values]+i)%len(namesakes)].name, 1, reasonNewID)
		}
		asked[values]++
		if _, isRecent := recent[name]; isRecent && len(namesakes) == 0 {
			unexplained = append(unexplained, name)
		}
	}
	if len(unexplained) == 0 {
		return nil
	}
	earlier, err := k.earlierValues(ctx, s, records)
	if err != nil {
		return err
	}
	var before, after [][]string
	for _, name := range unexplained {
		if _, vanished := s.vanished[name]; !vanished {
			name, _, _ = recordname.Parse(name)
		}
		before = append(before, k.equated(earlier[name], k.by))
	}
	for _, r := range fresh {
		after = append(after, k.equated(r.texts, k.by))
	}
	pairs, err := match.Similar(ctx, k.by, before, after)
	if err != nil || len(pairs) == 0 {
		return err
	}
	editions := match.CompareEditions(k.by, before, after)
	for _, p := range pairs {
		if !editions.MayDiffer(p[0], p[1]) && unexplained[p[0]] != k.earlier[fresh[p[1]].name] {
			k.ask(unexplained[p[0]], fresh[p[1]].name, editions.Similarity(p[0], p[1]), reasonNewID)
		}
	}
	return nil
}

// noteKeyDoubts puts the new doubts about keys into the ledgers and into all, beside the stored ones that are still
// open. Unlike other doubts, a later load cannot find them again. keys are those after the load.
func (m *Matching) noteKeyDoubts(all map[string]doubt, found []doubt, keys map[string]string, changed bool) {
	current, occupied := map[string]bool{}, map[string]bool{}
	for _, s := range m.sources {
		for name := range s.wanted.notes {
			current[name], occupied[keys[name]] = true, true
		}
	}
	isOpen := func(d doubt) bool {
		first, second := keys[d.first], keys[d.second]
		if first == "" || second == "" || m.answers.on(d).A != "" || !current[d.first] && !current[d.second] {
			return false
		}
		if first == second {
			return d.isAboutOneID()
		}
		return (current[d.first] || !occupied[first]) && (current[d.second] || !occupied[second])
	}
	var doubts []doubt
	for _, s := range m.sources {
		for _, d := range s.stored.doubts {
			if d.AboutKey {
				doubts = append(doubts, m.withNewIDs(d))
			}
		}
	}
	for _, d := range append(doubts, found...) {
		subject := assertion.PairSubject(d.first, d.second)
		first, second := m.sourceOf(d.first), m.sourceOf(d.second)
		if first == nil || second == nil || changed && !isOpen(d) {
			continue
		}
		d.Duplicates = [2]bool{slices.Contains(m.spec.Duplicates, first.name), slices.Contains(m.spec.Duplicates, second.name)}
		d.More = all[subject].More // of the doubt that it may replace
		all[subject], first.wanted.doubts[subject] = d, d
	}
}

// withNewIDs returns a doubt with the names that its records have now.
func (m *Matching) withNewIDs(d doubt) doubt {
	names := []string{d.first, d.second}
	for i, name := range names {
		if s := m.sourceOf(name); s != nil && s.successors[name] != "" {
			names[i] = s.successors[name]
		}
	}
	d.first, d.second = slices.Min(names), slices.Max(names)
	return d
}

// sourceOf returns the source of a record, or nil if the job does not have it.
func (m *Matching) sourceOf(record string) *source {
	name, _, _ := strings.Cut(strings.TrimPrefix(record, m.spec.Prefix), ":")
	return m.sources[name]
}

// isAboutOneID reports whether a doubt compares a record with what it was before.
func (d doubt) isAboutOneID() bool {
	record, _, _ := recordname.Parse(d.second)
	return d.AboutKey && recordname.IsEarlier(d.second) && record == d.first
}
