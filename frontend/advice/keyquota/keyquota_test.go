package keyquota

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
)

func TestOnlyUnrestrictedReadersAndWritersGetTheQuotaOfAnApplication(t *testing.T) {
	for _, role := range append(assertion.Roles(), assertion.RoleWriteAndReviewer) {
		plain := map[assertion.Role]uint64{assertion.RoleWrite: Application, assertion.RoleReadOnly: Application, assertion.RoleWriteAndReviewer: Application}[role]
		for request, want := range map[v1.KeyRequest]uint64{
			{Role: role}: plain,
			{Role: role, SubjectPrefix: "*", RatePerSecond: 6}: plain,
			{Role: role, SubjectPrefix: "sales/*"}:             0,
			{Role: role, AgentID: new(assertion.AgentID)}:      0,
		} {
			if got := Default(request); got != want {
				t.Errorf("%+v gets %d, want %d", request, got, want)
			}
		}
	}
}

func TestTheDefaultCarriesThePublishedLoad(t *testing.T) {
	pair := limits.CostAssert + limits.BodyCost(8<<10) + limits.QueryCost(2)
	if needed := 3600 * 1000 * pair; needed > Application {
		t.Errorf("1,000 claims of 8 KiB and 1,000 reads a second need %d units an hour", needed)
	}
}

func TestEveryKindOfKeyIsExplained(t *testing.T) {
	for want, key := range map[string]assertion.APIKey{
		"100,000,000 units an hour, enough for 2,500 writes or 5,500 reads a second.": {Role: assertion.RoleWrite, QuotaPerHour: Application},
		"enough for 5,500 reads a second.":                                            {Role: assertion.RoleReadOnly, QuotaPerHour: Application},
		"enough for 1 write or 4 reads an hour.":                                      {Role: assertion.RoleWrite, QuotaPerHour: 20, AgentID: new(assertion.AgentID)},
		"each signer start with 10,000 units an hour, enough for 900 writes":          {Role: assertion.RoleWrite},
		"its agent's quota, which starts at 10,000 units":                             {Role: assertion.RoleWrite, AgentID: new(assertion.AgentID)},
		"Its quota is 10,000 units an hour, enough for 2,000 reads an hour.":          {Role: assertion.RoleAuditor},
		"No quota applies": {Role: assertion.RoleAdmin, QuotaPerHour: 5},
	} {
		key.ID = "5f2c"
		got := strings.Join(Explain(v1.Key{APIKey: key}), " ")
		if !strings.Contains(got, want) || !strings.Contains(got, "stemectl keys update 5f2c --") {
			t.Errorf("got %q, want %q and a command", got, want)
		}
	}
}
