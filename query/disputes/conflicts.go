package disputes

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

// ConflictsRequest asks for a page of the questions on which sources disagree.
type ConflictsRequest struct {
	// Filter may name a subject or prefix, a predicate and a source.
	Filter assertion.Filter
	// OmitSettled leaves out the questions whose verdict is settled.
	OmitSettled bool
	// Verdicts, unless it is empty, keeps the questions that have one of these.
	Verdicts []string
	// Outvoted keeps only the questions on which a preferred source is outvoted. Without it,
	// OmitSettled and Verdicts also leave out those that such a source has taken out of the queue.
	Outvoted bool
	// ByDissent orders by dissent and gap instead of by conflict score.
	ByDissent bool
	// ByTruth puts first the questions on which the truth model disagrees with the answer.
	ByTruth bool
	Limit   int
	Cursor  string

	doubted map[*dispute]bool
}

// Conflicts lists the disputes. The Tracker's disputeList says which there are and in what order,
// and the view answers each one on the page.
func (t *Tracker) Conflicts(r query.Reader, req ConflictsRequest) (out *v1.ConflictsResponse, err error) {
	if r.KnownAt != nil {
		return nil, fault.Invalid("known_at", "the list of conflicts is of the present state", "ask single questions instead")
	}
	after, err := req.parseCursor()
	if err != nil {
		return nil, err
	}
	err = req.withSelected(r, &t.disputes, after == nil, func(r query.Reader, selected []*dispute) (err error) {
		out, err = req.page(r, selected, after)
		return err
	})
	return out, err
}

// withSelected is withDisputes for those that pass the filters.
func (req *ConflictsRequest) withSelected(r query.Reader, list *disputeList, rerank bool, use func(query.Reader, []*dispute) error) error {
	return withDisputes(r, list, rerank, (*disputeState).listed, func(r query.Reader, all []*dispute) error {
		all, err := disputesInScope(r, all)
		if err != nil {
			return err
		}
		selected, err := req.selectFrom(r, all)
		if err != nil {
			return err
		}
		return use(r, selected)
	})
}

// selectFrom keeps the disputes that pass the filters.
func (req *ConflictsRequest) selectFrom(r query.Reader, all []*dispute) (selected []*dispute, err error) {
	f := req.Filter
	predicates, _, err := r.PredicateNames(f.Predicate)
	if err != nil {
		return nil, err
	}
	verdicts := withOpenExpanded(req.Verdicts)
	named := func(name string) bool {
		return name == f.Subject || (f.SubjectPrefix || f.Subject == "") && strings.HasPrefix(name, f.Subject)
	}
	for _, d := range all {
		if req.OmitSettled && d.settled || f.Predicate != "" && d.Predicate != predicates[0] || !slices.ContainsFunc(d.names, named) {
			continue
		}
		if len(req.Verdicts) > 0 && !slices.Contains(verdicts, string(d.verdict)) {
			continue
		}
		if req.Outvoted && !d.outvoted || !req.Outvoted && d.ruled && (req.OmitSettled || len(req.Verdicts) > 0) {
			continue
		}
		cited := f.Source == nil
		if !cited {
			if cited, err = cites(r, d, *f.Source); err != nil {
				return nil, err
			}
		}
		if cited {
			selected = append(selected, d)
		}
	}
	return selected, nil
}

// cites reports whether a visible claim on a disputed question rests on a source.
func cites(r query.Reader, d *dispute, source assertion.Hash) (found bool, _ error) {
	found, known, err := d.hasSource(r, source)
	if known || err != nil {
		return found, err
	}
	predicates, _, err := r.PredicateNames(d.Predicate)
	if err != nil {
		return false, err
	}
	for _, subject := range d.names {
		for _, predicate := range predicates {
			f := assertion.Filter{Subject: subject, Predicate: predicate, Source: &source}
			if _, err := r.Walk(f, v1.MaxScannedClaims, func(*assertion.Claim) bool { found = true; return false }); found || err != nil {
				return found, err
			}
		}
	}
	return false, nil
}

// page answers the disputes that follow a sort key, which is nil for the first page.
func (req *ConflictsRequest) page(r query.Reader, disputes []*dispute, after *sortKey) (*v1.ConflictsResponse, error) {
	out := &v1.ConflictsResponse{Questions: []v1.ContestedQuestion{}, Total: len(disputes), Index: r.Index()}
	if req.ByTruth {
		if err := req.findDoubted(r, disputes, out); err != nil {
			return nil, err
		}
	}
	if after != nil {
		// Ageing moves the figures a little, and nodes rank at different moments. So the page begins
		// behind the last question itself, unless that has really moved.
		const drift = 0.002
		for _, d := range disputes {
			if now := req.sortKeyOf(d); now.Subject == after.Subject && now.Predicate == after.Predicate && math.Abs(now.Figure-after.Figure) < drift {
				after.Figure = now.Figure
			}
		}
		disputes = slices.DeleteFunc(disputes, func(d *dispute) bool { return req.sortKeyOf(d).compare(*after) <= 0 })
	}
	// One more than the page takes tells whether another page follows.
	disputes = paging.Least(disputes, req.Limit+1, func(a, b *dispute) int { return req.sortKeyOf(a).compare(req.sortKeyOf(b)) })
	budget := paging.NewBudget(req.Limit)
	for i, d := range disputes {
		if budget.Full() {
			raw, err := json.Marshal(req.sortKeyOf(disputes[i-1]))
			out.NextCursor = base64.RawURLEncoding.EncodeToString(raw)
			return out, err
		}
		contested, err := contested(r, d.Question)
		if err != nil {
			return nil, err
		}
		out.Questions = append(out.Questions, *contested)
		budget.Add(paging.JSONSize(contested))
	}
	return out, nil
}

// sortKey is where a dispute stands in an order. A cursor is the sort key of the last one on a page.
type sortKey struct {
	ByDissent          bool
	ByTruth, Doubted   bool `json:",omitempty"`
	Figure, Gap        float64
	Subject, Predicate string
}

func (req *ConflictsRequest) sortKeyOf(d *dispute) sortKey {
	if req.ByDissent {
		return sortKey{true, req.ByTruth, req.doubted[d], d.dissent, d.gap, d.Subject, d.Predicate}
	}
	return sortKey{false, req.ByTruth, req.doubted[d], d.score, 0, d.Subject, d.Predicate}
}

func (p sortKey) compare(o sortKey) int {
	if order := cmp.Or(cmp.Compare(rank(o.Doubted), rank(p.Doubted)), cmp.Compare(o.Figure, p.Figure), cmp.Compare(o.Gap, p.Gap)); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(p.Subject, o.Subject), cmp.Compare(p.Predicate, o.Predicate))
}

func (req *ConflictsRequest) parseCursor() (*sortKey, error) {
	if req.Cursor == "" {
		return nil, nil
	}
	var after sortKey
	raw, err := base64.RawURLEncoding.DecodeString(req.Cursor)
	if err != nil || json.Unmarshal(raw, &after) != nil || after.Subject == "" || after.ByDissent != req.ByDissent || after.ByTruth != req.ByTruth {
		return nil, cluster.ErrBadCursor
	}
	return &after, nil
}

// contested answers a disputed question.
func contested(r query.Reader, disputed assertion.Question) (*v1.ContestedQuestion, error) {
	a := askOfDispute(disputed)
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil {
		return nil, err
	}
	answer, err := r.AnswerFrom(a, &q, resolution)
	if err != nil {
		return nil, err
	}
	out := &v1.ContestedQuestion{
		Subject: disputed.Subject, Predicate: disputed.Predicate, Answer: answer, Leading: answer.Value, Values: answer.Values, Voices: answer.Voices,
		ConflictScore: answer.ConflictScore, Disagreement: resolution.Conflict.Disagreement, Status: answer.Status,
	}
	if leading := resolution.Winner; leading != nil {
		out.Leading = leading.Object
		out.Share = leading.Share
	}
	if out.Label, err = label.Of(r, disputed.Subject); err != nil {
		return nil, err
	}
	if out.LastDecision, err = r.LastDecisionSeen(a, &q); err != nil {
		return nil, err
	}
	found, err := r.Findings(a, &q)
	out.Findings = found.Of(out.Leading)
	return out, err
}
