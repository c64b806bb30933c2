package catchupbench

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/relay"
)

func TestAResultIsHeldAgainstBothGoals(t *testing.T) {
	for _, c := range []struct {
		sent    int64
		seconds int
		want    string
	}{
		{20e6, 80, "<nil>"},
		{20e6, 120, "<nil>"},
		{24e6, 144, "<nil>"},
		{20e6, 121, "it took 1.51 times"},
		{25e6, 100, "1.25 times the size"},
	} {
		r := result{link: relay.Link{Rate: 2 * relay.Mbit}, size: 20e6, sent: c.sent, took: time.Duration(c.seconds) * time.Second}
		if got := fmt.Sprint(r.check()); !strings.HasPrefix(got, c.want) {
			t.Errorf("%d bytes in %v: %s, want %s", c.sent, r.took, got, c.want)
		}
	}
}
