package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/settings"
	"github.com/stemedb/stemedb/importer/table"
)

// Sender is what an import needs of a client.
type Sender = delivery.Sender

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
	// Budget, if set, makes the dry run of an edition add its claims there instead of checking the quotas itself.
	Budget *Budget
	// Node, if set, records the import, so that it can be listed and undone.
	Node *client.Client
	// Scope is the subject pattern of an API key that is restricted to one. Only a Remote needs it.
	Scope string
	// Edition, if set, makes the import an edition of each of its sources: the file is all that they now
	// state. It needs Node, and takes no StatePath.
	Edition *compare.Options
	// Job names the job that loads the file, in the settings that are stored for its sources.
	Job *settings.Job
	// NoSettings stores none, for a table that a program has made for its own use.
	NoSettings bool
	// PrefixMissing, if set, is called with the prefix of the API key if no subject of the file has it.
	PrefixMissing func(prefix string)
	// Warned, if set, hears of new names that resemble those in use, of adopted spellings, and of
	// quotas that may stop the import.
	Warned func(message string)
	// SimilarName, if set, hears of the new names that resemble those in use, instead of Warned.
	SimilarName func(message string)
	// Progress, if set, hears of each acknowledged batch.
	Progress func(Summary)
	// Publishing, if set, hears how many records of a large edition the cluster has published, and of how many.
	Publishing func(stored, records uint64)
	// Refused, if set, hears of each row or cell that was not taken, in the order
	// of the rows; its error stops the import. Calls of the two never overlap.
	Refused func(mapping.Refusal) error
}

func (o *Options) warn(message string) {
	if o.Warned != nil {
		o.Warned(message)
	}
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
	// LeftOut counts what a plain import has not stored, because a person has removed it. Edition has the count of an edition.
	LeftOut compare.LeftOut `json:"left_out,omitzero"`
	// Replaced counts the values that stopped counting, because their source now gives another.
	Replaced int `json:"replaced,omitempty"`
	// MoreReplaced says that a node has not named all of those, so that Replaced may be too low.
	MoreReplaced bool `json:"more_replaced,omitempty"`
	// Restored counts the claims that count again, after an edition or an undo had withdrawn them.
	Restored int `json:"restored,omitempty"`
	// Retracted counts the claims that existed, but stay out of answers because somebody retracted them.
	Retracted int `json:"retracted,omitempty"`
	// Outdated counts the claims that have their file's time, and do not count because their source has given other values
	// with a time that is no earlier.
	Outdated int `json:"outdated,omitempty"`
	// Staged says that nothing of the import counts unless all of it does.
	Staged bool `json:"-"`
	// Import is the id of the import, if it changed anything and was recorded.
	Import  *assertion.Hash `json:"import,omitempty"`
	Edition *EditionReport  `json:"edition,omitempty"`
}

// Run signs and sends the claims of a plan. It returns when all are acknowledged, or with the first error of
// the input, the keyring or the cluster. With Options.Edition, the file is a Transaction by itself.
func Run(ctx context.Context, plan *mapping.Plan, keys *client.Keyring, to Sender, o Options) (Summary, error) {
	return runWith(ctx, plan, folderFor(keys, o), to, o, plan.FileTime.Remembered)
}

// runWith is Run for any signers. importedBefore says that the claims have the time of an earlier import of the same content.
func runWith(ctx context.Context, plan *mapping.Plan, keys signers, to Sender, o Options, importedBefore bool) (Summary, error) {
	if o.Edition != nil {
		return runEdition(ctx, plan, newTransaction(o.Node, keys), to, o)
	}
	p, err := openPlainImport(ctx, plan, keys, to, o)
	if err != nil {
		return Summary{}, err
	}
	p.countsOutdated, p.countsLeftOut = importedBefore, true
	err = p.store(ctx, to)
	return p.summary, err
}

// plainImport is an import that is no edition. Its claims count as soon as they are stored, and the next
// run continues it if it is interrupted.
type plainImport struct {
	run
	journalName string
	// team is the prefix that the API key is restricted to, if any.
	team string
}

// openPlainImport finds out how far an earlier run has come, and checks the quotas for the rest. It stores nothing.
func openPlainImport(ctx context.Context, plan *mapping.Plan, keys signers, to Sender, o Options) (_ *plainImport, err error) {
	o.Budget = nil
	p := &plainImport{run: run{plan: plan, options: o, keys: keys, adopter: &adopter{plan: plan, options: o, keys: keys}}}
	// The time of the file changes as it grows, so it is no part of the state. Up to version 0.4 it was.
	if p.state, err = delivery.OpenState(o.StatePath, plan.GivenMapping(), plan.Mapping()); err != nil {
		return nil, err
	}
	if o.Node != nil {
		reader := newPlainReader(o.Node, plan)
		p.adopter.earlier = reader
		state, err := readState(ctx, reader, plan.Mapping().FixedSource())
		if err != nil {
			return nil, err
		}
		p.team = teamOf(state)
		if err := notePrefix(ctx, plan, p.team, o); err != nil {
			return nil, err
		}
		if err := p.adopter.keepTexts(ctx); err != nil {
			return nil, err
		}
		if err := p.openRecord(ctx, state); err != nil {
			return nil, err
		}
	}
	return p, checkQuota(ctx, to, o, keys, plan, nil, p.state.Rows)
}

func (p *plainImport) openRecord(ctx context.Context, state *v1.ImportsResponse) (err error) {
	p.stepWriter = newStepWriter(p.options.Node, p.keys, p.plan, Journal{ID: assertion.NewStageID(), Start: state.Index, StartedAt: state.CommittedAt})
	if p.journalName, err = journalName(p.plan, state, false); err != nil {
		return err
	}
	unfinished, err := p.keys.readJournal(p.journalName)
	if unfinished == nil {
		return err
	}
	if err := p.stepWriter.resume(ctx, *unfinished); err != nil {
		return err
	}
	if m := p.plan.Mapping(); m.SourceColumn == "" && p.stepWriter.lastSigner != nil && p.stepWriter.lastSource == m.FixedSource() {
		p.stepWriter.noteSource(table.CleanName(m.Source), *p.stepWriter.lastSigner) // this run may add no step to it
	}
	return nil
}

// store sends the claims, and the steps that record them.
func (p *plainImport) store(ctx context.Context, to Sender) error {
	if p.stepWriter == nil {
		return p.sendAll(ctx, to)
	}
	if err := p.keys.saveJournal(p.journalName, p.stepWriter.Journal); err != nil { // a read-only keyring can still sign
		p.options.warn(fmt.Sprintf("if the import is interrupted, its record may lack some claims, because its state cannot be kept: %v", err))
	}
	ctx = client.ForImport(ctx, p.stepWriter.ID)
	if err := p.sendAll(ctx, to); err != nil {
		return err
	}
	recorder, err := newSettingsRecorder(ctx, p.adopter, p.team, p.summary.LeftOut.Erased > 0)
	if err != nil {
		return err
	}
	recorded, err := p.stepWriter.finish(ctx, recorder)
	if recorded {
		p.summary.Import = &p.stepWriter.ID
	}
	if err == nil {
		p.keys.dropJournal(p.journalName)
	}
	return err
}

// plainReader reads for a plain import. It asks only once for the imports of a source, and caches no claims,
// of which such an import needs only a few.
type plainReader struct{ *basis.ClusterLookup }

func newPlainReader(node *client.Client, plan *mapping.Plan) plainReader {
	lookup := &basis.ClusterLookup{Node: node}
	lookup.CacheReadsOf(plan.Mapping().FixedSource())
	return plainReader{lookup}
}

func (r plainReader) Query(ctx context.Context, q client.Query) (*v1.QueryResponse, error) {
	return r.Node.Query(ctx, q)
}
