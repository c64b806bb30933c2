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

func TestOnlyADownloadWithTheSizeOfAPageKeepsRows(t *testing.T) {
	for _, size := range []int{99, 100, 101, 999, 1000, 1001} {
		c := newCluster(t)
		c.edition(rows(numbered(0, size, "1")+"y,1 z,1", 100))
		for _, kind := range []string{"download", "file", "allowed"} {
			f := rows("s0000, s0001,2"+numbered(2, size, "1"), 200)
			f.downloaded = kind != "file"
			f.mapping.File.AllowPartial = kind == "allowed"
			kept := 0
			if kind == "download" && size%100 == 0 {
				kept = 2
			}
			got := c.compare(f)
			if got.Report.KeptRows != kept || got.Report.Removed != 3-kept || got.Report.Changed != 1 {
				t.Errorf("%s of %d rows: %+v", kind, size, got.Report)
			}
			notes := strings.Join(got.Notes, "\n")
			named := strings.Contains(notes, "kept: y, z;") && strings.Contains(notes, "allow_partial")
			if named != (kept > 0) || named != (got.MemoAfter(nil) == nil) {
				t.Errorf("%s of %d rows has the notes %q and the memo %v", kind, size, notes, got.MemoAfter(nil))
			}
		}
	}
}

func TestAPageMayEndAmongTheRowsOfASubject(t *testing.T) {
	for _, kind := range []string{"many", "list", "predicates"} {
		c := newCluster(t)
		if kind == "many" {
			c.descriptions["v"] = &assertion.Predicate{Name: "v", Values: assertion.ValuesMany}
		}
		for i, last := range []string{"z,a z,b z,c", "z,a z,b"} {
			f := download(numbered(0, 98, "a")+last, 100+i)
			f.mapping.RowsAsList = kind == "list"
			if kind == "predicates" {
				f.mapping.ValueColumns = nil
				f.mapping.PredicateColumn = "v"
				f.mapping.ObjectColumn = "id"
			}
			if got := c.edition(f); got.Report.KeptRows != i || len(c.claims) != 101 {
				t.Errorf("%s: edition %d leaves %d claims: %+v", kind, i, len(c.claims), got.Report)
			}
		}
	}
}

func TestAPageThatLacksMostOfItsSourceIsRefusedLikeAFile(t *testing.T) {
	for stored, refused := range map[int]bool{200: false, 201: true} {
		c := newCluster(t)
		c.edition(rows(numbered(0, stored, "1"), 100))
		page := download(numbered(0, 100, "1"), 200)
		err := c.compare(page).MissingConsent
		if errors.Is(err, ErrNoEdition) != refused || refused && !strings.Contains(err.Error(), "allow_partial") {
			t.Errorf("100 of %d rows give %v", stored, err)
		}
		got := c.compare(page, func(r *Request) { r.Consents = []Consent{AllowRemovals} })
		if got.MissingConsent != nil || got.Report.KeptRows != stored-100 || got.Report.Removed != 0 {
			t.Errorf("with consent, 100 of %d rows give %+v and %v", stored, got.Report, got.MissingConsent)
		}
	}
}

func TestAPageOfALargeTableTakesNothingOver(t *testing.T) {
	c := newCluster(t)
	c.edition(rows(numbered(0, 300, "1"), 100))
	page := download(numbered(0, 100, "1"), 200)
	_, err := Compare(t.Context(), c.request(page, signedBy(&otherKey), takingOver), c)
	if !errors.Is(err, ErrNoEdition) || !strings.Contains(err.Error(), "s0100") {
		t.Errorf("a take-over gives %v", err)
	}
}
