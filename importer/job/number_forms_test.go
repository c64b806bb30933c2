package job_test

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/sheet"
	"github.com/stemedb/stemedb/lens/measure"
)

var formColumns = []string{"count", "weight", "price", "stocked"}

// form is one way to write a table and to load it.
type form struct {
	format                            string
	continental, described, markGiven bool
}

func allForms() (forms []form) {
	for _, format := range []string{"csv", "tsv", "xlsx"} {
		for bits := range 8 {
			forms = append(forms, form{format, bits&1 != 0, bits&2 != 0, bits&4 != 0})
		}
	}
	return forms
}

// randomRows have numbers in English spelling, booleans, and nil for a missing cell. Most numbers are ambiguous.
// One always shows its mark, since a TSV file or a workbook is otherwise taken to be English.
func randomRows(random *rand.Rand) (rows [][]any) {
	number := func() any {
		whole, more := 1+random.IntN(999), 1+random.IntN(999)
		shapes := []string{"%d.%03d", "%d.%03d", "%d,%03d", "%d,%03d", "%d%03d", "%d,%03d.5"}
		return fmt.Sprintf(shapes[random.IntN(len(shapes))], whole, more)
	}
	for i := range 3 {
		row := []any{number(), number(), number(), random.IntN(2) == 0}
		if i > 0 {
			row[random.IntN(len(row))] = nil
		}
		rows = append(rows, row)
	}
	rows[0][random.IntN(3)] = "2.5"
	return rows
}

func (f form) spell(random *rand.Rand, column string, value any) string {
	switch value := value.(type) {
	case bool:
		if !f.described {
			return strconv.FormatBool(value)
		}
		return map[bool][]string{true: {"TRUE", "yes", "Y", "1"}, false: {"false", "No", "n", "0"}}[value][random.IntN(4)]
	case string:
		if !f.continental {
			return map[string]string{"count": value, "weight": value + " kg", "price": "€" + value}[column]
		}
		return strings.NewReplacer(".", ",", ",", ".").Replace(value) + map[string]string{"weight": " kg", "price": " €"}[column]
	}
	return []string{"", "-", "NULL", "n/a"}[random.IntN(4)]
}

func (f form) file(s *site, random *rand.Rand, rows [][]any) string {
	lines := [][]string{append([]string{"id"}, formColumns...)}
	for i, row := range rows {
		line := []string{fmt.Sprint("item", i)}
		for j, value := range row {
			line = append(line, f.spell(random, formColumns[j], value))
		}
		lines = append(lines, line)
	}

	var file strings.Builder
	if f.format == "xlsx" {
		w, err := sheet.New(&file, sheet.Format{Name: f.format}, sheet.Texts(lines[0]...))
		s.must(err)
		for i, line := range lines[1:] {
			cells := []any{line[0], line[1], line[2], line[3], line[4]}
			if i == 1 { // a workbook also has cells with types
				cells[1] = meant(rows[i][0])
				cells[4] = rows[i][3]
			}
			s.must(w.Row(cells...))
		}
		s.must(w.Close())
		return file.String()
	}

	w := csv.NewWriter(&file)
	if f.format == "tsv" {
		w.Comma = '\t'
	} else if f.continental {
		w.Comma = ';'
	}
	s.must(w.WriteAll(lines))
	return file.String()
}

// meant returns the number that a cell of randomRows spells, and any other cell as it is.
func meant(value any) any {
	text, ok := value.(string)
	if !ok {
		return value
	}
	number, _ := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
	return number
}

func (f form) job(name string) string {
	keys, predicates := "object_type: auto,", ""
	if f.described {
		keys = ""
		predicates = "count: {type: number}, weight: {type: number, unit: kg}, price: {type: number, unit: EUR}, stocked: {type: boolean}"
	}
	if f.markGiven {
		keys += " decimal_mark: " + map[bool]string{false: "point", true: "comma"}[f.continental]
	}
	return fmt.Sprintf("name: %s\nsubject_prefix: %[1]s/\nsources: {%[1]s: {file: items.%s, mapping: {subject_column: id, value_columns: [%s], %s}}}\npredicates: {%s}",
		name, f.format, strings.Join(formColumns, ", "), keys, predicates)
}

// understood returns what answers take a cell of the table for. Without a description, amounts and marks are shown as texts.
func (f form) understood(value any) any {
	text, isText := value.(string)
	if !isText || f.described {
		return value
	}

	switch reading := measure.NewReader(nil).Read(assertion.Text(text)); {
	case reading.Text == "unknown":
		return nil
	case reading.Unit == "g":
		return reading.Low / 1000
	case reading.Unit == "EUR":
		return reading.Low
	case strings.HasPrefix(text, "€"): // answers take €1.250 for no number, and show the English text
		return meant(strings.TrimPrefix(text, "€"))
	}
	return value
}

func TestEveryFormOfATableGivesTheSameValuesOrARefusal(t *testing.T) {
	const seeds = 6
	sites := map[bool]*site{false: newSite(t), true: newSite(t)}
	inferred, refused := 0, 0
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		rows := randomRows(random)
		var want []any
		for _, row := range rows {
			for _, value := range row {
				want = append(want, meant(value))
			}
		}

		for i, f := range allForms() {
			s, name := sites[f.described], fmt.Sprintf("seed%d-form%d", seed, i)
			s.write("items."+f.format, f.file(s, random, rows))
			got, refusal := f.load(s, name)
			if refusal != "" {
				refused++
				if f.markGiven || !strings.Contains(refusal, "may separate decimals or thousands") {
					t.Errorf("seed %d, %+v, %v: %s", seed, f, rows, refusal)
				}
				continue
			}

			if f.continental && !f.markGiven {
				inferred++
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateApprox(1e-12, 0)); diff != "" {
				t.Errorf("seed %d, %+v, %v (-want +got):\n%s", seed, f, rows, diff)
			}
		}
	}

	t.Logf("%d of %d files were refused, and a decimal comma was inferred in %d", refused, seeds*len(allForms()), inferred)
	if inferred == 0 || refused == 0 {
		t.Error("the files do not cover both outcomes")
	}
}

// load returns the cells of the table, row by row, or the first reason for refusing the file or a cell.
func (f form) load(s *site, name string) (cells []any, refusal string) {
	j, err := s.tryOpen(f.job(name))
	if err != nil {
		return nil, err.Error()
	}
	report, err := s.run(j, false)
	s.must(err)
	if refusals := report.Sources[0].FirstRefusals; len(refusals) > 0 {
		return nil, refusals[0].Reason
	}

	var q client.TableQuery
	q.Subject = name + "/"
	s.done(s.admin.Table(s.Context(), q, func(*v1.TableHeader) error { return nil }, func(row *v1.TableRow) error {
		for _, column := range formColumns {
			cells = append(cells, f.understood(row.Cells[column].Value))
		}
		return nil
	}))
	return cells, ""
}

func TestACountInLooseTextFollowsTheDecimalMark(t *testing.T) {
	s := newSite(t)
	s.write("firms.csv", "id;staff\nmill;7.500 employees\n")
	s.load(`sources:
  firms: {file: firms.csv, mapping: {subject_column: id, value_columns: [staff], decimal_mark: comma}}
predicates: {staff: {loose_text: true}}
`)
	s.equal("values", s.values(), []string{"mill=" + assertion.Text("7500 employees").String()})
}
