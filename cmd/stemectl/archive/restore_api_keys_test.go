package archive

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/node/recovery"
)

func TestARunningClusterIsToldOnlyWhatARevocationDoesToIt(t *testing.T) {
	states := []*assertion.APIKey{{ID: "k", Revision: 1}, {ID: "k", Revision: 2, Revoked: true}}
	later := []recovery.APIKeyChange{{Key: states[1], Action: recovery.Revoked, Applied: true}}
	for name, tc := range map[string]struct {
		own     []*assertion.APIKey
		revoked bool
		says    string
	}{
		"it lacks the key":       {nil, true, "the restore applies that"},
		"it has the key":         {states[:1], true, "the restore applies that"},
		"it has revoked the key": {states[1:], true, ""},
		"it has changed the key": {[]*assertion.APIKey{{ID: "k", Revision: 2}}, false, "keeps it valid, so revoke it"},
	} {
		after, lines := mergeAPIKeys(tc.own, states, later)
		said := strings.Join(lines, "\n")
		if after[0].Revoked != tc.revoked || !strings.HasSuffix(said, tc.says) || (said == "") != (tc.says == "") {
			t.Errorf("%s: %+v, %q", name, after[0], said)
		}
	}
}
