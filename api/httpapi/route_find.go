package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

func findRoute() route {
	list := termsSchema(0, v1.MaxFindConditions)
	return readRoute(parseFind, find.Find, route{
		path: "/v1/find", access: auth.Read, scope: optionalPrefix, endpoint: "find",
		subjects: namesPrefix("subject"), citesAll: ifChecked,
		id: "find", tag: tagAnswers, summary: "The subjects whose answers meet conditions",
		description: "Conditions test the value that a table's cell shows, which is the first of a tie, and not single claims. Conditions, sorting and `total` cover all subjects; " +
			"if a limit such as that on time ends the search, the response says `truncated`. Give `where`, `sort`, or both.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "where", schema: list, repeated: true, example: "nausea_rate<30",
				description: "A predicate, an operator (`:` `=` `!=` `<` `<=` `>` `>=`, or `~` for contains) and a value, as in `price<200`; " +
					"or a predicate alone, for any answer. `class=[A, B]` accepts each listed value. A leading `!` keeps the subjects that fail the rest, " +
					"as in `!price`, and needs another condition beside it. Repeat it for conditions that must all hold. " + hopsDoc},
			{in: inQuery, name: "sort", schema: nameSchema, example: "nausea_rate",
				description: "A predicate to sort by, descending with a leading `-`. Put `+` before a predicate that begins with `-`. Default: by subject."},
			{in: inQuery, name: "show", schema: list, repeated: true,
				description: "A further predicate to answer for each match. May be repeated."},
			subjectPrefixParam(), afterNameParam(), strictNamesParam(),
		}, heldSinceParam(), briefParams()),
		answers: []answerDoc{{http.StatusOK, "The matches with their answers.", v1.MediaJSON, "FindResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// hopsDoc describes the names in where, show, sort and by.
const hopsDoc = "Here and in `show` and `sort`, `advisory.severity` is the answer for `severity` of the subject that the answer for `advisory` " +
	"refers to, if `advisory` has the type entity."

// lenientDoc describes what strict=false does to those names.
const lenientDoc = "False turns the refusal of a likely typing error in a predicate into a note."

func strictNamesParam() paramDoc {
	return paramDoc{in: inQuery, name: "strict", schema: `{"type":"boolean","default":true}`, example: "true", description: lenientDoc}
}

func parseFind(c *call) find.FindRequest {
	f := parseSelection(c, v1.MaxFindConditions)
	f.Window, f.Patience = c.query.window(), c.workLimit()
	f.Since = c.query.wantsSince()
	if len(f.Where) == 0 && f.Sort == "" {
		c.query.refuse(missing("where", find.ConditionFix))
	}
	return f
}

// parseSelection reads the parameters that /v1/find and /v1/table share.
func parseSelection(c *call, mostShown int) find.FindRequest {
	q := &c.query
	filter := query.Under(c.subjectPrefix(), "")
	q.narrow(&filter)
	f := find.FindRequest{Ask: q.askOf(filter), Lens: q.lens(), Where: q.terms("where", v1.MaxFindConditions), Show: q.terms("show", mostShown)}
	f.Lenient, f.OnHop = !q.flag("strict", true), func() { c.followedReferences = true }
	for _, term := range q.terms("sort", 1) {
		f.Sort, f.Descending = v1.ParseSort(term)
		if f.Sort == "" {
			q.refuse(fault.Invalid("sort", "the predicate is missing", "write sort=price, or sort=-price for the highest first"))
		}
	}

	f.After = unicode15.NFC(q.Get("after"))
	if q.Has("after") && (f.After == "" || len(f.After) > assertion.MaxNameBytes || !utf8.ValidString(f.After) || strings.ContainsRune(f.After, 0)) {
		q.refuse(fault.Invalid("after", fmt.Sprintf("not a name of 1 to %d bytes", assertion.MaxNameBytes), "give next_after of the previous page, or leave it out for the first"))
	}
	if f.After != "" && f.Sort != "" {
		q.refuse(fault.Invalid("after", "a sorted list is not in the order of its names", "leave out sort, or page with cursor"))
	}
	return f
}

// afterNameParam continues a list of subjects that is in the order of their names.
func afterNameParam() paramDoc {
	return paramDoc{in: inQuery, name: "after", schema: nameSchema,
		description: "Only subjects behind this name, which is the `next_after` of the previous page. Unlike `cursor`, it skips and repeats nothing " +
			"if earlier subjects come or go. `total` and `cursor` then count from there. It cannot be combined with `sort`."}
}

// maxConditionBytes bounds one value of where, show or sort.
const maxConditionBytes = 2048

// termsSchema is the schema of a parameter that queryString.terms reads.
func termsSchema(least, most int) string {
	return fmt.Sprintf(`{"type":"array","items":{"type":"string","minLength":1},"minItems":%d,"maxItems":%d}`, least, most)
}

// terms reads the values of a parameter of /v1/find.
func (q *queryString) terms(name string, most int) (terms []string) {
	if len(q.Values[name]) > most {
		q.refuse(fault.Invalid(name, fmt.Sprintf("given more than %d times", most), "give fewer"))
	}
	for _, term := range q.Values[name] {
		term = strings.TrimSpace(term)
		if len(term) > maxConditionBytes {
			q.refuse(fault.Invalid(name, fmt.Sprintf("%.40q is too long: it has %d bytes, and may have %d", term, len(term), maxConditionBytes),
				"shorten it; split a long list of values over several requests"))
		}
		if term == "" || !utf8.ValidString(term) || strings.ContainsRune(term, 0) {
			q.refuse(fault.Invalid(name, fmt.Sprintf("not 1 to %d bytes of UTF-8 text", maxConditionBytes), "see /v1/directory for the predicates"))
		}
		terms = append(terms, unicode15.NFC(term))
	}
	return terms
}
