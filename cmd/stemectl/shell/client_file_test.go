package shell

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestWhatTheClientFileSupplies(t *testing.T) {
	t.Chdir(t.TempDir())
	const addresses = "url = https://a\nurl = https://b\napi-key = filed\n"
	for name, text := range map[string]string{"client.conf": addresses + "-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----\n", "public.conf": addresses} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const (
		named     = "STEMECTL_CLIENT_FILE=client.conf "
		variables = "STEMEDB_URL=https://b STEMEDB_API_KEY=other STEMECTL_CA=other.pem "
		fromFile  = `[https://a https://b] "filed" "client.conf"`
		notUsed   = "note: client.conf does not list https://c, so its API key and authorities are not used\n"
	)
	for _, c := range []struct{ env, args, want string }{
		{"", "", `[http://localhost:18180] "" ""`},
		{"", "--client-file client.conf", fromFile},
		{named, "", fromFile},
		{"STEMECTL_CLIENT_FILE=public.conf", "", `[https://a https://b] "filed" ""`},
		{named, "--url https://b/", `[https://b/] "filed" "client.conf"`},
		{named, "--api-key= --ca own.pem", `[https://a https://b] "" "own.pem"`},
		{named + variables, "", `[https://b] "other" "other.pem"`},
		{variables, "--client-file client.conf", fromFile},
		{variables, "--client-file public.conf", `[https://a https://b] "filed" ""`},
		{named, "--url https://c", notUsed + `[https://c] "" ""`},
		{named, "--url https://a,https://c", notUsed + `[https://a https://c] "" ""`},
		{named + "STEMEDB_URL=https://c", "", notUsed + `[https://c] "" ""`},
		{named, "--data-dir folder", `[http://localhost:18180] "" ""`},
		{"", "--client-file client.conf --data-dir folder", "exit 2"},
		{named, "--client-file=", "exit 2"},
		{"", "--client-file missing.conf", "exit 2"},
	} {
		for _, pair := range strings.Fields("STEMECTL_CLIENT_FILE= STEMEDB_URL= STEMEDB_API_KEY= STEMECTL_CA= " + c.env) {
			name, value, _ := strings.Cut(pair, "=")
			t.Setenv(name, value)
		}
		var got strings.Builder
		root, a := NewRoot()
		root.AddCommand(&cobra.Command{Use: "show", Run: func(*cobra.Command, []string) { fmt.Fprintf(&got, "%v %q %q", a.URLs, a.APIKey, a.CA) }})
		root.SilenceErrors, root.SilenceUsage = true, true
		root.SetErr(&got)
		root.SetArgs(strings.Fields("show " + c.args))
		if err := root.ExecuteContext(t.Context()); err != nil {
			fmt.Fprint(&got, "exit ", ExitCode(err))
		}
		if got.String() != c.want {
			t.Errorf("%s stemectl %s:\n got %s\nwant %s", c.env, c.args, &got, c.want)
		}
	}
}
