package compare

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/spill"
	"github.com/stemedb/stemedb/importer/table"
)

// ErrNoEdition means that an edition was not begun, because it needs the user's consent or another key.
var ErrNoEdition = errors.New("nothing was stored")

// Reader reads what a cluster has stored. Apart from Description and Preferred, its methods are those of client.Client.
type Reader interface {
	Imports(ctx context.Context, source *assertion.Hash, cursor string, limit int) (*v1.ImportsResponse, error)
	Query(ctx context.Context, q client.Query) (*v1.QueryResponse, error)
	SigningKeys(ctx context.Context, agent *assertion.AgentID, want client.Consistency) ([]v1.SigningKey, error)
	CheckBlocks(ctx context.Context, r v1.BlockCheckRequest) (*v1.BlockCheckResponse, error)
	SourceUnchanged(ctx context.Context, source assertion.Hash, since uint64) (bool, error)
	Describer
	// Preferred returns the sources that a predicate will prefer when the edition counts.
	Preferred(ctx context.Context, predicate string) ([]assertion.Hash, error)
}

// Describer returns the description that a predicate will have when the edition counts, or nil.
type Describer interface {
	Description(ctx context.Context, predicate string) (*assertion.Schema, error)
}

// Options are what a user or a job chooses for an edition.
type Options struct {
	// Consents are the kinds of suspicious edition that the user accepts.
	Consents []Consent
	// TakeOver replaces the claims of the signing key that made the source's earlier imports, and what any
	// other key says in the file's cells. It also retracts values that were set. It needs an administrator.
	TakeOver bool
	// MaxStored, if set, bounds the stored claims that are read for the comparison.
	MaxStored int
	// Position is that of the file in its job, counted from 1. With 0, its sources keep the one they have.
	Position uint64
	// OnClaim, if set, hears each claim of the file with the hash under which it will count. For an
	// unchanged claim, that is the hash of the stored one.
	OnClaim func(claim *assertion.Assertion, hash assertion.Hash)
	// OnChange, if set, hears every change, of which a Report lists only the first.
	OnChange func(Change)
	// Amendments is a digest of all that mapping.Plan.Amend depends on. A Memo holds only for the same digest.
	Amendments assertion.Hash
}

// Request is a file to compare, and who wants to import it.
type Request struct {
	Options
	Plan *mapping.Plan
	// Rows goes through the rows of the plan, with the names, class and confidence that their claims will be stored with.
	Rows func(ctx context.Context, visit func(*mapping.MappedRow)) error
	// AdoptsSpellings says that Rows replaces subjects and predicates by their spellings in use.
	AdoptsSpellings bool
	// AgentFor returns the key that signs for a source, or nil if the source has none yet.
	AgentFor func(ctx context.Context, source string) (*assertion.AgentID, error)
	// Team is the prefix of subjects that the API key is restricted to, if any.
	Team string
	// Owned are the sources that the file's job owns already. It is nil if the file is in no job.
	Owned map[assertion.Hash]bool
	// SourcesWithSettings is for how many sources of the file the editions store settings that the API key can read back.
	SourcesWithSettings int
	// Index is the cluster's log index from before the Reader's first answer, and Now the time in unix seconds.
	Index, Now uint64
	// Signed is set if claims have been signed with the date of an earlier comparison of this file.
	Signed SignedDate
}

// SignedDate is the Date of an earlier comparison, with the log index at which that began. The date is
// used again unless a source has got an edition since.
type SignedDate struct{ Date, Index uint64 }

// comparer holds the state of one comparison while it is made.
type comparer struct {
	Request
	reader  Reader
	result  *Comparison
	sources map[assertion.Hash]*source
	// rules are those of the predicates so far.
	rules map[string]valueRules
	// preferred has the sources that predicates prefer, as far as other keys have made claims under them.
	preferred map[string][]assertion.Hash
	refused   refusedParts
	// beyondPage is the first subject that loses values which a later page of a download may have.
	beyondPage string
	// emptied counts the values that go from rows which stay, by predicate.
	emptied map[string]int
	// screen finds the blocked claims, and blockedRows are the rows that have some.
	screen      delivery.Screen
	blockedRows map[int]bool
	// storedClaims counts the stored claims that were read.
	storedClaims int
	columns      columnCounts
}

// source is a Source while it is compared.
type source struct {
	Source
	owner
	// cells counts the cells that were compared, and storedCells those of them that had a value before.
	cells, storedCells int
	// lackingCells counts those that the file lacks.
	// emptiedCells counts those of them whose rows are still in the file.
	lackingCells, emptiedCells int
	// newest is the date of its latest edition, or of its newest stored claim if that is later.
	newest uint64
	// othersClaims counts the claims of other keys that its first edition leaves alone, and overrides has those that a rule prefers.
	othersClaims int
	overrides    map[assertion.Question]override
	// setCells counts the cells in which the edition would retract a value that was set, and firstSet is the first such value.
	setCells int
	firstSet string
}

func newComparer(r Request, reader Reader) *comparer {
	return &comparer{
		Request: r, reader: reader, columns: columnCounts{}, emptied: map[string]int{}, preferred: map[string][]assertion.Hash{},
		result: &Comparison{
			Report: Report{First: true, Changes: []Change{}}, KeepsDates: r.Plan.Dated(), history: map[sourceCell][]assertion.Hash{},
			Memo: Memo{Index: r.Index, StatingSources: map[string]bool{}, StatedPredicates: map[string]bool{}},
		},
		sources: map[assertion.Hash]*source{}, rules: map[string]valueRules{}, blockedRows: map[int]bool{},
		refused: refusedParts{adopt: r.AdoptsSpellings, questions: map[assertion.Question]bool{}},
		screen:  delivery.Screen{Node: reader},
	}
}

// Compare compares a file, whose plan must have been read, with the stored claims of its sources.
// It fails with ErrNoEdition if no consent could make the file an edition.
func Compare(ctx context.Context, r Request, reader Reader) (*Comparison, error) {
	c := newComparer(r, reader)
	c.result.toStore = spill.NewBits(r.Plan.Claims)
	sorted := newSortedCells(r.Plan, c.sources)
	defer sorted.Close()

	newest, err := c.readBothSides(ctx, sorted)
	if err != nil {
		return nil, err
	}
	if err := c.refused.identify(ctx, r.Plan.Mapping(), sorted); err != nil {
		return nil, err
	}
	c.result.Date = c.chooseDate(newest)
	if err := sorted.eachChunk(ctx, func(part *chunk) error { return c.compareChunk(ctx, part) }); err != nil {
		return nil, err
	}
	if err := c.checkPage(); err != nil {
		return nil, err
	}
	for _, s := range c.byName() {
		if err := s.checkSetValues(); err != nil {
			return nil, err
		}
		c.decideEdition(s)
		if err := c.checkOthersClaims(s); err != nil {
			return nil, err
		}
	}
	c.checkEmptyFields()
	c.keepSourcesTogether()
	if line := c.refused.unknownLine; line > 0 && c.result.Report.Kept > 0 {
		c.remark("the subject of line %d cannot be read, so all that the file lacks is kept; correct that line and import the file again", line)
	}
	if c.result.Report.First {
		c.result.Report.Changes = []Change{}
	} else {
		c.result.Report.Columns = c.columns.differing()
	}
	c.listSources()
	return c.result, c.completeMemo()
}

// readBothSides puts the claims of the file and the stored ones into sorted. It returns the latest date
// that the sources have used.
func (c *comparer) readBothSides(ctx context.Context, sorted *sortedCells) (newest uint64, _ error) {
	counted := c.countedSource()
	if counted == nil { // only the rows tell which sources the file has
		if err := c.readFile(ctx, sorted); err != nil {
			return 0, err
		}
	}
	sources := c.byName()
	for _, s := range sources {
		if err := c.findOwner(ctx, s); err != nil {
			return 0, err
		}
	}
	for _, s := range sources {
		latest, err := c.readStored(ctx, s, sorted)
		if err != nil {
			return 0, err
		}
		s.newest = latest
		newest = max(newest, latest, s.undoneUntil)
	}
	if counted == nil {
		return newest, nil
	}
	if added, err := c.addAll(ctx, counted); added || err != nil {
		return newest, err
	}
	return newest, c.readFile(ctx, sorted)
}

func (c *comparer) remark(format string, args ...any) {
	c.result.Notes = append(c.result.Notes, fmt.Sprintf(format, args...))
}

// source returns the source of a name, and adds it to the comparison if it is new.
func (c *comparer) source(name string) *source {
	hash := client.SourceHash(name)
	if c.sources[hash] == nil {
		c.sources[hash] = &source{Source: Source{Name: name, Hash: hash}}
	}
	return c.sources[hash]
}

func (c *comparer) byName() []*source {
	return slices.SortedFunc(maps.Values(c.sources), func(a, b *source) int { return cmp.Compare(a.Name, b.Name) })
}

func (c *comparer) listSources() {
	for _, s := range c.byName() {
		c.result.Sources = append(c.result.Sources, s.Source)
	}
}

// readFile sorts the claims of the file, and notes its refused and empty cells.
func (c *comparer) readFile(ctx context.Context, sorted *sortedCells) error {
	err := c.Rows(ctx, func(row *mapping.MappedRow) {
		c.refused.add(c.Plan, row)
		var s *source
		if len(row.Claims) > 0 { // they all have the same source
			s = c.source(row.Claims[0].Source)
		}
		for i := range row.Claims {
			sorted.addFromFile(&s.Source, &row.Claims[i])
		}
		switch {
		case row.Nulls == 0:
		case s != nil:
			sorted.addBlank(&s.Source, c.Plan.Subject(row.Row))
		default: // a row without claims does not make its source one of the edition's
			name := c.Plan.Source(row.Row)
			sorted.addBlank(&Source{Name: name, Hash: client.SourceHash(name)}, c.Plan.Subject(row.Row))
		}
	})
	if m := c.Plan.Mapping(); len(c.sources) == 0 && m.SourceColumn == "" {
		c.source(table.CleanName(m.Source))
	}
	return cmp.Or(err, sorted.err)
}

// chooseDate returns the date of the new editions. newest is the latest date that the sources have used.
// The file's own time is used only if it is later, which it is not when a source goes back to an earlier file.
func (c *comparer) chooseDate(newest uint64) uint64 {
	editedSince := func(s *source) bool { return s.Latest != nil && s.Latest.LogIndex > c.Signed.Index }
	switch {
	case c.Signed.Date != 0 && !slices.ContainsFunc(c.byName(), editedSince):
		return c.Signed.Date
	case c.Plan.Dated():
		return c.Now
	case c.hasFileTime() && c.Plan.Timestamp() <= newest:
		return max(c.Now, newest+1)
	}
	return c.Plan.Timestamp()
}

// hasFileTime reports whether the claims are dated by the file's own time, because the mapping gives none.
func (c *comparer) hasFileTime() bool { return c.Plan.FileTime.Timestamp != "" }

// compareChunk compares the cells of a chunk, and adds their changes to the result.
func (c *comparer) compareChunk(ctx context.Context, part *chunk) error {
	if err := c.leaveOutBlocked(ctx, part); err != nil {
		return err
	}
	for _, key := range slices.SortedFunc(maps.Keys(part.cells), compareKeys) {
		rules, err := c.rulesOfCell(ctx, key, part.cells[key])
		if err != nil {
			return err
		}
		c.compareCell(part, key, rules)
	}
	return nil
}

func (c *comparer) compareCell(part *chunk, key cellKey, rules valueRules) {
	s, both, report := part.source, part.cells[key], &c.result.Report
	s.cells++
	if len(both.stored) > 0 {
		report.First = false
	}
	if len(both.sinceUnset()) > 0 {
		s.storedCells++
	}
	if s.Latest != nil && both.lastLogIndex > s.Latest.LogIndex { // a claim was stored since, and belongs to no edition yet
		s.NeedsEdition = true
	}
	refused := c.refused.names(key) || c.refused.unknownLine > 0
	allValuesCount := rules.many || c.result.KeepsDates
	// If one row of a list is refused, the other rows would replace the whole list.
	partOfList := !allValuesCount && c.Plan.Mapping().RowsAsList && len(both.stored) > 0 && c.refused.names(key)
	if refused && len(both.file) == 0 || partOfList {
		report.Kept++
		c.columns.add(key.predicate, new(cellChange))
		return
	}
	change := both.compare(rules, c.result.KeepsDates, c.result.Date)
	if refused && allValuesCount && len(change.withdraw) > 0 { // the missing values may be in rows that were not read
		change.withdraw = nil
		report.Kept++
		if !change.storesClaims() {
			change.kind = ""
		}
	}
	if rules.changes && !c.result.KeepsDates && change.storesClaims() {
		at := sourceCell{s.Hash, key}
		for _, earlier := range both.stored {
			c.result.history[at] = append(c.result.history[at], earlier.hash)
		}
	}
	lacksRow := change.kind == Removed && !part.blankSubjects[key.subject]
	lacksPart := (allValuesCount || c.Plan.Mapping().RowsAsList) && change.kind == Changed && len(change.withdraw) > 0 && len(both.file) < len(both.stored)
	if lacksRow || lacksPart {
		c.beyondPage = cmp.Or(c.beyondPage, key.subject)
	}
	if !c.TakeOver {
		s.noteSetValues(key, &change, rules)
	}
	c.addClaims(s, key, &change)
	if both.isUnset() && len(both.file) == 0 { // it has no value before or after
		return
	}
	c.count(s, key, &change)
	c.columns.add(key.predicate, &change)
	if change.kind == Removed {
		c.countLacking(part, key)
	}
}

// countLacking counts a stored cell that the file lacks.
func (c *comparer) countLacking(part *chunk, key cellKey) {
	part.source.lackingCells++
	if part.blankSubjects[key.subject] {
		part.source.emptiedCells++
		c.emptied[key.predicate]++
	}
}

// addClaims notes which claims of a cell are to be stored and withdrawn.
func (c *comparer) addClaims(s *source, key cellKey, change *cellChange) {
	memo := &c.result.Memo
	for _, claim := range change.counting {
		hash, isStored := change.storedAs[claim.Number]
		if !isStored {
			c.result.toStore.Add(claim.Number)
			c.result.NewClaims++
			s.NeedsEdition = true
		}
		if timestamp, cosigned := change.cosigned[claim.Number]; cosigned {
			c.result.keepTimestamp(claim.Number, timestamp, c.Plan.Claims)
		}
		memo.StatingSources[s.Name], memo.StatedPredicates[key.predicate] = true, true
		if c.OnClaim == nil {
			continue
		}
		c.result.setDate(claim.Unsigned)
		if !isStored {
			hash = claim.Claim.ContentHash()
		}
		subtle.XORBytes(memo.Hashes[:], memo.Hashes[:], hash[:])
		c.OnClaim(claim.Claim, hash)
	}
	if len(change.withdraw) > 0 {
		s.Withdraw = append(s.Withdraw, change.withdraw...)
		s.NeedsEdition = true
	}
}

// count adds the change of a cell to the report.
func (c *comparer) count(s *source, key cellKey, change *cellChange) {
	report := &c.result.Report
	var ofSource *uint64
	var ofFile *int
	switch change.kind {
	case Added:
		ofSource, ofFile = &s.Added, &report.Added
	case Changed:
		ofSource, ofFile = &s.Changed, &report.Changed
	case Removed:
		ofSource, ofFile = &s.Removed, &report.Removed
	default:
		report.Unchanged++
		return
	}
	*ofSource++
	*ofFile++
	if *ofFile <= ListedChanges {
		report.Changes = append(report.Changes, change.describe(s.Name, key))
	}
	if c.OnChange != nil {
		c.OnChange(change.describe(s.Name, key))
	}
}

// decideEdition decides whether a source gets a new edition once its cells are compared, and with which
// position and date.
func (c *comparer) decideEdition(s *source) {
	report := &c.result.Report
	c.checkRemovals(s)
	// Even with the same values, a later file or another signer states them anew.
	statesAnew := s.Latest == nil || !c.Plan.Dated() && c.Plan.Timestamp() > s.Latest.Timestamp || !s.signedLatest
	s.NeedsEdition = s.NeedsEdition || s.cells > 0 && statesAnew
	s.Date, s.Position = c.result.Date, c.Position
	if s.Latest != nil {
		s.Position = cmp.Or(c.Position, s.Latest.Position)
	}
	// A source that has only changed hands, moved, joined a job or got settings has stated nothing new, so it keeps its date.
	switch {
	case s.NeedsEdition && c.onlyChangesHands(s):
		c.checkEnd()
		s.Date, s.KeepsDate = s.newest, true
		if s.Latest != nil {
			s.Date = s.Latest.Timestamp
		}
	case s.NeedsEdition:
		c.checkEnd()
		c.checkDate(s)
	case s.Latest != nil && s.Position != s.Latest.Position:
		s.NeedsEdition, s.Date = true, s.Latest.Timestamp
		report.Moved++
	case c.joinsJob(s):
		s.NeedsEdition, s.Date = true, s.Latest.Timestamp
		report.Joined++
	case c.lacksSettings(s):
		s.NeedsEdition, s.Date = true, s.Latest.Timestamp
		report.Remembered++
	case c.confirmsOwner(s):
		s.NeedsEdition, s.Date = true, s.Latest.Timestamp
	default:
		return
	}
	report.Editions++
	report.Date = max(report.Date, s.Date)
}

// keepSourcesTogether gives all sources of a file an edition if one of them gets one. The last edition of any of them
// then shows which sources the file had. A job knows that by itself.
func (c *comparer) keepSourcesTogether() {
	if c.Owned != nil || c.result.Report.Editions == 0 {
		return
	}
	for _, s := range c.sources {
		if !s.NeedsEdition && s.Latest != nil {
			s.NeedsEdition, s.Date = true, s.Latest.Timestamp
			c.result.Report.Editions++
		}
	}
}

// onlyChangesHands reports whether a source is taken over with the values that it has. The time of the file
// says nothing then, since it is often that of a copy on another machine. A timestamp that the user gives counts.
func (c *comparer) onlyChangesHands(s *source) bool {
	takenOver := s.takesClaims || s.Latest != nil && !s.signedLatest
	return takenOver && s.Added+s.Changed+s.Removed == 0 && (c.hasFileTime() || c.Plan.Dated())
}

// lacksSettings reports whether a source's edition has no settings, as one of version 0.4, although a new one would.
// Recall does not ask, so a node that returns no settings does not cause an edition with every load.
func (c *comparer) lacksSettings(s *source) bool {
	return s.Latest != nil && s.Latest.Team == c.Team && s.Settings == "" && s.cells > 0 && len(c.sources) <= c.SourcesWithSettings
}

// confirmsOwner reports whether a take-over has to be recorded although its key has signed the latest edition.
// After a revocation, any key can make an edition, but only an administrator's speaks for a preferred source.
func (c *comparer) confirmsOwner(s *source) bool {
	return c.TakeOver && s.Latest != nil && s.Latest.Authority == "" && s.cells > 0
}

// joinsJob reports whether a source has an edition that does not belong to the job which is being loaded.
func (c *comparer) joinsJob(s *source) bool {
	return s.Latest != nil && c.Owned != nil && !c.Owned[s.Hash]
}
