package query

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// How many values a short answer lists besides the winner.
const (
	maxAlso   = 100
	maxRivals = 3
)

// scannedForBrief bounds the claims read for one of many questions in a response.
const scannedForBrief = 10_000

// resolved is a question with a lens's answer to it.
type resolved struct {
	input      lens.Input
	resolution *lens.Resolution
	settled    *v1.Settled
	// held are the values that answer the question, the winner first; lost are the others.
	held, lost []assertion.ObjectValue
}

// resolveOne resolves one of many questions in a response.
func (r Reader) resolveOne(a Ask, l lens.Lens) (*resolved, error) {
	if err := r.ctx.Err(); err != nil {
		return nil, err
	}
	a.scan = cmp.Or(a.scan, scannedForBrief)
	in, resolution, err := r.resolve(a, l)
	if err != nil {
		return nil, err
	}
	out := &resolved{input: in, resolution: resolution}
	if resolution.Winner == nil {
		return out, nil
	}
	for _, c := range append([]lens.Candidate{*resolution.Winner}, resolution.RunnersUp...) {
		if c.Holds {
			out.held = append(out.held, c.Object)
		} else {
			out.lost = append(out.lost, c.Object)
		}
	}
	// A decision overrides the lens, unless the reader asks what some of the claims say.
	if out.settled, err = r.decision(a, in); out.settled != nil && a.heedsDecisions() {
		if !resolution.Explanation.Many {
			out.held, out.lost = nil, append(out.lost, out.held...)
		}
		out.held = slices.Insert(out.held, 0, out.settled.Value)
	}
	return out, err
}

// brief returns the short answer to a question, nil if no claim answers it.
func (r Reader) brief(a Ask, l lens.Lens) (*v1.Answer, error) {
	q, err := r.resolveOne(a, l)
	if err != nil || q.resolution.Winner == nil {
		return nil, err
	}
	winner, conflict := q.resolution.Winner, q.resolution.Conflict
	out := &v1.Answer{
		Predicate: a.Filter.Predicate, Value: winner.Object, Denied: !winner.Holds && winner.Denied.Voices > 0,
		Status: string(conflict.Status), ConflictScore: conflict.Score, Aged: conflict.Aged, Share: winner.Share,
		Values: q.resolution.Explanation.Values, Voices: q.resolution.Explanation.Voices,
		Newest: winner.Newest, Settled: q.settled, Truncated: q.input.Truncated,
	}
	if description := q.input.Rules.Description; description != nil {
		out.Unit = description.Unit
	}
	for _, c := range q.resolution.RunnersUp {
		out.Newest = max(out.Newest, c.Newest)
		switch {
		case c.Holds && len(out.Also) < maxAlso:
			out.Also = append(out.Also, c.Object)
		case !c.Holds && len(out.Rivals) < maxRivals:
			out.Rivals = append(out.Rivals, c.Object)
		}
	}
	found, err := r.findings(a, q.input)
	if err != nil {
		return nil, err
	}
	for _, value := range slices.Concat([]assertion.ObjectValue{out.Value}, out.Also, out.Rivals) {
		for _, finding := range found.of(value) {
			if !slices.Contains(out.Findings, finding) {
				out.Findings = append(out.Findings, finding)
			}
		}
	}
	return out, nil
}

// briefs returns the short answers of a subject, without the predicates that have none.
func (r Reader) briefs(a Ask, l lens.Lens, subject string, predicates []string) ([]v1.Answer, error) {
	answers := []v1.Answer{}
	for _, predicate := range predicates {
		answer, err := r.brief(a.about(subject, predicate), l)
		if err != nil {
			return nil, err
		}
		if answer != nil {
			answers = append(answers, *answer)
		}
	}
	return answers, nil
}
