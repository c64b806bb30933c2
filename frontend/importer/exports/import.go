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
	"github.com/stemedb/stemedb/frontend/importer/delivery"
)

// Taker is what the import of an export needs of a client.
type Taker interface {
	delivery.Sender
	delivery.AliasSender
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
	DescribePredicate(ctx context.Context, p *assertion.Predicate) (*v1.AssertResponse, error)
	Settle(ctx context.Context, s *assertion.Settlement) (*v1.AssertResponse, error)
	SettleAll(ctx context.Context, s *assertion.Settlements) (*v1.DecidedResponse, error)
	Decisions(ctx context.Context, after assertion.Question, limit int) (*v1.DecisionsResponse, error)
	DecisionHistory(ctx context.Context, q client.HistoryQuery) (*v1.DecisionHistoryResponse, error)
	Get(ctx context.Context, h assertion.Hash, want client.Consistency) (*v1.AssertionDetail, error)
	Restore(ctx context.Context, records [][]byte) (*v1.RestoreResponse, error)
	ApproveClaim(ctx context.Context, claim assertion.Hash, reason string) (*v1.DecisionResponse, error)
}

// SignedOptions control the import of an export. They are as in importer.Options; a row is a line.
type SignedOptions struct {
	BatchSize, Workers   int
	StatePath            string
	NoVouch, IgnoreQuota bool
	Warned               func(message string)
	Progress             func(SignedSummary)
	Refused              func(line int, err error)
}

// SignedSummary counts what the import of an export did, in records.
type SignedSummary struct {
	// Records are those of the file, Skipped those that an earlier run has done.
	Records  int `json:"records"`
	Skipped  int `json:"skipped_records"`
	Created  int `json:"created"`
	Exists   int `json:"exists"`
	Cosigned int `json:"cosigned"`
	// Quarantined claims are stored and wait for a review here, whatever the cluster
	// of the export thought of them.
	Quarantined int `json:"quarantined"`
	// Unreplaced counts those of Created that are supersessions whose replacing claim is neither
	// in the file nor in the cluster. They are in effect, as tombstones.
	Unreplaced int `json:"supersessions_without_replacement"`
	// VoidLeftOut counts void records that did not fit among the valid ones. No answer depends on them.
	VoidLeftOut int `json:"void_left_out,omitempty"`
	Refused     int `json:"refused"`
	// Digest is the content digest of the file.
	Digest assertion.Hash `json:"content_digest"`
}

// Signed imports an export into a cluster. Nothing is sent before the whole file
// holds; the error then wraps export.ErrInvalid. Claims go in the order of the
// file, which decides ties, with each decision at its place among them. The rest goes
// side by side where the order does not matter.
func Signed(ctx context.Context, in io.ReadSeeker, to Taker, o SignedOptions) (SignedSummary, error) {
	approvals, replacements := map[assertion.Hash]*assertion.Decision{}, map[assertion.Hash]bool{}
	decisions := newPastDecisions()
	claims, last := delivery.NewDemand(), &lastRecords{void: map[assertion.Voided]bool{}}
	report, err := export.Read(in, export.Options{Each: func(records []export.Record, _ int) error {
		for i := range records {
			last.note(&records[i])
			if !last.has(&records[i]) {
				decisions.note(records[i])
			}
			if d, ok := records[i].Entry.(*assertion.Decision); ok {
				approvals[d.Claim] = d
			}
			if a, ok := records[i].Entry.(*assertion.Assertion); ok && len(a.Signatures) > 0 {
				claims.Add(a, &a.Signatures[0].AgentID)
			}
			if d, ok := records[i].Entry.(*assertion.Settlement); ok {
				if err := decisions.add(&records[i], d); err != nil {
					return err
				}
			}
			if s, ok := records[i].Entry.(*assertion.Supersession); ok && s.By != nil {
				replacements[*s.By] = false
			}
		}
		return nil
	}})
	if err == nil {
		err = report.Err()
	}
	if err == nil {
		err = last.checkRights(ctx, to)
	}
	if err != nil {
		return SignedSummary{}, err
	}
	if _, err := in.Seek(0, io.SeekStart); err != nil {
		return SignedSummary{}, fmt.Errorf("read the export again: %w", err)
	}
	decisions.keepNeeded()
	whole := report.Trailer.BLAKE3.String()
	state, err := delivery.OpenState(o.StatePath, []string{"export", whole})
	if err != nil {
		return SignedSummary{}, err
	}
	state.Input = whole
	if state.Rows == 0 { // the claims were counted from the beginning
		if err := delivery.CheckQuota(ctx, to, o.IgnoreQuota, o.Warned, func(d *delivery.Demand) error { *d = *claims; return nil }); err != nil {
			return SignedSummary{}, err
		}
	}
	if !o.NoVouch {
		ctx = client.Vouch(ctx)
	}
	s := &signedRun{options: o, to: to, paced: delivery.NewPacer(to), state: state, approvals: approvals, replacements: replacements,
		decisions: decisions, sentAhead: map[int]bool{}, last: last, partial: report.Header.Selection != nil}
	if s.partial {
		s.since = report.Header.Selection.Since
	}
	s.summary.Records, s.summary.Digest = report.Trailer.Lines-1, report.Trailer.Digest
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// One part is sent while the next is read.
	parts, sent := make(chan part), make(chan error, 1)
	go func() { sent <- s.sendAll(ctx, cancel, parts) }()
	_, err = export.Read(in, export.Options{Trusted: true, Each: func(records []export.Record, through int) error {
		select {
		case parts <- part{records, through}:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}})
	close(parts)
	if failed := <-sent; failed != nil {
		err = failed
	}
	if err == nil {
		err = s.sendLast(ctx)
	}
	return s.summary, err
}

// part is some lines of the file: their records, and the last of the lines.
type part struct {
	records []export.Record
	through int
}

type signedRun struct {
	options SignedOptions
	to      Taker
	paced   *delivery.Pacer
	state   *delivery.State
	claims  []export.Record // that wait to be sent
	// approvals are those of the whole file, by claim.
	approvals map[assertion.Hash]*assertion.Decision
	// replacements are the claims that supersessions name in By, and whether the file has them.
	replacements map[assertion.Hash]bool
	partial      bool // the file is a selection
	decisions    *pastDecisions
	// sentAhead are the lines that were sent at their place in the log, before their turn in the file.
	sentAhead map[int]bool
	last      *lastRecords
	// since is the log index after which the file begins, or 0. If version 0.2 wrote such a file, it
	// has only the ends of histories.
	since uint64

	mu      sync.Mutex
	summary SignedSummary
}

func (s *signedRun) sendAll(ctx context.Context, cancel context.CancelFunc, parts <-chan part) (err error) {
	for p := range parts {
		if err != nil {
			continue // the reader stops
		}
		if err = s.send(ctx, p); err != nil {
			cancel()
		}
	}
	if err == nil {
		err = s.flush(ctx)
	}
	return err
}

// send sends what is not done yet. Claims may wait for more of them, so that what
// is done is what came before the first of those.
func (s *signedRun) send(ctx context.Context, p part) error {
	for _, r := range p.records {
		if _, named := s.replacements[r.Hash]; named && r.Kind != assertion.KindTombstone {
			s.replacements[r.Hash] = true
		}
	}
	if p.through <= s.state.Rows {
		s.count(func(sum *SignedSummary) { sum.Skipped += len(p.records) })
		return nil
	}
	for at := 0; at < len(p.records); {
		r := p.records[at]
		if r.Line <= s.state.Rows {
			s.count(func(sum *SignedSummary) { sum.Skipped++ })
			at++
			continue
		}
		if export.Section(r.Kind) == export.Section(assertion.KindAssertion) {
			if err := s.decideBefore(ctx, assertion.Position{Index: r.Commit.Index}); err != nil {
				return err
			}
			s.claims = append(s.claims, r)
			at++
			if len(s.claims) >= s.options.BatchSize || s.endsBatch(&r) {
				if err := s.flush(ctx); err != nil {
					return err
				}
			}
			continue
		}
		if err := s.flush(ctx); err != nil {
			return err
		}
		run := firstRun(p.records[at:])
		last := &run[len(run)-1]
		if mayHide(last) {
			if err := s.decideBefore(ctx, last.Commit.Position); err != nil {
				return err
			}
		}
		if err := s.sendOthers(ctx, slices.DeleteFunc(slices.Clone(run), func(r export.Record) bool { return s.sentAhead[r.Line] || s.last.has(&r) })); err != nil {
			return err
		}
		if err := s.acknowledge(last.Line); err != nil {
			return err
		}
		at += len(run)
	}
	return nil
}

// firstRun returns the first of some records, and those of the same sort that follow it directly.
func firstRun(records []export.Record) []export.Record {
	first := &records[0]
	if end := slices.IndexFunc(records, func(r export.Record) bool { return r.Kind != first.Kind || mayHide(&r) != mayHide(first) }); end >= 0 {
		return records[:end]
	}
	return records
}

// sendOthers sends records that are no claims, at most a batch at a time.
func (s *signedRun) sendOthers(ctx context.Context, records []export.Record) error {
	for len(records) > 0 {
		run, send := firstRun(records[:min(len(records), v1.MaxBatchClaims)]), s.sideBySide
		if run[0].Kind == assertion.KindTombstone || run[0].Kind == assertion.KindErasure {
			send = s.tombstones
		} else if run[0].Kind == assertion.KindAlias {
			send = s.aliases
		}
		if err := send(ctx, run); err != nil {
			return err
		}
		records = records[len(run):]
	}
	return nil
}

// flush sends the claims that wait.
func (s *signedRun) flush(ctx context.Context) error {
	if len(s.claims) == 0 {
		return nil
	}
	claims := make([]*assertion.Assertion, 0, len(s.claims))
	for _, r := range s.claims {
		if a, ok := r.Entry.(*assertion.Assertion); ok {
			a.DropOwnerless()
			claims = append(claims, a)
		}
	}
	first, last := s.claims[0].Line, s.claims[len(s.claims)-1].Line
	results, err := s.paced.Send(ctx, claims, nil)
	if err != nil {
		return fmt.Errorf("lines %d to %d: %w", first, last, err)
	}
	for i, result := range results {
		if result.Status != v1.StatusRefused {
			s.stored(result.Status)
			continue
		}
		r := &s.claims[i]
		stored, err := s.tryAgain(ctx, r, result.Code)
		if err != nil {
			return fmt.Errorf("line %d: %w", r.Line, err)
		}
		if !stored {
			s.refuse(r.Line, fmt.Errorf("%s: %s", result.Code, result.Detail))
		}
	}
	s.claims = s.claims[:0]
	return s.acknowledge(last)
}

// aliases sends those of some records together.
func (s *signedRun) aliases(ctx context.Context, records []export.Record) error {
	aliases := make([]assertion.Alias, len(records))
	for i := range records {
		aliases[i] = *records[i].Entry.(*assertion.Alias)
	}
	return delivery.SendAliases(ctx, s.to, aliases, func(i int, status v1.Status) error {
		if status == v1.StatusRefused {
			return s.put(ctx, &records[i])
		}
		s.stored(status)
		return nil
	})
}

// sideBySide sends records of one kind. Those about the same thing follow each
// other.
func (s *signedRun) sideBySide(ctx context.Context, records []export.Record) error {
	lanes := max(s.options.Workers, 1)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	for lane := range lanes {
		running.Go(func() {
			for i := range records {
				if laneOf(records[i].Entry, lanes) != lane || ctx.Err() != nil {
					continue
				}
				if err := s.put(ctx, &records[i]); err != nil {
					cancel(fmt.Errorf("line %d: %w", records[i].Line, err))
				}
			}
		})
	}
	running.Wait()
	return context.Cause(ctx)
}

// laneOf is which of several goroutines sends an entry: the same one for what is
// about the same thing. Epochs name earlier ones, so that they share a lane, as
// does what is rare.
func laneOf(e assertion.Entry, lanes int) int {
	switch e := e.(type) {
	case *assertion.Vote:
		return int(e.AssertionHash[0]) % lanes
	case *assertion.Supersession:
		return int(e.Superseded[0]) % lanes
	case *assertion.Endorsement:
		return int(e.Endorsed[0]) % lanes // two endorsing keys may be one agent's, before and after a rotation
	case *assertion.Source:
		return int(e.Hash[0]) % lanes
	}
	return 0
}

// put sends one record that is no claim. What the cluster refuses is counted; an
// error is one that stops the import.
func (s *signedRun) put(ctx context.Context, r *export.Record) error {
	answer := new(v1.AssertResponse)
	var err error
	switch e := r.Entry.(type) {
	case *assertion.Source:
		answer, err = s.to.RegisterSource(ctx, e)
	case *assertion.SourceStatus:
		answer, err = s.to.SetSourceStatus(ctx, e)
	case *assertion.Epoch:
		answer, err = s.to.Epoch(ctx, e)
	case *assertion.Alias:
		answer, err = s.to.SetAlias(ctx, e)
	case *assertion.Supersession:
		answer, err = s.to.Supersede(ctx, e)
	case *assertion.Vote:
		answer, err = s.to.Vote(ctx, e)
	case *assertion.Endorsement:
		answer, err = s.to.Endorse(ctx, e)
	case *assertion.ImportStep:
		var recorded *v1.ImportStepsResponse
		if recorded, err = s.to.RecordImport(ctx, []assertion.ImportStep{*e}, r.Authority != "" || s.last.isVoid(r)); err == nil {
			answer.Status = v1.StatusExists
			if recorded.Created > 0 {
				answer.Status = v1.StatusCreated
			}
		}
	case *assertion.Succession, *assertion.Revocation:
		answer, err = s.changeKey(ctx, r)
	case *assertion.Label:
		answer, err = s.to.SetGold(ctx, e)
	case *assertion.Seeds:
		answer, err = s.to.SetSeeds(ctx, e)
	case *assertion.Predicate:
		answer, err = s.to.DescribePredicate(ctx, e)
	case *assertion.Settlement:
		return s.settle(ctx, r.Line, r.Commit.Index)
	case *assertion.Decision:
		return s.approve(ctx, r.Line, e)
	default:
		return fmt.Errorf("an import has no way to store a %s", r.Kind)
	}
	if refusal, refused := delivery.RefusalOf(err); refused {
		if stored, err := s.tryAgain(ctx, r, refusal.Code); stored || err != nil {
			return err
		}
		if s.last.isVoid(r) {
			s.count(func(sum *SignedSummary) { sum.VoidLeftOut++ })
			return nil
		}
	}
	return s.outcome(r.Line, err, func() { s.stored(answer.Status) })
}

// approve approves a claim again if this cluster has quarantined it too and
// nobody here has reviewed it.
func (s *signedRun) approve(ctx context.Context, line int, d *assertion.Decision) error {
	claim, err := s.to.Get(ctx, d.Claim, client.Consistency{})
	if err != nil {
		return s.outcome(line, err, nil)
	}
	if claim.Review == assertion.ReviewRejected.String() {
		s.refuse(line, errors.New("a reviewer of this cluster has rejected the claim: only a reviewer approves it"))
		return nil
	}
	if claim.Review != assertion.ReviewPending.String() {
		s.stored(v1.StatusExists)
		return nil
	}
	answer, err := s.to.ApproveClaim(ctx, d.Claim, d.Reason)
	return s.outcome(line, err, func() { s.stored(answer.Status) })
}

// outcome counts a refusal, and returns any other error.
func (s *signedRun) outcome(line int, err error, stored func()) error {
	if _, refused := delivery.RefusalOf(err); refused {
		s.refuse(line, err)
		return nil
	}
	if err == nil {
		stored()
	}
	return err
}

func (s *signedRun) count(f func(*SignedSummary)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.summary)
}

func (s *signedRun) stored(status v1.Status) {
	s.count(func(sum *SignedSummary) {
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

func (s *signedRun) refuse(line int, err error) {
	s.count(func(sum *SignedSummary) {
		sum.Refused++
		if s.options.Refused != nil {
			s.options.Refused(line, err)
		}
	})
}

// acknowledge notes that everything through a line is done.
func (s *signedRun) acknowledge(line int) error {
	s.state.Rows = line
	if s.options.Progress != nil {
		s.options.Progress(s.summary)
	}
	return s.state.Save()
}
