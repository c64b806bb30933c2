package balancerbench

import (
	"strings"
	"testing"
)

func TestTheGoal(t *testing.T) {
	for _, c := range []struct {
		direct, balanced result
		met              bool
	}{
		{result{answered: 100}, result{answered: 90}, true},
		{result{answered: 100}, result{answered: 89}, false},
		{result{answered: 100}, result{answered: 200, outages: 1}, false},
		{result{}, result{}, false},
	} {
		if err := judge(c.direct, c.balanced); (err == nil) != c.met {
			t.Errorf("%+v beside %+v: %v", c.balanced, c.direct, err)
		}
	}
}

func TestOnlyBackendsWithoutAServerAreOutages(t *testing.T) {
	got, err := countOutages(strings.NewReader("# pxname,svname,chkdown\napi,FRONTEND,\nnodes,db1,7\nnodes,BACKEND,2\nalive,BACKEND,1\n"))
	if got != 3 || err != nil {
		t.Errorf("%d outages, %v; want 3", got, err)
	}
	if _, err := countOutages(strings.NewReader("")); err == nil {
		t.Error("empty statistics count as no outage")
	}
}
