package pages

import (
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestEveryTabLeadsToAPageThatTheKeyMaySee(t *testing.T) {
	t.Parallel()
	s := start(t, 1)

	for prefix, want := range map[string]string{
		"":       "Table Review Sources Memory Cluster",
		"legal/": "Table Review Sources Memory Manage",
	} {
		b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: prefix}).Secret)
		tabs := elements(b.open("/console/key").find("nav", ""), "a")

		labels := make([]string, len(tabs))
		for i, tab := range tabs {
			labels[i] = text(tab)
			b.open(attribute(tab, "href")).status(http.StatusOK)
		}

		if got := strings.Join(labels, " "); got != want {
			t.Errorf("with the prefix %q, the tabs are %q, want %q", prefix, got, want)
		}
	}
}
