package console

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

const (
	tablePath = "/console/table"
	// maxColumns bounds the cells of a page.
	maxColumns = 40
	// anyOpenVerdict stands for the verdicts that wait for a person.
	anyOpenVerdict = "open"
	// anyAnswer is the operator of a filter without a value.
	anyAnswer = "any"
)

var filterOperators = []option{
	{"=", "is"}, {"!=", "is not"}, {"~", "contains"}, {"<", "<"}, {"<=", "≤"}, {">", ">"}, {">=", "≥"}, {anyAnswer, "has an answer"},
}

// tableAddress is a view of the table. Its parameters are the fields of the page's form.
type tableAddress struct {
	// Entities are names, or prefixes that end in *.
	Entities, Show     []string
	Filters            []tableFilter
	Verdict, VerdictOn string
	Sort, Lens         string
	Page               int
}

// tableFilter is a condition on a column.
type tableFilter struct{ Column, Operator, Value string }

// Words is the operator as the form shows it, "" if the form has none like it.
func (f tableFilter) Words() string {
	if i := slices.IndexFunc(filterOperators, func(o option) bool { return o.Value == f.Operator }); i >= 0 {
		return filterOperators[i].Label
	}
	return ""
}

// parseTableAddress returns as much as it could read, also with an error.
func parseTableAddress(params url.Values) (a tableAddress, err error) {
	a = tableAddress{Show: lines(params["show"]), Entities: lines(params["entity"]), Verdict: params.Get("verdict"), Sort: params.Get("sort"), Page: 1}
	if a.Verdict != "" {
		a.VerdictOn = params.Get("verdict_on")
	}
	if params.Get("lens") != defaultLens {
		a.Lens = params.Get("lens")
	}
	columns, operators, values := params["column"], params["op"], params["value"]
	if len(operators) != len(columns) || len(values) != len(columns) {
		return a, badRequest("Each filter in the address needs a column, an op and a value.")
	}
	for i, column := range columns {
		f := tableFilter{column, operators[i], strings.TrimSpace(values[i])}
		switch {
		case f.Column == "" && f.Value == "":
			continue
		case f.Column == "":
			err = badRequest("Choose a column for the filter with the value “%s”, or clear that value.", clip(40, f.Value))
		case f.Words() == "":
			err = badRequest("A filter cannot compare with “%s”.", clip(40, f.Operator))
		case f.Operator == anyAnswer:
			f.Value = ""
		case f.Value == "":
			err = badRequest("The filter on “%s” needs a value.", clip(40, f.Column))
		}
		a.Filters = append(a.Filters, f)
	}
	if params.Has("page") {
		const lastPage = 10_000_000
		n, notNumber := strconv.Atoi(params.Get("page"))
		if notNumber != nil || n < 1 || n > lastPage {
			return a, badRequest("The page must be a number from 1 to %d.", lastPage)
		}
		a.Page = n
	}
	if len(a.Show) > maxColumns {
		err = badRequest("A page has room for %d columns, and %d are chosen. The command stemectl table writes any number.", maxColumns, len(a.Show))
	}
	return a, err
}

// lines returns the distinct lines of some fields that are not blank.
func lines(fields []string) (all []string) {
	seen := map[string]bool{"": true}
	for _, field := range fields {
		for line := range strings.Lines(field) {
			if line = strings.TrimSpace(line); !seen[line] {
				seen[line], all = true, append(all, line)
			}
		}
	}
	return all
}

func (a tableAddress) String() string {
	params := url.Values{"entity": a.Entities, "show": a.Show}
	for _, f := range a.Filters {
		params.Add("column", f.Column)
		params.Add("op", f.Operator)
		params.Add("value", f.Value)
	}
	for name, value := range map[string]string{"verdict": a.Verdict, "verdict_on": a.VerdictOn, "sort": a.Sort, "lens": a.Lens} {
		if value != "" {
			params.Set(name, value)
		}
	}
	if a.Page > 1 {
		params.Set("page", strconv.Itoa(a.Page))
	}
	return strings.TrimSuffix(tablePath+"?"+params.Encode(), "?")
}

func (a tableAddress) onPage(n int) string {
	a.Page = n
	return a.String()
}

// SortedBy is the address of the first page in another order.
func (a tableAddress) SortedBy(order string) string {
	a.Sort = order
	return a.onPage(1)
}

// Without is the address of the first page without one of the filters.
func (a tableAddress) Without(filter int) string {
	a.Filters = slices.Delete(slices.Clone(a.Filters), filter, filter+1)
	return a.onPage(1)
}

// query asks for the rows of all pages.
func (a tableAddress) query() (q client.TableQuery) {
	q.Entities, q.Show, q.Sort, q.Lens, q.VerdictOn = a.Entities, a.Show, a.Sort, a.Lens, a.VerdictOn
	if len(a.Entities) == 1 && strings.HasSuffix(a.Entities[0], "*") { // as a subject, a prefix may select any number
		q.Entities, q.Subject = nil, a.Entities[0]
	}
	for _, f := range a.Filters {
		if f.Operator == anyAnswer {
			q.Where = append(q.Where, f.Column)
		} else {
			q.Where = append(q.Where, f.Column+f.Operator+" "+f.Value)
		}
	}
	switch a.Verdict {
	case "":
	case anyOpenVerdict:
		q.Verdicts = v1.WaitingVerdicts()
	default:
		q.Verdicts = []string{a.Verdict}
	}
	return q
}
