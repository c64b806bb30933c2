package doctor

import (
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// isPrivate reports whether the members are one embedded node. It opens no port for other nodes, and so
// announces port 0.
func isPrivate(members []v1.Member) bool {
	return len(members) == 1 && strings.HasSuffix(members[0].GossipAddr, ":0")
}

// alone leaves out what is advice only for a node that may have others beside it. An embedded node also
// runs too briefly for a backup schedule.
func (d Diagnosis) alone() Diagnosis {
	return slices.DeleteFunc(d, func(f Finding) bool {
		return f.Verdict != Fail && slices.Contains([]string{"ports", "encryption", "quorum", "backup"}, f.Check)
	})
}
