package importer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
)

// Sender is what an import needs of a client.
type Sender = delivery.Sender

// Speller is what an import needs of a client to find the names in use.
type Speller interface {
	AdoptSpellings(ctx context.Context, how client.Spelling, names ...*client.Names) (notes []string, err error)
}

// Options control a run.
type Options struct {
	BatchSize int // most claims in a request, 1 to 1000
	Workers   int // requests in flight
	// StatePath, if set, is where the rows that are done are kept, and from where
	// they are skipped when the same input is imported by the same mapping again.
	// More rows may follow by then; other rows are an error.
	StatePath string
	// Speller, if set, finds the form in which a DOI is in use as a source. With Adopt, other
	// sources, subjects and predicates get the spelling in use too.
	Speller Speller
	Adopt   bool
	// NoVouch has the claims inspected like anybody's. By default an import vouches for its file
	// where it may (client.Vouch).
	NoVouch bool
	// IgnoreQuota starts an import even if a quota is sure to stop it.
	IgnoreQuota bool
	// Budget, if set, makes Compare add its claims there instead of checking the quotas itself.
	Budget *Budget
	// Node, if set, records the import, so that it can be listed and undone.
	Node *client.Client
	// Scope is the subject pattern of an API key that is restricted to one. Only a Remote needs it.
	Scope string
	// Snapshot, if set, makes the import an edition. It needs Node, and no StatePath.
	Snapshot *Snapshot
	// Warned, if set, hears of new names that resemble those in use, of adopted spellings, and of
	// quotas that may stop the import.
	Warned func(message string)
	// Progress, if set, hears of each acknowledged batch.
	Progress func(Summary)
	// Publishing, if set, hears how many records of a large edition the cluster has published, and of how many.
	Publishing func(stored, records uint64)
	// Refused, if set, hears of each row or cell that was not taken, in the order
	// of the rows; its error stops the import. Calls of the two never overlap.
	Refused func(mapping.Refusal) error
}

// Summary counts what an import did.
type Summary struct {
	Rows     int `json:"rows"`
	Skipped  int `json:"skipped_rows"` // done by an earlier run
	Nulls    int `json:"nulls"`        // values that say nothing
	Claims   int `json:"claims"`
	Created  int `json:"created"`
	Exists   int `json:"exists"`
	Cosigned int `json:"cosigned"`
	// Quarantined claims are stored and wait for a review.
	Quarantined int `json:"quarantined"`
	// Flagged claims count in answers, which show what the content defence found in them.
	Flagged int `json:"flagged,omitempty"`
	Refused int `json:"refused"` // rows and cells
	// Replaced counts the values that stopped counting, because their source now gives another.
	Replaced int `json:"replaced,omitempty"`
	// MoreReplaced says that a node has not named all of those, so that Replaced may be too low.
	MoreReplaced bool `json:"more_replaced,omitempty"`
	// Restored counts the claims that count again, after an edition or an undo had withdrawn them.
	Restored int `json:"restored,omitempty"`
	// Retracted counts the claims that existed, but stay out of answers because somebody retracted them.
	Retracted int `json:"retracted,omitempty"`
	// Outdated counts the claims of a file that was imported before, which a later import has replaced.
	Outdated int `json:"outdated,omitempty"`
	// Staged says that nothing of the import counts unless all of it does.
	Staged bool `json:"-"`
	// Import is the id of the import, if it changed anything and was recorded.
	Import  *assertion.Hash `json:"import,omitempty"`
	Edition *EditionReport  `json:"edition,omitempty"`
}

// A batch also ends at these sizes, which bound rows that give few claims or none.
const (
	maxBatchRows     = 2000
	maxBatchRowBytes = 1 << 20
)

// batch is some consecutive rows.
type batch struct {
	rows                         []mapping.MappedRow
	claims, claimBytes, rowBytes int
	slots                        map[slot]bool
	streak                       streak
	spellings                    map[spelled]string
	through                      mark

	sent    chan struct{} // closed once the claims are answered, or failed is set
	failed  atomic.Bool   // some of them may be missing
	done    chan struct{} // closed once results and err are set
	results []v1.BatchResult
	err     error
}

func newBatch() *batch { return &batch{sent: make(chan struct{}), done: make(chan struct{})} }

func (b *batch) add(row mapping.MappedRow) {
	const bytesPerCell = 40
	b.rows = append(b.rows, row)
	b.streak.add(&row)
	b.rowBytes += len(row.Raw)
	for _, cell := range row.Cells {
		b.rowBytes += bytesPerCell + len(cell.Text)
	}
	for _, u := range row.Claims {
		b.claims++
		b.claimBytes += delivery.WireSize(u.Claim)
	}
}

func (b *batch) sources() []string {
	names := map[string]bool{}
	for _, row := range b.rows {
		if len(row.Claims) > 0 { // all have one source
			names[row.Claims[0].Source] = true
		}
	}
	return slices.Collect(maps.Keys(names))
}

// Run signs and sends the claims of a plan. It returns when all are acknowledged,
// or with the first error of the input, the keyring or the cluster.
func Run(ctx context.Context, plan *mapping.Plan, keys *client.Keyring, to Sender, o Options) (Summary, error) {
	r := &run{options: o, keys: newFolder(keys), repeats: plan.FileTime.Remembered}
	return r.run(ctx, plan, to)
}

func (r *run) run(ctx context.Context, plan *mapping.Plan, to Sender) (_ Summary, err error) {
	o := &r.options
	o.Budget = nil // which is for dry runs
	if r.state, err = delivery.OpenState(o.StatePath, *plan.Mapping()); err != nil {
		return Summary{}, err
	}
	if err := r.prepare(ctx, plan); err != nil {
		return Summary{}, err
	}
	if err := r.checkQuota(ctx, plan, to, r.state.Rows); err != nil {
		return Summary{}, err
	}
	r.paced = delivery.NewPacer(to)
	r.order.aliases, _ = to.(aliased)
	if !o.NoVouch {
		ctx = client.Vouch(ctx)
	}
	r.summary.Staged = r.record != nil && r.record.within != nil
	err = r.store(ctx, plan)
	if r.record != nil && r.record.alone {
		if err != nil {
			err = r.record.within.Abandon(ctx, err)
		} else if !r.deferred { // otherwise the last step publishes
			r.record.within.Progress = o.Publishing
			err = r.record.within.Publish(ctx)
		}
	}
	if err == nil && r.edition != nil && r.edition.report.Editions > 0 && o.Snapshot.Within == nil {
		r.listAnswers(ctx)
	}
	return r.summary, err
}

// store sends the claims and the steps. No request is under way when it returns.
func (r *run) store(ctx context.Context, plan *mapping.Plan) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer r.senders.Wait()
	defer cancel()
	if r.edition == nil || r.edition.report.Editions > 0 {
		ctx = r.record.member(ctx)
	}
	if err = r.begin(ctx); err == nil {
		err = r.read(ctx, plan)
	}
	if err == nil {
		err = r.collect(len(r.inFlight))
	}
	if err == nil {
		err = r.finish(ctx)
	}
	return err
}

// begin prepares for the first claim. It saves the journal, or opens the stage for the steps that the owner
// of a Remote's keys sends.
func (r *run) begin(ctx context.Context) (err error) {
	switch {
	case r.record == nil:
		return nil
	case r.record.within == nil:
		if r.edition != nil && r.edition.report.Editions > 0 && r.edition.Position == 0 { // a job says so itself
			r.warn(NotAtomic)
		}
		if err := r.keys.saveJournal(r.record.name, r.record.Journal); err != nil { // a read-only keyring can still sign
			r.warn(fmt.Sprintf("if the import is interrupted, its record may lack some claims, because its state cannot be kept: %v", err))
		}
	case r.deferred && r.edition.report.Editions > 0:
		_, err = r.record.node.DecideStage(ctx, r.record.ID, v1.StageRequest{Action: v1.StageNote, Bases: r.record.within.basisList()})
	}
	return err
}

// finish completes the record of the import, and makes the editions.
func (r *run) finish(ctx context.Context) (err error) {
	if r.record == nil {
		return nil
	}
	ended := false
	if r.edition != nil {
		if ended, err = r.edition.close(ctx); err != nil {
			return err
		}
		r.summary.Edition = &r.edition.report
		r.edition.rememberStored(&r.summary)
	}
	recorded, err := r.record.finish(ctx, ended)
	if recorded {
		r.summary.Import = &r.record.ID
	}
	return err
}

// run is a sliding window of batches: they are signed concurrently, sent concurrently unless one
// depends on another (order.go), and collected in order.
type run struct {
	options  Options
	keys     holder
	paced    *delivery.Pacer
	order    order
	state    *delivery.State
	inFlight []*batch // the oldest first
	senders  sync.WaitGroup
	summary  Summary
	// settledSource is the last source that kept its name. Most tables have only one.
	settledSource string
	// record and edition are nil if the import has none.
	record  *record
	edition *edition
	// repeats says that the file has the time of an earlier import of the same content.
	repeats bool
	// deferred says that steps may be stored after the run has ended.
	deferred bool
	// resumesStage says that the claims were signed for the stage that the journal names.
	resumesStage bool
	// settings are those of the sources so far, and kept are the notes on those that differ from the mapping.
	settings map[string]sourceSettings
	kept     []string
}

func (r *run) read(ctx context.Context, plan *mapping.Plan) error {
	earlier, position, b := mark{r.state.Rows, r.state.Input}, newCursor(plan.Table()), newBatch()
	otherInput := fmt.Errorf("%s belongs to an import of another input: its first %d rows are not those of this one; "+
		"remove the file to import from the beginning", r.options.StatePath, earlier.rows)
	if plan.Rows < earlier.rows {
		return otherInput
	}
	flush := func() error {
		full := b
		full.through, b = position.mark(), newBatch()
		return r.start(ctx, plan, full)
	}
	err := plan.EachFiltered(ctx, r.edition.filter(), func(row mapping.MappedRow) error {
		if b.endsBefore(&row, r.options.BatchSize) {
			if err := flush(); err != nil {
				return err
			}
		}
		position.advance(row.Row)
		if position.rows <= earlier.rows {
			if position.rows == earlier.rows && position.mark() != earlier {
				return otherInput
			}
			r.summary.Rows++
			r.summary.Skipped++
			return nil
		}
		b.add(row)
		if b.claims >= r.options.BatchSize || b.claimBytes >= r.paced.Budget() ||
			len(b.rows) >= maxBatchRows || b.rowBytes >= maxBatchRowBytes {
			return flush()
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

// start signs and sends a batch as soon as the window has space.
func (r *run) start(ctx context.Context, plan *mapping.Plan, b *batch) error {
	if err := r.adopt(ctx, plan, b); err != nil {
		return err
	}
	keys, err := r.keys.signersFor(ctx, b.sources())
	if err != nil {
		return err
	}
	wait := max(len(r.inFlight)+1-max(r.options.Workers, 1), 0)
	if r.summary.Claims == 0 { // one at a time until the line and the node are known to work
		wait = len(r.inFlight)
	}
	if err := r.collect(wait); err != nil {
		return err
	}
	if r.summary.Claims > 0 && r.options.Workers > 1 { // from here on batches can overlap
		if err := r.order.place(ctx, b); err != nil {
			return err
		}
	}
	turn := turnOf(b, r.inFlight)
	r.inFlight = append(r.inFlight, b)
	r.senders.Go(func() {
		defer close(b.done)
		b.results, b.err = r.send(ctx, b, keys, turn)
		b.failed.Store(b.err != nil)
		close(b.sent)
		if b.err == nil && r.record != nil {
			b.err = r.record.note(ctx, b, keys, r.edition != nil && r.edition.TakeOver)
		}
	})
	return nil
}

// send signs the claims of a batch, and sends them when it is their turn.
func (r *run) send(ctx context.Context, b *batch, keys map[string]signer, turn turn) ([]v1.BatchResult, error) {
	claims := make([]*assertion.Assertion, 0, b.claims)
	sources := map[assertion.Hash]string{}
	for _, row := range b.rows {
		for _, u := range row.Claims {
			if err := r.keys.sign(u.Claim, keys[u.Source]); err != nil {
				return nil, err
			}
			claims = append(claims, u.Claim)
			sources[u.Claim.SourceHash] = u.Source
		}
	}
	if err := turn.await(ctx); err != nil {
		return nil, err
	}
	return r.paced.Send(ctx, claims, sources)
}

// collectThrough collects all batches up to the last one that must come first.
func (r *run) collectThrough(first func(*batch) bool) error {
	n := 0
	for i, earlier := range r.inFlight {
		if first(earlier) {
			n = i + 1
		}
	}
	return r.collect(n)
}

func (r *run) warn(message string) {
	if r.options.Warned != nil {
		r.options.Warned(message)
	}
}

// collect waits for the n oldest batches and records their outcome.
func (r *run) collect(n int) error {
	for range n {
		b := r.inFlight[0]
		r.inFlight = r.inFlight[1:]
		<-b.done
		if b.err != nil {
			return fmt.Errorf("lines %d to %d: %w", b.rows[0].Line, b.rows[len(b.rows)-1].Line, b.err)
		}
		for _, row := range b.rows {
			if err := r.tally(row, b.results[:len(row.Claims)]); err != nil {
				return err
			}
			b.results = b.results[len(row.Claims):]
		}
		if r.options.Progress != nil {
			r.options.Progress(r.summary)
		}
		r.state.Rows, r.state.Input = b.through.rows, b.through.digest
		if err := r.state.Save(); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) tally(row mapping.MappedRow, results []v1.BatchResult) error {
	s := &r.summary
	s.Rows++
	s.Nulls += row.Nulls
	s.Claims += row.Repeated + row.Unchanged
	s.Exists += row.Repeated + row.Unchanged
	for i, result := range results {
		if r.edition != nil {
			r.edition.stored(&row.Claims[i], &result)
		}
		switch result.Status {
		case v1.StatusRefused:
			row.RefuseClaim(&row.Claims[i], result.Code+": "+result.Detail)
			continue
		case v1.StatusCreated:
			s.Created++
		case v1.StatusExists:
			r.tallyExisting(&result)
		case v1.StatusCosigned:
			s.Cosigned++
		case v1.StatusQuarantined:
			s.Quarantined++
		}
		s.Claims++
		if len(result.Findings) > 0 && result.Status != v1.StatusQuarantined {
			s.Flagged++
		}
		s.Replaced += len(result.Replaced)
		s.MoreReplaced = s.MoreReplaced || len(result.Replaced) == v1.MaxOwnClaims
		for _, warning := range result.Warnings {
			r.warn(warning.Message)
		}
	}
	for _, refusal := range row.Refusals {
		s.Refused++
		if r.options.Refused != nil {
			if err := r.options.Refused(refusal); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *run) tallyExisting(result *v1.BatchResult) {
	s, was := &r.summary, result.Existing
	s.Exists++
	switch {
	case was != nil && was.Withdrawn && r.record != nil:
		s.Exists, s.Restored = s.Exists-1, s.Restored+1
	case result.Hint != "":
		s.Retracted++
	case was != nil && was.Outdated && r.repeats && r.edition == nil:
		s.Outdated++
	}
}
