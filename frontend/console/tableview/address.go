package tableview

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// Path is that of the table's page.
	Path = "/console/table"
	// Whole is the address of all subjects. Without any parameter, the page chooses a data set.
	Whole = Path + "?all=true"
	// MaxColumns bounds the cells of a page.
	MaxColumns = 40
	// ByLabel is the API's name for the order of the rows' labels.
	ByLabel = "stemedb:label"
	// anyAnswer and noAnswer are the operators of a filter without a value.
	anyAnswer, noAnswer = "any", "missing"
	// oneOf is the operator of a filter whose value is a list with commas.
	oneOf = "in"
)

// Operator is a comparison that a filter can make.
type Operator struct{ Value, Label string }

// Operators are those that the form offers.
var Operators = []Operator{
	{"=", "is"}, {"!=", "is not"}, {oneOf, "is one of"}, {"~", "contains"}, {"<", "<"}, {"<=", "≤"}, {">", ">"}, {">=", "≥"},
	{anyAnswer, "has an answer"}, {noAnswer, "is missing"},
}

// Address is a view of the table. Its parameters are the fields of the page's form.
type Address struct {
	// Import is any import of the data set that is shown, or zero.
	Import assertion.Hash
	// Entities are names, or prefixes that end in *.
	Entities, Show []string
	// Contains are words that a row's name must have in it. Their parameter is find, because a field
	// called contains would hide that method of its form from scripts.
	Contains           string
	Filters            []Filter
	Verdict, VerdictOn string
	Sort, Lens         string
	// By is the column by whose values the rows are counted, in place of being listed.
	By   string
	Page int
	// Lenient accepts a column that looks misspelt.
	Lenient bool
	// Since shows in each cell since when it has had its value.
	Since bool
}

// Filter is a condition on a column.
type Filter struct{ Column, Operator, Value string }

// Words is the operator as the form shows it, "" if the form has none like it.
func (f Filter) Words() string {
	if i := slices.IndexFunc(Operators, func(o Operator) bool { return o.Value == f.Operator }); i >= 0 {
		return Operators[i].Label
	}
	return ""
}

// condition is the filter as the API takes it.
func (f Filter) condition() string {
	switch {
	case f.Operator == anyAnswer:
		return f.Column
	case f.Operator == noAnswer:
		return "! " + f.Column // without the gap, it might be the name of another column
	case f.Operator != oneOf:
		return f.Column + f.Operator + " " + f.Value
	case strings.HasPrefix(f.Value, "[") && strings.HasSuffix(f.Value, "]"):
		return f.Column + "= " + f.Value
	}
	return f.Column + "= [" + f.Value + "]"
}

// Parse returns as much as it could read, also with an error.
func Parse(params url.Values) (a Address, err error) {
	a = Address{Show: Lines(params["show"]), Entities: Lines(params["entity"]), Verdict: params.Get("verdict"), Sort: params.Get("sort"), Page: 1}
	a.By, a.Lenient, a.Since = params.Get("by"), params.Get("strict") == "false", params.Get("since") == "true"
	// People who know the prefix NAME* also try *WORD*.
	a.Contains = strings.Trim(params.Get("find"), "* \t")
	if len(a.Entities) == 1 && strings.HasPrefix(a.Entities[0], "*") && strings.Trim(a.Entities[0], "*") != "" {
		a.Contains, a.Entities = strings.TrimSpace(a.Contains+" "+strings.Trim(a.Entities[0], "*")), nil
	}
	if a.Verdict != "" {
		a.VerdictOn = params.Get("verdict_on")
	}
	if params.Get("lens") != assertion.DefaultLens {
		a.Lens = params.Get("lens")
	}
	if params.Has("import") {
		a.Import, err = assertion.ParseHash(params.Get("import"))
		if err != nil {
			return a, errors.New("the import in the address must be an id of 64 hexadecimal digits; choose a data set from the menu")
		}
	}
	columns, operators, values := params["column"], params["op"], params["value"]
	if len(operators) != len(columns) || len(values) != len(columns) {
		return a, errors.New("each filter in the address needs a column, an op and a value")
	}
	for i, column := range columns {
		f := Filter{column, operators[i], strings.TrimSpace(values[i])}
		switch {
		case f.Column == "" && f.Value == "":
			continue
		case f.Column == "":
			err = fmt.Errorf("choose a column for the filter with the value “%.40s”, or clear that value", f.Value)
		case f.Words() == "":
			err = fmt.Errorf("a filter cannot compare with “%.40s”", f.Operator)
		case f.Operator == anyAnswer, f.Operator == noAnswer:
			f.Value = ""
		case f.Value == "":
			err = fmt.Errorf("the filter on “%.40s” needs a value", f.Column)
		}
		a.Filters = append(a.Filters, f)
	}
	if params.Has("page") {
		const lastPage = 10_000_000
		n, notNumber := strconv.Atoi(params.Get("page"))
		if notNumber != nil || n < 1 || n > lastPage {
			return a, fmt.Errorf("the page must be a number from 1 to %d", lastPage)
		}
		a.Page = n
	}
	if len(a.Show) > MaxColumns {
		err = fmt.Errorf("a page has room for %d columns, and %d are chosen; the command stemectl table writes any number", MaxColumns, len(a.Show))
	}
	return a, err
}

// Lines returns the distinct lines of some fields that are not blank.
func Lines(fields []string) (all []string) {
	seen := map[string]bool{"": true}
	for _, field := range fields {
		for line := range strings.Lines(field) {
			line = strings.TrimSpace(line)
			if !seen[line] {
				seen[line], all = true, append(all, line)
			}
		}
	}
	return all
}

func (a Address) String() string {
	params := url.Values{"entity": a.Entities, "show": a.Show}
	for _, f := range a.Filters {
		params.Add("column", f.Column)
		params.Add("op", f.Operator)
		params.Add("value", f.Value)
	}
	for name, value := range map[string]string{"find": a.Contains, "verdict": a.Verdict, "verdict_on": a.VerdictOn, "sort": a.Sort, "lens": a.Lens, "by": a.By} {
		if value != "" {
			params.Set(name, value)
		}
	}
	if a.Lenient {
		params.Set("strict", "false")
	}
	if a.Since {
		params.Set("since", "true")
	}
	if a.Page > 1 {
		params.Set("page", strconv.Itoa(a.Page))
	}
	if !a.Import.IsZero() {
		params.Set("import", a.Import.String())
	}
	if query := params.Encode(); query != "" {
		return Path + "?" + query
	}
	return Whole
}

// Prefix is the pattern NAME* if the view selects its subjects by one such pattern, and otherwise empty.
func (a Address) Prefix() string {
	if len(a.Entities) == 1 && strings.HasSuffix(a.Entities[0], "*") {
		return a.Entities[0]
	}
	return ""
}

// Unfiltered is the address of the view's data set as a whole.
func (a Address) Unfiltered() string {
	if a.Import.IsZero() && a.Prefix() != "" {
		return Address{Entities: a.Entities}.String()
	}
	return Address{Import: a.Import}.String()
}

// OnPage is the address of a page of the view, counted from 1.
func (a Address) OnPage(n int) string {
	a.Page = n
	return a.String()
}

// SortedBy is the address of the first page in another order.
func (a Address) SortedBy(order string) string {
	a.Sort = order
	return a.OnPage(1)
}

// Without is the address of the first page without one of the filters.
func (a Address) Without(filter int) string {
	a.Filters = slices.Delete(slices.Clone(a.Filters), filter, filter+1)
	return a.OnPage(1)
}

// Query asks for the rows of all pages. The caller adds the imports of the data set.
func (a Address) Query() (q client.TableQuery) {
	q.Entities, q.Show, q.Sort, q.Lens, q.VerdictOn = a.Entities, a.Show, a.Sort, a.Lens, a.VerdictOn
	q.Contains, q.Lenient, q.Since = a.Contains, a.Lenient, a.Since
	if a.Prefix() != "" { // as a subject, a prefix may select any number
		q.Entities, q.Subject = nil, a.Entities[0]
	}
	for _, f := range a.Filters {
		q.Where = append(q.Where, f.condition())
	}
	if a.Verdict != "" {
		q.Verdicts = []string{a.Verdict}
	}
	return q
}
