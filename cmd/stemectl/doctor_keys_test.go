package main

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestDoctorNamesAKeyThatIsBeingRefused(t *testing.T) {
	n := startGuardedNode(t)
	created := n.run(rootSecret, "keys create --name shop --role write --quota 1", shell.ExitOK, `stemedb_\w+`)
	id := strings.Split(created, "_")[1]
	n.run(created, "subjects --timeout 5s", shell.ExitRefused, "quota_exceeded")

	n.Setenv("STEMEDB_API_KEY", rootSecret)
	var out strings.Builder
	root := rootCommand()
	root.SetOut(&out)
	_ = grammar.Run(t.Context(), root, []string{"doctor", "--url", n.url}) // a slow or full disk would fail it
	for _, want := range []string{`"shop" (` + id + ") is being refused with quota_exceeded", "stemectl keys update " + id + " --quota"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
}
