package query

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// SigningKeysRequest asks for the keys that are one voice with a key, from the first to the last.
// Without a key it asks for a page of all that a succession or revocation names, by id.
type SigningKeysRequest struct {
	Agent *assertion.AgentID
	After assertion.AgentID
	Limit int
}

// SigningKeys says where signing keys stand in their life cycle.
func (r Reader) SigningKeys(req SigningKeysRequest) (*v1.SigningKeysResponse, error) {
	history, out := r.View.Keys(), &v1.SigningKeysResponse{Keys: []v1.SigningKey{}, Index: r.Index()}
	if work := r.View.Work(); work.Jobs > work.Stages {
		out.Recount = &v1.Recount{Changes: work.Jobs - work.Stages, Claims: work.Claims}
		if r.Scope != "" {
			out.Recount = new(v1.Recount)
		}
	}
	var keys []assertion.AgentID
	if req.Agent != nil {
		keys = history.Line(*req.Agent)
		keys = keys[slices.Index(keys, req.After)+1:]
	} else {
		keys = slices.DeleteFunc(namedKeys(history), func(key assertion.AgentID) bool { return bytes.Compare(key[:], req.After[:]) <= 0 })
	}
	keys, err := paging.Keep(keys, req.Limit+1, r.Inside.HasAgent)
	if err != nil {
		return nil, err
	}
	if len(keys) > req.Limit {
		keys, out.NextCursor = keys[:req.Limit], keys[req.Limit-1].String()
	}
	for _, key := range keys {
		out.Keys = append(out.Keys, SigningKey(history, key))
	}
	return out, nil
}

func namedKeys(history *assertion.KeyHistory) []assertion.AgentID {
	named := map[assertion.AgentID]bool{}
	for _, change := range history.Changes() {
		switch e := change.Entry.(type) {
		case *assertion.Succession:
			named[e.AgentID], named[e.Successor] = true, true
		case *assertion.Revocation:
			named[e.AgentID] = true
		}
	}
	return slices.SortedFunc(maps.Keys(named), func(a, b assertion.AgentID) int { return bytes.Compare(a[:], b[:]) })
}

// voidKeysInside are the voidKeys that have signed a claim of the reader's scope.
func (r Reader) voidKeysInside() (_ []v1.VoidKey, err error) {
	all := voidKeys(r.View.Keys())
	if r.Scope == "" || len(all) == 0 {
		return all, nil
	}
	unrevoked := r.On(r.Whole.WithKeyHistory(nil).(View)) // which has the void co-signatures too
	defer func() { err = errors.Join(err, unrevoked.Whole.Close()) }()
	return paging.Keep(all, len(all), func(key v1.VoidKey) (bool, error) { return unrevoked.Inside.HasAgent(key.AgentID) })
}

// voidKeys are the keys of which signatures may be void.
func voidKeys(history *assertion.KeyHistory) (out []v1.VoidKey) {
	for _, key := range namedKeys(history) {
		for _, ban := range history.Bans(key) {
			void := v1.VoidKey{AgentID: key, VoidFrom: ban.After.Index, LogIndex: ban.Commit.Index}
			switch {
			case len(ban.Entry.Voids) > 0: // which may be anywhere
				void.VoidFrom = 0
			case ban.After == ban.Commit.Position:
				continue
			case ban.After == assertion.EndOf(ban.After.Index):
				void.VoidFrom++
			}
			out = append(out, void)
		}
	}
	return out
}

// SigningKey is the state of one key.
func SigningKey(history *assertion.KeyHistory, key assertion.AgentID) v1.SigningKey {
	out := v1.SigningKey{AgentID: key, State: v1.KeyActive, FirstKey: history.Voice(key)}
	to, from := history.Successions(key)
	if to.Entry != nil {
		out.Predecessor = &v1.KeyLink{AgentID: to.Entry.AgentID, Authority: to.Authority, Commit: v1.FromCommit(to.Commit)}
	}
	if from.Entry != nil {
		out.State, out.Successor = v1.KeySucceeded, &v1.KeyLink{AgentID: from.Entry.Successor, Authority: from.Authority, Commit: v1.FromCommit(from.Commit)}
	}
	if ban := history.BanOf(key); ban != nil {
		out.State, out.Revocation = v1.KeyRevoked, &v1.KeyRevocation{AgentID: ban.Entry.AgentID, After: strings.TrimSuffix(v1.FormatPosition(ban.After), ".65535"),
			Imported: ban.Entry.Voids != nil, Authority: ban.Authority, Commit: v1.FromCommit(ban.Commit)}
	}
	return out
}
