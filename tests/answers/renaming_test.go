package answers

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func withRenamings(p kindtest.Profile) kindtest.Profile {
	p = withUpdates(p)
	p.Weights["renaming"], p.Weights["relapse"] = 150, 2
	return withoutExpiry(p)
}

// The node copies the rules of a renamed predicate before the log, so only a history over HTTP reaches that.
func TestEveryWayOfAskingAgreesOnARenamedPredicate(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	n := startNode(t)

	var histories []*history
	for _, seed := range kindtest.Seeds(t, 36) {
		histories = append(histories, newHistory(n, seed, withRenamings))
	}
	n.expireAll()

	answers, ruled := map[*history]*v1.Answer{}, 0
	for _, h := range histories {
		answers[h] = h.answer(h.question())
		if strings.Contains(h.told.String(), "rename") && h.checkPresent().Rule != nil {
			ruled++
		}
	}
	n.checkExport(answers)

	t.Logf("rules chose the answers of %d renamed predicates", ruled)
	if ruled == 0 {
		t.Error("the histories try too little")
	}
}
