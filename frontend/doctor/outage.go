package doctor

import (
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// lostQuorum returns the finding that none of the examined nodes knows a leader or reaches a majority, if so.
func lostQuorum(seen []Sighting, views []*v1.Cluster) (_ Finding, lost bool) {
	var best *Sighting
	var missing []string
	for i := range seen {
		s := &seen[i]
		if s.Health != nil && s.Health.Leader != "" {
			return Finding{}, false
		}
		if s.Cluster == nil || !hasVoters(s.Cluster) {
			continue
		}

		absent := missingVoters(s, seen)
		_, voters, need := Quorum(s.Cluster)
		if voters-len(absent) >= need || IsSingle(s.Cluster) {
			return Finding{}, false
		}
		if best == nil || len(absent) < len(missing) {
			best = s
			missing = absent
		}
	}
	if best == nil {
		return Finding{}, false
	}

	_, voters, need := Quorum(best.Cluster)
	detail := fmt.Sprintf("the quorum is lost: %d of %d voters answer, %d must; the cluster waits for %s. %s",
		voters-len(missing), voters, need, strings.Join(missing, ", "), holdings(views))
	reasons := slices.DeleteFunc([]string{Obstacles(best.Ready), best.Cluster.Recovering}, func(reason string) bool { return reason == "" })
	if len(reasons) > 0 {
		detail += fmt.Sprintf(". %s says: %s", best.Cluster.Node, strings.Join(reasons, "; "))
	}
	return Finding{Check: "quorum", Verdict: Fail, Detail: detail,
		Fix: "start the missing voters, or repair the network to them; if they are gone for good, docs/runbooks/quorum-lost.md"}, true
}

// missingVoters names the voters that a node without a leader cannot count on. Gossip's word alone is not enough
// for one that does not answer here or at its node-to-node port.
func missingVoters(s *Sighting, seen []Sighting) (missing []string) {
	for _, m := range s.Cluster.Members {
		unreached := failedAt(seen, m) || strings.Contains(Obstacles(s.Ready), " "+m.ClusterAddr+": ")
		if m.Suffrage == "voter" && (!takesPart(m) || m.Reachable == nil && unreached) {
			missing = append(missing, m.Node)
		}
	}
	return missing
}

// causesOfOutage keeps the failures that can cost a cluster its quorum. Most other findings only follow from that.
func (d Diagnosis) causesOfOutage() Diagnosis {
	return slices.DeleteFunc(d, func(f Finding) bool {
		cause := f.Check == "disk" || f.Check == "cluster" || f.Fix == renewCertificate
		return f.Verdict != Fail || !cause
	})
}
