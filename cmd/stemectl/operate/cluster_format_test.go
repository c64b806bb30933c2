package operate

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/fsm"
)

func TestRaisingNothingFailsIfAMemberIsOlder(t *testing.T) {
	newest := int(fsm.FormatVersion)
	for format, fails := range map[v1.CommandFormat]bool{
		{Current: newest}:                           false,
		{Current: newest - 1, Possible: newest}:     false, // the node has yet to apply the raise
		{Current: newest - 1, Possible: newest - 1}: true,
	} {
		err := checkNoOlderMember(&v1.Cluster{CommandFormat: &format, Members: []v1.Member{{Node: "db2", Version: "0.9.0"}}})
		if (err != nil) != fails || fails && !strings.Contains(err.Error(), "db2 has 0.9.0") {
			t.Errorf("%+v: %v", format, err)
		}
	}
}
