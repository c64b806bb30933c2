package compare

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func download(text string, date int) file {
	f := rows(text, date)
	f.downloaded = true
	return f
}

func TestADownloadWithTheSizeOfAPageRemovesNoRowUnasked(t *testing.T) {
	for _, size := range []int{99, 100, 101, 1000} {
		c := newCluster(t)
		c.edition(rows(numbered(0, size, "1")+"y,1 z,1", 100))
		for _, kind := range []string{"download", "file", "allowed"} {
			f := rows("s0000, s0001,2"+numbered(2, size, "1"), 200)
			f.downloaded = kind != "file"
			f.mapping.File.AllowPartial = kind == "allowed"

			got, err := Compare(t.Context(), c.request(f, func(r *Request) { r.Consents = []Consent{AllowRemovals} }), c)
			if kind == "download" && size%100 == 0 {
				if !errors.Is(err, ErrNoEdition) || !strings.Contains(err.Error(), "allow_partial") {
					t.Errorf("a download of %d rows gives %v", size, err)
				}
			} else if err != nil || got.Report.Removed != 3 {
				t.Errorf("%s of %d rows gives %+v and %v", kind, size, got, err)
			}
		}
	}
}

func TestADownloadThatLacksNoRowIsAnEdition(t *testing.T) {
	c := newCluster(t)
	c.edition(download(numbered(0, 100, "1"), 100))
	if got := c.edition(download("s0000, s0001,2"+numbered(2, 100, "1"), 200)); got.Report.Removed != 1 || got.Report.Changed != 1 {
		t.Errorf("got %+v", got.Report)
	}
}

func TestAPageMayEndAmongTheRowsOfASubject(t *testing.T) {
	for _, kind := range []string{"many", "list", "predicates"} {
		c := newCluster(t)
		if kind == "many" {
			c.descriptions["v"] = &assertion.Schema{Name: "v", Values: assertion.ValuesMany}
		}
		page := func(last string, date int) file {
			f := download(numbered(0, 98, "a")+last, date)
			f.mapping.RowsAsList = kind == "list"
			if kind == "predicates" {
				f.mapping.ValueColumns, f.mapping.PredicateColumn, f.mapping.ObjectColumn = nil, "v", "id"
			}
			return f
		}

		c.edition(page("z,a z,b z,c", 100))
		if _, err := Compare(t.Context(), c.request(page("z,a z,b", 200)), c); !errors.Is(err, ErrNoEdition) {
			t.Errorf("%s: got %v", kind, err)
		}
	}
}
