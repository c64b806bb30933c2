package disputes

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

const (
	// maxPreviewed bounds the disputes that one preview resolves.
	maxPreviewed = 10_000
	// maxNamedLeftOut bounds the disputes that it names for each cause.
	maxNamedLeftOut = 100
	// maxProposedEvidence bounds the claims that a proposal cites.
	maxProposedEvidence = 3
)

// DecisionPreviewRequest asks what preferring a source would decide.
type DecisionPreviewRequest struct {
	// Filter selects disputes as in a ConflictsRequest.
	Filter assertion.Filter
	Prefer assertion.Hash
	Limit  int
}

// DecisionPreview proposes to settle each waiting dispute on the value that a source gives. It stores nothing.
func (t *Tracker) DecisionPreview(r query.Reader, req DecisionPreviewRequest) (out *v1.DecisionPreviewResponse, err error) {
	waiting := ConflictsRequest{Filter: req.Filter, Verdicts: v1.WaitingVerdicts()}
	err = waiting.withSelected(r, &t.disputes, false, func(r query.Reader, disputes []*dispute) error {
		slices.SortFunc(disputes, func(a, b *dispute) int { return a.Question.Compare(b.Question) })
		out = &v1.DecisionPreviewResponse{Proposals: []v1.Proposal{}, LeftOut: []v1.LeftOut{}, Total: len(disputes), Index: r.Index()}
		// Half of what a request may have leaves room for the last proposal and the reason.
		room := assertion.MaxSettlementsBytes / 2
		resolved := 0
		for i, d := range disputes {
			if len(out.Proposals) == req.Limit || room <= 0 || resolved == maxPreviewed {
				out.Unexamined = len(disputes) - i
				break
			}
			cited, known, err := d.hasSource(r, req.Prefer)
			if err != nil {
				return err
			}
			if known && !cited {
				leaveOut(out, d.Question, v1.LeftOutSilent)
				continue
			}
			proposal, why, err := propose(r, d, req.Prefer)
			resolved++
			if err != nil {
				return err
			}
			if proposal == nil {
				leaveOut(out, d.Question, why)
				continue
			}
			out.Proposals = append(out.Proposals, *proposal)
			room = room - paging.JSONSize(proposal)
		}
		return nil
	})
	return out, err
}

func leaveOut(out *v1.DecisionPreviewResponse, q assertion.Question, why string) {
	i := slices.IndexFunc(out.LeftOut, func(l v1.LeftOut) bool { return l.Why == why })
	if i < 0 {
		i = len(out.LeftOut)
		out.LeftOut = append(out.LeftOut, v1.LeftOut{Why: why})
	}
	if left := &out.LeftOut[i]; len(left.Questions) < maxNamedLeftOut {
		left.Questions = append(left.Questions, v1.LeftOutQuestion{Subject: q.Subject, Predicate: q.Predicate})
	}
	out.LeftOut[i].Count++
}

// propose returns the decision for a source's value in a dispute, or else why there is none.
func propose(r query.Reader, d *dispute, source assertion.Hash) (_ *v1.Proposal, why string, _ error) {
	if d.verdict == lens.Challenged {
		return nil, v1.LeftOutDecided, nil
	}
	a := askOfDispute(d.Question)
	a.EverySource = true
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil || q.Truncated {
		return nil, v1.LeftOutLarge, err
	}
	j := resolution.Judgement
	p := &v1.Proposal{Over: []string{}}
	given := 0
	why = v1.LeftOutSilent
	for i, v := range slices.Concat(j.Shown, j.Rivals) {
		var evidence []assertion.Hash
		for _, c := range q.Behind(v, len(q.Stated)) {
			if c.RestsOn(source) && len(evidence) < maxProposedEvidence {
				evidence = append(evidence, c.Hash)
			}
		}
		switch {
		case evidence == nil:
			p.Over = paging.First(append(p.Over, q.Rules.Words(v)), query.MaxRivals)
		case v.Denied:
			why = v1.LeftOutDenial
		default:
			given++
			p.Decision = assertion.ConditionalSettlement{Subject: d.Subject, Predicate: d.Predicate, Value: &v.Object, Evidence: evidence}
			p.Text = q.Rules.Words(v)
			p.Changes = i > 0 || len(j.Shown) > 1
		}
	}
	switch {
	case given == 0:
		return nil, why, nil
	case given > 1 || len(j.Shown) > 1 && j.Verdict != lens.Tied:
		return nil, v1.LeftOutSeveral, nil
	}
	p.Decision.LastDecision, err = r.LastDecisionSeen(a, &q)
	return p, "", err
}
