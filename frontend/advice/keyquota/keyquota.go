package keyquota

import (
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
)

// Application is the default quota of an application's key, in units an hour. 1,000 small writes and
// 1,000 reads a second take 57,600,000, and the rest is for larger claims and retries.
const Application = 100_000_000

// Default returns the quota of a new key for which nobody has stated one. 0 means quotas by signer.
func Default(want v1.KeyRequest) uint64 {
	restricted := want.AgentID != nil || strings.TrimSuffix(want.SubjectPrefix, "*") != ""
	ofApplication := want.Role == assertion.RoleReadOnly || slices.Contains(want.Role.Parts(), assertion.RoleWrite)
	if restricted || !ofApplication {
		return 0
	}
	return Application
}

// Explain says in a few sentences what the quota of a key allows, and how to change it.
func Explain(k v1.Key) []string {
	if auth.Admin.Permits(k.Role) {
		return []string{"No quota applies to an admin key.", "To limit its requests, run: stemectl keys update " + k.ID + " --rate N"}
	}

	change := "To change that, run: stemectl keys update " + k.ID + " --quota UNITS"
	writes := auth.Write.Permits(k.Role)
	switch {
	case k.QuotaPerHour != 0:
		return []string{"Its quota is " + allowance(k.QuotaPerHour, writes) + ".", change}
	case k.AgentID != nil:
		return []string{"It shares its agent's quota, which starts at " + allowance(limits.BaseQuota, writes) + ".", change}
	case writes:
		return []string{"The key and each signer start with " + allowance(limits.BaseQuota, writes) + ".", change}
	}
	return []string{"Its quota is " + allowance(limits.BaseQuota, writes) + ".", change}
}

// allowance turns a quota into requests: by the second if those are at least ten, and else by the hour.
func allowance(quota uint64, writes bool) string {
	const secondsPerHour = 3600
	writeCost := limits.CostAssert + limits.BodyCost(1)

	units, period := quota, "an hour"
	if quota/secondsPerHour >= 10*writeCost {
		units, period = quota/secondsPerHour, "a second"
	}

	requests := roughly(units/limits.QueryCost(1), "read")
	if writes {
		requests = roughly(units/writeCost, "write") + " or " + requests
	}
	return fmt.Sprintf("%s units an hour, enough for %s %s", presentation.Digits(quota), requests, period)
}

// roughly rounds a count down to two significant digits.
func roughly(n uint64, noun string) string {
	step := uint64(1)
	for n/step >= 100 {
		step *= 10
	}
	if n != 1 {
		noun += "s"
	}
	return presentation.Digits(n/step*step) + " " + noun
}
