package index

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestAStateOfAnAPIKeyFollowsOnlyTheOneBefore(t *testing.T) {
	s := newLedger(t)
	for i, c := range []struct {
		id       string
		revision uint64
		name     string
		want     cluster.Outcome
	}{
		{"k1", 2, "early", cluster.Outdated},
		{"k1", 1, "first", cluster.Created},
		{"k1", 1, "first", cluster.Exists},
		{"k1", 1, "rival", cluster.Outdated},
		{"k1", 3, "skipping", cluster.Outdated},
		{"k10", 1, "other", cluster.Created},
		{"k1", 2, "revoked", cluster.Created},
		{"k1", 2, "revoked", cluster.Exists},
		{"k1", 3, "revived", cluster.Outdated},
	} {
		key := &assertion.APIKey{ID: c.id, Revision: c.revision, Name: c.name, Role: assertion.RoleReadOnly, Revoked: c.name == "revoked"}
		if got := s.put(key, ""); got != c.want {
			t.Errorf("state %d: got %v, want %v", i, got, c.want)
		}
	}
	names := func(keys []*assertion.APIKey, err error) string {
		var names []string
		for _, key := range keys {
			names = append(names, key.Name)
		}
		return printed(names, err)
	}
	v := s.viewAt(2) // keys are always those of now
	expect(t, names(v.APIKeys()), "[revoked other]")
	expect(t, names(v.APIKeyStates()), "[first revoked other]")
	key, err := v.APIKey("k1")
	expect(t, names([]*assertion.APIKey{key}, err), "[revoked]")
	if _, err := v.APIKey("k"); !errors.Is(err, cluster.ErrNotFound) {
		t.Errorf("a key that does not exist gives %v", err)
	}
}
