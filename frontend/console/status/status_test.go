package status

import (
	"errors"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/doctor"
)

func TestTheHeadlineNamesNodesThatAreDown(t *testing.T) {
	for _, c := range []struct {
		third  v1.Member
		silent bool
		want   string
	}{
		{v1.Member{State: "alive"}, false, "Serving"},
		{v1.Member{State: "dead"}, false, "1 of 3 nodes is down"},
		{v1.Member{State: "suspect"}, false, "1 of 3 nodes is down"},
		{v1.Member{State: "alive"}, true, "1 of 3 nodes is down"},
		{v1.Member{State: "alive", Version: "0.2.0"}, true, "Serving"},
		{v1.Member{State: "left", Suffrage: "none"}, false, "Serving"},
	} {
		c.third.Node = "c"
		cluster := &v1.Cluster{Node: "a", Members: []v1.Member{{Node: "a", State: "alive"}, {Node: "b", State: "alive"}, c.third}}
		failed := map[string]error{}
		if c.silent {
			failed["c"] = errors.New("no answer")
		}
		MarkSilent(cluster, failed)
		got, alarm := Headline(cluster, doctor.Warn)
		if got != c.want || alarm == (got == "Serving") {
			t.Errorf("with %+v: %q, alarm %t", c.third, got, alarm)
		}

		if row := NodeOf(cluster.Members[2], nil); alarm && row.Condition == "alive" {
			t.Errorf("with %+v, the row contradicts the headline %q", c.third, got)
		}
	}
}
