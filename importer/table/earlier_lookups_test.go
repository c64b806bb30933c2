package table

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// against infers a column from cells that are separated by spaces. stored has the last edition's value for
// each of them. It returns the column with the lines that were looked up.
func against(t *testing.T, cells string, stored ...any) (c *Column, lines []int, _ error) {
	t.Helper()
	c = &Column{Name: "a", Type: Auto, Earlier: func(row Row) Lookup {
		return func(context.Context) ([]Value, error) {
			lines = append(lines, row.Line)
			if row.Line-2 >= len(stored) {
				return nil, nil
			}
			switch v := stored[row.Line-2].(type) {
			case string:
				return []Value{{Type: Text, Text: v}}, nil
			case float64:
				return []Value{{Type: Number, Number: v}}, nil
			case bool:
				return []Value{{Type: Boolean, Boolean: v}}, nil
			case []Value:
				return v, nil
			case error:
				return nil, v
			}
			return nil, nil
		}
	}}
	table := mustOpen(t, "a;b\n"+strings.Join(strings.Fields(cells), ";x\n")+";x\n", Options{Separator: ";"}, "a")
	err := table.InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) { to(c, row.Cell(0)) })
	return c, lines, err
}

func TestLookupsAreSpreadEvenlyOverAColumn(t *testing.T) {
	for cells, step := range map[int]int{16: 1, 17: 2, 32: 2, 33: 4, 100: 8} {
		var want []int
		for line := 2; line < cells+2; line += step {
			want = append(want, line)
		}
		_, lines, err := against(t, strings.Repeat("7 ", cells))
		same(t, fmt.Sprint(cells, " cells"), lines, want)
		same(t, "the error", message(err), "")
	}
}

func TestLookupsEndOnceTheLastEditionIsClear(t *testing.T) {
	for _, c := range []struct {
		stored  []any
		lookups int
		want    Type
	}{
		{[]any{1.0, "2", "3"}, 1, Number},
		{[]any{nil, 2.0, "3"}, 2, Number},
		{[]any{"1", "2", "3", 4.0, 5.0}, 3, Text},
		{[]any{"1", 2.0, nil, 4.0, "5"}, 4, Number},
		{[]any{"1", 2.0}, 5, Number},
		{[]any{[]Value{{Type: Text, Text: "1"}, {Type: Number, Number: 1}, {Type: Number, Number: 1}}}, 5, Text},
		{[]any{"8", "9", 6.0}, 5, Text},
		{[]any{"x", "y", "8.0"}, 5, Number},
	} {
		column, lines, err := against(t, "1 2 3 4 5", c.stored...)
		if err != nil || len(lines) != c.lookups || column.Type != c.want {
			t.Errorf("%v: the lines %v give %s and %v, want %s after %d lookups", c.stored, lines, column.Type, err, c.want, c.lookups)
		}
	}
}

func TestTypesFromTheLastEditionAreRemarkedOn(t *testing.T) {
	const recalled = "types as in the last edition (see --object-type)"
	for _, c := range []struct {
		cells  string
		stored []any
		want   []string
	}{
		{"1 2", []any{1.0}, nil},
		{"1 2", []any{"1"}, []string{recalled}},
		{"true false", []any{true}, nil},
		{"true false", []any{"true"}, []string{recalled}},
		{"1 NA", []any{1.0, "NA"}, []string{recalled, "1 cell kept as text may mean missing (NA): see --missing"}},
		{"1 NA", []any{1.0, "x"}, []string{"1 cell taken as missing (NA)"}},
	} {
		column, _, err := against(t, c.cells, c.stored...)
		same(t, fmt.Sprint(c.cells, c.stored, err), column.Remarks(), c.want)
	}
}

func TestMarksStayMissingWhileATenthOfTheCellsAreNumbers(t *testing.T) {
	for words, want := range map[int][]string{9: {SQLNull, "NA"}, 10: nil} {
		column, _, err := against(t, "1 NA"+strings.Repeat(" x", words), 1.0)
		same(t, fmt.Sprint(words, " words, ", err), column.Missing, want)
	}
}

func TestAStoredNumberShowsTheMarkWithinAFactorOfTen(t *testing.T) {
	for stored, want := range map[float64]string{1.5: ",", 1500: ".", 14.5: ",", 15.5: "", 0.16: ",", 0.14: "", 15000: ".", 15001: "", 1000: ".", 999: "", -1.5: ""} {
		column, _, err := against(t, "1,500", stored)
		if want == "" && !strings.Contains(message(err), "is ambiguous") || want != "" && (err != nil || column.DecimalMark != want) {
			t.Errorf("after %v, the mark is %q (%v), want %q", stored, column.DecimalMark, err, want)
		}
	}
}

func TestAFailedLookupIsTheLastAndFailsTheInference(t *testing.T) {
	down := errors.New("the node is down")
	for _, cells := range []string{"1 2 3", "1,250 2,250"} {
		if _, lines, err := against(t, cells, down); !errors.Is(err, down) || len(lines) != 1 {
			t.Errorf("%s: the lines %v give %v", cells, lines, err)
		}
	}
}
