package recall

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/chat"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// A person's later word replaces a value of the assistant. If that word is extracted from a message, the
// assistant's claim is withdrawn then. A claim that is stated directly withdraws nothing, so the rule is applied here.

// dropOverruled takes the rivals out of an answer that only the assistant has given, before a shown value was
// stated directly. It returns them.
func dropOverruled(r query.Reader, a *v1.Answer) (dropped []v1.AnswerValue, _ error) {
	if a.Verdict != v1.VerdictDisputed && a.Verdict != v1.VerdictLeading {
		return nil, nil
	}
	var kept []v1.AnswerValue
	for _, rival := range a.Against {
		overruled, err := isOverruled(r, rival, a.Shown)
		switch {
		case err != nil:
			return nil, err
		case overruled:
			dropped = append(dropped, rival)
		default:
			kept = append(kept, rival)
		}
	}
	if len(dropped) == 0 {
		return nil, nil
	}
	a.Against = kept
	if a.Newer != nil && hasValue(dropped, *a.Newer) {
		a.Newer = nil
	}
	a.Rivals = slices.DeleteFunc(slices.Clone(a.Rivals), func(v assertion.ObjectValue) bool { return hasValue(dropped, v) })
	if len(kept) == 0 && a.Unlisted == 0 {
		endDispute(a)
	}
	return dropped, nil
}

func hasValue(values []v1.AnswerValue, value assertion.ObjectValue) bool {
	return slices.ContainsFunc(values, func(v v1.AnswerValue) bool { return v.Value == value })
}

func isOverruled(r query.Reader, rival v1.AnswerValue, shown []v1.AnswerValue) (bool, error) {
	if uint64(len(rival.Sources)) < rival.Voices { // one that is not listed may be a person
		return false, nil
	}
	var last moment
	for _, source := range rival.Sources {
		claim, err := r.View.Get(source.Claim)
		if err != nil || !chat.ByAssistant(&claim.Assertion) {
			return false, err
		}
		if momentOf(claim).compare(last) > 0 {
			last = momentOf(claim)
		}
	}
	for _, v := range shown {
		if (v.Denied || rival.Denied) && v.Value != rival.Value { // a denial concerns only its own value
			continue
		}
		for _, source := range v.Sources {
			claim, err := r.View.Get(source.Claim)
			if err != nil {
				return false, err
			}
			direct := len(claim.DerivedFrom) == 0 && !chat.ByAssistant(&claim.Assertion)
			if direct && momentOf(claim).compare(last) > 0 {
				return true, nil
			}
		}
	}
	return false, nil
}

// endDispute gives an answer the verdict that it has without rivals.
func endDispute(a *v1.Answer) {
	a.Verdict, a.Status, a.Dissent, a.ConflictScore = v1.VerdictConfirmed, string(lens.Unanimous), 0, 0
	a.Reason = "It was stated after the assistant had said otherwise, and nobody else disagrees."
	a.Shown = slices.Clone(a.Shown)
	for i := range a.Shown {
		v := &a.Shown[i]
		v.Verdict, v.Dissent = v1.VerdictConfirmed, 0
		if v.Voices < 2 {
			v.Verdict, a.Verdict = v1.VerdictSingleSource, v1.VerdictSingleSource
		}
	}
}

// reviseStanding drops the overruled rivals from what has become of a claim. If that ends a dispute, the claim is
// outdated if it was one of those rivals, and otherwise current.
func reviseStanding(r query.Reader, d *v1.Drawn, wasRival func(dropped []v1.AnswerValue) bool) error {
	dropped, err := dropOverruled(r, &d.Answer)
	switch {
	case len(dropped) == 0 || d.Standing != v1.VerdictDisputed:
	case len(d.Answer.Against) > 0:
	case wasRival(dropped):
		d.Standing = v1.VerdictOutdated
	default:
		d.Standing = v1.StandingCurrent
	}
	return err
}

// reviseDrawn does so for the claims that were drawn from a passage, and takes back the passage's mark if none of
// them is disputed any more.
func reviseDrawn(r query.Reader, p *passage, answer *v1.Answer, drawn []v1.Drawn) error {
	for i := range drawn {
		if err := reviseStanding(r, &drawn[i], func([]v1.AnswerValue) bool { return p.byAssistant }); err != nil {
			return err
		}
	}
	disputed := slices.ContainsFunc(drawn, func(d v1.Drawn) bool { return d.Standing == v1.VerdictDisputed })
	if answer.Verdict == v1.VerdictDisputed && len(drawn) > 0 && !disputed {
		answer.Verdict, answer.Status, answer.Reason = v1.VerdictQuotation, v1.StatusQuoted, "This passage is a quotation."
	}
	return nil
}
