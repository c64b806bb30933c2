package table

import (
	"context"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

func TestTheDecimalMarkHoldsForEveryNumberOfAColumn(t *testing.T) {
	described := func(comma bool) Column {
		reader := measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: "kg", DecimalComma: comma})
		fits := func(text string) bool { return reader.Fits(assertion.Text(text)) }
		return Column{Type: Number, Amounts: reader, Described: &Description{Fits: fits, Literal: true, DecimalComma: comma}}
	}
	kilos, texts := described(false), Column{Type: Text, Amounts: measure.NewReader(nil)}
	withComma := texts
	withComma.DecimalMark = ","
	withPoint := texts
	withPoint.DecimalMark = "."

	for _, c := range []struct {
		rows   string
		column Column
		// stored is what the last edition has in the first row.
		stored Value
		want   string
	}{
		{"1,250;x", kilos, Value{}, "refused"},
		{"1.200;x", kilos, Value{}, "refused"},
		{"1,250 kg;x", texts, Value{}, "refused"},
		{"1,250;4,5 m|1.200;-", kilos, Value{}, "[1.25 1200]"},
		{"1,250;x|2,5 kg;x", kilos, Value{}, "[1.25 '2,5 kg']"},
		{"1,250 kg;x|2.5;x", kilos, Value{}, "['1,250 kg' 2.5]"},
		{"1,125-2,000 kg;x|< 1.200;x|1 200,500 g;x", kilos, Value{}, "['1.1250-2 kg' '< 1200' '1 200,500 g']"},
		{"1,250\tx|1.200 kg\tx", kilos, Value{}, "[1250 '1.200 kg']"},
		{"1,250 kg\t1,2|3 kg\t1,2,3", texts, Value{}, "['1,250 kg' '3 kg']"},
		{"1,250 kg\t4,5", texts, Value{}, "refused"},
		{"1.200\t4,5", kilos, Value{}, "refused"},
		{"1,250 kg;x", described(true), Value{}, "['1,250 kg']"},
		{"1.250 kg\tx|2.5 kg\tx", described(true), Value{}, "['1.25 kg' '2.5 kg']"},
		{"1.200 €;x|7.500 Sitze;x|1.200;x|Raum 1.200;x", withComma, Value{}, "['1200 €' '7500 Sitze' '1.200' 'Raum 1.200']"},

		{"$3.459\tx|$3.50\tx|$2.500\tx|$1,250\tx|3.459 kg\tx", texts, Value{}, "['$3.4590' '$3.50' '$2.5' '$1,250' '3.459 kg']"},
		{"$3.459\tx|1.200 €\tx", texts, Value{}, "['$3.459' '1.200 €']"},
		{"$3.459;x|< 1.000 EUR;x|$1.125-$1,250;x|$1.125M;x|1.200;x|Room 1.200;x", withPoint, Value{}, "['$3.4590' '< 1 EUR' '$1.1250-$1250' '$1.125M' '1.200' 'Room 1.200']"},
		{"$3.459\tx", texts, Value{Type: Text, Text: "$3.50"}, "['$3.4590']"},
		{"$3.459;x", texts, Value{Type: Text, Text: "$3.4590"}, "['$3.4590'] with a warning"},
		{"$3.459\tx", texts, Value{Type: Text, Text: "$3.459"}, "['$3.459']"},
		{"$3.459\tx", texts, Value{Type: Text, Text: "$3,400"}, "['$3.459']"},

		{"1,250;x", kilos, Value{Type: Number, Number: 1250}, "[1250] with a warning"},
		{"1,250;4,5", kilos, Value{Type: Number, Number: 1250}, "[1250] with a warning"},
		{"1,250;4,5", kilos, Value{Type: Number, Number: 1.25}, "[1.25]"},
		{"1,250\tx", kilos, Value{Type: Number, Number: 1250}, "[1250]"},
		{"1,250 kg;x", texts, Value{Type: Text, Text: "1,250 kg"}, "['1,250 kg'] with a warning"},
		{"1,250 kg;x", texts, Value{Type: Text, Text: "1,5 kg"}, "['1.25 kg'] with a warning"},
		{"1,250 kg;x|2,5 kg;x", texts, Value{Type: Text, Text: "1,250 kg"}, "['1.25 kg' '2,5 kg']"},
		{"1,250 kg\tx", texts, Value{Type: Text, Text: "1.25 kg"}, "['1.25 kg']"},
		{"1,250 kg\tx", texts, Value{Type: Text, Text: "2 kg"}, "['1,250 kg']"},
	} {
		c.column.Earlier = func(row Row) Lookup {
			return func(context.Context) ([]Value, error) {
				if row.Line > 2 || c.stored.Type == "" {
					return nil, nil
				}
				return []Value{c.stored}, nil
			}
		}
		same(t, c.rows, readAmounts(t, c.rows, &c.column), c.want)
	}
}

// readAmounts reads the first of two columns, whose rows are separated by "|".
func readAmounts(t *testing.T, rows string, c *Column) string {
	separator := string(rows[strings.IndexAny(rows, ";\t")])
	table := mustOpen(t, "a"+separator+"b\n"+strings.ReplaceAll(rows, "|", "\n"), Options{}, "a")
	err := table.InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) {
		c.ObserveAmount(row, row.Cell(0))
		to(c, row.Cell(0))
	})
	if strings.Contains(message(err), "in line 2 is ambiguous") {
		return "refused"
	}
	same(t, rows, message(err), "")

	read := edition{}
	for _, row := range mustReadRows(t, table) {
		read[row.Line], err = c.Read(c.Respell(row.Cell(0)))
		same(t, rows, message(err), "")
	}
	if c.MarkWarning() != "" {
		return read.String() + " with a warning"
	}
	return read.String()
}
