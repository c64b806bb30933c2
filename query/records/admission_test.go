package records_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

type stoppedClock struct{}

func (stoppedClock) Now() time.Time  { return time.Unix(int64(now), 0) }
func (stoppedClock) LogTime() uint64 { return now }

func TestAdmissionCountsOnlyWhatAKeyMayKnowOf(t *testing.T) {
	f, owner := querytest.Empty(t), claimtest.Agent("owner")
	retracted := querytest.Rent("a/barn", 1, "x", now)
	f.Write(querytest.Rent("a/loft", 1, "x", now), retracted, querytest.Supersede(retracted, assertion.Retracts, now))
	for name, c := range map[string]struct {
		work bool
		key  *assertion.APIKey
		want string
	}{
		"no proofs of work":        {false, nil, "2 claims, work false"},
		"proofs of work":           {true, nil, "2 claims, work true"},
		"a key pays instead":       {true, &assertion.APIKey{}, "2 claims, work false"},
		"a key of its scope":       {false, &assertion.APIKey{SubjectPrefix: "a/"}, "2 claims, work false"},
		"a key of another scope":   {false, &assertion.APIKey{SubjectPrefix: "b/"}, "0 claims, work false"},
		"its key in another scope": {false, &assertion.APIKey{SubjectPrefix: "b/", AgentID: &owner}, "2 claims, work false"},
	} {
		req := records.AdmissionRequest{Agent: owner, Authenticated: c.key != nil, Key: c.key, Clock: stoppedClock{}}
		req.Limits.Work, f.Options.Scope = c.work, ""
		if c.key != nil {
			f.Options.Scope = c.key.SubjectPrefix
		}
		got := querytest.Run(f, records.Admission, req)
		expect(t, name, fmt.Sprintf("%d claims, work %t", got.Assertions, got.Work != nil), c.want)
	}
}
