package table

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestTheItemsOfACell(t *testing.T) {
	broken := Cell{Text: `["a","b"]`, Kind: Untyped, Problem: "it is broken"}
	for _, c := range []struct {
		cell      Cell
		separator string
		want      []Cell
	}{
		{untyped(" a; b;;c "), ";", []Cell{untyped("a"), untyped(" b"), untyped(""), untyped("c")}},
		{stringCell("a;b"), ";", []Cell{untyped("a"), untyped("b")}},
		{untyped("a;b"), "", []Cell{untyped("a;b")}},
		{numberCell("1.5"), ".", []Cell{numberCell("1.5")}},
		{untyped(`["a;b","c"]`), ";", []Cell{stringCell("a;b"), stringCell("c")}},
		{untyped(`["a;b","c"]`), "", []Cell{untyped(`["a;b","c"]`)}},
		{untyped(`["a;b`), ";", []Cell{untyped(`["a`), untyped("b")}},
		{untyped(`[1,2]`), ",", []Cell{untyped("[1"), untyped("2]")}},
		{untyped(`[1, true, null]`), SplitJSON, []Cell{numberCell("1"), booleanCell("true"), untyped("")}},
		{untyped("a json b"), SplitJSON, []Cell{untyped("a json b")}},
		{untyped("[1,"), SplitJSON, []Cell{{Text: "[1,", Kind: StringCell, Problem: `"[1," is not a JSON array`}}},
		{listCell(`["x",[1]]`), "", []Cell{stringCell("x"), listCell("[1]")}},
		{listCell(`[]`), ";", nil},
		{broken, ",", []Cell{broken}},
		{broken, SplitJSON, []Cell{broken}},
	} {
		same(t, c.cell.Text+" split at "+c.separator, c.cell.Items(c.separator), c.want)
	}
}

func TestACellHasAtMostAThousandItems(t *testing.T) {
	for _, n := range []int{MaxListItems, MaxListItems + 1} {
		text := strings.Repeat("7,", n-1) + "7"
		for cell, item := range map[Cell]Cell{untyped(text): untyped("7"), listCell("[" + text + "]"): numberCell("7")} {
			want := slices.Repeat([]Cell{item}, n)
			if n > MaxListItems {
				want = []Cell{badCell("its list has more than 1000 values")}
			}
			if got := cell.Items(","); !slices.Equal(got, want) {
				t.Errorf("%d values give %d items, of which the first is %+v", n, len(got), got[0])
			}
		}
	}
}

func TestAListOfCells(t *testing.T) {
	same(t, "typed cells", ListOf([]Cell{numberCell("1.50"), booleanCell("true"), untyped("2"), numberCell("007"), stringCell(`"`)}),
		Cell{Text: `[1.50,true,"2","007","\""]`, Kind: StringCell, List: true, Problem: "it holds a list, not a single value"})
	same(t, "a bad cell", ListOf([]Cell{untyped("a"), badCell("first"), badCell("second")}), badCell("first"))
	same(t, "bad bytes", ListOf([]Cell{untyped("\xff")}), badCell("a value in its list is not UTF-8"))
}

func TestAListGivesBackItsItems(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		items := rapid.SliceOf(rapid.OneOf(
			rapid.Map(rapid.String(), stringCell),
			rapid.Map(rapid.StringMatching(`-?[1-9]\d{0,3}(\.\d{1,2})?`), numberCell),
			rapid.Map(rapid.SampledFrom([]string{"true", "false"}), booleanCell))).Draw(r, "items")
		if got := ListOf(items).Items(""); !slices.Equal(got, items) {
			r.Fatalf("got %+v", got)
		}
	})
}

func TestAnOrderedListIsOneText(t *testing.T) {
	upper := func(c Cell) Cell {
		c.Text = strings.ReplaceAll(c.Text, "x", "X")
		return c
	}
	for _, c := range []struct {
		cell      Cell
		separator string
		want      Cell
	}{
		{listCell(`[13.40,5e1,13.4]`), "", stringCell(`[13.4, 50, 13.4]`)},
		{listCell(`[12345678901234567890,1e999]`), "", stringCell(`[12345678901234567890, "1e999"]`)},
		{listCell(`["x<","7","true","",null,false]`), "", stringCell(`["X<", "7", "true", "", null, false]`)},
		{listCell(`[[1, 2],{"a": "x"}]`), "", stringCell(`[[1,2], {"a":"x"}]`)},
		{listCell(`[]`), "", Cell{}},
		{untyped("13.40; x;;007;true;TRUE;null"), ";", stringCell(`[13.40, "X", null, "007", true, "TRUE", "null"]`)},
		{untyped("x"), ";", stringCell(`["X"]`)},
		{untyped("x;y"), "", untyped("X;y")},
		{untyped(" "), ";", untyped(" ")},
		{untyped(SQLNull), ";", untyped(SQLNull)},
		{untyped("x"), SplitJSON, untyped("X")},
		{untyped(`["x"]`), SplitJSON, stringCell(`["X"]`)},
		{untyped(`[x`), SplitJSON, Cell{Text: "[x", Kind: StringCell, Problem: `"[x" is not a JSON array`}},
		{Cell{Text: "1", Problem: "it is broken"}, ";", Cell{Text: "1", Problem: "it is broken"}},
	} {
		same(t, c.cell.Text, c.cell.Ordered(c.separator, upper), c.want)
	}
}
