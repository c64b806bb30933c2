package ingest_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestTheLifeOfAnAPIKey(t *testing.T) {
	f, ctx, nobody := newFixture(t), t.Context(), ingest.Request{}
	change, err := f.CreateAPIKey(ctx, nobody, v1.KeyRequest{Name: "app", Role: assertion.RoleWrite, SubjectPrefix: "team/*", RatePerSecond: 5})
	f.must(err)
	id := change.Key.ID
	want := assertion.APIKey{ID: id, Name: "app", Role: assertion.RoleWrite, Secret: auth.HashSecret(change.Secret), CreatedAt: now, SubjectPrefix: "team/", RatePerSecond: 5}
	check := func(step string) {
		t.Helper()
		f.must(err)
		want.Revision++
		if diff := cmp.Diff(&want, change.Key); diff != "" || change.Index != f.Entries {
			t.Fatalf("%s at the log index %d: %s", step, change.Index, diff)
		}
	}
	check("created")

	want.Name, want.Role, want.ExpiresAt, want.RatePerSecond, want.QuotaPerHour = "reader", assertion.RoleReadOnly, now+1, 0, 9
	change, err = f.UpdateAPIKey(ctx, nobody, id, v1.KeyUpdate{Name: &want.Name, Role: &want.Role, ExpiresAt: &want.ExpiresAt, RatePerSecond: &want.RatePerSecond, QuotaPerHour: &want.QuotaPerHour})
	check("updated")

	change, err = f.RotateAPIKey(ctx, nobody, id, v1.KeyRotation{OverlapSeconds: v1.MaxKeyOverlap})
	want.Secret, want.Previous, want.PreviousUntil = auth.HashSecret(change.Secret), new(want.Secret), now+v1.MaxKeyOverlap
	check("rotated with an overlap")

	change, err = f.RotateAPIKey(ctx, nobody, id, v1.KeyRotation{})
	want.Secret, want.Previous, want.PreviousUntil = auth.HashSecret(change.Secret), nil, 0
	check("rotated at once")

	change, err = f.RevokeAPIKey(ctx, nobody, id)
	want.Revoked = true
	check("revoked")
	if _, err := f.RotateAPIKey(ctx, nobody, id, v1.KeyRotation{}); refusal(err) != v1.CodeKeyConflict+" id" {
		t.Errorf("rotating a revoked key gives %v", err)
	}
}

func TestChangesOfAPIKeysThatAreRefused(t *testing.T) {
	f, ctx, nobody := newFixture(t), t.Context(), ingest.Request{}
	f.holds(&assertion.APIKey{ID: "ops", Revision: 1, Role: assertion.RoleAdmin},
		&assertion.APIKey{ID: "guest", Revision: 1, Role: assertion.RoleAdmin, ExpiresAt: now - 1},
		&assertion.APIKey{ID: "app", Revision: 1, Role: assertion.RoleWrite})
	const conflict = v1.CodeKeyConflict + " id"
	for name, c := range map[string]struct {
		id     string
		update v1.KeyUpdate
		want   string
	}{
		"an unknown key":                {"nobody", v1.KeyUpdate{}, v1.CodeNotFound + " id"},
		"the last admin key is demoted": {"ops", v1.KeyUpdate{Role: new(assertion.RoleWrite)}, conflict},
		"the last admin key expires":    {"ops", v1.KeyUpdate{ExpiresAt: new(now + 9)}, conflict},
		"an expiry that has come":       {"app", v1.KeyUpdate{ExpiresAt: new(now)}, assertion.CodeAPIKeyInvalid + " expires_at"},
		"an impossible rate":            {"app", v1.KeyUpdate{RatePerSecond: new(uint64(assertion.MaxKeyRate + 1))}, assertion.CodeAPIKeyInvalid + " rate_per_second"},
	} {
		if _, err := f.UpdateAPIKey(ctx, nobody, c.id, c.update); refusal(err) != c.want || len(f.sent) != 0 {
			t.Errorf("%s: got %q after %d entries, want %q", name, refusal(err), len(f.sent), c.want)
		}
	}
	if _, err := f.RotateAPIKey(ctx, nobody, "app", v1.KeyRotation{OverlapSeconds: v1.MaxKeyOverlap + 1}); refusal(err) != assertion.CodeAPIKeyInvalid+" overlap_seconds" {
		t.Errorf("too long an overlap gives %v", err)
	}
	if _, err := f.RevokeAPIKey(ctx, nobody, "guest"); err != nil {
		t.Errorf("revoking an expired key gives %v", err)
	}
	f.answers(cluster.Outdated)
	if _, err := f.RevokeAPIKey(ctx, nobody, "app"); refusal(err) != conflict {
		t.Errorf("a change that another has overtaken gives %v", err)
	}
}
