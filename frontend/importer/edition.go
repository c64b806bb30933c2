package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/spill"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Snapshot makes an import an edition of each of its sources: the file is all that they now state.
type Snapshot struct {
	// Consents are the kinds of suspicious edition that the user accepts.
	Consents []Consent
	// TakeOver replaces the claims of the signing key that made the source's earlier imports. It needs
	// an administrator.
	TakeOver bool
	// Position is the place of the file in a job, counted from 1. With 0, its sources keep the one they have.
	Position uint64
	// Within, if set, makes the edition part of a transaction, which its caller publishes.
	Within *Transaction
	// Compared, if set, keeps the comparison from a dry run to the run.
	Compared *Compared
	// Copies are the files whose claims Plan.Amend names, as Stands has heard of them. They must be
	// compared first. Joins is the digest of whatever else Amend depends on.
	Copies []*Compared
	Joins  [16]byte
	// MaxHeld, if set, bounds the stored claims that are read for the comparison.
	MaxHeld int
	// Stands, if set, hears the hash under which each claim of the file counts, which for an unchanged
	// one is that of the stored claim. It hears nothing if the file need not be compared again.
	Stands func(u mapping.Unsigned, hash func() assertion.Hash)
}

// Compared keeps the last comparison of a file.
type Compared struct{ last *edition }

// ErrNoEdition means that an edition was not begun, because it needs the user's consent or another key.
var ErrNoEdition = errors.New("nothing was stored")

// ChangeKind says how an edition differs from the previous one on a question.
type ChangeKind string

// The kinds of changes.
const (
	Added   ChangeKind = "added"
	Changed ChangeKind = "changed"
	Removed ChangeKind = "removed"
)

// Change is one question on which a source says something else than before.
type Change struct {
	Kind      ChangeKind `json:"kind"`
	Source    string     `json:"source"`
	Subject   string     `json:"subject"`
	Predicate string     `json:"predicate"`
	// Period is when the values hold, if the source says so.
	Period string `json:"period,omitempty"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// listedChanges is how many changes of each kind, and how many changed answers, a report lists.
const listedChanges = 10

// EditionReport says how a file differs from what its sources stated before. It counts questions.
type EditionReport struct {
	// Editions counts the sources that get a new edition, which is dated Date.
	Editions int    `json:"editions"`
	Date     uint64 `json:"date,omitempty"`
	// Moved counts those among them that only get another position in their job.
	Moved int `json:"moved,omitempty"`
	// Joined counts those that only pass to their job, because another job made them, or none.
	Joined int `json:"joined,omitempty"`
	// First says that the cluster had no claims of these sources.
	First     bool `json:"first,omitempty"`
	Added     int  `json:"added"`
	Changed   int  `json:"changed"`
	Removed   int  `json:"removed"`
	Unchanged int  `json:"unchanged"`
	// Kept counts those that keep their earlier values, because their rows or cells were refused.
	Kept int `json:"kept,omitempty"`
	// LeftOut is what the file states in vain.
	LeftOut LeftOut `json:"left_out,omitzero"`
	// Changes are the first of each kind.
	Changes []Change `json:"changes"`
	// Answers are the answers that the edition has changed. It is nil for a dry run, and
	// if the sources are new.
	Answers *ChangedAnswers `json:"answers,omitempty"`
	// KeptSettings say where a source has kept a class or a confidence that the mapping does not give.
	KeptSettings []string `json:"kept_settings,omitempty"`
	// Needs are the consents that the edition depends on, whether they were given or not.
	Needs []Consent `json:"-"`
}

// sourceEdition is the part of an edition that belongs to one source.
type sourceEdition struct {
	name string
	hash assertion.Hash
	// cells are those of the current chunk. After the comparison they are the outdated ones, whose earlier
	// values stay as history.
	cells, outdated map[cellKey]*cell
	// compared counts the cells, before those that had a value, and emptied is as in checkRemovals.
	compared, before, emptied int
	// agent is nil if the keyring has no key for the source yet.
	agent *assertion.AgentID
	// line has that key and those that it succeeds.
	line []assertion.AgentID
	// latest is the source's latest edition, or nil, and others are the signers that it is taken from.
	latest *v1.ImportStep
	others []*assertion.AgentID
	// takenFrom is the team that it is taken from, if that is another.
	takenFrom string
	// basis is the edition that must still be the current one when the next is published.
	basis assertion.Hash

	counts   map[ChangeKind]uint64
	withdraw []assertion.Hash
	// due says that the source gets a new edition, with this position and date.
	due            bool
	position, date uint64
}

// edition compares a file with what the cluster has of its sources. Its memory grows only with
// the claims that it withdraws or replaces, and with the rows that are refused or left out.
type edition struct {
	Snapshot
	run     *run
	plan    *mapping.Plan
	record  *record
	warn    func(string)
	sources map[assertion.Hash]*sourceEdition
	refused refusedParts
	// blank are the subjects of the current chunk whose rows have an empty cell.
	blank map[string]bool
	// rules are those of the predicates so far.
	rules map[string]valueRules
	// wanted are the numbers of the claims that have to be stored.
	wanted spill.Bits
	report EditionReport
	// undoneUntil is the latest date of another signer's import that was undone. With an earlier date,
	// the claims could be the very ones that it has withdrawn.
	undoneUntil uint64
	// incomplete says that the cluster has refused a claim that the edition needs.
	incomplete bool
	// read counts the stored claims that were read.
	read int
	// screen finds the blocked claims, and leftRows are the rows that have some.
	screen   delivery.Screen
	leftRows map[int]bool
	// stopped says which consent is missing.
	stopped error

	memo  memo
	notes []string
	// skipped says that the file was not compared, and reusable that a run can take this dry run up.
	skipped, reusable bool
}

// Compare is the dry run of an edition: it reports what Run would change, and fails where Run
// would not begin. If only a consent is missing, it returns the report too. o.Snapshot must be set.
func Compare(ctx context.Context, plan *mapping.Plan, keys *client.Keyring, o Options) (*EditionReport, error) {
	r := &run{options: o, keys: newFolder(keys)}
	return r.compare(ctx, plan)
}

func (r *run) compare(ctx context.Context, plan *mapping.Plan) (*EditionReport, error) {
	err := r.prepare(ctx, plan)
	if r.edition == nil {
		return nil, err
	}
	r.edition.reusable = err == nil && !r.edition.skipped && r.record.last == nil
	if err == nil && r.edition.report.Editions > 0 {
		err = r.checkQuota(ctx, plan, r.options.Node, 0)
	}
	return new(r.edition.report), err
}

// prepare opens the record of the import and, for an edition, compares the file with the cluster.
func (r *run) prepare(ctx context.Context, plan *mapping.Plan) (err error) {
	o := &r.options
	if o.Node == nil {
		return nil
	}
	if err := r.keepTexts(ctx, plan); err != nil {
		return err
	}
	r.record, err = openRecord(ctx, plan, r.keys, o.Node, o.Snapshot, r.resumesStage)
	switch unrecorded := errors.Is(err, errNotRecorded); {
	case unrecorded && o.Snapshot != nil:
		return fmt.Errorf("%w: %w, and an edition needs that", ErrNoEdition, err)
	case unrecorded:
		r.warn(err.Error() + ", so it cannot be undone with one command")
		return nil
	case err != nil || o.Snapshot == nil:
		return err
	}
	if o.Snapshot.TakeOver { // only administrators can list the quarantine
		if _, err := o.Node.Quarantine(ctx, assertion.ReviewPending, "", 1); err != nil {
			return fmt.Errorf("only an administrator can take a source over: %w", err)
		}
	}
	e, err := r.newEdition(plan, *o.Snapshot)
	if err != nil {
		return err
	}
	known, err := e.takeUp(ctx)
	if !known && err == nil {
		known, err = e.recall(ctx)
	}
	if !known && err == nil && plan.Unread() {
		if err := plan.Read(ctx); err != nil {
			return err
		}
		return r.prepare(ctx, plan) // since the cluster has changed, the file may read differently
	}
	if !known && err == nil {
		err = e.compareFile(ctx)
	}
	if err == nil {
		err = e.checkScope(ctx)
	}
	if err != nil {
		return err
	}
	e.noteBases()
	r.edition, e.Compared.last = e, e
	return e.stopped
}

func (r *run) newEdition(plan *mapping.Plan, how Snapshot) (e *edition, err error) {
	e = &edition{Snapshot: how, run: r, plan: plan, record: r.record, warn: r.warn, sources: map[assertion.Hash]*sourceEdition{},
		refused: refusedParts{adopt: r.options.Adopt, questions: map[assertion.Question]bool{}},
		rules:   map[string]valueRules{}, wanted: spill.NewBits(plan.Claims), report: EditionReport{First: true, Changes: []Change{}},
		memo: memo{Index: r.record.fresh.Start, Stating: map[string]bool{}, Stated: map[string]bool{}}}
	e.Compared = cmp.Or(e.Compared, new(Compared))
	e.memo.Input, err = e.input()
	return e, err
}

// compareFile reads the file and the stored claims, and compares them.
func (e *edition) compareFile(ctx context.Context) error {
	if err := e.compareOriginals(ctx); err != nil {
		return err
	}
	sorted := &sortedCells{Sorter: spill.NewSorter(e.plan.TempDir())}
	defer sorted.Close()
	clear(e.sources)
	if err := e.compare(ctx, sorted); err != nil {
		return err
	}
	e.report.KeptSettings = e.run.kept
	if e.report.First {
		e.report.Changes = []Change{}
	}
	e.noteBasis()
	return nil
}

// remark tells the user something, now and when a run takes this comparison up.
func (e *edition) remark(note string) {
	e.notes = append(e.notes, note)
	e.warn(note)
}

func (e *edition) source(name string) *sourceEdition {
	hash := client.SourceHash(name)
	if e.sources[hash] == nil {
		e.sources[hash] = &sourceEdition{name: name, hash: hash, outdated: map[cellKey]*cell{}, counts: map[ChangeKind]uint64{}}
	}
	return e.sources[hash]
}

func (e *edition) byName() []*sourceEdition {
	return slices.SortedFunc(maps.Values(e.sources), func(a, b *sourceEdition) int { return cmp.Compare(a.name, b.name) })
}

func (s *sourceEdition) cell(key cellKey) *cell {
	if s.cells == nil {
		s.cells = map[cellKey]*cell{}
	}
	if s.cells[key] == nil {
		s.cells[key] = new(cell)
	}
	return s.cells[key]
}

// readFile sorts the claims of the file, under the names that they will be stored with.
func (e *edition) readFile(ctx context.Context, sorted *sortedCells) error {
	m := e.plan.Mapping()
	err := e.run.eachAdopted(ctx, e.plan, nil, func(row *mapping.MappedRow) {
		e.refused.add(e.plan, row)
		var s *sourceEdition
		for i, u := range row.Claims {
			if s == nil || s.name != u.Source {
				s = e.source(u.Source)
			}
			sorted.addStated(s, &row.Claims[i])
		}
		if row.Nulls == 0 {
			return
		}
		if s == nil {
			name := e.plan.Source(row.Row)
			s = &sourceEdition{name: name, hash: client.SourceHash(name)}
		}
		sorted.addBlank(s, e.plan.Subject(row.Row))
	})
	if len(e.sources) == 0 && m.SourceColumn == "" {
		e.source(table.CleanName(m.Source))
	}
	return cmp.Or(err, sorted.err)
}

// checkJournal gives up an interrupted import if another edition has come since.
func (e *edition) checkJournal() {
	for _, s := range e.sources {
		if s.latest != nil && s.latest.LogIndex > e.record.Start && s.latest.Import != e.record.ID {
			e.record.startAnew()
		}
	}
}

func (e *edition) compare(ctx context.Context, sorted *sortedCells) error {
	counted := e.countedSource()
	if counted == nil { // only the file tells its sources
		if err := e.readFile(ctx, sorted); err != nil {
			return err
		}
	}
	sources := e.byName()
	for _, s := range sources {
		if err := e.readImports(ctx, s); err != nil {
			return err
		}
	}
	e.checkJournal()
	newest := e.undoneUntil
	for _, s := range sources {
		latest, err := e.readHeld(ctx, s, sorted)
		if err != nil {
			return err
		}
		newest = max(newest, latest)
	}
	if counted != nil {
		added, err := e.addAll(ctx, counted)
		if !added && err == nil {
			err = e.readFile(ctx, sorted)
		}
		if err != nil {
			return err
		}
	}
	chunks := func(visit func(*sourceEdition) error) error { return e.eachChunk(ctx, sorted, visit) }
	if err := e.refused.identify(e.plan.Mapping(), chunks); err != nil {
		return err
	}
	given := e.chooseDate(newest)
	if err := chunks(func(s *sourceEdition) error { return e.compareCells(ctx, s) }); err != nil {
		return err
	}
	for _, s := range sources {
		s.cells = s.outdated
		e.checkRemovals(s, s.before, s.emptied)
		renews := s.latest == nil || !e.keepsDates() && given > s.latest.Timestamp || !slices.Contains(s.line, s.latest.AgentID)
		s.due = s.due || s.compared > 0 && renews || e.record.last != nil
		if s.due {
			e.checkEnd()
			e.checkDate(s)
		}
		e.place(s)
		if s.due {
			e.report.Editions, e.report.Date = e.report.Editions+1, max(e.report.Date, s.date)
		}
	}
	if e.Position > 0 && !e.record.positions && e.report.Editions > 0 {
		e.remark("the cluster cannot store the order of a job's sources, which breaks ties, until its format is raised (stemectl cluster raise-format); load the job again then")
	}
	if e.screen.TooOld {
		e.remark("the node is of version 0.3, so rows that were erased or rejected cannot be left out")
	}
	if line := e.refused.unknownLine; line > 0 && e.report.Kept > 0 {
		e.remark(fmt.Sprintf("the subject of line %d cannot be read, so all that the file lacks is kept; correct that line and import the file again", line))
	}
	return nil
}

// place gives a source its position and the date of its next edition. A source that has only moved
// gets an edition with the date of its last one, because it has stated nothing anew.
func (e *edition) place(s *sourceEdition) {
	s.date = e.record.Date
	if e.record.positions {
		s.position = e.Position
	}
	if s.latest == nil {
		return
	}
	s.position = cmp.Or(s.position, s.latest.Position)
	if !s.due && s.position != s.latest.Position {
		s.due, s.date = true, s.latest.Timestamp
		e.report.Moved++
	}
	if !s.due && e.joins(s) {
		s.due, s.date = true, s.latest.Timestamp
		e.report.Joined++
	}
}

// joins reports whether a source has an edition that does not belong to the job which is being loaded.
func (e *edition) joins(s *sourceEdition) bool {
	return s.latest != nil && e.Within != nil && !e.Within.Job.IsZero() && !e.Within.Owned[s.hash]
}

func (e *edition) keepsDates() bool { return e.plan.Dated() }

// chooseDate dates the edition and its claims, and returns the date that the file or the user gave.
// A file's own time is used only if it is later than all that the sources have stated, which it is
// not when a source goes back to an earlier file.
func (e *edition) chooseDate(newest uint64) (given uint64) {
	given = e.plan.Timestamp()
	now := uint64(time.Now().Unix())
	switch {
	case e.record.Date != 0:
	case e.keepsDates():
		e.record.Date = now
	case e.plan.FileTime.Timestamp != "" && given <= newest:
		e.record.Date = max(now, newest+1)
	default:
		e.record.Date = given
	}
	return given
}

// readImports finds the latest edition of a source, and checks that the keyring has its signer's key.
func (e *edition) readImports(ctx context.Context, s *sourceEdition) (err error) {
	if s.agent, err = e.record.keys.agentFor(s.name); err != nil {
		return err
	}
	if s.line, err = e.inherited(ctx, s.agent); err != nil {
		return err
	}
	var owner *assertion.AgentID
	var theirs *v1.ImportSource // the latest edition of another team
	err = eachImportOn(ctx, e.record.node, &s.hash, &s.basis, func(made *v1.Import) bool {
		of := &made.Sources[0]
		ours := slices.Contains(s.line, of.AgentID)
		switch {
		case made.State == v1.ImportUndone:
			if !ours {
				e.undoneUntil = max(e.undoneUntil, made.CommittedAt, cmp.Or(of.Edition, new(v1.ImportStep)).Timestamp)
			}
		case !ours && of.Team != "" && of.Team != e.record.team:
			if theirs == nil && of.Edition != nil {
				theirs = of
			}
		case of.Edition != nil:
			s.latest, owner = of.Edition, &of.AgentID
		case owner == nil, ours && !e.TakeOver:
			owner = &of.AgentID
		}
		return s.latest == nil
	})
	if e.TakeOver && owner == nil && theirs != nil {
		s.latest, owner, s.takenFrom = theirs.Edition, &theirs.AgentID, theirs.Team
	}
	switch ours := owner != nil && slices.Contains(s.line, *owner); {
	case err != nil:
		return err
	case e.TakeOver && (owner == nil || ours && s.latest == nil): // no record says whose the source is
		s.others = []*assertion.AgentID{nil}
	case ours || owner == nil:
	case e.TakeOver:
		line, err := e.inherited(ctx, owner)
		for i := range line {
			s.others = append(s.others, &line[i])
		}
		return err
	default:
		return fmt.Errorf("%w: the source %s was imported with the signing key %.12s, which is not its key in this keyring, and an edition covers only "+
			"the claims of its own signer; use the keyring of the earlier import, or have an administrator replace that key's claims with --take-over",
			ErrNoEdition, table.Quote(s.name), owner.String())
	}
	return nil
}

// inherited returns a key and the keys before it, whose claims it may withdraw.
func (e *edition) inherited(ctx context.Context, agent *assertion.AgentID) (line []assertion.AgentID, err error) {
	if agent == nil {
		return nil, nil
	}
	keys, err := e.record.node.SigningKeys(ctx, agent, client.Consistency{})
	if _, refused := delivery.RefusalOf(err); refused { // the node is too old to tell
		return []assertion.AgentID{*agent}, nil
	}
	for i := 0; i < len(keys) && keys[i].AgentID != *agent; i++ {
		line = append(line, keys[i].AgentID)
	}
	return append(line, *agent), err
}

// eachImport visits the imports of a source, or all, newest first, until visit returns false.
func eachImport(ctx context.Context, node *client.Client, source *assertion.Hash, visit func(*v1.Import) bool) error {
	return eachImportOn(ctx, node, source, new(assertion.Hash), visit)
}

// eachImportOn also gives the hash of the source's current edition, as it was when the first import was read.
func eachImportOn(ctx context.Context, node *client.Client, source, current *assertion.Hash, visit func(*v1.Import) bool) error {
	const pageSize = 20
	for cursor, more := "", true; more; more = cursor != "" {
		page, err := node.Imports(ctx, source, cursor, pageSize)
		if err != nil {
			return err
		}
		if cursor == "" {
			*current = page.Edition
		}
		for i := range page.Imports {
			if !visit(&page.Imports[i]) {
				return nil
			}
		}
		cursor = page.NextCursor
	}
	return nil
}

// readHeld sorts the cluster's claims of a source, and returns the source's latest date.
func (e *edition) readHeld(ctx context.Context, s *sourceEdition, sorted *sortedCells) (newest uint64, err error) {
	if s.latest != nil {
		newest = s.latest.Timestamp
	}
	q := client.Query{Source: &s.hash, Agent: s.agent, IncludeRetracted: true, Limit: v1.MaxLimit}
	if len(s.others) > 0 || s.latest == nil {
		q.Agent = nil
	}
	strangers, checked := 0, false
	for a, err := range e.record.node.All(ctx, q) {
		if err != nil {
			return 0, fmt.Errorf("read the claims of the source %s: %w", table.Quote(s.name), err)
		}
		e.read++
		if e.MaxHeld > 0 && e.read > e.MaxHeld {
			return 0, fmt.Errorf("%w: the sources have more than %d claims, which are too many to compare here; use stemectl import", ErrNoEdition, e.MaxHeld)
		}
		claim := a.Signed()
		ours := slices.ContainsFunc(s.line, claim.HasSigner)
		if !ours && !slices.ContainsFunc(s.others, func(a *assertion.AgentID) bool { return a == nil || claim.HasSigner(*a) }) {
			strangers++
			continue
		}
		if !checked && strings.Contains(a.Subject, s.name+":") {
			checked, err = true, e.checkUnmatched(ctx, s, a.Subject)
			if err != nil {
				return 0, err
			}
		}
		sorted.addHeld(s, a, claim, !ours)
		newest = max(newest, a.Timestamp)
	}
	if strangers > 0 && s.latest == nil {
		e.remark(fmt.Sprintf("other signing keys have made %s on the source %s, which editions leave as they are; an administrator can replace them with --take-over",
			table.Count(strangers, "claim"), table.Quote(s.name)))
	}
	return newest, nil
}

func (e *edition) compareCells(ctx context.Context, s *sourceEdition) error {
	if err := e.leaveOutBlocked(ctx, s); err != nil {
		return err
	}
	s.compared += len(s.cells)
	for _, key := range slices.SortedFunc(maps.Keys(s.cells), func(a, b cellKey) int {
		return cmp.Or(cmp.Compare(a.subject, b.subject), cmp.Compare(a.predicate, b.predicate), cmp.Compare(a.period, b.period))
	}) {
		c := s.cells[key]
		if len(c.held) > 0 {
			s.before++
		}
		refused := e.refused.names(key) || e.refused.unknownLine > 0
		if len(c.stated) == 0 && refused {
			e.report.Kept++
			continue
		}
		rules, err := e.rulesOf(ctx, key.predicate)
		if err != nil {
			return err
		}
		every := rules.many || e.keepsDates()
		if !every && e.plan.Mapping().RowsAsList && len(c.held) > 0 && e.refused.names(key) { // the rest of a list would replace the whole
			e.report.Kept++
			continue
		}
		change := c.compare(rules, e.keepsDates(), e.record.Date)
		if refused && every && len(change.withdraw) > 0 { // the missing values may be those of the refused rows
			change.withdraw = nil
			e.report.Kept++
			if len(change.stands) == len(change.counting) {
				change.kind = ""
			}
		}
		if rules.changes && len(change.stands) < len(change.counting) && len(c.held) > 0 {
			s.outdated[key] = &cell{held: c.held}
		}
		e.note(s, key, change)
		if change.kind == Removed && e.blank[key.subject] {
			s.emptied++
		}
	}
	return nil
}

// note takes the change of one cell into the edition.
func (e *edition) note(s *sourceEdition, key cellKey, change cellChange) {
	for _, stated := range change.counting {
		hash, stands := change.stands[stated.Number]
		if !stands {
			e.wanted.Add(stated.Number)
			s.due = true
		}
		e.memo.Stating[s.name], e.memo.Stated[key.predicate] = true, true
		if e.Stands == nil {
			continue
		}
		e.date(stated.Claim)
		if !stands {
			hash = stated.Claim.ContentHash()
		}
		e.tell(stated.Unsigned, hash)
	}
	s.withdraw, s.due = append(s.withdraw, change.withdraw...), s.due || len(change.withdraw) > 0
	s.counts[change.kind]++
	count := map[ChangeKind]*int{Added: &e.report.Added, Changed: &e.report.Changed, Removed: &e.report.Removed, "": &e.report.Unchanged}[change.kind]
	*count++
	if change.kind != "" && *count <= listedChanges {
		e.report.Changes = append(e.report.Changes, change.describe(s.name, key))
	}
}

// date gives a claim the date of the edition, unless its row has one.
func (e *edition) date(claim *assertion.Assertion) {
	if !e.keepsDates() {
		claim.Timestamp = e.record.Date
	}
}

// filter chooses and dates the claims that the edition stores. It is nil for an import that is no edition.
func (e *edition) filter() func(mapping.Unsigned) bool {
	if e == nil {
		return nil
	}
	return func(u mapping.Unsigned) bool {
		e.date(u.Claim)
		return e.wanted.Has(u.Number)
	}
}
