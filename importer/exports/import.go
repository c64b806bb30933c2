package exports

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/restoring"
	"github.com/stemedb/stemedb/importer/schemacheck"
)

// Cluster is what the import of an export needs of a client.
type Cluster interface {
	delivery.Sender
	delivery.AliasSender
	restoring.Node
	schemacheck.Node
	Imports(ctx context.Context, source *assertion.Hash, cursor string, limit int) (*v1.ImportsResponse, error)
	RegisterSource(ctx context.Context, s *assertion.Source) (*v1.AssertResponse, error)
	SetSourceStatus(ctx context.Context, s *assertion.SourceStatus) (*v1.AssertResponse, error)
	Epoch(ctx context.Context, e *assertion.Epoch) (*v1.AssertResponse, error)
	SetAlias(ctx context.Context, a *assertion.Alias) (*v1.AssertResponse, error)
	Supersede(ctx context.Context, s *assertion.Supersession) (*v1.AssertResponse, error)
	Vote(ctx context.Context, v *assertion.Vote) (*v1.AssertResponse, error)
	Endorse(ctx context.Context, e *assertion.Endorsement) (*v1.AssertResponse, error)
	RecordImport(ctx context.Context, steps []assertion.ImportStep, asAdmin bool) (*v1.ImportStepsResponse, error)
	Succeed(ctx context.Context, s *assertion.Succession) (*v1.AssertResponse, error)
	RevokeOwnKey(ctx context.Context, r *assertion.Revocation) (*v1.AssertResponse, error)
	SetGold(ctx context.Context, l *assertion.Label) (*v1.AssertResponse, error)
	SetSeeds(ctx context.Context, s *assertion.Seeds) (*v1.AssertResponse, error)
	ReplacePredicate(ctx context.Context, p *assertion.Schema) (*v1.AssertResponse, error)
	Export(ctx context.Context, q client.ExportQuery) (io.ReadCloser, error)
	Restore(ctx context.Context, records [][]byte) (*v1.RestoreResponse, error)
	ApproveClaim(ctx context.Context, claim assertion.Hash, reason string) (*v1.DecisionResponse, error)
	RejectClaim(ctx context.Context, claim assertion.Hash, reason string) (*v1.DecisionResponse, error)
	NodeKeys(ctx context.Context, want client.Consistency) (*v1.NodeKeysResponse, error)
	Feed(ctx context.Context, after string, limit int, want client.Consistency) (*v1.FeedResponse, error)
	RecordExport(ctx context.Context, file v1.ImportedExport) (*v1.ImportStepsResponse, error)
}

// SignedOptions control the import of an export. They mean the same as in importer.Options, with lines for rows.
type SignedOptions struct {
	BatchSize, Workers   int
	StatePath            string
	NoVouch, IgnoreQuota bool
	Warned               func(message string)
	Progress             func(SignedSummary)
	Refused              func(line int, err error)
	// Confirm is called before anything is sent, if the file erases or removes something. Its error ends the import.
	Confirm func(Removals) error
	// Mirror says that the cluster is a copy of the file's database. It erases what the file has tombstones of, and
	// takes its schemas and decisions as they are.
	Mirror bool
	// KeepErased says that it is none. Nothing is erased, and a file of changes need not continue the last one.
	KeepErased bool
}

// SignedSummary counts what the import of an export did, in records.
type SignedSummary struct {
	// Records counts those of the file, and Skipped those that an earlier run has sent.
	Records  int `json:"records"`
	Skipped  int `json:"skipped_records"`
	Created  int `json:"created"`
	Exists   int `json:"exists"`
	Cosigned int `json:"cosigned"`
	// Quarantined counts the claims that this cluster has put in quarantine by its own checks.
	Quarantined int `json:"quarantined"`
	// Waiting counts those of Created that were in quarantine, and are here too.
	Waiting int `json:"waiting,omitempty"`
	// Outdated counts the records that were not sent, because the cluster has newer ones.
	Outdated int `json:"outdated,omitempty"`
	// Unreplaced counts those of Created that are supersessions whose replacing claim is neither
	// in the file nor in the cluster. They are in effect, as tombstones.
	Unreplaced int `json:"supersessions_without_replacement"`
	// Overruled counts those of Created that are decisions and have replaced one of the cluster's own.
	Overruled int `json:"overruled_decisions,omitempty"`
	// VoidLeftOut counts void records that the cluster refused because they conflict with valid ones. No answer depends on them.
	VoidLeftOut int `json:"void_left_out,omitempty"`
	Refused     int `json:"refused"`
	// Digest is the content digest of the file.
	Digest assertion.Hash `json:"content_digest"`
}

// Signed imports an export into a cluster. It sends nothing unless the whole file is valid, and
// otherwise returns an error that wraps export.ErrInvalid.
func Signed(ctx context.Context, in io.Reader, to Cluster, o SignedOptions) (_ SignedSummary, err error) {
	verified, err := newSpool()
	if err != nil {
		return SignedSummary{}, err
	}
	defer func() { err = errors.Join(err, verified.Close()) }()
	file, err := readContents(in, verified, o)
	if err != nil {
		return SignedSummary{}, err
	}
	r, err := prepare(ctx, file, to, o)
	if err != nil {
		return SignedSummary{}, err
	}
	if err := r.protect(ctx); err != nil {
		return SignedSummary{}, fmt.Errorf("nothing was stored: %w", r.explainConflict(ctx, err))
	}
	err = r.sendAll(ctx)
	return r.summary, err
}

// run is an import that is under way.
type run struct {
	*contents
	options SignedOptions
	to      Cluster
	state   *delivery.State
	claims  *claimQueue
	// restorer sends the decisions, and overrulingNow are those that must be sent before their turn.
	restorer      *restoring.Sender
	overrulingNow []*decision
	// sentEarly has the lines that were sent before their turn in the file, because a decision or an edition needed them.
	sentEarly map[int]bool
	// expired has the claims that the cluster has kept out of its expired past.
	expired map[assertion.Hash]bool
	// changed has the topics on which the cluster has newer records than the file.
	changed map[topic]bool
	// catchUp is what the cluster needs in order to have the erasures of the file's database.
	catchUp *catchUp

	mu      sync.Mutex
	summary SignedSummary
}

// prepare checks that the cluster can take a file, and reads how far an earlier run has come.
func prepare(ctx context.Context, file *contents, to Cluster, o SignedOptions) (*run, error) {
	if err := file.deferred.checkRights(ctx, to); err != nil {
		return nil, err
	}
	if err := file.decisions.checkRestore(ctx, to); err != nil {
		return nil, err
	}
	fingerprint := file.trailer.BLAKE3.String()
	state, err := delivery.OpenState(o.StatePath, []string{"export", fingerprint})
	if err != nil {
		return nil, err
	}
	state.Input = fingerprint
	if state.Rows == 0 { // the demand is that of the whole file
		err := delivery.CheckQuota(ctx, to, o.IgnoreQuota, o.Warned, func(d *delivery.Demand) error {
			*d = *file.demand
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	changed, err := file.compareLogs(ctx, to)
	if err != nil {
		return nil, err
	}
	missed, err := planCatchUp(ctx, file, to, o)
	if err != nil {
		return nil, err
	}
	if err := file.confirm(o, missed); err != nil {
		return nil, err
	}
	// Once a quota has refused a claim, its signer's later claims must not be sent. An early batch would be under way by then.
	overlaps := o.Workers > 1 && !delivery.QuotasMayApply(ctx, to)
	r := &run{
		contents: file, options: o, to: to, state: state, claims: newClaimQueue(to, overlaps), sentEarly: map[int]bool{},
		expired: map[assertion.Hash]bool{}, changed: changed, catchUp: missed,
		summary: SignedSummary{Records: file.trailer.Lines - 1, Digest: file.trailer.Digest},
	}
	r.restorer = restoring.NewSender(decisionSender{to}, r.countDecisions)
	return r, nil
}

func (r *run) sendAll(ctx context.Context) error {
	ctx = client.WithoutHints(ctx)
	if !r.options.NoVouch {
		ctx = client.Vouch(ctx)
	}
	defer r.claims.stop()
	if err := r.recordDigest(ctx); err != nil {
		return err
	}
	if err := r.sendErasures(ctx); err != nil {
		return err
	}
	if err := r.sendChangedSchemas(ctx); err != nil {
		return err
	}
	if err := r.verified.each(func(records []export.Record) error { return r.sendPart(ctx, records) }); err != nil {
		return err
	}
	if err := r.flushClaims(ctx); err != nil {
		return err
	}
	if err := r.sendDeferred(ctx); err != nil {
		return err
	}
	return r.recordIndex(ctx)
}

// sendPart sends consecutive records of the file, except those that an earlier run has sent.
func (r *run) sendPart(ctx context.Context, records []export.Record) error {
	for i := range records {
		if _, named := r.replacements[records[i].Hash]; named && records[i].Kind != assertion.KindTombstone {
			r.replacements[records[i].Hash] = true
		}
	}
	done := leading(records, func(record *export.Record) bool { return record.Line <= r.state.Rows })
	r.count(func(sum *SignedSummary) { sum.Skipped += len(done) })
	for records = records[len(done):]; len(records) > 0; {
		group := sameKind(records)
		var err error
		switch group[0].Kind {
		case assertion.KindAssertion, assertion.KindCosignature:
			err = r.sendClaims(ctx, group)
		case assertion.KindSettlement:
			err = r.sendRemainingDecisions(ctx, group)
		default:
			err = r.sendOthers(ctx, group)
		}
		if err != nil {
			return err
		}
		records = records[len(group):]
	}
	return nil
}

// sendClaims queues claims, each after the decisions and editions of earlier log entries.
func (r *run) sendClaims(ctx context.Context, records []export.Record) error {
	for i := range records {
		if err := r.sendEditionsBefore(ctx, records[i].Commit.Index); err != nil {
			return err
		}
		if err := r.sendDecisionsBefore(ctx, assertion.Position{Index: records[i].Commit.Index}); err != nil {
			return err
		}
		if err := r.addClaim(ctx, &records[i]); err != nil {
			return err
		}
	}
	return nil
}

// sendRemainingDecisions is called with the lines of decisions, and sends all that no claim has
// followed. Those lines are acknowledged together, because a resumed import must send each history
// from its beginning.
func (r *run) sendRemainingDecisions(ctx context.Context, records []export.Record) error {
	if err := r.flushClaims(ctx); err != nil {
		return err
	}
	if err := r.sendDecisionsBefore(ctx, assertion.EndOfLog()); err != nil {
		return err
	}
	if records[len(records)-1].Line != r.decisions.lastLine {
		return nil
	}
	return r.acknowledge(r.decisions.lastLine)
}

// sendOthers sends records of one kind, except those that are sent earlier or later than the file has them.
func (r *run) sendOthers(ctx context.Context, records []export.Record) error {
	if err := r.flushClaims(ctx); err != nil {
		return err
	}
	last := &records[len(records)-1]
	if mayHide(last) {
		if err := r.sendDecisionsBefore(ctx, last.Commit.Position); err != nil {
			return err
		}
	}
	due := slices.DeleteFunc(slices.Clone(records), func(record export.Record) bool { return r.sentEarly[record.Line] || r.deferred.has(&record) })
	if err := r.sendRecords(ctx, due); err != nil {
		return err
	}
	return r.acknowledge(last.Line)
}

// acknowledge notes that everything up to and including a line is answered.
func (r *run) acknowledge(line int) error {
	r.state.Rows = line
	if r.options.Progress != nil {
		r.options.Progress(r.summary)
	}
	return r.state.Save()
}

func (r *run) count(change func(*SignedSummary)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.summary)
}

func (r *run) countStored(status v1.Status) {
	r.count(func(sum *SignedSummary) {
		switch status {
		case v1.StatusCreated:
			sum.Created++
		case v1.StatusExists:
			sum.Exists++
		case v1.StatusCosigned:
			sum.Cosigned++
		case v1.StatusQuarantined:
			sum.Quarantined++
		}
	})
}

// countRestored counts the answer to a restore. lineOf returns the line of a record of the request.
func (r *run) countRestored(answer *v1.RestoreResponse, lineOf func(int) int) {
	r.count(func(sum *SignedSummary) {
		sum.Created += answer.Added
		sum.Exists += answer.Existing
		sum.Overruled += answer.Overruled
	})
	for _, refusal := range answer.Refused {
		r.refuse(lineOf(refusal.Record), fmt.Errorf("%s: %s", refusal.Code, refusal.Detail))
	}
}

func (r *run) refuse(line int, why error) {
	r.count(func(sum *SignedSummary) {
		sum.Refused++
		if r.options.Refused != nil {
			r.options.Refused(line, why)
		}
	})
}

// refuseOrFail counts the cluster's refusal of a line, and returns any other error.
func (r *run) refuseOrFail(line int, err error) error {
	if _, refused := delivery.RefusalOf(err); !refused {
		return err
	}
	r.refuse(line, err)
	return nil
}
