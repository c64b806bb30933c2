package forgetting

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// broughtBack is the reason of the records that make a claim count again.
const broughtBack = "the text that had outdated it was forgotten"

// Plan is what the node has proposed, after it has been checked.
type Plan struct {
	// Claims are those that will be retracted, in their order.
	Claims []assertion.Hash
	// Others are the claims and decisions that will still say the same.
	Others []v1.StillStated
	// Conclusions are the claims that were derived from those that go. ConclusionsTruncated says that there may be more.
	Conclusions          []v1.StillStated
	ConclusionsTruncated bool
	// Texts are the sorted ids of the texts that stay although claims from them go.
	Texts []string

	steps []step
	// planned has the claims that the steps are about.
	planned map[assertion.Hash]bool
}

// step is a checked record, without the claims that only the check needs.
type step struct {
	how         assertion.SupersessionType
	claim       assertion.Hash
	timestamp   uint64
	replacement *assertion.Assertion
}

// Prepare reads and checks the plan for a request. Unless the scope is empty, it is the prefix of all
// subjects that may be changed.
func Prepare(ctx context.Context, api *client.Client, scope string, req v1.ForgetRequest) (*Plan, error) {
	if scope != "" {
		ctx = client.InScope(ctx, scope)
	}
	req.Records = true
	check := newChecker(api, scope, req)
	plan := new(Plan)
	for more := true; more; more = req.Cursor != "" {
		page, err := api.PrepareForget(ctx, req)
		if err != nil {
			return nil, err
		}
		if err := check.page(ctx, page); err != nil {
			return nil, err
		}
		plan.add(page)
		req.Cursor = page.NextCursor
	}
	return plan, nil
}

// OfEdits checks the plan for the earlier words of edited messages, which comes with the passages of their text.
func OfEdits(ctx context.Context, api *client.Client, scope string, text *v1.TextResponse) (*Plan, error) {
	plan := new(Plan)
	if text.Replaced == nil {
		return plan, nil
	}
	if err := newChecker(api, scope, v1.ForgetRequest{Text: text.ID}).page(ctx, text.Replaced); err != nil {
		return nil, err
	}
	plan.add(text.Replaced)
	return plan, nil
}

// add takes a checked page, without the records on claims that an earlier page has named.
func (p *Plan) add(page *v1.ForgetResponse) {
	if p.planned == nil {
		p.planned = map[assertion.Hash]bool{}
	}
	for _, r := range page.Records {
		if p.planned[r.Superseded] {
			continue
		}
		p.planned[r.Superseded] = true
		p.steps = append(p.steps, step{r.Type, r.Superseded, r.Timestamp, r.Replacement})
		if r.Type == assertion.Retracts {
			p.Claims = append(p.Claims, r.Superseded)
		}
	}
	p.Others = append(p.Others, page.Others...)
	for _, conclusion := range page.Conclusions {
		if !slices.Contains(p.Conclusions, conclusion) {
			p.Conclusions = append(p.Conclusions, conclusion)
		}
	}
	p.ConclusionsTruncated = p.ConclusionsTruncated || page.ConclusionsTruncated
	p.Texts = append(p.Texts, page.Texts...)
	slices.Sort(p.Texts)
	p.Texts = slices.Compact(p.Texts)
}

// Returning are the claims that a forgotten text has outdated, and that are to count again.
func (p *Plan) Returning() (claims []assertion.Hash) {
	for _, s := range p.steps {
		if s.how != assertion.Retracts {
			claims = append(claims, s.claim)
		}
	}
	return claims
}

// Done is how far CarryOut has come.
type Done struct {
	// Retracted counts the first of Plan.Claims.
	Retracted int
	// Restored are the claims that a forgotten text had outdated, and that count again.
	Restored []assertion.Hash
}

// CarryOut signs the records and sends them in their order. The reason is that of the retractions.
// The result is valid after an error too.
func (p *Plan) CarryOut(ctx context.Context, api *client.Client, key assertion.PrivateKey, reason string) (Done, error) {
	var done Done
	for _, s := range p.steps {
		record := &assertion.Supersession{Superseded: s.claim, Type: s.how, Reason: broughtBack, Timestamp: s.timestamp}
		if s.how == assertion.Retracts {
			record.Reason = reason
		}
		if s.replacement != nil {
			record.By = new(s.replacement.ContentHash())
		}
		if err := record.Normalize(); err != nil {
			return done, err
		}
		record.Sign(key)
		if err := done.send(ctx, api, key, record, s.replacement); err != nil {
			return done, fmt.Errorf("claim %s: %w", s.claim.Short(), err)
		}
	}
	return done, nil
}

// send stores one record and notes what it has done. A claim that cannot come back does not stop the forgetting.
func (d *Done) send(ctx context.Context, api *client.Client, key assertion.PrivateKey, record *assertion.Supersession, replacement *assertion.Assertion) error {
	if replacement != nil {
		replacement.Sign(key, uint64(time.Now().Unix()))
		stored, err := api.Correct(ctx, replacement, record)
		if err == nil && stored.Status != v1.StatusQuarantined {
			d.Restored = append(d.Restored, *record.By)
		}
		return err
	}
	_, err := api.Supersede(ctx, record)
	switch {
	case record.Type == assertion.Restores && errors.Is(err, client.Code(v1.CodeNotOwner)): // an administrator has withdrawn it
	case err != nil:
		return err
	case record.Type == assertion.Restores:
		d.Restored = append(d.Restored, record.Superseded)
	default:
		d.Retracted++
	}
	return nil
}
