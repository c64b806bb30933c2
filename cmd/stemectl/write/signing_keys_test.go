package write

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAChangeOfKeysFollowsTheRecountToItsEnd(t *testing.T) {
	oldFile := filepath.Join(t.TempDir(), "old.pem")
	if err := client.SaveKey(oldFile, claimtest.Key("old")); err != nil {
		t.Fatal(err)
	}
	old, next := assertion.AgentOf(claimtest.Key("old")).String(), assertion.AgentOf(claimtest.Key("next")).String()
	const (
		begun, advanced, ended = `{"recount":{"changes":1,"claims":700}}`, `{"recount":{"changes":1,"claims":1400}}`, `{}`
		refused                = "refused"
		progress               = "The change is in effect. The cluster has counted 700 claims again so far.\n"
	)
	for name, tc := range map[string]struct {
		line    string
		change  string   // the answer to the change
		recount []string // the answers to the questions about the recount, all of which must be asked
		shown   string   // the beginning of standard error
	}{
		"revocation":           {"revoke " + old, ended, []string{begun, advanced, ended}, progress},
		"succession":           {"succeed " + old + " " + next, ended, []string{begun, ended}, progress},
		"rotation":             {"rotate " + oldFile + " " + oldFile + ".next", ended, []string{begun, ended}, progress},
		"nothing to count":     {"revoke " + old, ended, []string{ended}, ""},
		"lost sight of it":     {"revoke " + old, ended, []string{begun, refused}, progress + "note: the cluster finishes the counting by itself"},
		"may not follow it":    {"revoke " + old, ended, []string{refused}, ""},
		"refused revocation":   {"revoke " + old, refused, nil, ""},
		"dry run of revoking":  {"revoke --dry-run " + old, ended, nil, ""},
		"dry run of successor": {"succeed --dry-run " + old + " " + next, ended, nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var asked atomic.Int64
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				answer := tc.change
				if r.URL.Path == "/v1/signing-keys" {
					if n := int(asked.Add(1)); n <= len(tc.recount) {
						answer = tc.recount[n-1]
					}
				}
				if answer == refused {
					w.WriteHeader(http.StatusForbidden)
					answer = `{"status":403,"code":"forbidden"}`
				}
				fmt.Fprint(w, answer)
			}))
			defer node.Close()
			var stdout, stderr strings.Builder
			root, a := shell.NewRoot()
			root.AddCommand(SigningKeysCommand(a))
			root.SetOut(&stdout)
			root.SetErr(&stderr)
			root.SilenceUsage, root.SilenceErrors = true, true
			root.SetArgs(strings.Fields("signing-keys " + tc.line + " --url " + node.URL))
			if err := root.ExecuteContext(t.Context()); (err != nil) != (tc.change == refused) || (err == nil) != (stdout.Len() > 0) {
				t.Errorf("the command ended with %v, and printed %q", err, &stdout)
			}
			if got := int(asked.Load()); got != len(tc.recount) {
				t.Errorf("the command returned after %d questions about the recount, want %d", got, len(tc.recount))
			}
			if got := stderr.String(); !strings.HasPrefix(got, tc.shown) || tc.shown == "" && got != "" {
				t.Errorf("standard error is %q, want %q", got, tc.shown)
			}
		})
	}
}
