package webhook

import (
	"os"
	"path/filepath"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestProgressInOtherFilesOfTheFolder(t *testing.T) {
	const own, other = "http://localhost/own", "http://localhost/other"
	const unnamed, named = `{"position":"40.0"}`, `{"position":"40.0","cluster_id":"old"}`
	for _, tc := range []struct {
		name, url, cluster, saved, position string
		refuses                             bool
	}{
		{name: "of 0.2, from before a restore", url: own, cluster: "old", saved: unnamed},
		{name: "of 0.2, for this cluster", url: own, cluster: "new", saved: unnamed, position: "40.0"},
		{name: "of 0.2, for another webhook", url: other, cluster: "new", saved: unnamed},
		{name: "from before a restore", url: own, cluster: "old", saved: named, refuses: true},
		{name: "for another webhook", url: other, cluster: "old", saved: named},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := Relay{URL: tc.url, StateDir: t.TempDir()}
			file := r.fileFor(tc.cluster)
			if err := os.WriteFile(file, []byte(tc.saved), 0o600); err != nil {
				t.Fatal(err)
			}
			r.URL = own
			r.StateFile = r.fileFor("new")
			err := r.resume("new", 50)
			if (err != nil) != tc.refuses || err == nil && r.state.Position != tc.position {
				t.Errorf("position %q, error %v", r.state.Position, err)
			}
		})
	}
}

func TestOnlyAnExplicitStartOverridesProgressThatCannotBeUsed(t *testing.T) {
	for _, saved := range []string{`{"position":"40.0","cluster_id":"old"}`, "damaged"} {
		for _, fromNow := range []bool{false, true} {
			r := Relay{StateFile: filepath.Join(t.TempDir(), "state"), FromNow: fromNow}
			if err := os.WriteFile(r.StateFile, []byte(saved), 0o600); err != nil {
				t.Fatal(err)
			}

			err := r.chooseStart(t.Context(), "50", &v1.NodeKeysResponse{ClusterID: "new", Index: 50})
			if (err != nil) != fromNow || err == nil && r.state.Position != "50" {
				t.Errorf("%s, from now %t: at %q, %v", saved, fromNow, r.state.Position, err)
			}
		}
	}
}
