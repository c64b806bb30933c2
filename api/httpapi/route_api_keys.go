package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

func listKeysRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/keys", access: auth.Audit, handler: (*Server).listKeys,
		id: "listKeys", tag: tagKeys, summary: "The API keys",
		description: "Without their secrets, which nobody can see again. `last_used_at` is the last use on any node, to the second. A use on another node takes a few seconds to appear.",
		answers:     []answerDoc{{http.StatusOK, "The keys by id, revoked ones too.", v1.MediaJSON, "KeysResponse"}},
		codes:       readCodes(),
	}
}

func (s *Server) listKeys(c *call) error {
	var out v1.KeysResponse
	err := s.withView(c.waitContext(), cluster.Consistency{}, func(v View) error {
		keys, err := v.APIKeys()
		out.Keys, out.Index = make([]v1.Key, len(keys)), v.Applied().Index
		for i, k := range keys {
			out.Keys[i] = s.apiKeyResponse(k)
		}
		return err
	})
	if err != nil {
		return err
	}
	for i := range out.Keys {
		key := &out.Keys[i].APIKey
		if s.limits.Meter == nil || key.Revoked || auth.May(key, auth.Admin) {
			continue
		}
		quota, err := s.limits.QuotaOf(c.waitContext(), holderOf(key), key)
		if err != nil {
			return err
		}
		out.Keys[i].Quota = new(v1.Quota(quota))
	}
	setIndex(c, out.Index)
	return s.ok(c, out)
}

func (s *Server) apiKeyResponse(k *assertion.APIKey) v1.Key {
	key := v1.Key{APIKey: *k, LastUsedAt: s.config.LastUsed.At(k.ID), RefusedWith: s.limits.RefusedWith(k)}
	if k.Role == assertion.RoleWriteAndReviewer {
		key.Role, key.SecondRole = assertion.RoleWrite, assertion.RoleReviewer
	}
	return key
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
	if err := restrictingBody(c, &want, "subject_prefix", "agent_id", "sources", "max_class"); err != nil {
		return err
	}
	changed, err := s.writer.CreateAPIKey(c.waitContext(), c.writeRequest(), want)
	return s.answerKey(c, http.StatusCreated, changed, err)
}

func updateKeyRoute() route {
	return changesKey(route{
		method: http.MethodPatch, path: "/v1/keys/:id", handler: (*Server).updateKey, id: "updateKey", summary: "Change an API key",
		description: "Fields that are absent stay. Binding and scope of a key are for good. `\"sources\": []` and `\"max_class\": \"\"` clear its limits.",
		body:        keyBody("KeyUpdate", `{"role":"read-only"}`),
		answers:     []answerDoc{{http.StatusOK, "The key.", v1.MediaJSON, "KeyResponse"}},
	})
}

func (s *Server) updateKey(c *call) error {
	var want v1.KeyUpdate
	if err := strictBody(c, &want); err != nil {
		return err
	}
	changed, err := s.writer.UpdateAPIKey(c.waitContext(), c.writeRequest(), c.Param("id"), want)
	return s.answerKey(c, http.StatusOK, changed, err)
}

func revokeKeyRoute() route {
	return changesKey(route{
		method: http.MethodDelete, path: "/v1/keys/:id", handler: (*Server).revokeKey, id: "revokeKey", summary: "Revoke an API key",
		description: "For good. Every node that has applied it refuses the key within a quarter of a second.",
		answers:     []answerDoc{{http.StatusOK, "The key.", v1.MediaJSON, "KeyResponse"}},
	})
}

func (s *Server) revokeKey(c *call) error {
	changed, err := s.writer.RevokeAPIKey(c.waitContext(), c.writeRequest(), c.Param("id"))
	return s.answerKey(c, http.StatusOK, changed, err)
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
	changed, err := s.writer.RotateAPIKey(c.waitContext(), c.writeRequest(), c.Param("id"), want)
	return s.answerKey(c, http.StatusOK, changed, err)
}

func keyBody(schema, example string) *bodyDoc {
	return &bodyDoc{description: "What the key may do.", media: []string{v1.MediaJSON}, schemas: []string{schema}, example: example}
}

// changesKey is what the routes that change a key have in common.
func changesKey(r route) route {
	r.access, r.tag = auth.Admin, tagKeys
	r.codes = append(writeCodes(), assertion.CodeAPIKeyInvalid, v1.CodeFormatTooLow, v1.CodeMinIndexNotReached, v1.CodeTooStale, v1.CodeTimeout)
	if r.body != nil {
		r.codes = slices.Concat(r.codes, bodyCodes(), []string{assertion.CodeInvalidJSON, assertion.CodeHashInvalid, assertion.CodeSourceClassInvalid})
	}
	if strings.Contains(r.path, ":id") {
		r.params = []paramDoc{{in: inPath, name: "id", schema: `{"type":"string"}`, required: true, example: "0123456789abcdef", description: "The id of the key."}}
		r.codes = append(r.codes, v1.CodeNotFound, v1.CodeKeyConflict)
	}
	return r
}

// answerKey answers a change of an API key, with its secret if that is new.
func (s *Server) answerKey(c *call, status int, changed ingest.APIKeyChange, err error) error {
	if err != nil {
		return err
	}
	s.forgetAccessState() // the next request to this node sees the change
	setIndex(c, changed.Index)
	if changed.Secret == "" {
		return s.answer(c, status, v1.MediaJSON, v1.KeyResponse{Key: s.apiKeyResponse(changed.Key), Index: changed.Index})
	}
	return s.answer(c, status, v1.MediaJSON, v1.KeySecret{Key: s.apiKeyResponse(changed.Key), Secret: changed.Secret, Index: changed.Index})
}
