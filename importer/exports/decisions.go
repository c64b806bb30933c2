package exports

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/restoring"
)

// decision is a decision or reopening of an export.
type decision struct {
	*assertion.Settlement
	line     int
	position assertion.Position
	// overrules says that it replaces the cluster's own decision on its question.
	overrules bool
	sent      bool
}

// decisions holds those of an export. The file has them after all claims, but they are sent at their
// positions in the original log, because the cluster may have to find in its log what a decision was based on.
type decisions struct {
	// waiting are those that the import has not reached yet, in the order of the log.
	waiting []*decision
	// lastLine is the line of the last one.
	lastLine int
	// broughtBack has the overruling decisions with which an undo has brought back an earlier one, by the line of that one.
	broughtBack map[int]*decision
	// hiding are the waiting records that hid or restored claims before a decision that lists no claims.
	// The cluster works out the earlier state of such a decision from its log, so they are sent before it.
	// So are those up to an edition that is sent among the claims (editions.go).
	hiding []export.Record
	// firstClaims has the position of the first claim of each source.
	firstClaims map[assertion.Hash]assertion.Position
}

func newDecisions() *decisions {
	return &decisions{broughtBack: map[int]*decision{}, firstClaims: map[assertion.Hash]assertion.Position{}}
}

// note is called with the records of the file, in its order.
func (d *decisions) note(r *export.Record) {
	position := r.Commit.Position
	switch e := r.Entry.(type) {
	case *assertion.Settlement:
		d.waiting = append(d.waiting, &decision{Settlement: e, line: r.Line, position: position})
		d.lastLine = r.Line
	case *assertion.Assertion:
		if _, known := d.firstClaims[e.SourceHash]; !known {
			d.firstClaims[e.SourceHash] = position
		}
	case *assertion.SourceStatus: // a status needs a claim of its source, and the file may lack the earlier ones
		if first := d.firstClaims[e.Source]; position.Compare(first) < 0 {
			position = first
		}
	}
	if mayHide(r) {
		hiding := *r
		hiding.Commit.Position = position
		d.hiding = append(d.hiding, hiding)
	}
}

// mayHide reports whether a record that is not a claim can withdraw claims or bring them back.
func mayHide(r *export.Record) bool {
	kind := r.Kind
	if t, ok := r.Entry.(*assertion.Tombstone); ok {
		kind = t.ErasedKind()
	}
	return kind == assertion.KindSourceStatus || export.Section(kind) == export.Section(assertion.KindSupersession)
}

// plan is called once all records of a file that begins after a log index are noted. What may hide claims is sent
// at its own position at least up to inOrderUntil. follows is contents.followsFile.
func (d *decisions) plan(since uint64, follows bool, inOrderUntil assertion.Position) {
	histories := map[assertion.Question][]*decision{}
	for _, one := range d.waiting {
		unlisted := one.Value != nil && (one.State() == nil || !one.State().Listed)
		if unlisted && one.position.Compare(inOrderUntil) > 0 {
			inOrderUntil = one.position
		}
		question := assertion.Question{Subject: one.Subject, Predicate: one.Predicate}
		histories[question] = append(histories[question], one)
	}
	for _, history := range histories {
		d.chooseOverruling(history, since, follows)
	}
	d.hiding = slices.DeleteFunc(d.hiding, func(r export.Record) bool { return r.Commit.Compare(inOrderUntil) >= 0 })
	slices.SortFunc(d.hiding, func(a, b export.Record) int { return a.Commit.Compare(b.Commit.Position) })
}

// chooseOverruling lets the last decision of a history replace the cluster's own. A reopening does
// so only if the cluster follows the file.
func (d *decisions) chooseOverruling(history []*decision, since uint64, follows bool) {
	last := history[len(history)-1]
	last.overrules = last.position.Index > since && (last.Value != nil || follows)
	original := len(history) - 1
	for original >= 2 && history[original].Restores(history[original-2].Settlement) { // the undone decision is between them
		original -= 2
	}
	if first := history[original]; first != last && first.position.Index > since {
		d.broughtBack[first.line] = last
	}
}

// checkRestore finds out, before anything is stored, whether the node can take the file's decisions.
func (d *decisions) checkRestore(ctx context.Context, to Cluster) error {
	if len(d.waiting) == 0 {
		return nil
	}
	_, err := to.RestoreInOrder(ctx, v1.RestoreRequest{})
	if _, forbidden := asForbidden(err); forbidden || err == nil || errors.Is(err, client.Code(v1.CodeBatchEmpty)) {
		return nil
	}
	return fmt.Errorf("ask whether the node can take the decisions of the export: %w", err)
}

// asForbidden returns the refusal of an API key that lacks the role for a request.
func asForbidden(err error) (*client.Error, bool) {
	refusal, ok := errors.AsType[*client.Error](err)
	return refusal, ok && refusal.Status == http.StatusForbidden
}

// sendDecisionsBefore sends the decisions that were made before a position in the original log.
func (r *run) sendDecisionsBefore(ctx context.Context, position assertion.Position) error {
	d := r.decisions
	if len(d.waiting) == 0 || d.waiting[0].position.Compare(position) >= 0 {
		return nil
	}
	if err := r.flushClaims(ctx); err != nil {
		return err
	}
	for len(d.waiting) > 0 && d.waiting[0].position.Compare(position) < 0 {
		next := d.waiting[0]
		d.waiting = d.waiting[1:]
		if err := r.sendHidingBefore(ctx, next.position); err != nil {
			return err
		}
		if err := r.queueDecision(ctx, next); err != nil {
			return err
		}
	}
	return r.flushDecisions(ctx)
}

func (r *run) sendHidingBefore(ctx context.Context, position assertion.Position) error {
	d := r.decisions
	var due []export.Record
	for len(d.hiding) > 0 && d.hiding[0].Commit.Compare(position) < 0 {
		if d.hiding[0].Line > r.state.Rows {
			due = append(due, d.hiding[0])
			r.sentEarly[d.hiding[0].Line] = true
		}
		d.hiding = d.hiding[1:]
	}
	if len(due) == 0 {
		return nil
	}
	if err := r.flushDecisions(ctx); err != nil {
		return err
	}
	return r.sendRecords(ctx, due)
}

func (r *run) queueDecision(ctx context.Context, d *decision) error {
	if d.sent {
		return nil
	}
	d.sent = true
	if r.keepsNewer(d.Settlement) {
		return nil
	}
	return r.restorer.Add(ctx, restoring.Record{Entry: d.Settlement, LogIndex: d.position.Index, Overrule: d.overrules, Line: d.line})
}

// flushDecisions sends the queued decisions. If the cluster has left one out that a later undo has
// brought back, the undo's decision overrules the cluster's now, so that the same claims challenge it.
func (r *run) flushDecisions(ctx context.Context) error {
	if err := r.restorer.Flush(ctx); err != nil {
		return err
	}
	for len(r.overrulingNow) > 0 {
		next := r.overrulingNow[0]
		r.overrulingNow = r.overrulingNow[1:]
		if err := r.queueDecision(ctx, next); err != nil {
			return err
		}
	}
	return r.restorer.Flush(ctx)
}

// countDecisions takes the answer to one request.
func (r *run) countDecisions(records []restoring.Record, answer *v1.RestoreResponse) {
	r.countRestored(answer, func(i int) int { return records[i].Line })
	for _, i := range answer.Diverged {
		if last := r.decisions.broughtBack[records[i].Line]; last != nil {
			r.overrulingNow = append(r.overrulingNow, last)
		}
	}
}

// decisionSender sends requests to restore decisions. If the API key may not restore, it answers
// that each of them was refused, so that the import goes on.
type decisionSender struct{ to Cluster }

func (s decisionSender) RestoreInOrder(ctx context.Context, request v1.RestoreRequest) (*v1.RestoreResponse, error) {
	answer, err := s.to.RestoreInOrder(ctx, request)
	refusal, forbidden := asForbidden(err)
	switch {
	case forbidden:
		answer = new(v1.RestoreResponse)
		for i := range request.Records {
			answer.Refused = append(answer.Refused, v1.RestoreRefusal{Record: i, Code: refusal.Code, Detail: refusal.Detail})
		}
		return answer, nil
	case err != nil:
		return nil, fmt.Errorf("send decisions: %w", err)
	}
	return answer, nil
}
