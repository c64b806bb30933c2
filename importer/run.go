package importer

import (
	"context"
	"fmt"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
)

// run sends the claims of one file, for a plain import or for an edition. It is a sliding window of batches:
// they are signed concurrently, sent concurrently unless one depends on another (order.go), and collected in order.
type run struct {
	plan    *mapping.Plan
	options Options
	keys    signers
	adopter *adopter
	// keep is as in mapping.Plan.EachFiltered.
	keep func(mapping.Unsigned) bool
	// record is nil if the import is not recorded.
	stepWriter *stepWriter
	// state says which rows an earlier run has done, and hears of those that this one does.
	state *delivery.State
	// onResult, if set, hears the result of each claim, in their order. Its error stops the run.
	onResult func(*mapping.Unsigned, *v1.BatchResult) error
	// countsOutdated says that Summary.Outdated is counted.
	countsOutdated bool
	// countsLeftOut says that a blocked claim is counted in Summary.LeftOut, and is no refusal.
	countsLeftOut bool
	// warnedOfExpiry says that the user knows why some claims are not stored.
	warnedOfExpiry bool
	// warnedOfSigner says that the user knows what to do about another signing key.
	warnedOfSigner bool

	paced    *delivery.Pacer
	order    order
	inFlight []*batch // the oldest first
	senders  sync.WaitGroup
	summary  Summary
}

// sendAll sends the claims and the steps that list them. No request is under way when it returns.
func (r *run) sendAll(ctx context.Context, to Sender) error {
	ctx, cancel := context.WithCancel(ctx)
	defer r.senders.Wait()
	defer cancel()
	if !r.options.NoVouch {
		ctx = client.Vouch(ctx)
	}
	r.paced = delivery.NewPacer(to)
	r.order.aliases, _ = to.(aliased)
	if err := r.startBatches(ctx); err != nil {
		return err
	}
	return r.collect(len(r.inFlight))
}

// startBatches goes through the rows, skips those that an earlier run has done, and starts a batch whenever one is full.
func (r *run) startBatches(ctx context.Context) error {
	earlier, position, b := checkpoint{r.state.Rows, r.state.Input}, newCursor(r.plan.Table()), newBatch()
	otherInput := fmt.Errorf("%s belongs to an import of another input: its first %d rows are not those of this one; "+
		"remove the file to import from the beginning", r.options.StatePath, earlier.rows)
	if r.plan.Rows < earlier.rows {
		return otherInput
	}
	flush := func() error {
		full := b
		full.through, b = position.checkpoint(), newBatch()
		return r.start(ctx, full)
	}
	err := r.plan.EachFiltered(ctx, r.keep, func(row mapping.MappedRow) error {
		if b.endsBefore(&row, r.options.BatchSize) {
			if err := flush(); err != nil {
				return err
			}
		}
		position.advance(row.Row)
		if position.rows <= earlier.rows {
			if position.rows == earlier.rows && position.checkpoint() != earlier {
				return otherInput
			}
			r.summary.Rows++
			r.summary.Skipped++
			return nil
		}
		b.add(row)
		if b.full(r.options.BatchSize) || b.claimBytes >= r.paced.Budget() {
			return flush()
		}
		return nil
	})
	if err != nil {
		return err
	}
	b.last = true
	return flush()
}

// start signs and sends a batch as soon as the window has space.
func (r *run) start(ctx context.Context, b *batch) error {
	if r.options.Speller != nil {
		b.noteSpellings(r.options.Adopt)
	}
	if r.adopter.needsSpellings(b.rows) {
		if err := r.collectThrough(b.spellsDifferently); err != nil {
			return err
		}
	}
	if err := r.adopter.adopt(ctx, b.rows); err != nil {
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
		if err := r.order.setKeys(ctx, b); err != nil {
			return err
		}
	}
	before := predecessorsOf(b, r.inFlight)
	r.inFlight = append(r.inFlight, b)
	r.senders.Go(func() {
		defer close(b.done)
		b.results, b.err = r.send(ctx, b, keys, before)
		b.failed.Store(b.err != nil)
		close(b.sent)
		if b.err == nil && r.stepWriter != nil {
			b.err = r.stepWriter.noteBatch(ctx, b, keys)
		}
	})
	return nil
}

// send signs the claims of a batch, and sends them once the batches that must come first are stored.
func (r *run) send(ctx context.Context, b *batch, keys map[string]signer, before predecessors) ([]v1.BatchResult, error) {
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
	if err := before.await(ctx); err != nil {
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
	leftOutBefore := s.LeftOut
	for i, result := range results {
		if r.countsLeftOut && result.Code == v1.CodeErased {
			r.tallyLeftOut(&result)
			continue
		}
		if r.onResult != nil {
			if err := r.onResult(&row.Claims[i], &result); err != nil {
				return err
			}
		}
		r.warnOfOtherSigner(row.Claims[i].Source, &result)
		switch result.Status {
		case v1.StatusRefused:
			row.RefuseClaim(&row.Claims[i], result.Code+": "+result.Detail)
			continue
		case v1.StatusCreated:
			s.Created++
			if r.plan.FileTime.Timestamp != "" && isOutdated(result.WhyNot) {
				s.Outdated++
			}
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
			r.warnOfName(warning)
		}
	}
	if s.LeftOut != leftOutBefore {
		s.LeftOut.Rows++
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

// isOutdated reports whether a new claim fails to replace its source's value because of its time.
func isOutdated(why *v1.WhyNot) bool {
	return why != nil && (why.Reason == v1.ReasonLaterDate || why.Reason == v1.ReasonSlowerClock)
}

// warnOfName passes on a warning of a similar name. A subject that the mapping has renamed is the id of a
// record, and it is no mistake that it resembles another id.
func (r *run) warnOfName(warning v1.NameWarning) {
	switch {
	case warning.Field == "subject" && r.plan.Mapping().Rename != nil:
	case r.options.SimilarName != nil && warning.Field != v1.WarningSource:
		r.options.SimilarName(warning.Message)
	default:
		r.options.warn(warning.Message)
	}
}

func (r *run) tallyLeftOut(result *v1.BatchResult) {
	if result.WhyNot != nil && result.WhyNot.Reason == v1.ReasonQuarantined {
		r.summary.LeftOut.Rejected++
	} else {
		r.summary.LeftOut.Erased++
	}
}

func (r *run) tallyExisting(result *v1.BatchResult) {
	s, was := &r.summary, result.Existing
	s.Exists++
	switch {
	case was != nil && was.Withdrawn && r.stepWriter != nil:
		s.Exists, s.Restored = s.Exists-1, s.Restored+1
	case result.Hint != "":
		s.Retracted++
	case result.WhyNot != nil && result.WhyNot.Reason == v1.ReasonExpired:
		s.Retracted++
		if !r.warnedOfExpiry {
			r.warnedOfExpiry = true
			r.options.warn("some claims were not stored, and count as retracted: " + result.WhyNot.Detail + "; " + result.WhyNot.Fix)
		}
	case was != nil && was.Outdated && r.countsOutdated:
		s.Outdated++
	}
}
