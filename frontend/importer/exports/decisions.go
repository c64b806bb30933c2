package exports

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
)

// pastDecision is a decision or reopening of an export.
type pastDecision struct {
	*assertion.Settlement
	line     int
	logIndex uint64
	place    assertion.Position
	record   []byte // as Restore takes it
	counted  bool   // by repeat
}

// pastDecisions are the decisions and reopenings of a whole export, in the order of the file.
type pastDecisions struct {
	// waiting have not reached their place among the claims yet.
	waiting []*pastDecision
	// histories has those of each question, without the oldest if they do not fit into one request.
	histories map[assertion.Question][]*pastDecision
	// entries has those of each entry of the exporting cluster's log.
	entries map[uint64][]*pastDecision
	// hiding are the records for which mayHide holds, until a decision has passed them.
	hiding []export.Record
	// firstClaims has the place of the first claim on each source.
	firstClaims map[assertion.Hash]assertion.Position
}

func newPastDecisions() *pastDecisions {
	return &pastDecisions{histories: map[assertion.Question][]*pastDecision{}, entries: map[uint64][]*pastDecision{},
		firstClaims: map[assertion.Hash]assertion.Position{}}
}

func (p *pastDecisions) add(r *export.Record, s *assertion.Settlement) error {
	record, err := restorable(s, assertion.Admission{})
	if err != nil {
		return fmt.Errorf("line %d: %w", r.Line, err)
	}
	d := &pastDecision{Settlement: s, line: r.Line, logIndex: r.Commit.Index, place: r.Commit.Position, record: record}
	history := append(p.historyOf(d), d)
	for !fitOneRequest(history) {
		history = history[1:]
	}
	p.histories[assertion.Question{Subject: s.Subject, Predicate: s.Predicate}] = history
	p.waiting, p.entries[d.logIndex] = append(p.waiting, d), append(p.entries[d.logIndex], d)
	return nil
}

func (p *pastDecisions) historyOf(d *pastDecision) []*pastDecision {
	return p.histories[assertion.Question{Subject: d.Subject, Predicate: d.Predicate}]
}

func fitOneRequest(decisions []*pastDecision) bool {
	const head = 4
	size := 0
	for _, d := range decisions {
		size += head + len(d.record)
	}
	return size <= v1.MaxBatchBytes && len(decisions) <= v1.MaxBatchClaims
}

// lacksBasis reports whether a cluster has to work out from the order of its log what support the decision had.
func (d *pastDecision) lacksBasis() bool { return d.Value != nil && d.Basis == nil }

// mayHide reports whether a record that is no claim can withdraw claims or bring them back.
func mayHide(r *export.Record) bool {
	kind := r.Kind
	if t, ok := r.Entry.(*assertion.Tombstone); ok {
		kind = t.ErasedKind()
	}
	return kind == assertion.KindSourceStatus || export.Section(kind) == export.Section(assertion.KindSupersession)
}

// note is called with the records of the file in its order, and keeps those that may hide claims.
func (p *pastDecisions) note(r export.Record) {
	switch e := r.Entry.(type) {
	case *assertion.Assertion:
		if _, known := p.firstClaims[e.SourceHash]; !known {
			p.firstClaims[e.SourceHash] = r.Commit.Position
		}
	case *assertion.SourceStatus: // it needs a claim on its source, and the file may lack the earlier ones
		if first := p.firstClaims[e.Source]; r.Commit.Compare(first) < 0 {
			r.Commit.Position = first
		}
	}
	if mayHide(&r) {
		p.hiding = append(p.hiding, r)
	}
}

// keepNeeded sorts hiding, and keeps only the records that come before a decision without a basis.
func (p *pastDecisions) keepNeeded() {
	var last assertion.Position
	for _, d := range p.waiting {
		if d.lacksBasis() {
			last = d.place
		}
	}
	p.hiding = slices.DeleteFunc(p.hiding, func(r export.Record) bool { return r.Commit.Compare(last) >= 0 })
	slices.SortFunc(p.hiding, func(a, b export.Record) int { return a.Commit.Compare(b.Commit.Position) })
}

// decideBefore sends the decisions that were made before a place in the exporting cluster's log. They
// come last in the file, but only what is stored after a decision challenges it. For the same reason,
// one without a basis is preceded by the records that had hidden claims when it was made.
func (s *signedRun) decideBefore(ctx context.Context, place assertion.Position) error {
	for p := s.decisions; len(p.waiting) > 0 && p.waiting[0].place.Compare(place) < 0; p.waiting = p.waiting[1:] {
		if err := s.flush(ctx); err != nil {
			return err
		}
		d := p.waiting[0]
		var ahead []export.Record
		for ; len(p.hiding) > 0 && p.hiding[0].Commit.Compare(d.place) < 0; p.hiding = p.hiding[1:] {
			if p.hiding[0].Line > s.state.Rows {
				ahead = append(ahead, p.hiding[0])
			}
		}
		if err := s.sendOthers(ctx, ahead); err != nil {
			return err
		}
		if err := s.settle(ctx, d.line, d.logIndex); err != nil {
			return fmt.Errorf("line %d: %w", d.line, err)
		}
		for i := range ahead {
			s.sentAhead[ahead[i].Line] = true
		}
		s.sentAhead[d.line] = true
	}
	return nil
}

// settle stores the decisions of one log entry when the last of their lines comes, so that they are
// challenged and undone as in the exporting cluster. They stay in one entry, unless their histories
// need several requests or some repeat the decision before them.
func (s *signedRun) settle(ctx context.Context, line int, logIndex uint64) error {
	entry := s.decisions.entries[logIndex]
	if line != entry[len(entry)-1].line {
		return nil
	}
	var request []*pastDecision
	for _, d := range entry {
		history := s.decisions.historyOf(d)
		end := slices.Index(history, d) + 1
		if end == 0 && logIndex <= s.since { // an earlier export had it
			s.stored(v1.StatusExists)
			continue
		}
		if end == 0 {
			s.refuse(d.line, errors.New("the question's history is too long for one request, so its oldest decisions are left out"))
			continue
		}
		if end > 1 && bytes.Equal(history[end-2].record, d.record) {
			if err := s.repeat(ctx, d, history[:end-1]); err != nil {
				return err
			}
		}
		if end < len(history) && history[end].logIndex == logIndex {
			continue // it is sent with the next one
		}
		// The cluster adds to a history only if it is shown the beginning that it has.
		request = append(request, history[:end]...)
		if !fitOneRequest(request) {
			if err := s.extendHistories(ctx, request[:len(request)-end], logIndex); err != nil {
				return err
			}
			request = request[len(request)-end:]
		}
	}
	return s.extendHistories(ctx, request, logIndex)
}

// extendHistories sends the histories of some questions up to a log entry, and counts the decisions
// of that entry. It restores them, because settling in the usual way would withdraw the decisions
// under a question's other names, which the file may contain too.
func (s *signedRun) extendHistories(ctx context.Context, request []*pastDecision, logIndex uint64) error {
	if len(request) == 0 {
		return nil
	}
	slices.SortFunc(request, func(a, b *pastDecision) int { return a.line - b.line })
	records := make([][]byte, len(request))
	for i, d := range request {
		records[i] = d.record
	}
	answer, failure := s.to.Restore(ctx, records)
	if _, refused := delivery.RefusalOf(failure); failure != nil && !refused {
		return failure
	}
	var accepted []*pastDecision
	for i, d := range request {
		if d.logIndex != logIndex || d.counted {
			continue
		}
		if failure != nil {
			s.refuse(d.line, failure)
		} else if at := slices.IndexFunc(answer.Refused, func(r v1.RestoreRefusal) bool { return r.Record == i }); at >= 0 {
			s.refuse(d.line, fmt.Errorf("%s: %s", answer.Refused[at].Code, answer.Refused[at].Detail))
		} else {
			accepted = append(accepted, d)
		}
	}
	if len(accepted) == 0 {
		return nil
	}
	added := min(answer.Added, len(accepted))
	s.count(func(sum *SignedSummary) { sum.Created, sum.Exists = sum.Created+added, sum.Exists+len(accepted)-added })
	if added == len(accepted) || logIndex <= s.since { // only what has changed overrules another history
		return nil
	}
	for _, d := range accepted {
		stored, err := s.overrule(ctx, d)
		if !stored && err == nil {
			continue
		}
		s.count(func(sum *SignedSummary) { sum.Exists-- })
		if err := s.outcome(d.line, err, func() { s.stored(v1.StatusCreated) }); err != nil {
			return err
		}
	}
	return nil
}

// overrule stores the last decision on a question if the cluster has another history of it. If an undo
// has brought that decision back, it is stored where it was first made, to keep its challenge.
func (s *signedRun) overrule(ctx context.Context, d *pastDecision) (stored bool, err error) {
	history := s.decisions.historyOf(d)
	made := len(history) - 1
	last := history[made]
	for made >= 2 && history[made].Restores(history[made-2].Settlement) { // between them is the one that was undone
		made -= 2
	}
	if d != last && d != history[made] || last.Value == nil && s.since == 0 {
		return false, nil
	}
	if d != last {
		if held, _, err := s.historyInCluster(ctx, d); err != nil || beginsWith(history, held) {
			return false, err
		}
	}
	if held, err := s.holds(ctx, last.Settlement); held || err != nil {
		return false, err
	}
	answer, err := s.to.Settle(client.Verbatim(ctx), last.Settlement)
	return err == nil && answer.Status == v1.StatusCreated, err
}

// repeat stores a decision that is the same as the one before it, if the cluster has just the earlier
// ones under its names. It needs a condition, without which the cluster would take it for a retry.
func (s *signedRun) repeat(ctx context.Context, d *pastDecision, earlier []*pastDecision) error {
	held, lastDecision, err := s.historyInCluster(ctx, d)
	if err == nil {
		if len(held) != len(earlier) || !beginsWith(earlier, held) {
			return nil
		}
		var answer *v1.DecidedResponse
		answer, err = s.to.SettleAll(client.Verbatim(ctx), d.If(lastDecision))
		if err == nil && answer.Results[0].Status != v1.StatusCreated {
			return nil
		}
	}
	d.counted = true
	return s.outcome(d.line, err, func() { s.stored(v1.StatusCreated) })
}

// historyInCluster returns what the cluster has decided under exactly the names of a decision, oldest
// first, and the log index of its last decision under any name of that question.
func (s *signedRun) historyInCluster(ctx context.Context, d *pastDecision) (held []v1.PastDecision, lastDecision uint64, err error) {
	query := client.HistoryQuery{Query: client.Query{Subject: d.Subject, Predicate: d.Predicate}}
	for more := true; more && len(held) <= v1.MaxBatchClaims; { // no history of the file is longer
		page, err := s.to.DecisionHistory(ctx, query)
		if err != nil {
			return nil, 0, err
		}
		for _, past := range page.Decisions {
			lastDecision = max(lastDecision, past.LogIndex)
			if past.Subject == d.Subject && past.Predicate == d.Predicate {
				held = append(held, past)
			}
		}
		query.Cursor, more = page.NextCursor, page.NextCursor != ""
	}
	slices.Reverse(held)
	return held, lastDecision, nil
}

func beginsWith(history []*pastDecision, held []v1.PastDecision) bool {
	return len(held) <= len(history) && slices.EqualFunc(history[:len(held)], held, func(d *pastDecision, past v1.PastDecision) bool {
		return slices.Equal(d.Named(), past.Values()) && d.Reason == past.Reason && d.By == past.By && slices.Equal(d.Evidence, past.Evidence)
	})
}

// holds reports whether the cluster has the same decision under exactly the same names. A reopening
// holds unless the question's last decision has its names, since it may only have made way for one under others.
func (s *signedRun) holds(ctx context.Context, d *assertion.Settlement) (bool, error) {
	if d.Value == nil {
		history, err := s.to.DecisionHistory(ctx, client.HistoryQuery{Query: client.Query{Subject: d.Subject, Predicate: d.Predicate}})
		return err == nil && !slices.ContainsFunc(history.Decisions, func(past v1.PastDecision) bool {
			return past.Last && past.Value != nil && past.Subject == d.Subject && past.Predicate == d.Predicate
		}), err
	}
	const pageSize = 20
	for after := (assertion.Question{Subject: d.Subject}); after.Subject == d.Subject; {
		page, err := s.to.Decisions(ctx, after, pageSize)
		if err != nil || len(page.Decisions) == 0 {
			return false, err
		}
		for _, held := range page.Decisions {
			if held.Subject == d.Subject && held.Predicate == d.Predicate {
				return slices.Equal(held.Values(), d.Standing()) && held.Reason == d.Reason &&
					held.By == cmp.Or(d.By, held.Authority) && slices.Equal(held.Evidence, d.Evidence), nil
			}
			after = assertion.Question{Subject: held.Subject, Predicate: held.Predicate}
		}
	}
	return false, nil
}
