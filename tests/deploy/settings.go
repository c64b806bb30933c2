package deploy

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
)

// CheckSettings reports settings that do not exist, and those that a deployment
// must have.
func CheckSettings(t *testing.T, where string, env map[string]string) {
	t.Helper()
	var known []string
	for _, s := range settings.All() {
		known = append(known, s.Env())
	}
	for name := range env {
		if !slices.Contains(known, name) {
			t.Errorf("%s sets %s, which is no setting", where, name)
		}
	}
	for _, name := range []string{"STEMEDB_DATA_DIR", "STEMEDB_TLS_CA", "STEMEDB_TLS_CERT", "STEMEDB_TLS_KEY", "STEMEDB_GOSSIP_KEY_FILE", "STEMEDB_ROOT_API_KEY_FILE"} {
		if env[name] == "" {
			t.Errorf("%s does not set %s", where, name)
		}
	}
	if env["STEMEDB_AUTH_ENABLED"] != "true" || env["STEMEDB_ALLOW_INSECURE"] != "" {
		t.Errorf("%s: authentication is off, or the network is trusted", where)
	}
}
