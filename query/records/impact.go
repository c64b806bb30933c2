package records

import (
	"cmp"
	"context"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// maxImpactClaims bounds the claims of a source that its impact is counted
// over. If it has more, those that were retracted or replaced are left out.
const maxImpactClaims = 10_000

// ImpactRequest asks what rests on a source.
type ImpactRequest struct {
	Source assertion.Hash
	Lens   lens.Lens
	// Offset and Limit select a page of the questions.
	Offset, Limit int
	// TimeLimit is how long questions are compared; 0 is no limit.
	TimeLimit time.Duration
	// MaxClaims, unless it is 0, takes the place of maxImpactClaims.
	MaxClaims int
}

// Impact counts what rests on a source and resolves each question that it
// speaks to with the source and without it.
func Impact(r query.Reader, req ImpactRequest) (*v1.ImpactResponse, error) {
	hurried, cancel := r.Within(req.TimeLimit)
	defer cancel()

	h := req.Source
	source, err := r.SourceInfo(h)
	if err != nil {
		return nil, err
	}
	source.Content = ""
	out := &v1.ImpactResponse{Source: *source, Questions: []v1.QuestionImpact{}, Index: r.Index()}
	most := cmp.Or(req.MaxClaims, maxImpactClaims)
	claims, truncated, err := r.ClaimsInScope(query.OnSource(h), most)
	out.Truncated = truncated
	if truncated && err == nil { // claims that were retracted or replaced must not take the room of those that count
		current := query.OnSource(h)
		current.Superseded = false
		claims, out.Truncated, err = r.ClaimsInScope(current, most)
	}
	if err != nil {
		return nil, err
	}
	out.Claims = len(claims)
	agents := map[assertion.AgentID]bool{}
	var premises []assertion.Hash
	scopes := query.Scopes{}
	for _, claim := range claims {
		scopes.Add(claim)
		for _, s := range claim.Signatures {
			if !s.AgentID.Ownerless() {
				agents[claim.Keys.Voice(s.AgentID)] = true
			}
		}
		derived, err := r.View.Derived(claim.Hash, v1.MaxLimit+1)
		if err != nil {
			return nil, err
		}
		out.Truncated = out.Truncated || len(derived) > v1.MaxLimit
		if len(derived) > 0 {
			premises = append(premises, claim.Hash)
		}
		for _, d := range derived {
			if !d.RestsOn(h) && r.Sees(d.Subject) {
				out.Derived++
			}
		}
	}

	if err := req.compare(hurried.Ctx, r, claims, out); err != nil {
		return nil, err
	}

	out.Agents, out.Scopes = len(agents), len(scopes)
	out.Conclusions, out.ConclusionsTruncated, err = Conclusions(r, premises, query.Forever)
	out.ConclusionsTruncated = out.ConclusionsTruncated || truncated
	return out, err
}

// compare resolves the questions of some claims until the time is up, counts them, and lists one page.
func (req ImpactRequest) compare(hurried context.Context, r query.Reader, claims []*assertion.Claim, out *v1.ImpactResponse) error {
	var changed, same []v1.QuestionImpact
	kept := req.Offset + req.Limit
	asked := map[assertion.Question]bool{}
	for _, claim := range claims {
		question := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		if asked[question] || !claim.Visible() || assertion.IsPassage(claim.Predicate) {
			continue
		}
		if hurried.Err() != nil {
			out.Truncated = true
			break
		}

		_, names, err := r.EveryName(question)
		if err := cmp.Or(err, r.Step()); err != nil {
			return err
		}
		for _, name := range names { // under another name it is the same question
			asked[assertion.Question{Subject: name.Subject, Predicate: name.Predicate}] = true
		}

		a := query.Ask{Filter: assertion.Filter{Subject: question.Subject, Predicate: question.Predicate, Retracted: true}, Aliases: true}
		impact, err := questionImpact(r, a, req.Source, req.Lens)
		if err != nil {
			return err
		}

		out.Compared++
		if impact.Changes {
			out.Changed++
			changed = paging.First(append(changed, *impact), kept)
		} else {
			same = paging.First(append(same, *impact), kept)
		}
	}

	page := paging.Window{Offset: req.Offset, Limit: req.Limit}
	out.Questions, out.NextCursor = paging.InWindow(page, append(changed, same...)), page.Next(out.Compared)
	out.MoreQuestions = out.NextCursor != ""
	return nil
}

// questionImpact reads the claims on a question under its names once and
// resolves them with those on the source and without.
func questionImpact(r query.Reader, a query.Ask, h assertion.Hash, l lens.Lens) (*v1.QuestionImpact, error) {
	in, err := r.InputFor(a, l, lens.NeedsClaims)
	if err != nil {
		return nil, err
	}
	outcome := func(drops func(*assertion.Claim) bool) (*lens.Resolution, error) {
		kept, _ := in.Without(drops)
		return query.ResolveBy(in.Lens, kept)
	}
	with, err := outcome(func(c *assertion.Claim) bool { return c.SourceRetracted && !c.RestsOn(h) })
	if err != nil {
		return nil, err
	}
	without, err := outcome(func(c *assertion.Claim) bool { return c.SourceRetracted || c.RestsOn(h) })
	if err != nil {
		return nil, err
	}
	return &v1.QuestionImpact{Subject: a.Filter.Subject, Predicate: a.Filter.Predicate,
		With: query.WinnerOf(with), WithText: in.Rules.Text(with.Judgement, query.MaxWords),
		Without: query.WinnerOf(without), WithoutText: in.Rules.Text(without.Judgement, query.MaxWords),
		Changes: !in.SameValues(with.Judgement.Shown, without.Judgement.Shown)}, nil
}
