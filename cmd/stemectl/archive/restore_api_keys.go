package archive

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/restoring"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/node/recovery"
)

// previewAPIKeys says what --with-keys will make of the later changes of API keys in this cluster. It
// refuses those that are in doubt, and those that would leave it no admin key.
func (r *restoreRun) previewAPIKeys(ctx context.Context, db *client.Client, view *index.View) (lines []string, err error) {
	if !r.withKeys || len(r.later.APIKeys) == 0 {
		return nil, nil
	}
	listed, err := db.APIKeys(ctx)
	if err != nil {
		return nil, err
	}
	states, err := view.APIKeyStates()
	if err != nil {
		return nil, err
	}

	var before []*assertion.APIKey
	for i := range listed.Keys {
		before = append(before, &listed.Keys[i].APIKey)
	}
	after, lines := mergeAPIKeys(before, states, r.later.APIKeys)
	if r.request.ApplyAPIKeyChanges == nil {
		lacking := slices.DeleteFunc(slices.Clone(r.later.APIKeys), func(change recovery.APIKeyChange) bool {
			return slices.ContainsFunc(before, func(key *assertion.APIKey) bool { return key.ID == change.Key.ID && !takes(key, change) })
		})
		return lines, recovery.CheckAPIKeyChanges(before, after, lacking)
	}

	if err := recovery.CheckAdminRemains(before, after); err != nil && *r.request.ApplyAPIKeyChanges {
		return nil, fmt.Errorf("%w, so nothing was restored: create another admin key first, and restore with that one", err)
	}
	return lines, nil
}

// takes reports whether a cluster that has a state of a key, which may be nil, would take a change of it.
func takes(key *assertion.APIKey, change recovery.APIKeyChange) bool {
	return key == nil || !key.Revoked && key.Revision < change.Key.Revision
}

// mergeAPIKeys returns the keys that a cluster will have once it has got some states, and a line for each later change
// that it does not have already. A cluster takes a state only if that follows the revision which it has.
func mergeAPIKeys(before, states []*assertion.APIKey, later []recovery.APIKeyChange) (after []*assertion.APIKey, lines []string) {
	own := map[string]*assertion.APIKey{}
	for _, key := range before {
		own[key.ID] = key
	}

	merged := maps.Clone(own)
	for _, state := range states {
		key := merged[state.ID]
		if key == nil || !key.Revoked && state.Revision == key.Revision+1 {
			merged[state.ID] = state
		}
	}

	for _, change := range later {
		key := own[change.Key.ID]
		switch {
		case takes(key, change):
			lines = append(lines, change.String())
		case !key.Revoked && change.Action == recovery.Revoked:
			lines = append(lines, change.Description()+"; this cluster has changed the key by itself and keeps it valid, so revoke it")
		case !key.Revoked && change.Action == recovery.Rotated:
			lines = append(lines, change.Description()+"; this cluster keeps the secret that it has")
		}
	}
	return slices.Collect(maps.Values(merged)), lines
}

// addAPIKeys queues all states of each API key in one request. In the order of the log, a revoked key would
// be valid until the restore reaches its revocation, and stay so if the restore is interrupted.
func (r *restoreRun) addAPIKeys(ctx context.Context, view *index.View) error {
	if !r.withKeys {
		return nil
	}
	states, err := view.APIKeyHistory()
	if err != nil {
		return fmt.Errorf("read the API keys of the backup: %w", err)
	}

	var created uint64 // the sender keeps the records of one log index together
	for _, state := range states {
		if state.Entry.Revision == 1 {
			created = state.Commit.Index
		}
		if err := r.sender.Add(ctx, restoring.Record{Entry: state.Entry, LogIndex: created}); err != nil {
			return err
		}
	}
	return nil
}
