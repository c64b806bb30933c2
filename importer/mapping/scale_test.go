package mapping

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

func TestAnIntegerMustBeWholeHoweverItIsRead(t *testing.T) {
	described := &basis.ClusterLookup{Descriptions: []*assertion.Schema{{Name: "p", Type: assertion.TypeInteger}}}
	for _, c := range []struct {
		given       table.Type
		scale, cell string
		fits        bool
	}{
		{table.Auto, "", "-7.0", true}, {table.Auto, "", "7.5", false},
		{table.Number, "", "7", true}, {table.Number, "", "7.5", false}, {table.Number, "", "1e16", false},
		{table.Number, "1000", "7.5", true}, {table.Number, "0.001", "7500", false},
	} {
		column := valueColumn{Column: table.Column{Type: c.given}, scale: parseScale(c.scale)}
		if err := described.Describe(t.Context(), &column.Column, "p", false); err != nil {
			t.Fatal(err)
		}
		if got, err := column.read(table.Cell{Text: c.cell, Kind: table.Untyped}, ""); (err == nil) != c.fits {
			t.Errorf("%+v gives %+v and %v", c, got, err)
		}
	}
}
