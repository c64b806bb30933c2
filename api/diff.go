package api

import (
	"errors"
	"math"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

func diffRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/diff", access: auth.Read, scope: oneSubject, handler: (*Server).diff, endpoint: "diff",
		id: "diff", tag: tagHistory, summary: "What changed between two times",
		description: "Claims that came or were hidden, superseded or retracted, and answers with another winner, status or decision, under a lens. Without an exact subject the questions come in pages of at most `limit`, each with at most 10 added and removed claims.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, example: "Semaglutide", description: "Exact, or a prefix with `*`; by default all."},
			{in: inQuery, name: "predicate", schema: nameSchema, example: "nausea_rate", description: "One predicate; by default all."},
			{in: inQuery, name: "from", schema: `{"type":"string"}`, required: true, example: "2026-01-01T00:00:00Z", description: "Unix seconds or RFC 3339."},
			{in: inQuery, name: "to", schema: `{"type":"string"}`, example: "2026-02-01T00:00:00Z", description: "Unix seconds or RFC 3339; by default now."},
			{in: inQuery, name: "axis", schema: `{"type":"string","enum":["known_at","as_of"],"default":"known_at"}`, example: "known_at",
				description: "known_at compares what was known, as_of what was claimed by then, as known now."},
			lensParamDoc(), cursorParam(),
		}, filterParams(), askParams()[:3], listParams(), consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "DiffResponse"}},
		codes:   append(readCodes(), v1.CodeUnknownLens, v1.CodeBadCursor),
	}
}

// The axes of time that a diff may be taken along.
const (
	axisKnown = "known_at"
	axisAsOf  = "as_of"
)

// maxDiffPredicates bounds the questions that a diff of one subject compares.
const maxDiffPredicates = 200

// maxDiffClaims bounds the claims that a diff of many subjects lists for each question.
const maxDiffClaims = 10

// diffRequest is a GET /v1/diff that has been understood.
type diffRequest struct {
	ask      ask
	lens     lens.Lens
	from, to uint64
	axis     string
	limit    int
	// many is a diff of a prefix or of everything, which comes in pages.
	many   bool
	cursor diffCursor
	// listed bounds the claims in a diff of one subject, which has no further pages.
	listed paging.Budget
}

func (q *query) diff(now uint64) (d diffRequest) {
	d.ask, d.lens = q.askOf(q.selection()), q.lens("consensus")
	d.many = d.ask.filter.SubjectPrefix || d.ask.filter.Subject == ""
	if q.Has("cursor") {
		var err error
		if d.cursor, err = parseDiffCursor(q.Get("cursor")); err != nil || !d.many {
			q.refuse(cluster.ErrBadCursor)
		}
	}
	d.from = q.required("from")
	d.to = max(now, d.from)
	if to := q.instant("to"); to != nil {
		d.to = *to
	}
	if d.from > d.to {
		q.refuse(fault.Invalid("from", "later than to", "exchange them"))
	}
	switch d.axis = q.Get("axis"); {
	case !q.Has("axis"):
		d.axis = axisKnown
	case d.axis != axisKnown && d.axis != axisAsOf:
		q.refuse(fault.Invalid("axis", "neither known_at nor as_of", "use known_at or as_of"))
	}
	d.limit, d.listed = q.limit(), paging.NewBudget(math.MaxInt)
	return d
}

// diff is GET /v1/diff. Along known_at it reads two states of the cluster's past,
// along as_of one state at two times. It is no plan of reading, which has one
// view only.
func (s *Server) diff(c *call) (err error) {
	demand, d := c.query.consistency(), c.query.diff(s.now())
	if c.query.err != nil {
		return c.query.err
	}
	if err := c.ready(); err != nil {
		return err
	}
	ctx := c.bounded()
	open := func(param string, at uint64) (reader, error) {
		want := demand
		if d.axis == axisKnown && c.query.Has(param) { // the present need not wait for its second to end
			want.KnownAt = &at
		}
		view, err := c.store.Read(ctx, want)
		if errors.Is(err, cluster.ErrFutureState) {
			err = fault.InField(param, err)
		}
		return reader{ctx: ctx, server: s, view: view, at: at, known: want.KnownAt, scope: c.subjectScope()}, err
	}
	after, err := open("to", d.to)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, after.view.Close()) }()
	before := after
	before.at = d.from
	if d.axis == axisKnown {
		if before, err = open("from", d.from); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, before.view.Close()) }()
	}
	out, err := d.compare(before, after)
	if err != nil {
		return err
	}
	var claims []assertion.Hash
	if s.audited(c) {
		if claims, err = after.answering(out, &c.query); err != nil {
			return err
		}
	}
	return s.answerRead(c, out, out.Index, demand.Level, claims)
}

func (d *diffRequest) compare(before, after reader) (*v1.DiffResponse, error) {
	out := &v1.DiffResponse{Subject: d.ask.filter.Subject, From: d.from, To: d.to, Axis: d.axis, Lens: d.lens.Name(),
		Questions: []v1.QuestionDiff{}, Index: after.index()}
	if d.ask.filter.SubjectPrefix {
		out.Subject += "*"
	}
	questions, err := d.questions(before, after, out)
	if err != nil {
		return nil, err
	}
	budget := paging.NewBudget(d.limit)
	for i, q := range questions {
		if d.many && budget.Full() {
			out.NextCursor = diffCursor{d.cursor.stretch, questions[i-1]}.String()
			break
		}
		question, short, err := d.question(before, after, q)
		if err != nil {
			return nil, err
		}
		budget.Add(jsonSize(question))
		out.Truncated = out.Truncated || short
		if question.Before.SameAnswer(&question.After) && len(question.Added) == 0 && len(question.Removed) == 0 {
			out.Unchanged++
			continue
		}
		out.Questions = append(out.Questions, *question)
	}
	if len(out.Questions) == 0 {
		out.DidYouMean, err = after.suggest(d.ask)
	}
	return out, err
}

// questions are those to compare; out is told if there are more.
func (d *diffRequest) questions(before, after reader, out *v1.DiffResponse) (questions []assertion.Question, err error) {
	if d.many {
		return d.touchedPage(after, out)
	}
	predicates := []string{d.ask.filter.Predicate}
	if predicates[0] == "" {
		if predicates, err = d.predicates(before, after); err != nil {
			return nil, err
		}
		if len(predicates) > maxDiffPredicates {
			predicates, out.Truncated = predicates[:maxDiffPredicates], true
		}
	}
	for _, predicate := range predicates {
		questions = append(questions, assertion.Question{Subject: d.ask.filter.Subject, Predicate: predicate})
	}
	return questions, nil
}

// predicates are those of the subject under each name that it has at one of the
// times: names may have been joined or parted between them.
func (d *diffRequest) predicates(before, after reader) (all []string, err error) {
	for _, r := range []reader{before, after} {
		names, _, err := r.entity(d.ask)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			more, err := r.view.Predicates(name, maxDiffPredicates+1)
			if err != nil {
				return nil, err
			}
			hidden, err := d.hiddenPredicates(r, name, more)
			if err != nil {
				return nil, err
			}
			all = union(union(all, more), hidden)
		}
	}
	slices.Sort(all)
	return all, nil
}

// hiddenPredicates are those of a subject that are not visible now, but have a claim for the
// reader: the last one may have been retracted since.
func (d *diffRequest) hiddenPredicates(r reader, subject string, visible []string) ([]string, error) {
	stated, err := r.view.StatedPredicates(subject, maxNames)
	if err != nil {
		return nil, err
	}
	stated = slices.DeleteFunc(stated, func(predicate string) bool { return slices.Contains(visible, predicate) })
	return keep(stated, maxDiffPredicates+1, func(predicate string) (bool, error) {
		return r.exists(d.ask.about(subject, predicate).filter)
	})
}

// question compares one question at the two times. Short says that it has more
// claims than were read.
func (d *diffRequest) question(before, after reader, q assertion.Question) (out *v1.QuestionDiff, short bool, err error) {
	had, then, err := d.side(before, q)
	if err != nil {
		return nil, false, err
	}
	has, now, err := d.side(after, q)
	if err != nil {
		return nil, false, err
	}
	short = had.Truncated || has.Truncated
	out = &v1.QuestionDiff{Subject: q.Subject, Predicate: q.Predicate, Before: *then, After: *now, Changed: !then.SameWinner(now), Truncated: short}
	var cut bool
	out.Added, cut = d.missingFrom(had.Stated, has.Stated)
	out.Truncated = out.Truncated || cut
	out.Removed, cut = d.missingFrom(has.Stated, had.Stated)
	out.Truncated = out.Truncated || cut
	return out, short, nil
}

// side reads and resolves a question at one of the times.
func (d *diffRequest) side(r reader, q assertion.Question) (lens.Input, *v1.Outcome, error) {
	a := d.ask
	a.filter.Subject, a.filter.SubjectPrefix, a.filter.Predicate = q.Subject, false, q.Predicate
	if d.axis == axisAsOf {
		a.filter.AsOf = &r.at
	}
	return r.outcome(a, d.lens, lens.NeedsClaims)
}

// missingFrom are the newest claims of list that others lack, and at least one if there
// are any; cut says that there are more.
func (d *diffRequest) missingFrom(others, list []*assertion.Claim) (missing []v1.Assertion, cut bool) {
	limit := d.limit
	if d.many {
		limit = maxDiffClaims
	}
	there := make(map[assertion.Hash]bool, len(others))
	for _, c := range others {
		there[c.Hash] = true
	}
	missing = []v1.Assertion{}
	for _, c := range slices.SortedFunc(slices.Values(list), assertion.NewestFirst) {
		if there[c.Hash] {
			continue
		}
		if len(missing) == limit || len(missing) > 0 && !d.many && d.listed.Full() {
			return missing, true
		}
		missing = append(missing, v1.FromClaim(c))
		d.listed.Add(c.Size())
	}
	return missing, false
}
