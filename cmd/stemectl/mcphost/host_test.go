package mcphost

import (
	"bytes"
	"strings"
	"testing"
)

var testServer = Server{Command: `/opt/my "tools"/stemectl`, Args: []string{"mcp"}, Env: map[string]string{"A": "b"}}

func TestAddingTwiceChangesNothing(t *testing.T) {
	for _, host := range hosts {
		once, err := host.Add(nil, testServer)
		if err != nil || !bytes.Contains(once, []byte(`"/opt/my \"tools\"/stemectl"`)) {
			t.Fatalf("%s: %v\n%s", host.Name, err, once)
		}
		if twice, err := host.Add(once, testServer); err != nil || !bytes.Equal(once, twice) {
			t.Errorf("%s: %v\n%s", host.Name, err, twice)
		}
	}
}

func TestOtherContentIsKeptOrTheFileRefused(t *testing.T) {
	for _, tc := range []struct{ host, before, kept string }{
		{"cursor", `{"z": 12345678901234567891, "a": 1.0}`, `"z": 12345678901234567891, "a": 1.0`},
		{"cursor", `{"mcpServers": {"stemedb": {"command": "outdated"}, "notes": {}}}`, `"notes": {}`},
		{"vscode", "{\"servers\": {\n\"notes\": {}, // mine\n}}", `"notes": {}, // mine`},
		{"codex", "[mcp_servers.stemedb2]\ncommand = 'x' # mine", "# mine\n[mcp_servers.stemedb]"},
		{"cursor", `{"mcpServers": {`, ""},
		{"cursor", `{"mcpServers": []}`, ""},
		{"cursor", `[]`, ""},
		{"codex", "[mcp_servers.\"stemedb\"]\n", ""},
		{"codex", "[mcp_servers]\nstemedb = {}\n", ""},
		{"codex", "mcp_servers = {}\n", ""},
	} {
		host, _ := Lookup(tc.host)
		after, err := host.Add([]byte(tc.before), testServer)
		if (err != nil) != (tc.kept == "") || !strings.Contains(string(after), tc.kept) || strings.Contains(string(after), "outdated") {
			t.Errorf("%s became %s, %v", tc.before, after, err)
		}
	}
}
