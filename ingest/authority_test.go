package ingest_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// correction is the JSON of a claim with the supersession by which it replaces an older one.
func correction(t *testing.T, agent string, old, claim *assertion.Assertion) []byte {
	t.Helper()
	s := &assertion.Supersession{Superseded: old.ContentHash(), By: new(claim.ContentHash()), Type: assertion.Replaces, Timestamp: now}
	s.Sign(claimtest.Key(agent))
	listed, err := json.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Appendf(nil, `{"supersessions":[%s],%s`, listed, text(t, claim)[1:])
}

func TestOnlyAnAdministratorWhoAsksForItOverrulesWithoutAnAPIKey(t *testing.T) {
	old, corrected := says("ann", "sky", "red"), says("ben", "sky", "blue")
	for name, c := range map[string]struct {
		overruling bool
		request    ingest.Request
		authority  string
	}{
		"an operator who asks":      {true, ingest.Request{}, "operator"},
		"an operator who does not":  {false, ingest.Request{}, ""},
		"an administrator who asks": {true, with(assertion.RoleAdmin, ""), "admin"},
		"a writer who asks":         {true, with(assertion.RoleWrite, ""), ""},
	} {
		ctx, code := t.Context(), ""
		if c.overruling {
			ctx = ingest.Overruling(ctx)
		}
		if c.authority == "" {
			code = v1.CodeNotOwner
		}
		w := newWatched(t)
		w.holds(old)
		if _, err := w.Assert(ctx, c.request, correction(t, "ben", old, corrected)); codeOf(err) != code || w.lastSent().Admission.Authority != c.authority {
			t.Errorf("%s corrects another agent: %v, with the authority %q", name, err, w.lastSent().Admission.Authority)
		}
		if _, err := w.Put(ctx, c.request, retracts("ben", old)); codeOf(err) != code || w.lastSent().Admission.Authority != c.authority {
			t.Errorf("%s retracts another agent's claim: %v, with the authority %q", name, err, w.lastSent().Admission.Authority)
		}
		if _, err := w.Put(ctx, c.request, votes("ben", old)); err != nil || w.lastSent().Admission.Authority != "" {
			t.Errorf("%s votes: %v, with the authority %q", name, err, w.lastSent().Admission.Authority)
		}
	}
}

func TestAnAdministratorsKeyIsRecordedWithWhatChangesTheWorkOfOthers(t *testing.T) {
	first := &assertion.Epoch{Name: "first", Timestamp: now}
	second := &assertion.Epoch{Name: "second", Supersedes: &assertion.Hash{1}, SupersessionType: assertion.Replaces, Timestamp: now}
	first.Sign(claimtest.Key("ann"))
	second.Sign(claimtest.Key("ann"))
	w := newWatched(t)
	w.answers(cluster.Created)
	for _, c := range []struct {
		entry             assertion.Entry
		ofAdmin, ofWriter string
	}{
		{first, "", ""},
		{second, "admin", ""},
		{&assertion.Label{Subject: "sky", Predicate: "colour", Object: assertion.Text("blue")}, "admin", ""},
		{&assertion.Seeds{}, "admin", ""},
		{&assertion.SourceStatus{Source: assertion.Hash{1}, Reason: "genuine"}, "admin", ""},
		{manyColours, "admin", "write"},
	} {
		for role, want := range map[assertion.Role]string{assertion.RoleAdmin: c.ofAdmin, assertion.RoleWrite: c.ofWriter} {
			if _, err := w.Put(t.Context(), with(role, ""), c.entry); err != nil || w.lastSent().Admission.Authority != want {
				t.Errorf("%+v with the role %s: %v, and the authority %q, want %q", c.entry, role, err, w.lastSent().Admission.Authority, want)
			}
		}
	}
}

func TestOnlyAnAdministratorAmendsAnotherAgentsAnswer(t *testing.T) {
	amendment := says("ben", "sky", "blue", func(a *assertion.Assertion) {
		a.SourceMetadata = fmt.Appendf(nil, `{%q:%q,%q:"one"}`, assertion.MetaAmends, claimtest.Agent("ann"), assertion.MetaList)
	})
	for role, code := range map[assertion.Role]string{assertion.RoleAdmin: "", assertion.RoleWrite: v1.CodeOutOfScope} {
		if _, err := newWatched(t).Assert(t.Context(), with(role, ""), text(t, amendment)); codeOf(err) != code {
			t.Errorf("with the role %s: %v, want %q", role, err, code)
		}
	}
}
