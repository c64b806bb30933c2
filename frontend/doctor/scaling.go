package doctor

import (
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// leastPods is the size of the smallest cluster that survives a failure. One of its pods that is down
// is restarting, and must not be removed.
const leastPods = 3

// scaledAway reports voters that look as if their StatefulSet had been scaled down before they were
// removed: they do not answer, and neither does any pod with a higher number. Kubernetes restarts other
// pods by itself but never these, and its disruption budget no longer counts them.
func (d *Diagnosis) scaledAway(c *v1.Cluster) {
	if c.Leader == "" {
		return // a node without a leader cannot tell who is gone, and nothing can be removed
	}
	lastRunning := -1
	for _, m := range c.Members {
		number, isPod := podNumber(m)
		if isPod && (Answers(m) || m.State == "alive") {
			lastRunning = max(lastRunning, number)
		}
	}
	for _, m := range c.Members {
		number, isPod := podNumber(m)
		if isPod && m.Suffrage == "voter" && number > lastRunning && number >= leastPods {
			d.add("scaling", m.Node, Fail, "if the StatefulSet was scaled down, run `stemectl cluster remove "+m.Node+"` and delete its volume: docs/runbooks/voters-gone.md",
				"this pod seems to have been scaled away, but it is still a voter, so an eviction that Kubernetes permits may stop writes")
		}
	}
}

// podNumber is the ordinal of a member that is a pod of a StatefulSet, which is named SET-N and reached at
// SET-N.SET or a name below that.
func podNumber(m v1.Member) (number int, isPod bool) {
	dash := strings.LastIndexByte(m.Node, '-')
	if dash < 0 {
		return 0, false
	}
	number, err := strconv.Atoi(m.Node[dash+1:])
	name := m.Node + "." + m.Node[:dash]
	return number, err == nil && (strings.HasPrefix(m.ClusterAddr, name+".") || strings.HasPrefix(m.ClusterAddr, name+":"))
}
