package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestALastingUserMakesARunningNodeKeepSearchCurrent(t *testing.T) {
	t.Parallel()
	for name, attach := range map[string]func(t *testing.T, dir string, command *localnode.User){
		"a memory":    func(t *testing.T, dir string, _ *localnode.User) { startLocal(t, dir).ready() },
		"the console": func(_ *testing.T, _ string, command *localnode.User) { get(command.URL+"/console/none", "") },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			command, err := localnode.Join(t.Context(), clustertest.Binary(t, "stemedb"), dir)
			if err != nil {
				t.Fatal(err)
			}
			defer command.Leave(t.Context())
			indexes := func() bool {
				_, err := os.Stat(filepath.Join(dir, datadir.SearchFolder))
				return err == nil
			}
			(&localUser{User: *command, t: t}).stateDepth()
			if !knowsDepth(command.URL, command.APIKey) || indexes() {
				t.Fatalf("want an answer without a search index; there is one: %t", indexes())
			}
			attach(t, dir, command)
			wait.For(t, "the search index", indexes)
		})
	}
}
