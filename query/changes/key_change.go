package changes

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

// The bounds of a preview.
const (
	maxPreviewRecords = 100
	maxPreviewAnswers = 1000
	previewPatience   = 3 * time.Second
)

// KeyChange is an administrator's succession or revocation, ready to be written.
type KeyChange struct {
	Entry assertion.Entry
	// Response is what writing it would lead to.
	Response v1.KeyChangeResponse
}

// PlanRevocation finds the point that an administrator means.
func PlanRevocation(r query.Reader, req v1.RevokeRequest) (*KeyChange, error) {
	e := &assertion.Revocation{AgentID: req.AgentID, Timestamp: r.At}
	if err := e.Validate(); err != nil {
		return nil, err
	}
	var after assertion.Position
	var err error
	switch given := len(slices.DeleteFunc([]bool{req.From != nil, req.After != "", req.Since != nil}, func(set bool) bool { return !set })); {
	case given == 0:
		return planKeyChange(r, e, req.AgentID, req.DryRun)
	case given > 1:
		err = invalidKeyChange("after", "the point is given more than once", "give only one of from, after and since")
	case req.From != nil:
		after, err = justBefore(r, req.AgentID, *req.From)
	case req.Since != nil && *req.Since > r.At:
		err = invalidKeyChange("since", "this time is in the future", "leave it out to revoke the key from now on")
	case req.Since != nil:
		after, err = r.View.PositionBefore(*req.Since)
	default:
		if after, err = v1.ParsePosition(req.After); err != nil {
			err = invalidKeyChange("after", err.Error(), "take a position from the feed")
		} else if after.Index > r.Index() {
			err = invalidKeyChange("after", fmt.Sprintf("the log ends at index %d", r.Index()), "leave it out to revoke the key from now on")
		} else {
			err = r.View.SkippedRanges().Check(after.Index)
		}
	}
	if err != nil {
		return nil, err
	}
	e.After = (*assertion.LogPoint)(&after)
	return planKeyChange(r, e, req.AgentID, req.DryRun)
}

func invalidKeyChange(field, detail, fix string) error {
	return &fault.Error{Code: assertion.CodeKeyChangeInvalid, Field: field, Detail: detail, Fix: fix}
}

// justBefore is the position before a key's signature on a record.
func justBefore(r query.Reader, key assertion.AgentID, record assertion.Hash) (assertion.Position, error) {
	at, err := r.View.SignedAt(key, record)
	switch {
	case errors.Is(err, cluster.ErrNotFound):
		return at, &fault.Error{Code: v1.CodeTargetNotFound, Field: "from", Detail: "this key has signed no record with this hash",
			Fix: "name a claim, retraction or other record that the key itself signed, or choose the point by position or time"}
	case at.Offset == 0:
		return assertion.EndOf(at.Index - 1), err
	}
	return assertion.Position{Index: at.Index, Offset: at.Offset - 1}, err
}

// PlanSuccession checks that an administrator's succession can take effect. It replaces one that an
// administrator made, but never one that the key signed: if a thief did that, the cure is a revocation.
func PlanSuccession(r query.Reader, req v1.NameSuccessorRequest) (*KeyChange, error) {
	e := &assertion.Succession{AgentID: req.AgentID, Successor: req.Successor, Timestamp: r.At}
	if err := e.Validate(); err != nil {
		return nil, err
	}
	keys := r.View.Keys()
	_, held := keys.Successions(e.AgentID)
	other, _ := keys.Successions(e.Successor)
	taken := &fault.Error{Code: v1.CodeSuccessionConflict, Field: "successor", Fix: "name a new signing key"}
	switch ban := keys.BanOf(e.Successor); {
	case held.Entry != nil && held.Entry.Successor == e.Successor:
	case held.Entry != nil && held.Entry.Signed():
		taken.Field, taken.Detail = "agent_id", fmt.Sprintf("this key has named %s as its successor", held.Entry.Successor)
		taken.Fix = fmt.Sprintf("name a successor for that key; if a thief made the succession, revoke this key from %s or earlier", held.Entry.Hash())
	case other.Entry != nil:
		taken.Detail = fmt.Sprintf("that key already succeeds %s", other.Entry.AgentID)
	case keys.Inherits(e.AgentID, e.Successor):
		taken.Detail = "that key comes before this one, so the keys would succeed each other"
	case ban != nil && ban.Entry.AgentID == e.Successor:
		taken.Detail = "that key is revoked"
	}
	if taken.Detail != "" {
		return nil, taken
	}
	if held.Entry != nil { // so that it replaces that one whatever the clocks say
		e.Timestamp = max(e.Timestamp, held.Entry.Timestamp)
	}
	return planKeyChange(r, e, req.AgentID, req.DryRun)
}

func planKeyChange(r query.Reader, e assertion.Entry, key assertion.AgentID, preview bool) (_ *KeyChange, err error) {
	before := r.View.Keys()
	after, out := before, v1.KeyChangeResponse{Changed: !before.Holds(e), Index: r.Index()}
	if out.Changed {
		after = before.With(assertion.Recorded[assertion.Entry]{Entry: e, Commit: assertion.Commit{Position: assertion.Position{Index: r.Index() + 1}, At: r.At}})
	}
	out.Key = query.SigningKey(after, key)
	if preview {
		out.Preview, err = addPreview(r, before, after)
	}
	return &KeyChange{e, out}, err
}

// addPreview compares the answers of the present state with those under another history of keys.
func addPreview(r query.Reader, before, after *assertion.KeyHistory) (_ *v1.KeyChangePreview, err error) {
	out := &v1.KeyChangePreview{Records: []v1.RekeyedRecord{}, Answers: []v1.ChangedAnswer{}}
	var listed previewRecords
	err = r.View.WalkKeyChange(before, after, func() bool { return r.Ctx.Err() != nil }, func(c *assertion.Claim) {
		for i, at := range c.SignatureCommits {
			key := c.Signatures[i].AgentID
			if void := after.Voiding(key, at.Position, c.Hash) != nil; void != (before.Voiding(key, at.Position, c.Hash) != nil) {
				listed.add(out, assertion.KindAssertion, c.Hash, at, void)
				break
			}
		}
	}, func(e assertion.Recorded[assertion.Entry]) error {
		listed.add(out, e.Entry.Kind(), e.Entry.(interface{ Hash() assertion.Hash }).Hash(), e.Commit, after.Voids(e.Entry, e.Commit.Position))
		return nil
	})
	c := effects.Changes{Wanted: compared}
	err = cmp.Or(err, c.AddKeyChange(r.Ctx, r.Whole, before, after, maxCompared))
	if err != nil {
		return nil, err
	}
	for _, record := range listed {
		out.Records = append(out.Records, record.RekeyedRecord)
	}
	t := chunk{Touched: Touched{Reader: r, Questions: map[assertion.Question]bool{}}, before: r, diff: &DiffRequest{Ask: query.Ask{Aliases: true}}}
	out.Truncated, c.Everything = c.Everything, false // the first questions will do
	unread := t.addChanges(&c)
	questions, err := t.joined()
	err = cmp.Or(err, unread)
	if err != nil {
		return nil, err
	}
	supposed := r
	supposed.View, supposed.KnownAt = r.View.WithKeyHistory(after).(query.View), new(uint64(math.MaxUint64))
	defer func() { err = errors.Join(err, supposed.View.Close()) }()
	out.Truncated = out.Truncated || t.Unread != ""
	return out, compareWith(r, supposed, questions, out)
}

// previewRecords keeps the records that come first in the log.
type previewRecords []previewRecord

type previewRecord struct {
	v1.RekeyedRecord
	at assertion.Position
}

func (l *previewRecords) add(counts *v1.KeyChangePreview, kind assertion.Kind, hash assertion.Hash, at assertion.Commit, void bool) {
	if void {
		counts.Voided++
	} else {
		counts.Reinstated++
	}
	if i, _ := slices.BinarySearchFunc(*l, at.Position, func(r previewRecord, p assertion.Position) int { return r.at.Compare(p) }); i < maxPreviewRecords {
		record := v1.RekeyedRecord{Kind: kind.String(), Hash: hash, Position: v1.FormatPosition(at.Position), CommittedAt: at.At, Void: void}
		*l = paging.First(slices.Insert(*l, i, previewRecord{record, at.Position}), maxPreviewRecords)
	}
}

func compareWith(r query.Reader, supposed query.Reader, questions []assertion.Question, out *v1.KeyChangePreview) error {
	hurried, cancel := r.Within(previewPatience)
	defer cancel()
	budget := paging.NewBudget(maxPreviewAnswers)
	for _, q := range questions {
		if budget.Full() || hurried.Ctx.Err() != nil {
			out.Truncated = true
			return r.Ctx.Err()
		}
		a := query.Ask{Aliases: true}.About(q.Subject, q.Predicate)
		_, now, err := r.Outcome(a, query.ParsedDefaultLens, 0)
		in, then, unread := supposed.Outcome(a, query.ParsedDefaultLens, 0)
		err = cmp.Or(err, unread)
		if err != nil {
			return err
		}
		if query.SameValues(&in, now, then) && now.Answer.Verdict == then.Answer.Verdict {
			out.Unchanged++
			continue
		}
		changed := v1.ChangedAnswer{Before: *now.Answer, After: *then.Answer}
		out.Answers = append(out.Answers, changed)
		budget.Add(paging.JSONSize(changed))
	}
	return nil
}
