package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/match"
	"github.com/stemedb/stemedb/importer/table"
)

// Options say where a load goes.
type Options struct {
	Node *client.Client
	// Transaction is the load, and Basis has its descriptions.
	Transaction *importer.Transaction
	Basis       *basis.ClusterLookup
	TempDir     string
	// TakeOver is as in compare.Options.
	TakeOver bool
	// Anew matches the unchanged records too. People's answers still hold.
	Anew bool
	// Renumbered accepts an edition in which many ids name something else than before.
	Renumbered bool
}

// File is the file of a source, read by the mapping that Matching.Name has completed.
type File struct {
	Source   string
	Position int
	Plan     *mapping.Plan
	// Replan reads the file again, because some of its records have got other names.
	Replan func() error
}

// Report says what matching has changed in a load, or would change.
type Report struct {
	Records int `json:"records"`
	Rows    int `json:"rows"`
	// Waiting counts the pairs that wait for a person.
	Waiting int `json:"waiting"`
	// More counts the doubtful pairs that later loads propose, as the waiting ones are answered.
	More int `json:"more"`
	// Followed are the records that have taken the place of one with the same values or code, and another id.
	Followed []Followed `json:"followed,omitempty"`
	*Changes
	// Changed says that something has to be stored.
	Changed  bool     `json:"-"`
	Warnings []string `json:"-"`
}

// Followed names a record, the name that it had in the last edition, and the key that it has kept.
type Followed struct {
	Record string `json:"record"`
	Was    string `json:"was"`
	Key    string `json:"key"`
}

// Matching matches the records of one load. Call Begin, Compare and Store in this order, and Finish once
// the load is published.
type Matching struct {
	spec    Spec
	sources map[string]*source
	options Options
	// by, equal and code are the main names of the spec's predicates, and stated has those of all files.
	by, equal, code []string
	stated          map[string]bool
	// spellings has the first spelling of each predicate, if the load adopts spellings.
	spellings map[string]string
	equalValues
	answers answers
	layout  *layout
	report  Report
}

func (m *Matching) warn(format string, args ...any) {
	m.report.Warnings = append(m.report.Warnings, fmt.Sprintf(format, args...))
}

// compared are all predicates whose values decide the row of a record.
func (m *Matching) compared() []string { return slices.Concat(m.by, m.equal, m.code) }

// Begin reads the earlier matches and the answers. The load is published only if no other has come since.
func (m *Matching) Begin(ctx context.Context, o Options) (err error) {
	m.options, m.stated, m.spellings, m.report = o, map[string]bool{}, map[string]string{}, Report{}
	names := slices.Concat(m.spec.By, m.spec.Equal, m.spec.Code)
	for i := range names {
		if names[i], err = m.mainName(ctx, names[i]); err != nil {
			return err
		}
	}
	m.by = slices.Clone(names[:len(m.spec.By)])
	m.equal = slices.Clone(names[len(m.by):][:len(m.spec.Equal)])
	m.code = names[len(m.by)+len(m.equal):]
	for _, s := range m.sources {
		s.earlier = nil
		if err := errors.Join(o.Transaction.Pin(ctx, s.name), o.Transaction.Pin(ctx, assertion.MatchesOf+s.name)); err != nil {
			return err
		}
		if s.stored, err = readLedger(ctx, o.Node, client.Query{Source: new(client.SourceHash(assertion.MatchesOf + s.name)), IncludeSuperseded: s.hasIDs}); err != nil {
			return err
		}
	}
	m.answers, err = readAnswers(ctx, o.Node)
	return err
}

// Compare matches the records of the files. stored are all aliases of the cluster, which must have been read
// after Begin. It returns them as they will be.
func (m *Matching) Compare(ctx context.Context, files []File, stored []v1.Alias, names EqualNames) (*Report, []v1.Alias, error) {
	m.layout = newLayout(stored)
	if err := m.readEqualValues(ctx, names); err != nil {
		return nil, nil, err
	}
	records, round, err := m.read(ctx, files)
	if err != nil {
		return nil, nil, err
	}
	if err := m.noteLabel(ctx, records); err != nil {
		return nil, nil, err
	}
	in, changed := m.input(records)
	members := make([]member, len(records))
	for i, r := range records {
		members[i], r.source.wanted.notes[r.name] = r.member, r.note
	}
	in.Different = m.partRecoded(records, members)
	search := changed || m.queueHasRoom() || m.hasPartedRows()
	if !search {
		in = match.Input{}
	}
	found, err := m.layout.group(ctx, members, m.answers, in)
	if err != nil {
		return nil, nil, err
	}
	rows := rowsOf(members, found.Groups)
	added, removed := m.layout.moveHandles(records)
	m.layout.heedAnswersOnFormerRecords(members, m.answers)
	aboutKeys, err := m.doubtKeys(ctx, records, rows)
	if err != nil {
		return nil, nil, err
	}
	keys, err := m.arrange(ctx, rows, round)
	if err != nil {
		return nil, nil, err
	}
	r := &m.report
	r.added, r.removed = append(r.added, added...), append(r.removed, removed...)
	doubts := m.storedDoubts()
	if proposed := m.proposedDoubts(records, found); changed || search && addsToQueue(proposed, doubts) {
		doubts = proposed
	}
	noteDoubts(records, doubts)
	m.noteKeyDoubts(doubts, aboutKeys, keys, changed)
	r.Records, r.Rows, r.Waiting, r.More = len(records), len(rows), len(m.answers.waiting(doubts, keys)), stillToCome(doubts)
	r.Changed = len(r.added)+len(r.removed) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(m.sources)), m.due)
	m.warnOfLimits(members, rows, found)
	return r, r.applied(stored), nil
}

// read returns the records of all files with their names and notes, and the round of what is new.
func (m *Matching) read(ctx context.Context, files []File) (all []*record, round int, _ error) {
	round = lastRound(m.layout.aliases, m.spec.Prefix) + 1
	for _, s := range m.sources {
		for _, n := range s.stored.notes {
			round = max(round, n.round+1)
		}
	}
	for _, file := range files {
		s := m.sources[file.Source]
		records, err := m.readNamed(ctx, s, file)
		if err != nil {
			return nil, 0, fmt.Errorf("source %s: %w", table.Name(s.name), err)
		}
		for _, r := range records {
			r.round, r.position = round, file.Position
			if earlier, known := s.stored.notes[r.name]; known && r.refused && slices.Contains(r.texts.of(m.compared()), "") {
				r.note = earlier // its edition keeps the value that cannot be read
			} else if known {
				r.round, r.position, r.formerly = earlier.round, earlier.position, earlier.formerly
			}
		}
		if err := m.followIDs(ctx, s, records, round, file.Position); err != nil {
			return nil, 0, fmt.Errorf("source %s: %w", table.Name(s.name), err)
		}
		all, s.wanted = append(all, records...), newLedger()
	}
	for _, predicate := range m.compared() {
		if len(m.stated) > 0 && !m.stated[predicate] {
			return nil, 0, fmt.Errorf("match: no source has a value of %s, only of %s: correct the name, or add it to value_columns",
				table.Quote(predicate), table.List(slices.Sorted(maps.Keys(m.stated))))
		}
	}
	return all, round, nil
}

func (m *Matching) readNamed(ctx context.Context, s *source, file File) ([]*record, error) {
	records, err := m.readRecords(ctx, s, file.Plan)
	if err == nil && !s.hasIDs {
		err = m.follow(ctx, s, records)
	} else if err == nil && !m.options.Renumbered {
		err = m.checkIDs(ctx, s, records)
	}
	if err == nil && !s.hasIDs {
		m.layout.nameRest(s, records)
	}
	if err == nil {
		records, err = m.leaveOutErased(ctx, s, records)
	}
	if err == nil && len(s.renamed) > 0 {
		err = file.Replan()
	}
	return records, err
}

// input is what the matcher needs of the records. changed says that one of them is new, changed or gone.
func (m *Matching) input(records []*record) (in match.Input, changed bool) {
	in = match.Input{Columns: m.by, Tolerances: m.tolerances, Duplicates: map[string]bool{}, Records: make([]match.Record, len(records))}
	before := 0
	for _, s := range m.sources {
		in.Duplicates[s.name], before = slices.Contains(m.spec.Duplicates, s.name), before+len(s.stored.notes)
	}
	for i, r := range records {
		in.Records[i] = match.Record{Source: r.source.name, ID: r.name, Values: m.equated(r.texts, m.by), Equal: m.mustEqual(r.source, r.texts), Codes: m.codes(r.source, r.texts),
			Unchanged: !m.options.Anew && r.earlier.rules == r.rules && r.earlier.values == r.values && m.layout.keys[r.name] != ""}
		if !m.options.Anew {
			in.Records[i].Was = m.layout.earlierGroup(r.name)
		}
		changed = changed || !in.Records[i].Unchanged
	}
	return in, changed || before != len(records) || len(m.report.Followed) > 0
}

// arrange gives the rows their keys. It passes over a round in which an erasure has barred one of them.
func (m *Matching) arrange(ctx context.Context, rows [][]member, round int) (keys map[string]string, _ error) {
	const tries = 10
	undoneKeys := sync.OnceValues(func() (map[string]string, error) { return m.undoneKeys(ctx, rows) })
	barred := map[string]bool{}
	for try := range tries {
		var unread error
		m.report.Changes, keys = m.layout.arrange(rows, func(row []member) string {
			var undone map[string]string
			undone, unread = undoneKeys()
			for _, record := range row {
				if key := undone[record.name]; key != "" && !barred[key] {
					return key
				}
			}
			return newKey(m.spec.Prefix, round+try, row)
		})
		if unread != nil {
			return nil, fmt.Errorf("read the keys of the loads that were undone: %w", unread)
		}
		var request v1.BlockCheckRequest
		for _, a := range m.report.added {
			request.Claims = append(request.Claims, v1.CheckedClaim{Subject: a.Canonical})
			if hash, err := assertion.EntryHash(&a); err == nil {
				request.Claims[len(request.Claims)-1].Hash = &hash
			}
		}
		blocked, err := (&delivery.Screen{Node: m.options.Node}).Blocked(ctx, request)
		if err != nil || len(blocked) == 0 {
			return keys, err
		}
		for i := range blocked {
			barred[request.Claims[i].Subject] = true
		}
	}
	return nil, errors.New(`match: an erasure blocks the keys of the rows: lift its block, or give "match" another prefix`)
}

func (m *Matching) warnOfLimits(members []member, rows [][]member, found match.Result) {
	if found.Ambiguous > 0 {
		m.warn(`no pair is proposed for at least %s, because too many others fit equally well; add a predicate to "by" that tells them apart`, table.Count(found.Ambiguous, "record"))
	}
	if i := slices.IndexFunc(rows, func(row []member) bool { return len(row) == MaxRecords }); i >= 0 {
		m.warn("the row of %s has %d records, which is the most that a row can have, so further ones like it have other rows", table.Name(rows[i][0].name), MaxRecords)
	}
	for _, pair := range found.Refused {
		m.warn("%s", contradiction(members, pair))
	}
}

// due reports whether the ledger of a source needs an edition, if only to pass to this job.
func (m *Matching) due(s *source) bool {
	return !s.wanted.equal(s.stored) || len(s.wanted.notes) > 0 && !m.options.Transaction.Owned[client.SourceHash(assertion.MatchesOf+s.name)]
}

// applied returns stored aliases as they are after the changes.
func (c *Changes) applied(stored []v1.Alias) []v1.Alias {
	removed := map[[2]string]bool{}
	for _, a := range c.removed {
		removed[[2]string{a.Name, a.Canonical}] = true
	}
	stored = slices.DeleteFunc(stored, func(a v1.Alias) bool { return removed[[2]string{a.Name, a.Canonical}] })
	for _, a := range c.added {
		stored = append(stored, v1.Alias{Alias: a})
	}
	return stored
}

// Store stages what Compare has found. The context must be that of the load's transaction.
func (m *Matching) Store(ctx context.Context) error {
	for _, s := range slices.SortedFunc(maps.Values(m.sources), func(a, b *source) int { return cmp.Compare(a.name, b.name) }) {
		if !m.due(s) {
			continue
		}
		if err := s.wanted.store(ctx, assertion.MatchesOf+s.name, m.options); err != nil {
			return fmt.Errorf("store the matches of %s: %w", table.Name(s.name), err)
		}
	}
	return m.report.store(ctx, m.options.Node)
}

// Finish applies the answers that people have given while the load was under way.
func (m *Matching) Finish(ctx context.Context) error {
	now, err := readAnswers(ctx, m.options.Node)
	if err != nil || maps.Equal(now, m.answers) {
		return err
	}
	return repair(ctx, m.options.Node)
}
