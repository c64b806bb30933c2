package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
)

// smallEdition is the largest number of new claims that is sent without checking the quotas first. The check would
// cost about as much as sending them, and a refused stage changes nothing.
const smallEdition = 20

// errIncomplete means that an edition was not made, because some of its claims were refused.
var errIncomplete = errors.New("the cluster refused some claims, so the edition is not complete and withdraws nothing")

// Stage carries out a comparison: it signs and sends the new claims, and the editions that withdraw what is
// gone. None of that counts before Publish. After an error, the caller must Abandon the transaction.
func (t *Transaction) Stage(ctx context.Context, e *Edition, o Options) (Summary, error) {
	return t.stage(ctx, e, t.node, o)
}

// staging is what Stage learns from the cluster's answers to the claims of an edition.
type staging struct {
	*Edition
	// incomplete says that the cluster has refused a claim that the edition needs.
	incomplete bool
	// created has the sources of which a claim is staged.
	created map[assertion.Hash]bool
	// withdraw has, by source, the claims to withdraw beside those of the comparison.
	withdraw map[assertion.Hash][]assertion.Hash
	// keptByOthers has, by the names of their sources, the cells that were refused because of another signing key.
	keptByOthers map[string]map[assertion.Question]bool
}

func (t *Transaction) stage(ctx context.Context, e *Edition, to Sender, o Options) (Summary, error) {
	if e.MissingConsent != nil {
		return Summary{}, e.MissingConsent
	}
	if e.Report.Editions == 0 && e.plan.Refused == 0 { // nothing to send, and no refusal to tell of
		summary := e.Summary()
		summary.Exists, summary.Staged = summary.Claims, true
		return summary, nil
	}
	o.Budget = nil
	defer t.readerFor(e.plan).Forget()
	s := &staging{Edition: e, created: map[assertion.Hash]bool{}, withdraw: map[assertion.Hash][]assertion.Hash{}, keptByOthers: map[string]map[assertion.Question]bool{}}
	r := &run{plan: e.plan, options: o, keys: t.keys, adopter: e.adopter, keep: e.Keep, state: new(delivery.State), summary: Summary{Staged: true}}
	r.adopter.options = o
	r.stepWriter = newStepWriter(t.node, t.keys, e.plan, Journal{ID: t.ID, Start: e.state.Index, Date: e.Date})
	r.stepWriter.asAdmin, r.stepWriter.staged = o.Edition.TakeOver, true

	if err := t.sendClaims(ctx, s, r, to); err != nil {
		return r.summary, err
	}
	if s.incomplete {
		return r.summary, errIncomplete
	}
	edited, err := t.stageEditions(ctx, s, r.stepWriter)
	if err != nil {
		return r.summary, err
	}
	r.summary.Edition = &EditionReport{Report: s.report()}
	if len(edited) == 0 {
		return r.summary, nil
	}
	r.summary.Import = &t.ID
	if date := e.KeptDate(); date != 0 { // or else the next import of this file would renew the edition
		if err := e.plan.FileTime.RememberAs(date); err != nil {
			o.warn(fmt.Sprintf("the date of the edition cannot be remembered, so importing this file again may give it a later one: %v", err))
		}
	}
	if r.summary.Quarantined+r.summary.Retracted == 0 && r.summary.Refused == e.plan.Refused { // so every claim will count
		t.remember(e, edited)
	}
	return r.summary, nil
}

// sendClaims checks the quotas, and stages the new claims of an edition.
func (t *Transaction) sendClaims(ctx context.Context, s *staging, r *run, to Sender) error {
	forecast := func() error { return checkQuota(ctx, to, r.options, t.keys, s.plan, s.Keep, 0) }
	checkQuotaOnRefusal := s.NewClaims <= smallEdition
	if !checkQuotaOnRefusal {
		if err := forecast(); err != nil {
			return err
		}
	}
	r.onResult = func(u *mapping.Unsigned, result *v1.BatchResult) error {
		s.noteResult(u, result)
		if !checkQuotaOnRefusal || result.Code != v1.CodeQuotaExceeded {
			return nil
		}
		checkQuotaOnRefusal = false
		return forecast()
	}
	staged := ctx
	if s.Report.Editions > 0 {
		staged = t.Context(ctx)
		if !r.options.Edition.TakeOver { // which withdraws what other keys say in the file's cells
			staged = client.ForImport(staged, t.ID)
		}
		if err := t.beginEdition(ctx); err != nil {
			return err
		}
	}
	err := r.sendAll(staged, to)
	if checkQuotaOnRefusal && errors.Is(err, client.Code(v1.CodeQuotaExceeded)) {
		if sure := forecast(); errors.Is(sure, ErrQuota) {
			return sure
		}
	}
	return err
}

func (s *staging) noteResult(u *mapping.Unsigned, result *v1.BatchResult) {
	if result.Code == v1.CodeOtherSigner {
		s.noteKeptByOther(u)
		return
	}

	source := u.Claim.SourceHash
	switch result.Status {
	case v1.StatusRefused:
		s.incomplete = s.incomplete || result.Code != v1.CodeErased
	case v1.StatusCreated:
		s.created[source] = true
	case v1.StatusQuarantined:
		s.withdraw[source] = append(s.withdraw[source], s.History(u.Claim)...)
	}
}

// stageEditions signs the edition of each source that needs one, and returns those sources for the memo.
func (t *Transaction) stageEditions(ctx context.Context, s *staging, writer *stepWriter) (map[string]compare.MemoSource, error) {
	edited := map[string]compare.MemoSource{}
	before, needsOwnRequest := writer.unsent, false
	var editions []assertion.ImportStep
	var last *pendingEdition
	recorder, err := newSettingsRecorder(ctx, s.adopter, teamOf(s.state), s.Report.LeftOut.Erased > 0)
	if err != nil {
		return nil, err
	}
	for _, source := range s.Sources {
		if !source.NeedsEdition {
			continue
		}
		keys, err := t.keys.signersFor(ctx, []string{source.Name})
		if err != nil {
			return nil, err
		}
		by := keys[source.Name]
		if last != nil {
			editions = append(editions, last.sign(false))
		}
		gone, parts := writer.signWithdrawals(assertion.ImportStep{
			Source: source.Hash, Team: source.TakenFrom, Timestamp: source.Date, KeepsDates: s.KeepsDates, Position: source.Position,
			Added: s.added(&source), Changed: source.Changed, Removed: source.Removed,
		}, slices.Concat(source.Withdraw, s.withdraw[source.Hash]), by)
		if len(edited) < sourcesWithSettings {
			opens := !s.created[source.Hash] && len(gone) == 0
			editions = append(editions, writer.signSettings(source.Hash, recorder.parts(source.Name), by, opens)...)
		}
		for _, part := range parts[:len(parts)-1] {
			editions = append(editions, writer.sign(part, by))
		}
		before = append(before, gone...)
		last = &pendingEdition{stepWriter: writer, name: source.Name, step: parts[len(parts)-1], by: by}
		edited[source.Name] = compare.MemoSource{Agent: by.agent, Import: t.ID}
		// The node checks each step of a restricted key against what was staged before the request. It accepts
		// an edition only if the stage has something of the same source and signer by then.
		needsOwnRequest = needsOwnRequest || teamOf(s.state) != "" && !s.created[source.Hash]
	}
	if last == nil {
		return nil, nil
	}
	if needsOwnRequest {
		if err := writer.send(t.Context(ctx), before); err != nil {
			return nil, err
		}
		before = nil
	}
	last.before = slices.Concat(before, editions)
	t.pending = last
	return edited, nil
}

// pendingEdition is the last edition of a transaction so far. It is signed and sent only once it is known
// whether another one follows, because the last step of an import is marked as such.
type pendingEdition struct {
	stepWriter *stepWriter
	// name is that of its source.
	name string
	step assertion.ImportStep
	by   signer
	// before are signed steps that go ahead of it, in the same request if they fit.
	before []assertion.ImportStep
}

func (p *pendingEdition) sign(last bool) assertion.ImportStep {
	step := p.step
	step.Last = last
	return p.stepWriter.sign(step, p.by)
}

// signWithdrawals signs the steps that list the claims which an edition withdraws, and returns the edition
// unsigned. One edition can name only so many of those steps, so a very large change takes several.
func (r *stepWriter) signWithdrawals(edition assertion.ImportStep, claims []assertion.Hash, by signer) (gone, editions []assertion.ImportStep) {
	slices.SortFunc(claims, compareHashes)
	var named []assertion.Hash
	for some := range slices.Chunk(slices.Compact(claims), assertion.MaxStepClaims) {
		step := r.sign(assertion.ImportStep{Source: edition.Source, Team: edition.Team, Action: assertion.ImportGone, Hashes: some}, by)
		gone, named = append(gone, step), append(named, step.Hash())
	}
	edition.Action = assertion.ImportEdition
	for len(editions) == 0 || len(named) > 0 {
		n := min(len(named), assertion.MaxEditionSteps)
		edition.Hashes, named = named[:n], named[n:]
		editions = append(editions, edition)
	}
	return gone, editions
}

func compareHashes(a, b assertion.Hash) int { return slices.Compare(a[:], b[:]) }

// Withdraw stages an empty edition of a source, whose last one an agent has signed.
func (t *Transaction) Withdraw(ctx context.Context, source v1.ImportSource) error {
	keys, err := withSuccessors(ctx, t.node, source.AgentID)
	if err != nil {
		return err
	}
	by, err := newestAtHand(t.keys, keys, source.SourceHash)
	if err != nil {
		return err
	}

	latest, current, err := basis.LatestEdition(ctx, t.node, source.SourceHash)
	if err != nil {
		return err
	}
	t.setBasis(source.SourceHash, source.Name, current)
	edition := assertion.ImportStep{Source: source.SourceHash, Timestamp: uint64(time.Now().Unix())}
	if latest != nil {
		edition.Timestamp = max(edition.Timestamp, latest.Sources[0].Edition.Timestamp)
	}

	claims := t.node.All(ctx, client.Query{Source: &source.SourceHash, Agent: &by.agent, IncludeRetracted: true, Limit: v1.MaxLimit})
	stored, err := compare.ToPrune(ctx, source.Name, claims, &basis.ClusterLookup{Node: t.node})
	if err != nil {
		return err
	}
	edition.Removed = uint64(len(stored))
	if err := t.beginEdition(ctx); err != nil {
		return err
	}
	r := t.stepWriterFor("")
	gone, parts := r.signWithdrawals(edition, stored, *by)
	t.pending = &pendingEdition{stepWriter: r, name: source.Name, step: parts[len(parts)-1], by: *by}
	for _, part := range parts[:len(parts)-1] {
		t.pending.before = append(t.pending.before, r.sign(part, *by))
	}
	return r.send(t.Context(ctx), gone)
}
