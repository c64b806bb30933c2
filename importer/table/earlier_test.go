package table

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// edition has the values of a column by line.
type edition map[int]Value

// next reads cells as the edition after e. A refused cell has the text "!", and is not stored.
func (e edition) next(t *testing.T, cells []string, c Column) (edition, error) {
	table, err := open(t, "a;b\n"+strings.Join(cells, ";x\n")+";x\n", Options{Separator: ";"}, "a")
	if err != nil {
		t.Fatal(err)
	}
	c.Earlier = func(row Row) Lookup {
		return func(context.Context) ([]Value, error) {
			if v := e[row.Line]; v.Type != "" {
				return []Value{v}, nil
			}
			return nil, nil
		}
	}
	if err := table.InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) { to(&c, row.Cell(0)) }); err != nil {
		return nil, err
	}
	read := edition{}
	return read, table.Each(t.Context(), func(row Row) (unfit error) {
		if read[row.Line], unfit = c.Read(row.Cell(0)); unfit != nil {
			read[row.Line] = Value{Text: "!"}
		}
		return nil
	})
}

func (e edition) String() string {
	var values []any
	for _, line := range slices.Sorted(maps.Keys(e)) {
		v := e[line]
		values = append(values, map[Type]any{"": "_" + v.Text, Text: "'" + v.Text + "'", Number: v.Number, Boolean: v.Boolean}[v.Type])
	}
	return fmt.Sprint(values)
}

func TestTheLastEditionSettlesWhatAFileLeavesOpen(t *testing.T) {
	auto, number := Column{Type: Auto}, Column{Type: Number}
	const stops = "does not fit the decimal mark"
	for _, c := range []struct {
		name, editions string
		column         Column
		want           string
	}{
		{"the cell that showed the mark is gone", "2,125 1.200 3,5|2,125 1.200", auto, "[2.125 1200]"},
		{"so it is among named numbers", "2,125 3.5|2,125 4", number, "[2125 4]"},
		{"the ambiguous cells have all changed", "1,5 2,25|1,625 2,750", auto, "[1.625 2.75]"},
		{"thousands have all changed", "1.200 0,5|1.300 1", auto, "[1300 1]"},
		{"an unchanged cell outweighs a near one", "3,5 1,5|3,5 1.200", auto, "[3.5 1200]"},
		{"a whole number shows no mark", "2|1,250", auto, "is ambiguous"},
		{"a distant value shows no mark", "40,5|1,250", auto, "is ambiguous"},
		{"stored values speak for both marks", "1,2 2,125|1.200 2,125", auto, "is ambiguous"},
		{"a new cell has the other mark", "2,125 3,5|2,125 3,5 4.5", auto, `"4.5" in line 4 ` + stops},
		{"the only telling cell gets the other mark", "2,125 3,5|2,125 3.5", number, stops},
		{"most cells get the other mark", "1.5|1.5 2,5 3,5", auto, stops},
		{"changed cells have both marks", "1,5 2,5|1.6 2,6", auto, stops},
		{"a given mark overrules", "2,125|2,125 3.5", Column{Type: Number, DecimalMark: ","}, "[2.125 _!]"},
		{"a text with the other mark was there before", "1.5 2.5 1,2|1.5 2.5 1,2 3", auto, "[1.5 2.5 '1,2' 3]"},
		{"the same file again", "1.5 2.5 1,2|1.5 2.5 1,2", Column{Type: Number, Repeats: true}, "[1.5 2.5 _!]"},
		{"a version joins numbers", "3.1 3.2|3.1 3.2 3.10", auto, "[3.1 3.2 '3.10']"},
		{"a version follows a number", "3.1 3.9|3.1 3.10", auto, "[3.1 '3.10']"},
		{"versions stay texts", "3.10 4 3.1|3.10 4", auto, "['3.10' '4']"},
		{"changed versions stay texts", "3.10 3.1|3.20 3.2", auto, "['3.20' '3.2']"},
		{"prices stay numbers", "2.50 3|2.50 3 2.5", auto, "[2.5 3 2.5]"},
		{"codes join numbers", "1.50 A1|1.50 A1 B2", auto, "[1.5 'A1' 'B2']"},
		{"codes leave", "1.10 12 A1 B2 C3|1.10 12 A1", auto, "['1.10' 12 'A1']"},
		{"a number gets another spelling among codes", "2.125 1E5 007|2,125 1E5 007", auto, "'1E5' '007']"},
		{"a mark stays missing", "1 NA x|1 NA x y", auto, "[1 _ 'x' 'y']"},
		{"a mark stays a text", "1 NA DE FR|1 NA DE 2", auto, "[1 'NA' 'DE' 2]"},
		{"it does so among numbers alone", "NA DE|NA 2.50", auto, "['NA' 2.5]"},
		{"a new mark among codes", "5 a b c d e f g h i j|5 a b c d e f g h i j NA", auto, "'j' 'NA']"},
		{"an ambiguous text stays one", "1,250 7 x|1,250 7", auto, "['1,250' 7]"},
	} {
		var last edition
		var err error
		for file := range strings.SplitSeq(c.editions, "|") {
			if err != nil {
				t.Fatalf("%s: an earlier edition fails: %v", c.name, err)
			}
			last, err = last.next(t, strings.Fields(file), c.column)
		}
		if got := fmt.Sprint(last, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestOneCellOfAnEditionNeverChangesItsNeighbours(t *testing.T) {
	const anywhere, points, commas = "1 12 1E5 1.200 2,125 2.125 007 A7 1.2.3 tbd NA - true", " 3.1 3.10 2.50 2.5", " 3,5 3,50"
	rapid.Check(t, func(r *rapid.T) {
		column := Column{Type: rapid.SampledFrom([]Type{Auto, Auto, Number}).Draw(r, "type")}
		decimals := rapid.SampledFrom([]string{points, commas}).Draw(r, "decimals")
		cells := rapid.SliceOfN(rapid.SampledFrom(strings.Fields(anywhere+decimals)), 1, 7).Draw(r, "cells")
		first, err := edition{}.next(t, cells, column)
		if err != nil {
			return
		}
		repeated := column
		repeated.Repeats = true
		if again, err := first.next(t, cells, repeated); !maps.Equal(first, again) {
			r.Fatalf("the same file is read as %v and then as %v, %v", first, again, err)
		}
		changed := rapid.IntRange(0, len(cells)).Draw(r, "changed")
		cells = slices.Replace(cells, changed, min(changed+1, len(cells)), rapid.SampledFrom(strings.Fields(anywhere+points+commas)).Draw(r, "new cell"))
		second, err := first.next(t, cells, column)
		if err != nil {
			return
		}
		for line, was := range first {
			// Nothing is stored of a refused or missing cell, so only other cells can tell how it was read.
			if line != changed+2 && was.Type != "" && second[line] != was {
				r.Fatalf("%v became %v", first, second)
			}
		}
	})
}

func TestFewCellsOfALongColumnAreLookedUp(t *testing.T) {
	table, err := open(t, "a;b\n"+strings.Repeat("2,125;x\n", 1000), Options{}, "a")
	if err != nil {
		t.Fatal(err)
	}
	down := errors.New("the line is down")
	for _, fault := range []error{nil, down} {
		lookups := 0
		c := Column{Type: Number, Earlier: func(row Row) Lookup {
			return func(context.Context) ([]Value, error) {
				lookups++
				if row.Line < 900 { // new rows come first
					return nil, fault
				}
				return []Value{{Type: Number, Number: 2.125}}, nil
			}
		}}
		err := table.InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) { to(&c, row.Cell(0)) })
		if !errors.Is(err, fault) || lookups > maxSamples || fault == nil && c.DecimalMark != "," {
			t.Errorf("%d lookups give the mark %q and %v, want %v", lookups, c.DecimalMark, err, fault)
		}
	}
}

func TestADescriptionDecidesHowCellsAreRead(t *testing.T) {
	fits := func(text string) bool { return strings.ContainsAny(text[:1], "0123456789") || text == "none" }
	for _, c := range []struct {
		cells  string
		column Column
		want   string
	}{
		{"2,125 3,5 1.200 NA none pending 5kg", Column{Type: Number, Described: &Description{Fits: fits}}, "[2.125 3.5 1200 _ _ _! '5kg']"},
		{"1.25 none -", Column{Type: Number, Described: &Description{Fits: fits, Literal: true}}, "[1.25 'none' _]"},
		{"1.250", Column{Type: Number, Described: &Description{DecimalComma: true}}, "[1250]"},
		{"1.250 3.5", Column{Type: Number, Described: &Description{DecimalComma: true}}, "[1.25 3.5]"},
		{"3,5 4.5", Column{Type: Number, DecimalMark: ",", Described: &Description{Fits: fits}}, "[3.5 _!]"},
		{"2024-05-01 soon NA", Column{Type: Text, Described: &Description{Fits: fits}}, "['2024-05-01' _! _]"},
		{"7 NA", Column{Type: Text, Described: &Description{}}, "['7' 'NA']"},
	} {
		if got, err := (edition{}).next(t, strings.Fields(c.cells), c.column); got.String() != c.want {
			t.Errorf("%s: got %v and %v, want %s", c.cells, got, err, c.want)
		}
	}
}
