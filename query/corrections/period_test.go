package corrections

import (
	"encoding/json"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// history draws claims of one signer and source, newest first, with any bounds between 2020 and 2026.
func history(t *rapid.T) []*assertion.Claim {
	claims := make([]*assertion.Claim, rapid.IntRange(1, 5).Draw(t, "claims"))
	for i := range claims {
		fields := map[string]string{}
		from := rapid.IntRange(2020, 2025).Draw(t, "from")
		if rapid.Bool().Draw(t, "begins") {
			fields[assertion.MetaValidFrom] = strconv.Itoa(from)
		}
		if rapid.Bool().Draw(t, "ends") {
			fields[assertion.MetaValidUntil] = strconv.Itoa(rapid.IntRange(from+1, 2026).Draw(t, "until"))
		}

		claims[i] = &assertion.Claim{Hash: assertion.Hash{byte(i)}}
		claims[i].Object, claims[i].Timestamp = assertion.Number(float64(i)), uint64(100-i)
		claims[i].SourceMetadata, _ = json.Marshal(fields)
	}
	return claims
}

func startOf(year int) uint64 { return uint64(*assertion.ValidityBound(strconv.Itoa(year))) }

func TestANamedClaimPassesOnEveryYearInWhichItWasTheAnswerAndNoneOutsideItsPeriod(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		claims := history(t)
		named := rapid.IntRange(0, len(claims)-1).Draw(t, "named")
		passed := (&judge{predicate: "p", agent: claimtest.Agent("ann")}).periodOfNamed(claims[named], claims)

		for year := 2019; year <= 2027; year++ {
			holds := func(c *assertion.Claim) bool { return c.Qualifiers().HoldsAt(startOf(year)) }
			kept := passed.holdsAt(startOf(year))
			if kept && !holds(claims[named]) || !kept && slices.IndexFunc(claims, holds) == named {
				t.Fatalf("%s holds in %d: %v", passed, year, kept)
			}
		}
	})
}

func TestACorrectionThatNamesNothingNeverGetsAPeriodThatHasEnded(t *testing.T) {
	now := startOf(2023)
	rapid.Check(t, func(t *rapid.T) {
		replaced := history(t)
		var claims []assertion.Assertion
		for _, value := range rapid.SliceOfNDistinct(rapid.IntRange(0, 6), 1, 3, rapid.ID).Draw(t, "values") {
			claims = append(claims, assertion.Assertion{Object: assertion.Number(float64(value))})
		}

		got := periodOfCurrent(&claims[0], claims, replaced, now)
		hadAnswer := slices.ContainsFunc(replaced, func(c *assertion.Claim) bool { return c.Qualifiers().HoldsAt(now) })
		if got.end() <= int64(now) || len(claims) == 1 && hadAnswer && got.start() > int64(now) {
			t.Fatalf("the correction holds %s", got)
		}
	})
}
