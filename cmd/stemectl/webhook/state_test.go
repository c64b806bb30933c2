package webhook

import (
	"os"
	"strings"
	"testing"
)

func TestProgressInOtherFilesOfTheFolder(t *testing.T) {
	const own, other = "http://localhost/own", "http://localhost/other"
	const unnamed, named = `{"position":"40.0"}`, `{"position":"40.0","cluster_id":"old"}`
	for _, tc := range []struct {
		name, url, cluster, saved, position string
		warns, refuses                      bool
	}{
		{name: "of 0.2, from before a restore", url: own, cluster: "old", saved: unnamed, warns: true},
		{name: "of 0.2, for this cluster", url: own, cluster: "new", saved: unnamed, position: "40.0"},
		{name: "of 0.2, for another webhook", url: other, cluster: "new", saved: unnamed, warns: true},
		{name: "from before a restore", url: own, cluster: "old", saved: named, refuses: true},
		{name: "for another webhook", url: other, cluster: "old", saved: named},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var log strings.Builder
			r := Relay{URL: tc.url, StateDir: t.TempDir(), Log: &log}
			file := r.fileFor(tc.cluster)
			if err := os.WriteFile(file, []byte(tc.saved), 0o600); err != nil {
				t.Fatal(err)
			}
			r.URL = own
			r.StateFile = r.fileFor("new")
			err := r.resume("new", 50)
			if (err != nil) != tc.refuses || strings.Contains(log.String(), file) != tc.warns || err == nil && r.state.Position != tc.position {
				t.Errorf("position %q, error %v, log %q", r.state.Position, err, &log)
			}
		})
	}
}
