package compare

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestBlockedValuesAreLeftOut(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1 b,2 c,3 d,4", 100))
	c.blocked = map[string]string{"erased": v1.BlockedErased, "rejected": v1.BlockedRejected, "pending": v1.BlockedPending, "1": v1.BlockedErased}
	next := rows("a,1 b,erased c,rejected e,pending;5;erased f,erased", 200)
	next.mapping.Split = ";"
	got := c.edition(next)
	c.expect("a=1@100 e=5@200")
	expectCounts(t, got, "editions=1 added=1 removed=3 unchanged=1")
	if want := "4 rows (3 values erased, 1 value rejected, 1 value waiting for a review)"; got.Report.LeftOut.String() != want {
		t.Errorf("left out %s, want %s", got.Report.LeftOut, want)
	}
	if got.MissingConsent != nil || c.requests["checked claims"] != 6 {
		t.Errorf("%v, after the requests %v", got.MissingConsent, c.requests)
	}
	if got := (LeftOut{Rows: 1, Rejected: 2}).String(); got != "1 row (2 values rejected)" {
		t.Error(got)
	}
}

func TestAClaimIsCheckedUnderTheHashThatItWouldGet(t *testing.T) {
	c := newCluster(t)
	c.edition(rows("a,1", 100))
	next := rows("a,1 b,2", 0)
	next.mapping.Timestamp, next.modified = "", 50
	erased := *c.claims[0].Signed()
	erased.Subject, erased.Object, erased.Timestamp = "b", assertion.Text("2"), now
	c.blocked = map[string]string{erased.ContentHash().String(): v1.BlockedErased}
	if got := c.compare(next); got.Report.LeftOut != (LeftOut{Rows: 1, Erased: 1}) {
		t.Errorf("left out %+v", got.Report.LeftOut)
	}
}

func TestAnAmountStaysOutIfItWasErasedBeforeItWasRespelled(t *testing.T) {
	c := newCluster(t)
	c.blocked = map[string]string{"$12.695": v1.BlockedErased, "$2.1250": v1.BlockedErased, "$4.25": v1.BlockedRejected}
	got := c.edition(rows("a,$12.695 b,$1.125 c,$2.125 d,$3.50 e,$4.25", 100))

	c.expect("b=$1.1250@100 d=$3.50@100")
	if want := (LeftOut{Rows: 3, Erased: 2, Rejected: 1}); got.Report.LeftOut != want {
		t.Errorf("left out %+v, want %+v", got.Report.LeftOut, want)
	}
}
