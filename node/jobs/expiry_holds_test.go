package jobs_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func (x *expiring) claimOn(subject, predicate string) {
	x.write(expirytest.Update(subject, 1, x.Clock, func(a *assertion.Assertion) { a.Predicate = predicate }))
}

func (x *expiring) alias(name, canonical string) {
	x.write(&assertion.Alias{Name: name, Canonical: canonical})
}

func (x *expiring) unalias(name, canonical string) {
	x.write(&assertion.Alias{Name: name, Canonical: canonical, Removed: true})
}

func (x *expiring) describe(name string, aliases ...string) {
	x.write(&assertion.Schema{Name: name, Aliases: aliases})
}

func (x *expiring) importStep(action assertion.ImportAction, hashes ...assertion.Hash) assertion.Hash {
	step := signed(&assertion.ImportStep{Source: x.updates[0].SourceHash, Action: action, Hashes: hashes, Timestamp: x.Clock})
	x.write(step)
	return step.Hash()
}

// Ten updates come before each story, and ten after it. So 18 claims expire if nothing is held, and 8 if the first ten are.
func TestWhatImportsAndAliasesHold(t *testing.T) {
	const none, earlier, all = 18, 8, 0
	for name, c := range map[string]struct {
		story        func(x *expiring)
		wide, narrow uint64
	}{
		"an import":  {func(x *expiring) { x.importStep(assertion.ImportAdded, x.updates[0].ContentHash()) }, all, earlier},
		"an edition": {func(x *expiring) { x.importStep(assertion.ImportEdition) }, all, earlier},
		"two imports": {func(x *expiring) {
			x.importStep(assertion.ImportAdded)
			x.update("tank", 10)
			x.importStep(assertion.ImportAdded)
		}, all, earlier},
		"an import that is undone later": {func(x *expiring) {
			step := x.importStep(assertion.ImportEdition)
			x.update("tank", 10)
			x.importStep(assertion.ImportUndo, step)
		}, all, earlier},

		"an unused alias":              {func(x *expiring) { x.alias("vat", "tank") }, all, none},
		"an unused canonical name":     {func(x *expiring) { x.alias("tank", "vat") }, all, none},
		"an unused alias that is gone": {func(x *expiring) { x.alias("vat", "tank"); x.unalias("vat", "tank") }, earlier, none},
		"an unused name of the predicate": {func(x *expiring) {
			x.describe("level", "depth")
			x.claimOn("pump", "depth")
		}, all, none},
		"an alias with claims on another predicate": {func(x *expiring) { x.alias("vat", "tank"); x.claimOn("vat", "colour") }, all, none},

		"an alias with a claim":          {func(x *expiring) { x.alias("vat", "tank"); x.claimOn("vat", "level") }, all, all},
		"a canonical name with a claim":  {func(x *expiring) { x.alias("tank", "vat"); x.claimOn("vat", "level") }, all, all},
		"a predicate's alias with one":   {func(x *expiring) { x.describe("level", "depth"); x.claimOn("tank", "depth") }, all, all},
		"a renamed predicate with one":   {func(x *expiring) { x.describe("depth", "level"); x.claimOn("tank", "depth") }, all, all},
		"a sibling alias with one":       {func(x *expiring) { x.describe("depth", "fill", "level"); x.claimOn("tank", "fill") }, all, all},
		"a claim under both other names": {func(x *expiring) { x.alias("vat", "tank"); x.describe("level", "depth"); x.claimOn("vat", "depth") }, all, all},
		"a claim two aliases away":       {func(x *expiring) { x.alias("vat", "tank"); x.alias("tub", "vat"); x.claimOn("tub", "level") }, all, all},
		"a retracted claim under an alias": {func(x *expiring) {
			x.alias("vat", "tank")
			x.write(signed(&assertion.Supersession{Superseded: x.update("vat", 1)[0].ContentHash(), Type: assertion.Retracts, Reason: "r", Timestamp: x.Clock}))
		}, all, all},

		"a former alias with a claim": {func(x *expiring) { x.alias("vat", "tank"); x.claimOn("vat", "level"); x.unalias("vat", "tank") }, earlier, earlier},
		"a former name of the predicate with one": {func(x *expiring) {
			x.describe("depth", "level")
			x.claimOn("tank", "depth")
			x.describe("depth")
		}, earlier, earlier},
		"a former alias of an unused one": {func(x *expiring) {
			x.alias("vat", "tank")
			x.alias("tub", "vat")
			x.claimOn("tub", "level")
			x.update("tank", 10)
			x.unalias("tub", "vat")
		}, all, earlier},

		"a decision under an unused alias": {func(x *expiring) {
			x.alias("tank", "vat")
			x.write(&assertion.Settlement{Subject: "vat", Predicate: "level", Value: new(assertion.Number(2)), Reason: "r"})
		}, all, earlier},
		"a gold label under an unused alias": {func(x *expiring) {
			x.describe("depth", "level")
			x.write(&assertion.Label{Subject: "tank", Predicate: "depth", Object: assertion.Number(1)})
		}, all, earlier},

		"as many unused aliases as a read follows": {func(x *expiring) { x.aliasMany(assertion.MaxEntityNames - 1) }, all, none},
		"more of them": {func(x *expiring) { x.aliasMany(assertion.MaxEntityNames) }, all, all},
	} {
		for version, want := range map[uint16]uint64{9: c.wide, 10: c.narrow} {
			x := &expiring{Log: indextest.NewAtVersion(t, 1_800_000_000, version), t: t}
			expirytest.Set(t, x.Log, 10)
			x.RaiseFormat(t, 10)
			expirytest.Set(t, x.Log, 10)

			x.updates = x.update("tank", 10)
			c.story(x)
			x.update("tank", 10)
			if got := x.sweep(jobs.NewSweeper(x), 20); got != want {
				t.Errorf("with %s and a setting from cluster version %d, %d claims expire, want %d", name, version, got, want)
			}
		}
	}
}

func (x *expiring) aliasMany(names int) {
	for i := range names {
		x.alias(fmt.Sprint("vat ", i), "tank")
	}
}

func TestAClaimUnderAnUnusedAliasHoldsWhatWasPlanned(t *testing.T) {
	x := newExpiring(t)
	x.alias("vat", "tank")
	expirytest.Set(t, x.Log, 10)

	x.beforeStep = func() { x.claimOn("vat", "level") }
	if got := x.sweep(jobs.NewSweeper(x), 20); got != 0 || x.beforeStep != nil {
		t.Errorf("%d claims expire", got)
	}
}

func TestTurningExpiryOffNarrowsTheHoldsOfASettingThatAnErasureHasEnded(t *testing.T) {
	x := &expiring{Log: indextest.NewAtVersion(t, 1_800_000_000, 9), t: t}
	x.update("tank", 10)
	x.alias("vat", "tank")
	expirytest.Set(t, x.Log, 10, "jane/")
	x.RaiseFormat(t, 10)
	x.write(&assertion.Expiry{Amends: x.Entries})

	x.write(new(assertion.Expiry))
	expirytest.Set(t, x.Log, 10)
	if got := x.sweep(jobs.NewSweeper(x), 20); got != 8 {
		t.Errorf("%d claims expire, want 8", got)
	}
}

func TestAClaimThatAgreesWithADecisionUnderAnUnusedAliasStays(t *testing.T) {
	for decided, want := range map[float64]uint64{5: 14, 99: 15} {
		x := &expiring{Log: indextest.New(t, 1_800_000_000), t: t}
		x.alias("tank", "vat")
		x.describe("depth", "level")
		x.write(&assertion.Settlement{Subject: "vat", Predicate: "depth", Value: new(assertion.Number(decided)), Reason: "r"})
		for value := range 30 {
			x.write(expirytest.Update("tank", float64(value), x.Clock))
		}

		expirytest.Set(t, x.Log, 10)
		if got := x.sweep(jobs.NewSweeper(x), 20); got != want {
			t.Errorf("with a decision for %v, %d claims expire, want %d", decided, got, want)
		}
	}
}
