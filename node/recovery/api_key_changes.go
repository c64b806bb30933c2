package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

var (
	// ErrDoubtfulAPIKeys means that only the operator knows whether the later changes of API keys should apply.
	ErrDoubtfulAPIKeys = errors.New("later changes of API keys are in doubt")
	// ErrNoAdminKey means that those changes would lock the operator out.
	ErrNoAdminKey = errors.New("no admin key would remain")
)

// APIKeyAction is what a change has done to an API key.
type APIKeyAction string

// The actions. A restore creates no key, and of an update it applies only what takes a right away.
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
	// Doubtful marks a rotation that was left out because the request does not decide on it.
	Doubtful bool
}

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
	case c.Applied && c.Action == Updated:
		result = "the restore applies what that takes away"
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
	err := view.Acts(assertion.Position{}, func(act assertion.Recorded[*assertion.AuditEvent]) bool {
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

// changesByKey divides a list of changes.
func changesByKey(all []APIKeyChange) map[string][]APIKeyChange {
	byKey := map[string][]APIKeyChange{}
	for _, change := range all {
		byKey[change.Key.ID] = append(byKey[change.Key.ID], change)
	}
	return byKey
}

// planAPIKeyChanges compares the keys of a restored state with all changes that are known. It returns the changes
// that the restored state lacks, in the order of the old log, and the states that apply them. apply is
// RestoreRequest.ApplyAPIKeyChanges.
//
// Of a key that was created later, only the creation is returned, and only if the key is still valid. Keys
// that have expired are left alone, because nobody gets in with them.
func planAPIKeyChanges(restored []*assertion.APIKey, all []APIKeyChange, apply *bool, now uint64) (later []APIKeyChange, states []*assertion.APIKey) {
	byKey := changesByKey(all)
	for _, key := range restored {
		changes := slices.DeleteFunc(byKey[key.ID], func(c APIKeyChange) bool { return c.Key.Revision <= key.Revision })
		delete(byKey, key.ID)
		if len(changes) == 0 || !usable(key, now) {
			continue
		}

		newest := changes[len(changes)-1].Key
		result := *key
		if apply == nil || *apply {
			result = key.NarrowedTo(newest)
		}
		if apply != nil && *apply {
			result.Secret, result.Previous, result.PreviousUntil = newest.Secret, newest.Previous, newest.PreviousUntil
		}
		if !sameKey(&result, key) {
			states = append(states, statesUpTo(key.Revision, newest.Revision, result)...)
		}

		for _, change := range changes {
			later = append(later, change.judged(key, &result, apply == nil, now))
		}
	}

	for _, changes := range byKey {
		if usable(changes[len(changes)-1].Key, now) {
			later = append(later, changes[0])
		}
	}
	slices.SortStableFunc(later, func(a, b APIKeyChange) int { return a.Commit.Compare(b.Commit.Position) })
	return later, states
}

// judged says what has become of a change, given its key as it was restored and as it results.
func (c APIKeyChange) judged(restored, result *assertion.APIKey, undecided bool, now uint64) APIKeyChange {
	switch c.Action {
	case Revoked:
		c.Applied = result.Revoked
	case Rotated:
		c.Applied = result.Secret != restored.Secret || !usable(result, now)
		c.Doubtful = undecided && !c.Applied
	case Updated, Created:
		c.Applied = !sameKey(new(restored.NarrowedTo(c.Key)), restored) && !sameKey(new(restored.NarrowedTo(result)), restored)
	}

	named := *c.Key
	named.Name = restored.Name // as the restored cluster lists it; an erasure may have taken the other one
	c.Key = &named
	return c
}

func sameKey(a, b *assertion.APIKey) bool { return reflect.DeepEqual(a, b) }

// statesUpTo returns the states that take a key from one revision to a later one, with a result. Revisions keep their
// numbers, by which a running cluster and console sessions know them.
func statesUpTo(from, to uint64, result assertion.APIKey) (states []*assertion.APIKey) {
	for revision := from + 1; revision <= to; revision++ {
		state := result
		state.Revision = revision
		state.Revoked = result.Revoked && revision == to // no state follows a revocation
		states = append(states, &state)
	}
	return states
}

func usable(key *assertion.APIKey, now uint64) bool { return !key.Revoked && !key.Expired(now) }

// applyAPIKeyChanges returns the changes that a restored state lacks, and appends those that the request lets apply.
//
// Apply the later erasures first. They find a record by its place in the old log, so they would miss the new states,
// which repeat the name and the sources of their key. For the same reason, a key that gets its first list of sources
// gets their hashes if something was erased.
func (r *RestoreRequest) applyAPIKeyChanges(state *fsm.FSM, all []APIKeyChange, erased bool) ([]APIKeyChange, error) {
	restored, err := apiKeysOf(state)
	if err != nil {
		return nil, err
	}
	log, err := newOfflineWriter(state)
	if err != nil {
		return nil, err
	}

	if erased {
		all = withHashedSources(all)
	}
	later, states := planAPIKeyChanges(restored, all, r.ApplyAPIKeyChanges, log.now)
	for _, key := range states {
		if err := log.raiseFormat(assertion.FormatOf(key)); err != nil {
			return nil, err
		}

		outcome, err := log.write(key)
		if err != nil {
			return nil, fmt.Errorf("apply revision %d of the API key %s: %w", key.Revision, key.ID, err)
		}
		if outcome != cluster.Created {
			return nil, fmt.Errorf("revision %d of the API key %s is refused as %v: restore with --apply-api-key-changes=false, and repeat the changes by hand", key.Revision, key.ID, outcome)
		}
	}
	return later, nil
}

func withHashedSources(all []APIKeyChange) (hashed []APIKeyChange) {
	for _, change := range all {
		change.Key = new(*change.Key)
		for i := range change.Key.ListedSources() {
			assertion.Redact(change.Key, assertion.FieldOfListedSource(i))
		}
		hashed = append(hashed, change)
	}
	return hashed
}

// CheckAPIKeyChanges is for a restore that was not told whether to apply the changes that lead from one list of keys to
// another. It returns ErrDoubtfulAPIKeys, with all changes, if they may be a thief's: a rotation would hand a key
// to that thief, and without an admin key the operator would be locked out.
func CheckAPIKeyChanges(before, after []*assertion.APIKey, changes []APIKeyChange) error {
	reason := CheckAdminRemains(before, after)
	if reason == nil && slices.ContainsFunc(changes, func(c APIKeyChange) bool { return c.Doubtful }) {
		reason = errors.New("a key was rotated")
	}
	if reason == nil {
		return nil
	}

	var list strings.Builder
	for _, change := range changes {
		list.WriteString("\n  " + change.Description())
	}
	return fmt.Errorf("%w, because %w, so nothing was restored:%s\ngive --apply-api-key-changes if these changes are yours, or --apply-api-key-changes=false "+
		"to have all keys as they were at the restored point", ErrDoubtfulAPIKeys, reason, &list)
}

// CheckAdminRemains returns ErrNoAdminKey if a cluster has a usable admin key before some changes, and none after them.
func CheckAdminRemains(before, after []*assertion.APIKey) error {
	now := uint64(time.Now().Unix())
	isAdmin := func(key *assertion.APIKey) bool { return key.Role == assertion.RoleAdmin && usable(key, now) }
	if slices.ContainsFunc(before, isAdmin) && !slices.ContainsFunc(after, isAdmin) {
		return ErrNoAdminKey
	}
	return nil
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
