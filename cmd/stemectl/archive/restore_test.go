package archive

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/index/expiry"
)

func TestOnlyAThinnedBackupGetsANote(t *testing.T) {
	for expired := range uint64(2) {
		var out strings.Builder
		noteThinning(&out, expiry.State{Seconds: 10, Expired: expired})
		if strings.Contains(out.String(), "have expired") != (expired > 0) {
			t.Errorf("with %d expired claims: %q", expired, out.String())
		}
	}
}
