package importer

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// unitsPerClaim is what a small claim costs.
const unitsPerClaim = v1.ClaimUnits + 1

func (u *user) hasQuotaFor(claims uint64) { u.quota = new(claims * unitsPerClaim) }

func TestAnImportThatAQuotaWouldStopSendsNothing(t *testing.T) {
	for name, u := range map[string]*user{"an edition": newUser(t), "a plain import": newPlainUser(t)} {
		u.options.BatchSize = 100
		u.hasQuotaFor(smallEdition)
		_, err := u.try(numbered(smallEdition + 1))
		u.expectError(err, ErrQuota, "21 claims")
		u.expectWrites()
		if errors.Is(err, ErrAborted) {
			t.Errorf("%s: %v", name, err)
		}
		u.options.IgnoreQuota = true
		u.run(numbered(smallEdition + 1))
		u.expectWarnings("a quota will stop the import")
	}
}

func TestOnlyTheClaimsThatAreSentNeedQuota(t *testing.T) {
	u := newUser(t)
	u.run(numbered(5))
	u.hasQuotaFor(1)
	must(Preview(t.Context(), u.plan(numbered(6)), u.keyring, u.options))
	_, err := Preview(t.Context(), u.plan(numbered(7)), u.keyring, u.options)
	u.expectError(err, ErrQuota, "2 claims")
	must(Preview(t.Context(), u.plan(numbered(4)), u.keyring, u.options))
	if slices.Contains(u.reads, "admission/status") {
		t.Errorf("without new claims the reads are %v", u.reads)
	}

	u = newPlainUser(t)
	u.options.StatePath = filepath.Join(t.TempDir(), "state")
	u.run(numbered(3))
	u.hasQuotaFor(1)
	_, err = u.try(numbered(5))
	u.expectError(err, ErrQuota, "2 claims")
}

func TestASmallEditionReadsTheQuotasOnlyAfterARefusal(t *testing.T) {
	for name, refuse := range map[string]func(*user){
		"a claim": func(u *user) {
			u.results = map[string]v1.BatchResult{"x": {Status: v1.StatusRefused, Code: v1.CodeQuotaExceeded}}
		},
		"the request": func(u *user) { u.refuse = map[string]string{"claims": v1.CodeQuotaExceeded} },
	} {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			refuse(u)
			u.hasQuotaFor(smallEdition - 1)
			_, err := u.try(numbered(smallEdition))
			u.expectError(err, ErrQuota, "20 claims")
			if len(u.writes) != 2 || u.writes[1] != "discard" || len(u.refusals) > 0 {
				t.Errorf("the writes are %q, and the refusals %q", u.writes, u.refusals)
			}

			// If the quotas do not explain the refusal, it is reported as it is.
			u.quota = nil
			_, err = u.try(numbered(smallEdition))
			u.expectError(err, ErrAborted, "")
			if first := slices.Index(u.reads, "admission/status"); first != len(u.reads)-1 {
				t.Errorf("the quotas are not read once: %v", u.reads)
			}
		})
	}
}

func TestABudgetAddsUpSeveralEditions(t *testing.T) {
	u := newUser(t)
	u.hasQuotaFor(3)
	u.options.Budget = NewBudget()
	if err := u.options.Budget.Check(t.Context(), u.client); err != nil || len(u.reads) > 0 {
		t.Errorf("an empty budget: %v, after the reads %v", err, u.reads)
	}
	for _, source := range []string{"atlas", "guide"} {
		u.mapping.Source = source
		must(Preview(t.Context(), u.plan("a,1 b,2"), u.keyring, u.options))
		if err := u.options.Budget.Check(t.Context(), u.client); errors.Is(err, ErrQuota) != (source == "guide") {
			t.Errorf("after %s: %v", source, err)
		}
	}
	// A run checks the quotas itself.
	_, edition := u.try(numbered(smallEdition + 1))
	u.options.Edition = nil
	_, plain := u.try(numbered(4))
	if !errors.Is(edition, ErrQuota) || !errors.Is(plain, ErrQuota) {
		t.Errorf("got %v and %v", edition, plain)
	}
}
