package compare

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestRemovalsThatNeedConsent(t *testing.T) {
	for _, tc := range []struct {
		before, gone, emptied int
		needed                bool
	}{
		{4, 2, 0, false}, {5, 3, 0, true}, {1, 1, 0, true},
		{4, 1, 2, false}, {5, 0, 3, true}, {4, 2, 2, true}, {7, 4, 1, true},
		{14, 7, 5, false}, {14, 7, 6, true},
	} {
		c := newCluster(t)
		c.edition(rows(numbered(0, tc.before, "x"), 100))
		got := c.compare(rows(numbered(tc.gone, tc.gone+tc.emptied, "")+numbered(tc.gone+tc.emptied, tc.before, "x")+"new,1", 200))
		if slices.Contains(got.Report.Needs, AllowRemovals) != tc.needed || errors.Is(got.MissingConsent, ErrNoEdition) != tc.needed {
			t.Errorf("%+v needs %v: %v", tc, got.Report.Needs, got.MissingConsent)
		}
	}
}

func TestEmptiedCellsCountAlsoInRowsWithOtherValues(t *testing.T) {
	wide := func(text string) file {
		f := rows("", 100)
		f.content, f.mapping.ValueColumns = "id,v,w\n"+text, []string{"v", "w"}
		return f
	}
	c := newCluster(t)
	c.edition(wide("a,1,2\nb,3,4\n"))
	if got := c.compare(wide("a,1,\n")); got.MissingConsent != nil || got.Report.Removed != 3 {
		t.Errorf("got %+v", got)
	}
}

func TestTheFirstMissingConsentIsNamed(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1 b,2 c,3", 100))
	suspicious := rows("", 99)
	suspicious.content = "id,v,unused\na,1,x\nd,4"
	all := []Consent{AllowRemovals, AllowCutOff, AllowEarlier}
	for given, want := range []string{"lacks 2 of the 3 values", "cut off", "1970-01-01T00:01:39Z is before 1970-01-01T00:01:40Z", ""} {
		got := c.compare(suspicious, func(r *Request) { r.Consents = all[:given] })
		if !slices.Equal(got.Report.Needs, all) || (got.MissingConsent == nil) != (want == "") {
			t.Fatalf("with %v it needs %v: %v", all[:given], got.Report.Needs, got.MissingConsent)
		}
		if err := got.MissingConsent; err != nil && (!strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "--"+string(all[given]))) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestOnlyAGivenDateCanBeTooEarly(t *testing.T) {
	ownTime, dated, twoSources := rows("a,2", 0), rows("", 0), rows("", 50)
	ownTime.mapping.Timestamp, ownTime.modified = "", 50
	dated.content, dated.mapping.Timestamp, dated.mapping.TimestampColumn = "id,v,at\na,2,1970-01-01\n", "", "at"
	twoSources.content, twoSources.mapping.SourceColumn = "by,id,v\natlas,a,2\nguide,a,2\n", "by"
	c := newCluster(t)
	c.edition(rows("a,1", 100))
	guide := rows("a,1", 100)
	guide.mapping.Source = "guide"
	c.edition(guide)
	for _, f := range []file{ownTime, dated, rows("a,2", 100)} {
		if got := c.compare(f); got.Report.Needs != nil {
			t.Errorf("%+v needs %v", f, got.Report.Needs)
		}
	}
	if got := c.compare(twoSources); len(got.Report.Needs) != 1 || !strings.Contains(got.MissingConsent.Error(), `"atlas"`) {
		t.Errorf("two sources need %v: %v", got.Report.Needs, got.MissingConsent)
	}
}
