package mapping

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

// knownCluster describes all predicates alike, and remembers orders by source.
type knownCluster struct {
	description assertion.Schema
	orders      map[string]DateOrders
	layout      basis.Layout
	subjects    []string
	lastImport  basis.ImportTimes
	requests    int
	err         error
}

func (c *knownCluster) Description(context.Context, string) (*assertion.Schema, error) {
	c.requests++
	if c.err != nil {
		return nil, c.err
	}
	return &c.description, nil
}

func (*knownCluster) UsedTime(context.Context, string, string, []uint64) (uint64, error) {
	return 0, nil
}

func (c *knownCluster) LastLayout(_ context.Context, source string) (basis.Layout, error) {
	c.requests++
	last := c.layout
	last.DateOrders = c.orders[source]
	last.LastDays = last.LastDays || last.DateOrders[basis.PeriodEnds] == basis.LastDay
	return last, nil
}

func (c *knownCluster) HasSubject(_ context.Context, _, subject string) (bool, error) {
	return slices.Contains(c.subjects, subject), nil
}

func (c *knownCluster) LastImportOf(context.Context, string, string) (basis.ImportTimes, error) {
	return c.lastImport, nil
}

func datesIn(order string) *knownCluster {
	return &knownCluster{description: assertion.Schema{Type: assertion.TypeDate, DateOrder: order}}
}

// plainImport plans a file whose lines are separated by spaces.
func plainImport(t *testing.T, keys, lines string, cluster *knownCluster) (*Plan, error) {
	t.Helper()
	in := inputOf(t, strings.ReplaceAll(lines, " ", "\n"))
	in.Lookup = cluster
	return in.Plan(t.Context(), mappingWith(t, keys), "")
}

func TestTheOrderOfDayAndMonthBelongsToTheSource(t *testing.T) {
	const open, american, german = "s,v a,02/01/2020", "s,v a,02/01/2020 b,11/21/2023", "s,v a,02/01/2020 b,21/11/2023"
	const february, january = "a v='2020-02-01'", "a v='2020-01-02'"
	const bySource = "s,v,by a,02/01/2020,survey b,11/21/2023,survey c,02/01/2020,de d,21/11/2023,de e,02/01/2020,other"
	for _, c := range []struct {
		name, keys, lines, described string
		before                       table.DateFormat
		want, remark                 string
		after                        table.DateFormat
	}{
		{"the format", "date_format: mdy", open, "dmy", "", february, "month first, as the date format says", "mdy"},
		{"the column's format", "date_format: dmy, columns: {v: {date_format: mdy}}", open, "", "", february, "", "mdy"},
		{"a proof", "", american, "dmy", "", february, `month first, as "11/21/2023" in line 3 shows`, "mdy"},
		{"a proof beside a format for timestamps", "date_format: unix", american, "dmy", "", february, "", "mdy"},
		{"earlier files", "", open, "dmy", "mdy", february, "as in the source's earlier files", "mdy"},
		{"earlier files are kept in mind", "", "s,v a,2020-02-01", "dmy", "mdy", february, "", "mdy"},
		{"a format replaces them", "date_format: dmy", german, "", "mdy", january, "", "dmy"},
		{"another column", "value_columns: [v, w]", "s,v,w a,02/01/2020,11/21/2023", "dmy", "", february, "as in the source's other columns", ""},
		{"columns that differ", "value_columns: [v, w, x]", "s,v,w,x a,02/01/2020,11/21/2023,21/11/2023", "dmy", "", january, "as the predicate is described", ""},
		{"the timestamps", "timestamp_column: t", "s,v,t a,02/01/2020,11/21/2023", "dmy", "", february, "as other dates in the file show", ""},
		{"the description", "", open, "dmy", "", january, "day first, as the predicate is described", ""},
		{"nothing", "", open, "", "", "does not fit the described type date", "may have the day or the month first", ""},
		{"a missing mark proves nothing", "missing: [31/12/9999]", american + " c,31/12/9999", "", "", february, "", "mdy"},
		{"a long table", longTable, "s,p,o a,v,02/01/2020 b,v,11/21/2023 a,w,21/11/2023", "", "", february, "", "mdy"},
		{"a list", "split: ;", "s,v a,02/01/2020;11/21/2023", "dmy", "", february + ", a v='2023-11-21'", "", "mdy"},
		{"short years", "date_format: mdy", "s,v a,2/1/20", "", "", february, "are taken for 1969 to 20", "mdy"},
		{"numbers", "timestamp: '', timestamp_column: t, date_format: excel", "s,v,t a,43862,45000 b,1950,45000", "", "", february + ", b v='1950'", "", ""},
		{"each source", "source_column: by", bySource, "dmy", "", "c v='2020-01-02', d v='2023-11-21', e v='2020-01-02'", "from survey month first", "mdy"},
		{"sources that agree", "source_column: by", "s,v,by a,02/01/2020,survey b,11/21/2023,us", "", "", february, "as other dates in the file show", ""},
		{"the description before other sources", "source_column: by", "s,v,by a,02/01/2020,survey b,11/21/2023,us", "dmy", "", january, "as the predicate is described", ""},
		{"the description before their timestamps", "source_column: by, timestamp_column: t", "s,v,by,t a,02/01/2020,survey,2020-05-05 b,2020-03-03,us,11/21/2023",
			"dmy", "", january, "as the predicate is described", ""},
		{"a slip", "date_format: mdy", american + " c,12/25/2021 d,21/11/2023", "", "", `line 5: column v: "21/11/2023" has the day first`, "", "mdy"},
		{"against earlier files", "", german, "dmy", "mdy", `error: column v: "21/11/2023" in line 3 has the day first, but the source's earlier files had the month first`, "", ""},
		{"one source against its files", "source_column: by", bySource, "", "dmy", `error: column v: source survey: "11/21/2023"`, "", ""},
		{"against the format", "date_format: mdy", german, "", "", `error: column v: "21/11/2023" in line 3 has the day first, but the date format is mdy`, "", ""},
		{"against the format, with short years", "date_format: mdy", "s,v a,21/11/23", "", "", "but the date format is mdy", "", ""},
		{"both orders", "", american + " c,21/11/2023", "dmy", "", `error: column v: "21/11/2023" in line 4 and "11/21/2023" in line 3 have`, "", ""},
	} {
		cluster := datesIn(c.described)
		if c.before != "" {
			cluster.orders = map[string]DateOrders{"survey": {"v": c.before}}
		}
		plan, err := plainImport(t, c.keys, c.lines, cluster)
		got := "error: " + message(err)
		if err == nil {
			got = strings.Join(outcomes(t, plan), ", ")
			same(t, c.name+": the order to remember", plan.DateOrders("survey")["v"], c.after)
			if report := strings.Join(plan.Understood, "\n"); !strings.Contains(report, c.remark) {
				t.Errorf("%s: the report lacks %q:\n%s", c.name, c.remark, report)
			}
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestTheOrdersOfVeryManySourcesAreNotLookedUp(t *testing.T) {
	var lines strings.Builder
	lines.WriteString("s,v,by")
	for i := range maxRememberedSources + 1 {
		fmt.Fprintf(&lines, " s%d,11/21/2023,by%[1]d", i)
	}
	cluster := datesIn("")
	plan, err := plainImport(t, "source_column: by", lines.String(), cluster)
	if err != nil || cluster.requests != 1 || plan.DateOrders("by0") != nil {
		t.Errorf("there were %d requests, and the error %v", cluster.requests, err)
	}
}

func TestAPlainImportFailsWithoutItsDescriptions(t *testing.T) {
	_, err := plainImport(t, "", "s,v a,word", &knownCluster{err: errors.New("the node is down")})
	same(t, "the error", message(err), "the node is down")
}

func TestRefusedRowsKeepTheOrderOfTheirFile(t *testing.T) {
	plan, err := plainImport(t, "", "s,v a,11/21/2023", datesIn("dmy"))
	if err != nil {
		t.Fatal(err)
	}
	same(t, "the format", plan.RefusalMapping().Columns["v"].DateFormat, table.MonthFirst)
}

func TestAnEditionRefusesWhatIsNoDate(t *testing.T) {
	b := describing("v", assertion.TypeDate)
	first := openEdition(t, mappingWith(t, ""), "s,v\na,21.11.2023\nb,NA\nc,31.02.2020\nd,1950\n", b)
	same(t, "the claims", outcomes(t, first), []string{"a v='2023-11-21'", `line 4: column v: "31.02.2020" does not fit the described type date`, "d v='1950'"})

	next := openEdition(t, mappingWith(t, ""), "s,v\n", b)
	if ok, err := next.Assume(t.Context(), first.Reading()); !ok {
		t.Fatal(err)
	}
	same(t, "the orders of a file that is not read again", next.DateOrders("survey"), DateOrders{"v": table.DayFirst})
}

func TestAnAmountInTheUnitOfItsPredicateIsANumber(t *testing.T) {
	const convert = ": convert it, or give it another predicate"
	for _, c := range []struct{ unit, keys, cells, want string }{
		{"USD", "", "$177.25|12|-$1,200.50|$1.2M|5 USD|NA", "177.25 12 -1200.5 1200000 5"},
		{"USD", "object_type: number", "$177.25|€5", `177.25 "€5" is in EUR, but the predicate's currency is USD` + convert},
		{"USD", "", "5,00 €", `"5,00 €" is in EUR, but the predicate's currency is USD` + convert},
		{"USD", "", "(5.00)|($5.00)", `"(5.00)" is not a number such as 1234.5 "($5.00)" is not a number such as 1234.5`},
		{"USD", "", "$10 to $20", "'10 to 20'"},
		{"USD", "", "about $100|~$1.2M|100 USD or so|about 100|about $10 to $20|$5", "'about 100' 'about 1200000' 'about 100' 'about 100' 'about 10 to 20' 5"},
		{"USD", "", "about $99.50|about 99.50", "'about 99.5' 'about 99.50'"},
		{"USD", "columns: {v: {scale: 1000}}", "$1.5", "1500"},
		{"USD", "missing: [$0]", "$0|$1", "1"},
		{"EUR", "object_type: auto", "1.250 €|3,50 €", "1250 3.5"},
		{"EUR", "decimal_mark: comma", "€1,250M|€1.250k", "1250000 1250000"},
		{"EUR", "", "€1,250M|3,50 €", "1250000 3.5"},
		{"USD", "", "$1.250|$1.25", "1.25 1.25"},
		{"USD", "decimal_mark: point", "$1.250", "1.25"},
		{"EUR", "", "$5", `"$5" is in $, but the predicate's currency is EUR` + convert},
	} {
		content := "s;v\n"
		for i, cell := range strings.Split(c.cells, "|") {
			content += fmt.Sprintf("s%d;%s\n", i, cell)
		}
		b := &basis.ClusterLookup{Descriptions: []*assertion.Schema{{Name: "v", Type: assertion.TypeNumber, Unit: c.unit}}}
		var got []string
		for _, outcome := range outcomes(t, openEdition(t, mappingWith(t, "separator: semicolon, "+c.keys), content, b)) {
			_, value, _ := strings.Cut(strings.Replace(outcome, "column v: ", "v=", 1), "v=")
			got = append(got, value)
		}
		same(t, c.cells, strings.Join(got, " "), c.want)
	}
	plan, err := plainImport(t, "object_type: auto", "s,v a,$177.25", &knownCluster{description: assertion.Schema{Type: assertion.TypeNumber, Unit: "USD"}})
	if err != nil {
		t.Fatal(err)
	}
	same(t, "a plain import", outcomes(t, plan), []string{"a v=177.25"})

	plan, err = plainImport(t, "object_type: text", "s,v a,€1.250 b,€3.50", &knownCluster{description: assertion.Schema{Type: assertion.TypeNumber, Unit: "EUR"}})
	if err != nil {
		t.Fatal(err)
	}
	same(t, "a plain import of texts", outcomes(t, plan), []string{"a v='€1.25'", "b v='3.50'"})

	plan, err = plainImport(t, "", "s,v a,€1.250 b,€7", &knownCluster{description: assertion.Schema{Type: assertion.TypeNumber, Unit: "EUR"}})
	if err != nil {
		t.Fatal(err)
	}
	same(t, "a doubtful sum", outcomes(t, plan),
		[]string{`line 2: column v: the point in "€1.250" may separate decimals or thousands: choose --decimal-mark point or comma`, "b v=7"})
}

func TestOnlyAColumnWithoutATypeHasItsBareNumbersRespelled(t *testing.T) {
	for described, want := range map[assertion.ValueType]string{"": "'1200'", assertion.TypeCode: "'1.200'", assertion.TypeNumber: "1200"} {
		plan, err := plainImport(t, "decimal_mark: comma", "s;v a;1.200", &knownCluster{description: assertion.Schema{Type: described}})
		if err != nil {
			t.Fatal(err)
		}
		same(t, string(described), outcomes(t, plan), []string{"a v=" + want})
	}
}
