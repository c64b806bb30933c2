package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
)

// ErrNoEdition means that an edition was not begun, because it needs the user's consent or another key.
var ErrNoEdition = compare.ErrNoEdition

// maxEditionNotes bounds Edition.Warnings.
const maxEditionNotes = 20

// Edition is a file that has been compared with the cluster. Transaction.Stage carries it out.
type Edition struct {
	*compare.Comparison
	// Warnings are the first of those that Options.Warned has heard during the comparison.
	Warnings []string

	plan    *mapping.Plan
	adopter *adopter
	// state is that of the cluster before the comparison.
	state *v1.ImportsResponse
	// absent are the sources of Report.AbsentSources.
	absent []v1.ImportSource
}

// EditionReport says how a file differs from what its sources stated before.
type EditionReport struct {
	compare.Report
	// Answers are the answers that the edition has changed. It is nil for a dry run, and
	// if the sources are new.
	Answers *ChangedAnswers `json:"answers,omitempty"`
}

// Summary is that of a dry run: it counts the rows and claims of the file, and has the report.
func (e *Edition) Summary() Summary {
	p := e.plan
	return Summary{Rows: p.Rows, Claims: p.Claims, Nulls: p.Nulls, Refused: p.Refused, Edition: &EditionReport{Report: e.Report}}
}

// CheckQuota returns ErrQuota if a quota is sure to stop the edition. With Options.Budget it only adds
// the new claims to that.
func (e *Edition) CheckQuota(ctx context.Context, o Options) error {
	if e.NewClaims == 0 {
		return nil
	}
	return checkQuota(ctx, o.Node, o, e.adopter.keys, e.plan, e.Keep, 0)
}

// Preview is the dry run of a file that is an edition by itself. It reports what Run would change, and fails
// where Run would not begin. If only a consent is missing, the summary has the report too. o.Edition must be set.
func Preview(ctx context.Context, plan *mapping.Plan, keys *client.Keyring, o Options) (Summary, error) {
	return preview(ctx, plan, folderFor(keys, o), o)
}

func preview(ctx context.Context, plan *mapping.Plan, keys signers, o Options) (Summary, error) {
	e, err := newTransaction(o.Node, keys).recallOrCompare(ctx, plan, o)
	if e == nil {
		return Summary{}, err
	}
	if err == nil {
		err = e.CheckQuota(ctx, o)
	}
	return e.Summary(), err
}

// runEdition imports a file as a transaction that has only this one edition.
func runEdition(ctx context.Context, plan *mapping.Plan, t *Transaction, to Sender, o Options) (Summary, error) {
	e, err := t.recallOrCompare(ctx, plan, o)
	if err != nil {
		return Summary{}, err
	}
	summary, err := t.stage(ctx, e, to, o)
	if err == nil && len(e.absent) > 0 {
		summary.Import = &t.ID
		err = t.Prune(ctx, e.absent)
	}
	if err != nil {
		abandoned := t.Abandon(ctx, err)
		if errors.Is(err, ErrQuota) { // which says by itself that nothing was stored
			return Summary{}, err
		}
		return summary, abandoned
	}
	t.Progress = o.Publishing
	if err := t.Publish(ctx); err != nil {
		return summary, err
	}
	if summary.Import == nil || e.Report.First || t.keys.signsRemotely() {
		return summary, nil
	}
	if summary.Edition.Answers, err = t.ChangedAnswers(ctx); err != nil {
		o.warn(fmt.Sprintf("the edition is complete, but the changed answers could not be listed (stemectl answer diff --import %s): %v", t.ID.Short(), err))
	}
	return summary, nil
}

func (t *Transaction) recallOrCompare(ctx context.Context, plan *mapping.Plan, o Options) (*Edition, error) {
	if e, err := t.Recall(ctx, plan, o); e != nil || err != nil {
		return e, err
	}
	return t.Compare(ctx, plan, o)
}

// Compare compares a file with the cluster, as an edition of its sources, and records their current editions in
// the transaction. It stores nothing. If only a consent is missing, it returns the edition with the error.
func (t *Transaction) Compare(ctx context.Context, plan *mapping.Plan, o Options) (*Edition, error) {
	if err := plan.Read(ctx); err != nil {
		return nil, err
	}
	reader := t.readerFor(plan)
	defer reader.Forget()
	e, err := t.newEdition(ctx, plan, reader, o)
	if err != nil {
		return nil, err
	}
	if err := e.adopter.keepTexts(ctx); err != nil {
		return nil, err
	}
	if err := e.adopter.prepareSource(ctx); err != nil {
		return nil, err
	}
	if e.Comparison, err = compare.Compare(ctx, t.request(e, o), reader); err != nil {
		return nil, err
	}
	e.Report.KeptSettings = e.adopter.kept
	for _, note := range e.Notes {
		e.adopter.options.warn(note)
	}
	if err := t.checkAbsentSources(ctx, e, o); err != nil {
		return nil, err
	}
	if err := e.checkScope(ctx); err != nil {
		return nil, err
	}
	if err := e.checkLimits(ctx); err != nil {
		return nil, err
	}
	t.recordBases(e)
	if e.Report.Editions == 0 && e.MissingConsent == nil {
		t.remember(e, nil)
	}
	return e, e.MissingConsent
}

// Holds reports whether comparing a file again with the given options would find the same changes.
func (t *Transaction) Holds(ctx context.Context, e *Edition, o Options) (bool, error) {
	reader := t.readerFor(e.plan)
	defer reader.Forget()
	return compare.Holds(ctx, t.request(e, o), reader, e.Comparison)
}

// newEdition returns an Edition that lacks only its Comparison.
func (t *Transaction) newEdition(ctx context.Context, plan *mapping.Plan, reader storedReader, o Options) (*Edition, error) {
	state, err := readState(ctx, reader, plan.Mapping().FixedSource())
	if err != nil {
		return nil, err
	}
	if o.Edition.TakeOver && state.Rights != nil && !state.Rights.Admin {
		return nil, &client.Error{Problem: v1.Problem{Status: http.StatusForbidden, Code: v1.CodeForbidden,
			Detail: "only an administrator can take a source over", Fix: "use an admin API key"}}
	}
	if err := notePrefix(ctx, plan, teamOf(state), o); err != nil {
		return nil, err
	}
	e := &Edition{plan: plan, state: state, adopter: &adopter{plan: plan, options: o, keys: t.keys, earlier: reader, staged: t.spellings}}
	e.adopter.options.Warned = func(note string) {
		if len(e.Warnings) < maxEditionNotes && !slices.Contains(e.Warnings, note) {
			e.Warnings = append(e.Warnings, note)
		}
		o.warn(note)
	}
	return e, nil
}

func (t *Transaction) request(e *Edition, o Options) compare.Request {
	r := compare.Request{
		Options: *o.Edition, Plan: e.plan, AdoptsSpellings: o.Adopt, AgentFor: t.keys.agentFor,
		Rows: func(ctx context.Context, visit func(*mapping.MappedRow)) error {
			return e.adopter.each(ctx, nil, visit)
		},
		Team: teamOf(e.state), Owned: t.Owned, Index: e.state.Index, Now: uint64(time.Now().Unix()),
		Signed: t.keys.signedDate(e.plan, e.state),
	}
	if storesSettings(e.plan, &o) && (e.state.Rights == nil || e.state.Rights.Write) {
		r.SourcesWithSettings = sourcesWithSettings
	}
	return r
}

// checkScope comes before asking for a consent. A file with subjects that the API key may not write is
// probably the wrong one, and nobody should be told to accept it.
func (e *Edition) checkScope(ctx context.Context) error {
	if e.MissingConsent == nil || teamOf(e.state) == "" {
		return nil
	}
	problem, err := FirstOutsideScope(ctx, e.plan, teamOf(e.state), "the file")
	if problem != nil {
		return fmt.Errorf("%w: %w", ErrNoEdition, problem)
	}
	return err
}

// storedReader is the compare.Reader for one file. It asks through the ClusterLookup that the file was read
// against, which has some of the answers already.
type storedReader struct {
	*basis.ClusterLookup
}

func (t *Transaction) readerFor(plan *mapping.Plan) storedReader {
	b := cmp.Or(plan.Basis, new(basis.ClusterLookup))
	b.CacheReadsOf(plan.Mapping().FixedSource())
	if b.Node == nil {
		b.Node = t.node
	}
	return storedReader{b}
}

func (r storedReader) SigningKeys(ctx context.Context, agent *assertion.AgentID, want client.Consistency) ([]v1.SigningKey, error) {
	return r.Node.SigningKeys(ctx, agent, want)
}

func (r storedReader) CheckBlocks(ctx context.Context, request v1.BlockCheckRequest) (*v1.BlockCheckResponse, error) {
	return r.Node.CheckBlocks(ctx, request)
}

func (r storedReader) SourceUnchanged(ctx context.Context, source assertion.Hash, since uint64) (bool, error) {
	return r.Node.SourceUnchanged(ctx, source, since)
}
