package overloadbench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/deploy"
)

func TestTheFlagMaxconnReachesTheShippedFile(t *testing.T) {
	changed := withMaxconn(deploy.HAProxy, 7)
	for _, setting := range []string{"default-server maxconn %d\n", "{ be_conn ge %d }"} {
		want := strings.Count(deploy.HAProxy, fmt.Sprintf(setting, shippedMaxconn))
		got := strings.Count(changed, fmt.Sprintf(setting, 7))
		if want == 0 || got != want {
			t.Errorf("%q was changed in %d of %d places", setting, got, want)
		}
	}
}
