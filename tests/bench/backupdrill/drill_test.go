package backupdrill

import (
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestTheLastClaimsMayCostTwiceAsMuch(t *testing.T) {
	for _, c := range []struct {
		growth Growth
		missed bool
		shows  string
	}{
		{Growth{}, false, "not compared"},
		{Growth{50_000, 10, 20}, false, "10.0 s for the first 50000 claims, 20.0 s for the last (ratio 2.00, at most 2: met)"},
		{Growth{50_000, 10, 20.1}, true, "(ratio 2.01, at most 2: **missed**)"},
	} {
		if c.growth.Missed() != c.missed || !strings.Contains(c.growth.String(), c.shows) {
			t.Errorf("%v: missed is %t, want %t and %q", c.growth, c.growth.Missed(), c.missed, c.shows)
		}
	}
}

// A small drill; scripts/backup-drill.sh does a large one.
func TestDrill(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NeedProc(t)
	r, err := Run(t.Context(), Config{Claims: 600, Compared: 250, Writers: 2, Rounds: 1, Quiet: 500 * time.Millisecond, Samples: 50, Log: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("\n%s", r)
	if g := r.Growth; g.Claims != 250 || g.FirstSeconds <= 0 || g.LastSeconds <= 0 {
		t.Errorf("the first and the last claims were not compared: %+v", g)
	}
	if r.LoadClaims == 0 || r.Backup.AssertionCount <= uint64(r.Claims) || r.Backup.AssertionCount >= uint64(r.Claims+r.LoadClaims) {
		t.Errorf("%d claims, then %d of the load, of which the backup holds some: it counts %d", r.Claims, r.LoadClaims, r.Backup.AssertionCount)
	}
}
