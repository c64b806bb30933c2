package acts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestTheActOfAKeyCountsTheSourcesThatDoNotFit(t *testing.T) {
	var names []string
	for i := range assertion.MaxKeySources {
		names = append(names, fmt.Sprintf("%038d", i))
	}
	act := Of(&assertion.APIKey{Role: assertion.RoleWrite, Sources: &names})

	shown := strings.Count(act.Detail, `"`) / 2
	want := fmt.Sprintf("%q, sources that are not shown: %d", names[shown-1], len(names)-shown)
	if !strings.HasSuffix(act.Detail, want) || len(act.Detail) > assertion.MaxActText {
		t.Errorf("the detail is %s", act.Detail)
	}
}
