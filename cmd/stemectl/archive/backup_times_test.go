package archive

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/node/backup"
)

func TestWindowsAreShownWithTheirGaps(t *testing.T) {
	window := func(clusterID, name string, from, to uint64) backup.Window {
		return backup.Window{From: from, To: to, Last: backup.Found{Name: name, Metadata: &backup.Metadata{ClusterID: clusterID}}}
	}
	var out strings.Builder
	sayWindows(&out, []backup.Window{window("old", "a", 60, 120), window("old", "b", 210, 210), window("new", "c", 300, 360)})

	want := `
You can restore cluster old to these times:
  1970-01-01T00:01:00Z to 1970-01-01T00:02:00Z with a
  gap of 1m30s
  1970-01-01T00:03:30Z with b

You can restore cluster new to these times:
  1970-01-01T00:05:00Z to 1970-01-01T00:06:00Z with c
`
	if out.String() != want {
		t.Errorf("got %s\nwant %s", out.String(), want)
	}
}
