package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// ErrNoAdminKey means that the later changes of API keys would lock the operator out.
var ErrNoAdminKey = errors.New("no admin key would remain")

// APIKeyAction is what a change has done to an API key.
type APIKeyAction string

// The actions. A restore can apply only the first two, which shut somebody out.
const (
	Revoked APIKeyAction = "revoked"
	Rotated APIKeyAction = "rotated"
	Updated APIKeyAction = "updated"
	Created APIKeyAction = "created"
)

// APIKeyChange is a change of an API key from after the point of a restore.
type APIKeyChange struct {
	// Key is the state that the change has led to in the old cluster, and Commit its place in the old log.
	// A key that is restored has the name that it has there.
	Key    *assertion.APIKey
	Commit assertion.Commit
	Action APIKeyAction
	// By is who made it. It is zero if the audit log does not say.
	By      assertion.Actor
	Applied bool
}

// ShutsOut reports whether the change makes a secret invalid.
func (c APIKeyChange) ShutsOut() bool { return c.Action == Revoked || c.Action == Rotated }

// NothingToApply tells somebody who has asked for the later changes of API keys that there are none. The backup that has
// them may be missing, or be in another folder.
const NothingToApply = "no later backup in the same folder has a revocation or rotation of an API key, so --apply-api-key-changes changes nothing"

// Description says in one line what was done to which key, by whom and when.
func (c APIKeyChange) Description() string {
	by := cmp.Or(c.By.ID, "somebody whom the audit log does not name")
	if c.By.Type == assertion.ActorAPIKey {
		by = "the API key " + by
	}
	if c.By.Name != "" {
		by += fmt.Sprintf(" (%q)", c.By.Name)
	}

	at := time.Unix(int64(c.Commit.At), 0).UTC().Format(time.RFC3339)
	return fmt.Sprintf("%s (%s, %q) was %s by %s at %s", c.Key.ID, c.Key.Role, c.Key.Name, c.Action, by, at)
}

// String is the Description, and what the restore has made of the change.
func (c APIKeyChange) String() string {
	result := "the restore leaves that out"
	switch {
	case c.Applied:
		result = "the restore applies that"
	case c.Action == Revoked:
		result = "it is valid again, so revoke it"
	case c.Action == Rotated:
		result = "its old secret is valid again and the new one is not, so rotate it"
	}
	return c.Description() + "; " + result
}

// apiKeyChangesIn returns all changes of API keys in a state, by key and then by revision. Only those
// after a log index say who made them.
func apiKeyChangesIn(view *index.View, after uint64) ([]APIKeyChange, error) {
	type place struct {
		index uint64
		key   string
	}
	actors := map[place]assertion.Actor{}
	err := view.Acts(assertion.Position{}, func(act assertion.Recorded[*assertion.Act]) bool {
		if act.Entry.Topic == assertion.ActAPIKey {
			actors[place{act.Commit.Index, act.Entry.Target}] = act.Entry.By
		}
		return act.Commit.Index > after
	})
	if err != nil {
		return nil, err
	}

	states, err := view.APIKeyHistory()
	if err != nil {
		return nil, err
	}

	changes := make([]APIKeyChange, len(states))
	for i, state := range states {
		key, action := state.Entry, Updated
		switch {
		case i == 0 || states[i-1].Entry.ID != key.ID:
			action = Created
		case key.Revoked:
			action = Revoked
		case key.Secret != states[i-1].Entry.Secret:
			action = Rotated
		}
		changes[i] = APIKeyChange{Key: key, Commit: state.Commit, Action: action, By: actors[place{state.Commit.Index, key.ID}]}
	}
	return changes, nil
}

// planAPIKeyChanges compares the keys of a restored state with all changes that the backups know. It returns
// the changes that the restored state lacks, in the order of the old log, and the states that apply them.
//
// Of a key that was created later, only the creation is returned, and only if the key is still valid. Keys
// that have expired are left alone, because nobody gets in with them.
func planAPIKeyChanges(restored []*assertion.APIKey, all []APIKeyChange, apply bool, now uint64) (later []APIKeyChange, states []*assertion.APIKey) {
	held := map[string]*assertion.APIKey{}
	for _, key := range restored {
		held[key.ID] = key
	}
	newest := map[string]*assertion.APIKey{}
	for _, change := range all {
		newest[change.Key.ID] = change.Key
	}

	for _, change := range all {
		id := change.Key.ID
		key := held[id]
		if key == nil && change.Action == Created && usable(newest[id], now) {
			later = append(later, change)
		}
		if key == nil || change.Key.Revision <= key.Revision {
			continue
		}

		named := *change.Key
		named.Name = key.Name // as the restored cluster lists it; an erasure may have taken the other one
		change.Key = &named

		change.Applied = apply && change.ShutsOut()
		if change.Applied {
			states = append(states, statesUpTo(key, change.Key)...)
			held[id] = states[len(states)-1]
		}
		if change.Applied || usable(key, now) {
			later = append(later, change)
		}
	}

	slices.SortStableFunc(later, func(a, b APIKeyChange) int { return a.Commit.Compare(b.Commit.Position) })
	return later, states
}

// statesUpTo returns the states that give a key the secrets and the revocation of a later one, and change nothing
// else. Revisions keep their numbers, by which a running cluster and console sessions know them. So an
// update that is left out becomes a state that changes nothing.
func statesUpTo(key, later *assertion.APIKey) (states []*assertion.APIKey) {
	for revision := key.Revision + 1; revision <= later.Revision; revision++ {
		state := *key
		state.Revision = revision
		states = append(states, &state)
	}

	last := states[len(states)-1]
	last.Secret, last.Previous, last.PreviousUntil, last.Revoked = later.Secret, later.Previous, later.PreviousUntil, later.Revoked
	return states
}

func usable(key *assertion.APIKey, now uint64) bool { return !key.Revoked && !key.Expired(now) }

// applyAPIKeyChanges returns the changes that a restored state lacks. If the request says so, it appends the
// revocations and rotations among them to that state.
//
// Apply the later erasures first. They find a record by its place in the old log, so they would miss the new states,
// which repeat the name and the sources of their key.
func (r *RestoreRequest) applyAPIKeyChanges(state *fsm.FSM, all []APIKeyChange) ([]APIKeyChange, error) {
	restored, err := apiKeysOf(state)
	if err != nil {
		return nil, err
	}
	log, err := newOfflineWriter(state)
	if err != nil {
		return nil, err
	}

	later, states := planAPIKeyChanges(restored, all, r.ApplyAPIKeyChanges, log.now)
	for _, key := range states {
		outcome, err := log.write(key)
		if err != nil {
			return nil, fmt.Errorf("apply revision %d of the API key %s: %w", key.Revision, key.ID, err)
		}
		if outcome != cluster.Created {
			return nil, fmt.Errorf("revision %d of the API key %s is refused as %v: restore without --apply-api-key-changes, and repeat the changes by hand", key.Revision, key.ID, outcome)
		}
	}
	return later, nil
}

// applyAPIKeyChangesToNewCluster is applyAPIKeyChanges for a state that will have no other admin keys than its own.
func (r *RestoreRequest) applyAPIKeyChangesToNewCluster(state *fsm.FSM, all []APIKeyChange) ([]APIKeyChange, error) {
	before, err := apiKeysOf(state)
	if err != nil {
		return nil, err
	}

	later, err := r.applyAPIKeyChanges(state, all)
	if err != nil {
		return nil, err
	}

	after, err := apiKeysOf(state)
	if err != nil {
		return nil, err
	}
	return later, CheckAdminRemains(before, after, later)
}

// CheckAdminRemains returns ErrNoAdminKey if a cluster has a usable admin key before some changes, and none after them.
func CheckAdminRemains(before, after []*assertion.APIKey, changes []APIKeyChange) error {
	now := uint64(time.Now().Unix())
	isAdmin := func(key *assertion.APIKey) bool { return key.Role == assertion.RoleAdmin && usable(key, now) }
	if !slices.ContainsFunc(before, isAdmin) || slices.ContainsFunc(after, isAdmin) {
		return nil
	}

	reasons := ""
	for _, change := range changes {
		wasAdmin := slices.ContainsFunc(before, func(key *assertion.APIKey) bool { return key.ID == change.Key.ID && isAdmin(key) })
		if wasAdmin && change.Action == Revoked {
			reasons += change.Description() + "; "
		}
	}
	return fmt.Errorf("%w, so nothing was restored: %srestore without --apply-api-key-changes, create a new admin key, and repeat the revocations and rotations by hand",
		ErrNoAdminKey, reasons)
}

// apiKeysOf returns the newest state of each API key.
func apiKeysOf(state *fsm.FSM) ([]*assertion.APIKey, error) {
	view, err := state.View()
	if err != nil {
		return nil, err
	}
	keys, err := view.APIKeys()
	return keys, errors.Join(err, view.Close())
}

// validAPIKeys are the API keys of a state that can be used now.
func validAPIKeys(state *fsm.FSM) ([]*assertion.APIKey, error) {
	keys, err := apiKeysOf(state)
	now := uint64(time.Now().Unix())
	return slices.DeleteFunc(keys, func(key *assertion.APIKey) bool { return !usable(key, now) }), err
}
