package api

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func listKeysRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/keys", access: auth.Admin, handler: (*Server).listKeys,
		id: "listKeys", tag: tagKeys, summary: "The API keys",
		description: "Without their secrets, which nobody can see again. `last_used_at` is the last use on whatever node, as far as the nodes have told each other since they started.",
		answers:     []answerDoc{{http.StatusOK, "The keys by id, revoked ones too.", v1.MediaJSON, "KeysResponse"}},
		codes:       readCodes(),
	}
}

func (s *Server) listKeys(c *call) error {
	keys, index, err := s.readKeys(c)
	if err != nil {
		return err
	}
	out := v1.KeysResponse{Keys: make([]v1.Key, len(keys)), Index: index}
	for i, k := range keys {
		out.Keys[i] = s.shown(k)
	}
	setIndex(c, index)
	return s.ok(c, out)
}

func (s *Server) shown(k *assertion.APIKey) v1.Key {
	return v1.Key{APIKey: *k, LastUsedAt: s.config.LastUsed.At(k.ID)}
}

func createKeyRoute() route {
	return changesKey(route{
		method: http.MethodPost, path: "/v1/keys", handler: (*Server).createKey, id: "createKey", summary: "Create an API key",
		description: "The answer holds the secret, this once: only its hash is stored.",
		body:        keyBody("KeyRequest", `{"name":"ingest","role":"write","rate_per_second":500}`),
		answers:     []answerDoc{{http.StatusCreated, "The key.", v1.MediaJSON, "KeySecret"}},
	})
}

func (s *Server) createKey(c *call) error {
	var want v1.KeyRequest
	if err := strictBody(c, &want); err != nil {
		return err
	}
	id, err := auth.NewID()
	if err != nil {
		return err
	}
	secret, err := auth.NewSecret(id)
	if err != nil {
		return err
	}
	key := &assertion.APIKey{ID: id, Revision: 1, Name: want.Name, Role: want.Role, Secret: auth.HashSecret(secret), CreatedAt: s.now(),
		ExpiresAt: want.ExpiresAt, AgentID: want.AgentID, SubjectPrefix: want.SubjectPrefix, RatePerSecond: want.RatePerSecond, QuotaPerHour: want.QuotaPerHour}
	index, err := s.storeKey(c, key)
	if err != nil {
		return err
	}
	return s.answer(c, http.StatusCreated, v1.MediaJSON, v1.KeySecret{Key: s.shown(key), Secret: secret, Index: index})
}

func updateKeyRoute() route {
	return changesKey(route{
		method: http.MethodPatch, path: "/v1/keys/:id", handler: (*Server).updateKey, id: "updateKey", summary: "Change an API key",
		description: "Fields that are absent stay. Binding and scope of a key are for good.",
		body:        keyBody("KeyUpdate", `{"role":"read-only"}`),
		answers:     []answerDoc{{http.StatusOK, "The key.", v1.MediaJSON, "KeyResponse"}},
	})
}

func (s *Server) updateKey(c *call) error {
	var want v1.KeyUpdate
	if err := strictBody(c, &want); err != nil {
		return err
	}
	return s.changeKey(c, func(key *assertion.APIKey) {
		set(&key.Name, want.Name)
		set(&key.Role, want.Role)
		set(&key.ExpiresAt, want.ExpiresAt)
		set(&key.RatePerSecond, want.RatePerSecond)
		set(&key.QuotaPerHour, want.QuotaPerHour)
	})
}

func set[T any](into, value *T) {
	if value != nil {
		*into = *value
	}
}

func revokeKeyRoute() route {
	return changesKey(route{
		method: http.MethodDelete, path: "/v1/keys/:id", handler: (*Server).revokeKey, id: "revokeKey", summary: "Revoke an API key",
		description: "For good. Every node that has applied it refuses the key within a quarter of a second.",
		answers:     []answerDoc{{http.StatusOK, "The key.", v1.MediaJSON, "KeyResponse"}},
	})
}

// revokeKey is DELETE /v1/keys/:id. A key that is revoked stays so.
func (s *Server) revokeKey(c *call) error {
	return s.changeKey(c, func(key *assertion.APIKey) { key.Revoked = true })
}

func rotateKeyRoute() route {
	return changesKey(route{
		method: http.MethodPost, path: "/v1/keys/:id/rotate", handler: (*Server).rotateKey, id: "rotateKey", summary: "Give an API key a new secret",
		description: "The old secret is accepted for `overlap_seconds` more.",
		body:        keyBody("KeyRotation", `{"overlap_seconds":3600}`),
		answers:     []answerDoc{{http.StatusOK, "The key.", v1.MediaJSON, "KeySecret"}},
	})
}

func (s *Server) rotateKey(c *call) error {
	var want v1.KeyRotation
	if err := strictBody(c, &want); err != nil {
		return err
	}
	if want.OverlapSeconds > v1.MaxKeyOverlap {
		return &fault.Error{Code: assertion.CodeAPIKeyInvalid, Field: "overlap_seconds", Detail: fmt.Sprintf("more than %d", v1.MaxKeyOverlap), Fix: "let the old secret end within 30 days"}
	}
	key, err := s.currentKey(c)
	if err != nil {
		return err
	}
	secret, err := auth.NewSecret(key.ID)
	if err != nil {
		return err
	}
	previous := key.Secret
	key.Secret, key.Previous, key.PreviousUntil = auth.HashSecret(secret), nil, 0
	if want.OverlapSeconds > 0 {
		key.Previous, key.PreviousUntil = &previous, s.now()+want.OverlapSeconds
	}
	index, err := s.storeKey(c, key)
	if err != nil {
		return err
	}
	return s.ok(c, v1.KeySecret{Key: s.shown(key), Secret: secret, Index: index})
}

func keyBody(schema, example string) *bodyDoc {
	return &bodyDoc{description: "What the key may do.", media: []string{v1.MediaJSON}, schemas: []string{schema}, example: example}
}

// changesKey is what the routes that change a key have in common.
func changesKey(r route) route {
	r.access, r.tag = auth.Admin, tagKeys
	r.codes = append(writeCodes(), assertion.CodeAPIKeyInvalid, v1.CodeMinIndexNotReached, v1.CodeTooStale, v1.CodeTimeout)
	if r.body != nil {
		r.codes = slices.Concat(r.codes, bodyCodes(), []string{assertion.CodeInvalidJSON, assertion.CodeHashInvalid})
	}
	if strings.Contains(r.path, ":id") {
		r.params = []paramDoc{{in: inPath, name: "id", schema: `{"type":"string"}`, required: true, example: "0123456789abcdef", description: "The id of the key."}}
		r.codes = append(r.codes, v1.CodeNotFound, v1.CodeKeyConflict)
	}
	return r
}

// changeKey stores a changed state of a key and answers it.
func (s *Server) changeKey(c *call, change func(*assertion.APIKey)) error {
	key, err := s.currentKey(c)
	if err != nil {
		return err
	}
	change(key)
	if err := s.keepAnAdmin(c, key); err != nil {
		return err
	}
	index, err := s.storeKey(c, key)
	if err != nil {
		return err
	}
	return s.ok(c, v1.KeyResponse{Key: s.shown(key), Index: index})
}

// keepAnAdmin refuses to take the role or the validity from the last admin key
// that does not expire: nothing would bring one back.
func (s *Server) keepAnAdmin(c *call, changed *assertion.APIKey) error {
	keeps := func(k *assertion.APIKey) bool { return k.Role == assertion.RoleAdmin && !k.Revoked && k.ExpiresAt == 0 }
	if keeps(changed) {
		return nil
	}
	keys, _, err := s.readKeys(c)
	if err != nil {
		return err
	}
	was := false
	for _, k := range keys {
		if k.ID == changed.ID {
			was = keeps(k)
		} else if keeps(k) {
			return nil
		}
	}
	if !was {
		return nil
	}
	return &fault.Error{Code: v1.CodeKeyConflict, Field: "id", Detail: "this is the last admin key that does not expire", Fix: "create another one first"}
}

// currentKey is the key in the path with the revision of its next state.
func (s *Server) currentKey(c *call) (*assertion.APIKey, error) {
	keys, _, err := s.readKeys(c)
	if err != nil {
		return nil, err
	}
	id := c.Param("id")
	for _, k := range keys {
		if k.ID != id {
			continue
		}
		if k.Revoked {
			return nil, &fault.Error{Code: v1.CodeKeyConflict, Field: "id", Detail: fmt.Sprintf("the key %s was revoked, for good", id), Fix: "create a new key"}
		}
		next := *k
		next.Revision++
		return &next, nil
	}
	return nil, &fault.Error{Code: v1.CodeNotFound, Field: "id", Detail: "there is no API key of this id", Fix: "list them with GET /v1/keys"}
}

// storeKey makes a state of a key the cluster's, and this node's.
func (s *Server) storeKey(c *call, key *assertion.APIKey) (index uint64, err error) {
	if err := key.Validate(); err != nil {
		return 0, err
	}
	if key.ExpiresAt != 0 && key.ExpiresAt <= s.now() && !key.Revoked {
		return 0, &fault.Error{Code: assertion.CodeAPIKeyInvalid, Field: "expires_at", Detail: "that time has passed", Fix: "give a time ahead, or revoke the key"}
	}
	if err := c.ready(); err != nil {
		return 0, err
	}
	result, err := s.write(c, []assertion.Entry{key})
	if err != nil {
		return 0, err
	}
	if result.Results[0].Outcome == cluster.Outdated {
		return 0, &fault.Error{Code: v1.CodeKeyConflict, Field: "id", Detail: "the key was changed meanwhile", Fix: "look at it again, then repeat the change"}
	}
	if err := c.store.WaitApplied(c.bounded(), result.Index); err != nil {
		return 0, err
	}
	s.forgetStanding() // the next request here meets the change
	setIndex(c, result.Index)
	return result.Index, nil
}

// readKeys reads the newest state of every key.
func (s *Server) readKeys(c *call) (keys []*assertion.APIKey, index uint64, err error) {
	err = s.viewing(c.bounded(), cluster.Consistency{}, func(v View) (err error) {
		keys, err = v.APIKeys()
		index = v.Applied().Index
		return err
	})
	return keys, index, err
}
