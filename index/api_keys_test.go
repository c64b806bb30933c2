package index

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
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

func TestOldAndNewViewsHaveTheAPIKeysOfTheirStates(t *testing.T) {
	s, random := newLedger(t), rand.New(rand.NewPCG(1, 2))
	views := []*View{s.viewAt(0)}
	revisions := map[string]uint64{}

	for step := range 100 {
		stored, err := views[len(views)-1].APIKeyHistory()
		succeed(t, err)

		switch choice := random.IntN(3); {
		case choice == 0 || len(stored) == 0:
			id := fmt.Sprint("k", random.IntN(3))
			revisions[id]++
			s.store(&assertion.APIKey{ID: id, Revision: revisions[id], Name: fmt.Sprint("name ", step), Role: assertion.RoleReadOnly})
		case choice == 1:
			key := stored[random.IntN(len(stored))]
			hash, err := assertion.EntryHash(key.Entry)
			succeed(t, err)
			s.store(&assertion.Erasure{ID: fmt.Sprint("e", step), Reason: "r", Redactions: []assertion.Redaction{{Position: key.Commit.Position, Hash: hash, Fields: 1}}})
		default:
			s.store(&assertion.Alias{Name: fmt.Sprint("name ", step), Canonical: "other"})
		}
		views = append(views, s.viewAt(0))

		// The view that fills the cache may be an old one.
		for _, v := range []*View{views[random.IntN(len(views))], views[len(views)-2], views[len(views)-1]} {
			got, err := v.APIKeyStates()
			succeed(t, err)
			want, err := v.apiKeyStates(lookup(aboutAPIKey))
			succeed(t, err)
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("after step %d, the view of index %d has other keys than are stored", step, v.Applied().Index)
			}
		}
	}
}
