package mapping

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/stemedb/stemedb/assertion"
)

func TestAPercentCellIsReadInTheUnitOfItsPredicate(t *testing.T) {
	const sheet, percentFormat = "Sheet1", 9
	book := excelize.NewFile()
	defer book.Close()
	style, err := book.NewStyle(&excelize.Style{NumFmt: percentFormat})
	for i, row := range [][]any{{"s", "v", "t"}, {"a", 0.07, 0.5}, {nil, 0.29, 0.5}, {"b", 3, 0.5}} {
		err = errors.Join(err, book.SetSheetRow(sheet, fmt.Sprint("A", i+1), &row))
	}
	var content strings.Builder
	if err := errors.Join(err, book.SetCellStyle(sheet, "B2", "C3", style), book.Write(&content)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ unit, keys, values, refused, guess string }{
		{"%", "object_type: auto", "7 3", ",29", ""},
		{"%", "", "7 3", ",29", ""},
		{"%", "columns: {v: {scale: '100'}}", "7 300", ",0.29", ""},
		{"%", "columns: {v: {scale: 1}}", "0.07 3", ",0.29", ""},
		{"%", "skip: [{column: t, if: ^1$}]", "7 3", ",29", ""},
		{"%", "normalize: ['^0.07$=8', '^0.29$=low']", "8 3", ",0.29", ""},
		{"", "object_type: auto", "0.07 3", ",0.29", "v: 7 % is read as 0.07"},
	} {
		in := inputOf(t, content.String())
		in.Lookup = &knownCluster{description: assertion.Schema{Type: assertion.TypeNumber, Unit: c.unit}}
		plan, err := in.Plan(t.Context(), mappingWith(t, c.keys), "")
		if err != nil {
			t.Fatal(err)
		}
		same(t, c.keys, plan.FirstClaims[0].Value()+" "+plan.FirstClaims[1].Value(), c.values)
		guess, _, _ := strings.Cut(strings.Join(plan.guesses(), "\n"), " (")
		same(t, c.keys, guess, c.guess)
		var refused strings.Builder
		if err := plan.RefusalWriter(&refused)(plan.FirstRefusals[0]); err != nil || !strings.HasSuffix(refused.String(), c.refused+",0.5\n") {
			t.Errorf("%+v: the refusals are %q (%v)", c, refused.String(), err)
		}
	}
}
