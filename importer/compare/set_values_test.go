package compare

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
)

// write stores values for the subject b, one after the other. A value with ! was set, one with * is a
// plain import's list, and - unsets.
func (c *cluster) write(values string, by assertion.AgentID) {
	for i, value := range strings.Fields(values) {
		claim := assertion.Assertion{Subject: "b", Predicate: "v", Object: assertion.Text(strings.TrimRight(value, "!*")), SourceHash: atlas,
			SourceClass: assertion.Anecdotal, Confidence: 1, Timestamp: uint64(200 + i)}

		var err error
		switch {
		case value == "-":
			claim.Object = assertion.Unknown()
			err = assertion.MarkComplete("", &claim)
		case strings.HasSuffix(value, "!"):
			err = assertion.MarkComplete("", &claim)
		case strings.HasSuffix(value, "*"):
			err = mapping.MarkCompleteCell(&claim)
		}
		if err != nil {
			c.t.Fatal(err)
		}
		c.store(claim, by)
	}
}

// all yields the claims, newest first.
func (c *cluster) all(yield func(*v1.Assertion, error) bool) {
	page, err := c.Query(context.Background(), client.Query{Source: &atlas, Limit: v1.MaxLimit})
	if err != nil {
		c.t.Fatal(err)
	}
	for _, a := range page.Assertions {
		if !yield(&a, nil) {
			return
		}
	}
}

func TestAnEditionRetractsNoValueThatWasSet(t *testing.T) {
	one := assertion.Schema{Values: assertion.ValuesOne}
	many, changes := assertion.Schema{Values: assertion.ValuesMany}, assertion.Schema{Values: assertion.ValuesOne, Changes: true}
	for name, test := range map[string]struct {
		schema          assertion.Schema
		stored, file    string
		takeOver, stops bool
	}{
		"the file lacks it":          {schema: one, stored: "x!", stops: true},
		"the file has another":       {schema: one, stored: "x!", file: "b,y", stops: true},
		"the file has it":            {schema: one, stored: "x!", file: "b,x"},
		"the file has a former one":  {schema: one, stored: "x! y!", file: "b,x", stops: true},
		"it was unset":               {schema: one, stored: "x! -"},
		"an import has replaced it":  {schema: one, stored: "x! y"},
		"an import has added to it":  {schema: many, stored: "x! y", file: "b,y", stops: true},
		"it lies below additions":    {schema: many, stored: "x! y z", stops: true},
		"it was unset and added to":  {schema: many, stored: "x! - y"},
		"a list has replaced it":     {schema: many, stored: "x! y*"},
		"it stays as history":        {schema: changes, stored: "x!", file: "b,y"},
		"its history would end":      {schema: changes, stored: "x!", stops: true},
		"an administrator overrules": {schema: one, stored: "x!", takeOver: true},
	} {
		c := newCluster(t)
		c.descriptions["v"] = &test.schema
		c.edition(rows("a,1", 100))
		c.write(test.stored, ownKey)

		r := c.request(rows("a,1 "+test.file, 300))
		r.Consents, r.TakeOver = []Consent{AllowRemovals}, test.takeOver
		_, err := Compare(t.Context(), r, c)
		stopped := errors.Is(err, ErrNoEdition) && strings.Contains(err.Error(), `for "v" of "b"`)
		if stopped != test.stops || err != nil && !stopped {
			t.Errorf("%s: got %v", name, err)
		}
		if test.file != "" || test.takeOver {
			continue
		}

		hashes, err := ToPrune(t.Context(), "atlas", c.all, c)
		if (err != nil) != test.stops || err == nil && len(hashes) != len(c.claims) {
			t.Errorf("%s: pruning gives %d of %d claims, and %v", name, len(hashes), len(c.claims), err)
		}
	}
}

func TestThePlainImportOfAListIsNoChangeForAnEdition(t *testing.T) {
	c := newCluster(t)
	c.write("x*", ownKey)

	f := rows("b,x", 300)
	f.mapping.SourceClass = "Anecdotal"
	c.edition(f)
	c.expect("b=x@200")
}

func TestATakeOverReplacesAnyKeysValuesInTheCellsOfItsFile(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1", 100))
	c.write("x!", otherKey)
	c.byHand("c", "z", otherKey)

	c.edition(rows("a,1 b,y", 300), takingOver)
	c.expect("a=1@100 b=y@300 c=z@7")
}

func TestAnEditionTakesAnUnsetCellForAnEmptyOne(t *testing.T) {
	for _, schema := range []assertion.Schema{{Values: assertion.ValuesOne}, {Values: assertion.ValuesMany}, {Values: assertion.ValuesOne, Changes: true}} {
		for _, test := range []struct{ stored, file, counts, before string }{
			{"x! -", "", "editions=1 unchanged=1", ""},
			{"x! -", "b,y", "editions=1 added=1 unchanged=1", ""},
			{"x! - z", "b,y", "editions=1 changed=1 unchanged=1", "z"},
		} {
			c := newCluster(t)
			c.descriptions["v"] = &schema
			c.edition(rows("a,1", 100))
			c.write(test.stored, ownKey)

			got := c.edition(rows("a,1 "+test.file, 300))
			expectCounts(t, got, test.counts)
			for _, change := range got.Report.Changes {
				if change.Before != test.before {
					t.Errorf("%+v: the report has %+v", test, change)
				}
			}
			for _, column := range got.Report.Columns {
				if test.before == "" && column.Changed+column.Removed > 0 {
					t.Errorf("%+v: the report has %+v", test, column)
				}
			}
			expectCounts(t, c.compare(rows("a,1 "+test.file, 300)), fmt.Sprint("unchanged=", 1+strings.Count(test.file, ",")))
		}
	}
}
