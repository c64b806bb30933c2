package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestReadySaysWhatEachNodeWaitsFor(t *testing.T) {
	args := []string{"cluster", "ready"}
	for _, reason := range []string{"the disk hangs", "", "entries are missing"} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if reason == "" {
				fmt.Fprint(w, `{"ready":true}`)
				return
			}
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintf(w, `{"code":"not_ready","request_id":"7","checks":[{"name":"clock","ok":true},{"name":"state","detail":%q},{"name":"leader","detail":"none is known"}]}`, reason)
		}))
		t.Cleanup(node.Close)
		args = append(args, "--url", node.URL)
	}
	var table, problems strings.Builder
	root := rootCommand()
	root.SetOut(&table)
	root.SetErr(&problems)
	root.SilenceUsage, root.SilenceErrors = true, true
	root.SetArgs(args)
	err := root.ExecuteContext(t.Context())
	if shell.ExitCode(err) != shell.ExitUnavailable || !strings.Contains(table.String(), args[5]) {
		t.Errorf("%v, and the table:\n%s", err, &table)
	}
	printed := fmt.Sprint(&problems, err)
	for _, want := range []string{
		args[3] + ")\n  state: the disk hangs\n  leader: none is known",
		args[7] + ")\n  state: entries are missing\n  leader: none is known",
	} {
		if strings.Count(printed, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, printed)
		}
	}
}
