package find

import (
	"cmp"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

const (
	// maxResolved bounds the questions whose claims a search keeps for their further values.
	maxResolved = 8
	// maxResolvedBytes is the size above which such a question is kept only until the next one.
	maxResolvedBytes = 2 << 20
	// besideOne bounds each list of the answer in a hit that stands for one value.
	besideOne = 2
)

// hitReader answers the hits of one page.
type hitReader struct {
	query.Reader
	resolved map[assertion.Question]*resolvedQuestion
	listed   map[listedValue]bool
	// moreValues says that a hit stands for one of several matching values, and the others have none.
	moreValues bool
}

type resolvedQuestion struct {
	query.QuestionInput
	resolution *lens.Resolution
}

type listedValue struct {
	assertion.Question
	value assertion.ObjectValue
}

// hit answers a confirmed candidate. It returns nil if the page has its value in another spelling.
func (r *hitReader) hit(c search.Candidate, confirmed *search.Hit) (*v1.SearchHit, error) {
	a := query.Ask{Aliases: true, WithSources: true, EverySource: confirmed.Alone}.About(c.Subject, c.Predicate)
	whole, err := r.resolveOnce(a, c.Question)
	if err != nil {
		return nil, err
	}
	q, resolution := whole.QuestionInput, whole.resolution
	if confirmed.Value == nil || q.Expired != nil {
		return searchHit(r.Reader, c, a, &q, resolution)
	}
	value, counts := q.Listed(resolution.Judgement, *confirmed.Value)
	if confirmed.Alone {
		key := listedValue{c.Question, value}
		if r.listed[key] {
			return nil, nil
		}
		r.listed[key], r.moreValues = true, r.moreValues || confirmed.MoreValues
	}
	alone := confirmed.Alone && counts
	if alone {
		resolution = q.About(resolution, value)
		if verdict := resolution.Judgement.Verdict; verdict != lens.Settled && verdict != lens.Challenged {
			q.Settled = nil // it concerns another value
		}
	}
	hit, err := searchHit(r.Reader, c, a, &q, resolution)
	if err != nil || !counts {
		return hit, err
	}
	hit.Alone = alone
	if alone {
		abridge(hit.Answer, q.Rules.Text(resolution.Judgement, besideOne))
	}
	hit.Value, hit.Standing = standing(hit.Answer, value)
	if hit.Value != nil {
		hit.Newest = cmp.Or(hit.Newest, hit.Value.Newest)
	}
	return hit, nil
}

// abridge keeps the other values of an answer from burying the one that matched, which is first in its list.
func abridge(a *v1.Answer, text string) {
	a.Text = text
	for _, list := range []*[]v1.AnswerValue{&a.Shown, &a.Against, &a.Compatible, &a.Previously} {
		a.Unlisted += max(len(*list)-besideOne, 0)
		*list = paging.First(*list, besideOne)
	}
}

// resolveOnce resolves a question, or recalls it if several hits are values of it.
func (r *hitReader) resolveOnce(a query.Ask, name assertion.Question) (*resolvedQuestion, error) {
	if known := r.resolved[name]; known != nil {
		return known, nil
	}
	q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil {
		return nil, err
	}
	resolved := &resolvedQuestion{q, resolution}
	if a.EverySource {
		if len(r.resolved) == maxResolved {
			clear(r.resolved)
		}
		maps.DeleteFunc(r.resolved, func(_ assertion.Question, kept *resolvedQuestion) bool { return kept.Bytes() > maxResolvedBytes })
		r.resolved[name] = resolved
	}
	return resolved, nil
}

// standing finds a value in the lists of an answer.
func standing(a *v1.Answer, value assertion.ObjectValue) (*v1.AnswerValue, string) {
	for _, list := range []struct {
		name   string
		values []v1.AnswerValue
	}{{v1.StandingShown, a.Shown}, {"against", a.Against}, {"previously", a.Previously}, {"compatible", a.Compatible}} {
		if i := slices.IndexFunc(list.values, func(v v1.AnswerValue) bool { return v.Value == value }); i >= 0 {
			return &list.values[i], list.name
		}
	}
	return nil, ""
}

func searchHit(r query.Reader, c search.Candidate, a query.Ask, q *query.QuestionInput, resolution *lens.Resolution) (*v1.SearchHit, error) {
	answer, err := r.AnswerFrom(a, q, resolution)
	if err != nil {
		return nil, err
	}
	hit := &v1.SearchHit{
		Subject: c.Subject, Predicate: c.Predicate, Score: c.Score, Answer: answer, Top: []v1.SearchValue{}, Matched: []v1.SearchMatch{},
		Status: answer.Status, ConflictScore: answer.ConflictScore, Aged: answer.Aged, Unit: answer.Unit, Settled: answer.Settled,
		Many: resolution.Explanation.Many, Values: answer.Values, Voices: answer.Voices,
	}
	if hit.RowKey, hit.Label, err = label.Among(r, q.Aliases); err != nil {
		return nil, err
	}
	for _, v := range resolution.Judgement.Shown {
		hit.Newest = max(hit.Newest, v.Newest)
	}
	if resolution.Winner == nil {
		return hit, nil
	}
	if resolution.Winner.Holds {
		hit.Leading, hit.Share = &resolution.Winner.Object, resolution.Winner.Share
	}
	found, err := r.Findings(a, q)
	for _, value := range append([]lens.Candidate{*resolution.Winner}, resolution.RunnersUp...) {
		if len(hit.Top) < topValues {
			hit.Top = append(hit.Top, v1.SearchValue{Object: value.Object, Share: value.Share, Voices: value.Voices, Holds: value.Holds})
		}
		hit.Findings = query.WithFindings(hit.Findings, found.Of(value.Object)) // any value may be quoted as the reason for the hit
	}
	return hit, err
}
