package main

import (
	"strings"
	"testing"
)

func TestWhatDevShowsOfAStart(t *testing.T) {
	const (
		election = `level=WARN msg="heartbeat timeout reached, starting election" node=node1 component=raft`
		exposure = `level=WARN msg="authentication is off"`
	)
	for name, c := range map[string]struct {
		obsolete func(string) bool
		want     []string
	}{
		"ready":  {isAboutForming, []string{"ready | here", "node1 | " + exposure, "node1 | " + election}},
		"failed": {nil, []string{"ready | here", "node1 | " + election, "node1 | " + exposure, "node1 | " + election}},
	} {
		var out strings.Builder
		lines := &lineWriter{out: &out, holding: true}
		lines.log("node1", election)
		lines.log("node1", exposure)
		lines.print("ready", "here")
		lines.release(c.obsolete)
		lines.log("node1", election)

		if want := strings.Join(c.want, "\n") + "\n"; out.String() != want {
			t.Errorf("%s: got\n%swant\n%s", name, &out, want)
		}
	}
}
