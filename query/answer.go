package query

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens"
)

// The bounds of an Answer.
const (
	maxShown   = 100
	maxOthers  = 10
	MaxRivals  = 3 // in the field of version 0.2
	maxSources = 5
	// MaxWords bounds the values in its text.
	MaxWords = 10
	// SampledForSources is up to how many claims are read and weighed for an answer that names its sources.
	SampledForSources = 200
	// worthARetry is up to how many claims a question may have for a list to fail while other reads hold the memory.
	worthARetry = 10_000
)

// WhyUnanswered ends a sentence that names a question as unanswered.
const WhyUnanswered = "because its claims need more memory than this node can spare for the read"

const unansweredReason = "This question is unanswered, " + WhyUnanswered + "."

// DefaultLens ranks the values if neither the request nor the predicate's description names a lens.
const DefaultLens = "skeptic"

var plainLens, _ = lens.Parse(DefaultLens)

// ParsedDefaultLens is for the reads that name no lens. It lets the standing rules of each predicate apply.
var ParsedDefaultLens lens.Lens = defaultLens{plainLens}

// AnswerRequest asks for the answer to one question.
type AnswerRequest struct {
	Ask
	Lens lens.Lens
	// Since asks since when the answer has held. Package history adds that.
	Since bool
}

// Answer returns the answer to a question, with what else its reader may want to know.
func (r Reader) Answer(req AnswerRequest) (*v1.AnswerResponse, error) {
	a := req.Ask
	a.WithSources = true
	q, resolution, err := r.resolve(a, req.Lens)
	if err != nil {
		return nil, err
	}
	answer, err := r.AnswerFrom(a, &q, resolution)
	if err != nil {
		return nil, err
	}
	if _, err := r.DrawnFrom(&q, answer); err != nil {
		return nil, err
	}
	out := &v1.AnswerResponse{Answer: *answer, Index: r.Index()}
	if out.Receipt, err = r.receipt(a, q.Lens, &q, resolution); err != nil {
		return nil, err
	}
	if out.LastDecision, err = r.LastDecisionSeen(a, &q); err != nil {
		return nil, err
	}
	if out.Narrower, out.NarrowerTruncated, err = r.narrower(req.Ask, &q); err != nil {
		return nil, err
	}
	if out.OtherSpellings, err = r.otherSpellings(req.Ask); err != nil {
		return nil, err
	}
	if answer.Verdict == v1.VerdictNone && !a.OmitPrevious {
		out.DidYouMean, err = r.Suggest(req.Ask)
	}
	return out, err
}

// ResolveOneOfMany is resolve for one of many questions in a response. A question that is too large for the node's
// memory must not fail the others, so it comes back without any claims and is marked as Unanswered. So does one of more
// than worthARetry claims that does not fit beside other reads. A caller that sets a.Scan gets the error instead.
// A question whose past has expired is marked for every caller.
func (r Reader) ResolveOneOfMany(a Ask, l lens.Lens) (QuestionInput, *lens.Resolution, error) {
	if err := r.Ctx.Err(); err != nil {
		return QuestionInput{}, nil, err
	}
	q, resolution, err := r.resolve(a, l)
	if expired := expiredRefusal(err); expired != nil {
		q = r.unanswered(a, expired)
		resolution, err = ResolveBy(q.Lens, q.Input)
		return q, resolution, err
	}
	if err == nil || a.Scan != 0 {
		return q, resolution, err
	}

	switch {
	case errors.As(err, new(heavyread.CrowdedError)):
		if err := r.Meter.Drop(); err != nil {
			return q, nil, err
		}
		a.Scan = worthARetry // only a scan can tell how many claims the filters and the aliases select
		q, resolution, err = r.resolve(a, l)
		if err != nil || !q.Truncated {
			return q, resolution, err
		}
	case !errors.As(err, new(heavyread.TooLargeError)):
		return q, resolution, err
	}

	if err := r.Meter.Drop(); err != nil { // it fails if the response itself is too large
		return q, nil, err
	}
	q = r.unanswered(a, nil)
	resolution, err = ResolveBy(q.Lens, q.Input)
	return q, resolution, err
}

// IsUnanswered reports whether an Answer stands for a question that ResolveOneOfMany could not read.
func IsUnanswered(a *v1.Answer) bool { return a.Reason == unansweredReason || a.HistoryExpired != nil }

// Lacks reports whether a question is known to have no answer.
func (q *QuestionInput) Lacks(resolution *lens.Resolution) bool {
	return resolution.Judgement.Verdict == lens.Unclaimed && !q.Unanswered
}

// AnswerOneOfMany returns the Answer to one of many questions in a response, nil if it is known to have none.
func (r Reader) AnswerOneOfMany(a Ask, l lens.Lens) (*v1.Answer, error) {
	a.WithSources = true
	q, resolution, err := r.ResolveOneOfMany(a, l)
	if err != nil || q.Lacks(resolution) {
		return nil, err
	}
	return r.AnswerFrom(a, &q, resolution)
}

// AnswersOf returns the answers of a subject, without the predicates that have none.
func (r Reader) AnswersOf(a Ask, l lens.Lens, subject string, predicates []string) ([]v1.Answer, error) {
	answers := []v1.Answer{}
	for _, predicate := range predicates {
		answer, err := r.AnswerOneOfMany(a.About(subject, predicate), l)
		if err != nil {
			return nil, err
		}
		if answer == nil {
			continue
		}
		if err := r.Meter.Keep(answerBytes(answer)); err != nil {
			return nil, err
		}
		answers = append(answers, *answer)
	}
	return answers, nil
}

// Outcome returns the Answer to a question in the form that diffs and watches have. If its past has expired,
// the Answer says so.
func (r Reader) Outcome(a Ask, l lens.Lens, more lens.Needs) (lens.Input, FullOutcome, error) {
	a.WithSources = true
	q, err := r.InputFor(a, l, more)
	if expired := expiredRefusal(err); expired != nil {
		q, err = r.unanswered(a, expired), nil
	}
	if err != nil {
		return q.Input, FullOutcome{}, err
	}
	resolution, err := ResolveBy(q.Lens, q.Input)
	if err != nil {
		return q.Input, FullOutcome{}, err
	}
	outcome, err := r.OutcomeFrom(a, &q, resolution)
	return q.Input, outcome, err
}

// OutcomeFrom is Outcome for a question that is resolved already.
func (r Reader) OutcomeFrom(a Ask, q *QuestionInput, resolution *lens.Resolution) (_ FullOutcome, err error) {
	out := &v1.Outcome{Settled: q.Settled, Winner: WinnerOf(resolution), Confidence: resolution.Confidence, ConflictScore: resolution.Conflict.Score,
		Status: string(resolution.Conflict.Status), Values: resolution.Explanation.Values, Voices: resolution.Explanation.Voices}
	out.Answer, err = r.AnswerFrom(a, q, resolution)
	return FullOutcome{out, resolution.Judgement.Shown, q.Taken(resolution.Judgement)}, err
}

// WinnerOf is the lens's winner, or nil if there is none or it is denied.
func WinnerOf(r *lens.Resolution) *assertion.ObjectValue {
	if r.Winner == nil || !r.Winner.Holds && r.Winner.Denied.Voices > 0 {
		return nil
	}
	return &r.Winner.Object
}

// AnswerFrom makes the one Answer out of a resolved question. It adds the names of the sources and
// what the content defence found, and decides nothing.
func (r Reader) AnswerFrom(a Ask, q *QuestionInput, resolution *lens.Resolution) (*v1.Answer, error) {
	j, conflict := resolution.Judgement, resolution.Conflict
	if err := r.ApplySpellings(q, j); err != nil {
		return nil, err
	}
	out := &v1.Answer{
		Subject: a.Filter.Subject, Predicate: a.Filter.Predicate, Text: q.Rules.Text(j, MaxWords), Lens: resolution.Explanation.Lens,
		Verdict: string(j.Verdict), Dissent: j.Dissent, Settled: q.Settled, Truncated: q.Truncated, HistoryExpired: q.Expired,
		Status: string(conflict.Status), ConflictScore: conflict.Score, Aged: conflict.Aged,
		Values: resolution.Explanation.Values, Voices: resolution.Explanation.Voices, Shown: []v1.AnswerValue{},
	}
	out.ValidUntil = q.EndOf(j)
	if j.Newer != nil && !j.Newer.Denied {
		out.Newer = &j.Newer.Object
	}
	if d := q.Rules.Description; d != nil {
		out.Unit = d.Unit
	}
	found, err := r.Findings(a, q)
	if err != nil {
		return nil, err
	}
	evidence, previous, err := r.evidence(a, q, j)
	if err != nil {
		return nil, err
	}
	if a.OmitPrevious {
		previous = nil
	}
	names := map[assertion.Hash]string{}
	for _, list := range []struct {
		into   *[]v1.AnswerValue
		values []lens.Value
		most   int
	}{{&out.Shown, j.Shown, maxShown}, {&out.Against, j.Rivals, maxOthers}, {&out.Compatible, j.Compatible, maxOthers}, {&out.Previously, previous, maxOthers}} {
		out.Unlisted += max(len(list.values)-list.most, 0)
		for _, v := range paging.First(list.values, list.most) {
			one := AnswerValue(&q.Rules, v)
			one.Findings = found.Of(v.Object)
			if one.Sources, err = r.SourcesOf(evidence.Behind(v, maxSources), names); err != nil {
				return nil, err
			}
			*list.into, out.Findings = append(*list.into, one), WithFindings(out.Findings, one.Findings)
		}
	}
	out.UnlistedAtLeast = q.moreEarlier && len(previous) > maxOthers
	out.Reason = j.ReasonNaming(func(v lens.Value) []string { return sourceNames(out, v) })
	if out.Reason, err = r.completeReason(out.Reason, q, j, names); err != nil {
		return nil, err
	}
	if r.MissesTruth(resolution) && out.Reason != "" {
		out.Reason += " No reliability has been learnt yet, so the truth lens answers like consensus."
	}
	fillReleasedFields(out, j)
	if assertion.IsPassage(out.Predicate) && len(out.Shown) > 0 {
		markPassage(out, v1.VerdictQuotation)
	}
	return out, r.addRule(out, q, j)
}

// sourceNames returns the names that an answer lists for a shown value or a rival, so its reason tells a
// restricted key of no other source. A source that is known only by its hash has an empty name.
func sourceNames(a *v1.Answer, of lens.Value) (names []string) {
	for _, values := range [][]v1.AnswerValue{a.Shown, a.Against} {
		at := slices.IndexFunc(values, func(v v1.AnswerValue) bool { return v.Value == of.Object && v.Denied == of.Denied })
		if at < 0 {
			continue
		}
		names = make([]string, len(values[at].Sources))
		for i, source := range values[at].Sources {
			if source.Name != source.Hash.Short() {
				names[i] = extracted.SpeakerIn(source.Speaker, source.Name)
			}
		}
	}
	return names
}

// AnswerValue is a value of an Answer without its sources and findings.
func AnswerValue(rules *lens.Rules, v lens.Value) v1.AnswerValue {
	return v1.AnswerValue{Value: v.Object, Denied: v.Denied, Text: rules.Words(v), Verdict: string(v.Verdict), Dissent: v.Dissent,
		Support: v.Support, Share: v.Share, Voices: v.Voices, Newest: v.Newest, Sources: []v1.AnswerSource{}}
}

// fillReleasedFields says the same in the fields that an Answer had in version 0.2.
func fillReleasedFields(out *v1.Answer, j *lens.Judgement) {
	var rivals []lens.Value
	out.Value = assertion.Reference(lens.UnknownValue)
	// Values that are tied with their own denials can hold together.
	alternatives := len(j.Shown) > 1 && j.Shown[0].Verdict == lens.Tied && !slices.ContainsFunc(j.Shown, func(v lens.Value) bool { return v.Denied && v.Verdict == lens.Tied })
	for i, v := range j.Shown {
		switch {
		case i == 0:
			out.Value, out.Denied, out.Share = v.Object, v.Denied, v.Share
		case v.Denied:
		case v.Verdict == lens.Tied && alternatives:
			rivals = append(rivals, v)
		case len(out.Also) < maxShown:
			out.Also = append(out.Also, v.Object)
		}
	}
	for _, v := range slices.Concat(rivals, j.Rivals) {
		if !v.Denied && v.Object != out.Value && len(out.Rivals) < MaxRivals {
			out.Rivals = append(out.Rivals, v.Object)
		}
	}
	for _, v := range slices.Concat(j.Shown, j.Rivals, j.Compatible) {
		out.Newest = max(out.Newest, v.Newest)
	}
}

// evidence returns an input that has the claims behind a judgement, and the values that held before. Sums have
// neither, so the index picks the claims that are needed. If those are too many, all claims are weighed.
func (r Reader) evidence(a Ask, q *QuestionInput, j *lens.Judgement) (*lens.Input, []lens.Value, error) {
	if q.Source != lens.FromAggregates || !a.WithSources {
		return &q.Input, j.Previous, nil
	}
	if err := r.Meter.Drop(); err != nil { // the sums are read again
		return nil, nil, err
	}

	var listed [][]assertion.ObjectValue
	for _, v := range slices.Concat(j.Shown[:min(len(j.Shown), maxShown)], j.Rivals[:min(len(j.Rivals), maxOthers)], j.Compatible[:min(len(j.Compatible), maxOthers)]) {
		listed = append(listed, q.Spellings(v))
	}
	asked := assertion.Question{Subject: q.Tally.Subject, Predicate: q.Tally.Predicate}
	how := q.Rules.Summing(asked.Predicate, q.Grouping)
	claims, ok, err := r.View.Evidence(asked.Subject, asked.Predicate, how, listed, maxSources, !a.OmitPrevious, v1.MaxScannedClaims)
	if err == nil && !ok {
		var all QuestionInput
		a.EverySource, a.WithSources, a.Scan = true, false, 0
		if err := r.loadSupport(&all, a, []assertion.Question{asked}, q.Rules, lens.NeedsTally); err != nil {
			return nil, nil, err
		}
		if !all.Truncated {
			return &all.Input, all.Previous(j), nil
		}
		claims, _, err = r.View.Evidence(asked.Subject, asked.Predicate, how, listed, maxSources, true, 0)
	}
	if err != nil {
		return nil, nil, err
	}
	in := q.WithEvidence(q.written, claims)
	return in, in.Previous(j), nil
}
