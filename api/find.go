package api

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

func findRoute() route {
	list := fmt.Sprintf(`{"type":"array","items":{"type":"string","minLength":1},"maxItems":%d}`, v1.MaxFindConditions)
	return read(planFind, route{
		path: "/v1/find", access: auth.Read, scope: optionalPrefix, endpoint: "find",
		id: "find", tag: tagAnswers, summary: "The subjects whose answers meet conditions",
		description: "Conditions test what the lens resolves, not single claims. Up to 1,000 candidates are resolved; " +
			"if there may be more, the response says `truncated`. Give `where`, `sort`, or both.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "where", schema: list, repeated: true, example: "nausea_rate<30",
				description: "A predicate, an operator (`:` `=` `!=` `<` `<=` `>` `>=`, or `~` for contains) and a value, as in `price<200`; " +
					"or a predicate alone, for any answer. Repeat it for conditions that must all hold."},
			{in: inQuery, name: "sort", schema: nameSchema, example: "nausea_rate",
				description: "A predicate to sort by, descending with a leading `-`. Default: by subject."},
			{in: inQuery, name: "show", schema: list, repeated: true,
				description: "A further predicate to answer for each match. May be repeated."},
			subjectPrefixParam(),
		}, briefParams()),
		answers: []answerDoc{{http.StatusOK, "The matches with their answers.", v1.MediaJSON, "FindResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// findRequest is a parsed GET /v1/find. The filter of ask has the subject prefix.
type findRequest struct {
	ask         ask
	lens        lens.Lens
	where, show []string
	sort        string
	descending  bool
	window      window
}

func planFind(c *call) readPlan {
	q := &c.query
	filter := under(c.subjectPrefix(), "")
	q.narrow(&filter)
	f := findRequest{ask: q.askOf(filter), lens: q.lens("consensus"), where: q.terms("where"), show: q.terms("show"), window: q.window()}
	for _, term := range q.terms("sort") {
		if f.sort, f.descending = strings.CutPrefix(term, "-"); f.sort == "" {
			q.refuse(fault.Invalid("sort", "the predicate is missing", "write sort=price, or sort=-price for the highest first"))
		}
	}
	if len(f.where) == 0 {
		if f.sort == "" {
			q.refuse(missing("where", conditionFix))
		}
		f.where = []string{f.sort}
	}
	return func(r reader) (any, error) { return r.find(f) }
}

// terms reads the values of a parameter of /v1/find.
func (q *query) terms(name string) (terms []string) {
	if len(q.Values[name]) > v1.MaxFindConditions {
		q.refuse(fault.Invalid(name, fmt.Sprintf("given more than %d times", v1.MaxFindConditions), "give fewer"))
	}
	for _, term := range q.Values[name] {
		term = strings.TrimSpace(term)
		if term == "" || len(term) > maxConditionBytes || !utf8.ValidString(term) || strings.ContainsRune(term, 0) {
			q.refuse(fault.Invalid(name, fmt.Sprintf("not 1 to %d bytes of UTF-8 text", maxConditionBytes), "see /v1/directory for the predicates"))
		}
		terms = append(terms, norm.NFC.String(term))
	}
	return terms
}

func (r reader) find(f findRequest) (*v1.FindResponse, error) {
	var conditions []*condition
	var columns []string
	for _, text := range f.where {
		c, err := r.parseCondition(text)
		if err != nil {
			return nil, err
		}
		conditions, columns = append(conditions, c), union(columns, []string{c.predicate})
	}
	for _, predicate := range append([]string{f.sort}, f.show...) {
		if predicate != "" && !slices.Contains(columns, predicate) {
			columns = append(columns, predicate)
		}
	}
	subjects, complete, err := r.candidates(f.ask, conditions)
	if err != nil {
		return nil, err
	}
	out := &v1.FindResponse{Lens: f.lens.Name(), Candidates: len(subjects), Truncated: !complete, Index: r.index()}
	for _, c := range conditions {
		if subjects, err = r.meeting(f, c, subjects, out); err != nil {
			return nil, err
		}
	}
	if err := r.sortMatches(f, subjects); err != nil {
		return nil, err
	}
	out.Matches, err = fillWindow(&f.window, subjects, func(subject string) (v1.FindMatch, error) {
		answers, err := r.briefs(f.ask, f.lens, subject, columns)
		return v1.FindMatch{Subject: subject, Answers: answers}, err
	})
	if err != nil {
		return nil, err
	}
	out.Total, out.NextCursor = len(subjects), f.window.next(len(subjects))
	return out, r.addHints(f.ask, conditions, columns, out)
}

// meeting returns the subjects whose answer meets a condition, and notes in out those on
// which only a losing value does.
func (r reader) meeting(f findRequest, c *condition, subjects []string, out *v1.FindResponse) ([]string, error) {
	var outweighed []string
	met, err := keep(subjects, len(subjects), func(subject string) (bool, error) {
		q, err := r.resolveOne(f.ask.about(subject, c.predicate), f.lens)
		if err != nil {
			return false, err
		}
		out.Truncated = out.Truncated || q.input.Truncated
		ok := c.metBy(q.held)
		if !ok && c.metBy(q.lost) {
			outweighed = append(outweighed, subject)
		}
		return ok, nil
	})
	if len(outweighed) > 0 {
		out.Notes = append(out.Notes, outweighedNote(c, outweighed))
	}
	return met, err
}

// sortKey orders answers: by scale (numbers, dates, texts, no answer), then within it.
type sortKey struct {
	scale     int
	low, high float64
	text      string
}

func sortKeyOf(scales []*measure.Reader, held []assertion.ObjectValue) sortKey {
	if len(held) == 0 {
		return sortKey{scale: len(scales) + 1}
	}
	for i, scale := range scales {
		if reading := scale.Read(held[0]); reading.Type != "" {
			return sortKey{scale: i, low: reading.Low, high: reading.High}
		}
	}
	return sortKey{scale: len(scales), text: measure.Fold(held[0])}
}

func (r reader) sortMatches(f findRequest, subjects []string) error {
	slices.Sort(subjects)
	if f.sort == "" {
		return nil
	}
	_, description, err := r.predicateNames(f.sort)
	if err != nil {
		return err
	}
	scales, keys := scalesOf(description), make(map[string]sortKey, len(subjects))
	for _, subject := range subjects {
		q, err := r.resolveOne(f.ask.about(subject, f.sort), f.lens)
		if err != nil {
			return err
		}
		keys[subject] = sortKeyOf(scales, q.held)
	}
	slices.SortStableFunc(subjects, func(x, y string) int {
		a, b := keys[x], keys[y]
		order := cmp.Or(cmp.Compare(a.high, b.high), cmp.Compare(a.low, b.low), cmp.Compare(a.text, b.text))
		if f.descending {
			order = -order
		}
		return cmp.Or(a.scale-b.scale, order)
	})
	return nil
}
