package httpapi_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// outlined calls look for each question that the list of disputes looks at.
type outlined struct {
	*store
	look func() error
}

func (s outlined) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	v, err := s.store.Read(ctx, c)
	return outlinedView{v, s.look}, err
}

type outlinedView struct {
	httpapi.View
	look func() error
}

func (v outlinedView) CountValues(subject, predicate string) (values, qualified uint64, err error) {
	if err := v.look(); err != nil {
		return 0, 0, err
	}
	return v.View.CountValues(subject, predicate)
}

func TestDisputesAreListedInTheBackgroundDespiteFaults(t *testing.T) {
	f := drugs(newFixture(t))
	var looked atomic.Int64
	f.server.Attach("n1", outlined{f.store, func() error {
		switch looked.Add(1) {
		case 1:
			panic("a bug")
		case 2:
			return errors.New("a bad block")
		}
		return nil
	}})
	stop := f.server.FollowDisputes(nil)
	defer stop()
	wait.For(t, "work after the faults", func() bool { return looked.Load() > 2 })
	stop()
	if logged := f.log.String(); strings.Count(logged, "could not be updated") != 1 || !strings.Contains(logged, "a bug") {
		t.Errorf("want one warning, with its cause:\n%s", logged)
	}
	got := read[v1.ConflictsResponse](t, f.do(http.MethodGet, "/v1/conflicts", ""), http.StatusOK)
	if want := read[v1.ConflictsResponse](t, drugs(newFixture(t)).do(http.MethodGet, "/v1/conflicts", ""), http.StatusOK); got.Total != want.Total || got.Total == 0 {
		t.Errorf("%d disputes, want %d", got.Total, want.Total)
	}
}
