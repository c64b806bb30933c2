package httpapi

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
)

func signingKeysRoute() route {
	parse := func(c *call) query.SigningKeysRequest {
		q := &c.query
		return query.SigningKeysRequest{Agent: q.agent("give the 64 digits of a public key"), After: cursor(q, assertion.ParseAgentID), Limit: q.limit()}
	}
	return readRoute(parse, query.Reader.SigningKeys, route{
		path: "/v1/signing-keys", access: auth.Read, writeOnly: noValues, scope: keptByReader, endpoint: "signing_keys",
		weight: smallWeight, citesAll: always,
		id: "signingKeys", tag: tagTrust, summary: "The signing keys that are revoked, have a successor, or are one",
		params: append([]paramDoc{
			{in: inQuery, name: "agent_id", schema: hashSchema, description: "Lists instead the keys that are one voice with this one, from the first to the last."},
			cursorParam(),
		}, listParams()...),
		answers: []answerDoc{{http.StatusOK, "A page of keys.", v1.MediaJSON, "SigningKeysResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func succeedRoute() route {
	example := &assertion.Succession{Timestamp: exampleTime}
	example.Sign(exampleKey(3), exampleKey(4))
	return accept(v1.MaxAssertBytes, signedByKey(assertion.DecodeSuccessionJSON), route{
		path: "/v1/successions", access: auth.Write,
		id: "succeed", tag: tagTrust, summary: "Name the successor of a signing key",
		description: "Both keys sign it. The old key may write until it is revoked.",
		body:        entryBody("SuccessionContent", exampleJSON(example)),
		codes:       append(signedCodes(), assertion.CodeKeyChangeInvalid, v1.CodeSuccessionConflict),
	})
}

func revokeOwnRoute() route {
	example := &assertion.Revocation{Timestamp: exampleTime}
	example.Sign(exampleKey(5))
	return accept(v1.MaxAssertBytes, signedByKey(assertion.DecodeRevocationJSON), route{
		path: "/v1/revocations", access: auth.Write,
		id: "revokeOwnKey", tag: tagTrust, summary: "Let a signing key revoke itself from now on",
		description: "The key signs it. What it signed before stays in effect.",
		body:        entryBody("OwnRevocation", exampleJSON(example)),
		codes:       append(signedCodes(), assertion.CodeKeyChangeInvalid, v1.CodeSuccessionConflict),
	})
}

// signedByKey reads an entry that would be an administrator's without a signature.
func signedByKey[E assertion.Entry](decode func([]byte) (E, error)) func(*call, []byte) (assertion.Entry, error) {
	return func(_ *call, body []byte) (assertion.Entry, error) {
		e, err := decode(body)
		if err == nil && assertion.Signers(e) == nil {
			err = &assertion.Error{Code: assertion.CodeUnsigned, Field: "signature", Detail: "no signature", Fix: "sign the content hash (docs/reference/signing.md)"}
		}
		return e, err
	}
}

func nameSuccessorRoute() route {
	example := fmt.Sprintf(`{"agent_id":"%s","successor":"%s","dry_run":true}`, assertion.AgentOf(exampleKey(6)), assertion.AgentOf(exampleKey(7)))
	return keyChange(changes.PlanSuccession, route{
		path: "/v1/admin/successions", id: "nameSuccessor", summary: "Name the successor of a signing key that is lost or revoked",
		description: "It replaces a successor that an administrator named before.",
		body:        entryBody("NameSuccessorRequest", example),
		codes:       []string{v1.CodeSuccessionConflict},
	})
}

func revokeSigningKeyRoute() route {
	return keyChange(changes.PlanRevocation, route{
		path: "/v1/admin/revocations", id: "revokeSigningKey", summary: "Revoke a signing key from a point in the log, or correct that point",
		description: "Everything that the key signed behind the point is void, including successions and what those successors signed. What it retracted comes back.",
		body:        entryBody("RevokeRequest", fmt.Sprintf(`{"agent_id":"%s","dry_run":true}`, assertion.AgentOf(exampleKey(6)))),
		codes:       []string{v1.CodeTargetNotFound},
	})
}

// keyChange completes the route of an administrator's succession or revocation.
func keyChange[Request any](plan func(query.Reader, Request) (*changes.KeyChange, error), r route) route {
	r.method, r.access, r.tag = http.MethodPost, auth.Admin, tagTrust
	r.answers = []answerDoc{{http.StatusOK, "The state of the key, and for a dry run what would change.", v1.MediaJSON, "KeyChangeResponse"}}
	r.codes = slices.Concat(r.codes, bodyCodes(), writeCodes(), []string{assertion.CodeKeyChangeInvalid, v1.CodeTimeout})
	r.handler = func(s *Server, c *call) error {
		if err := c.ready(); err != nil {
			return err
		}
		var request Request
		if err := strictBody(c, &request); err != nil {
			return err
		}
		planned, err := query.Run(c.waitContext(), s.engine, query.Options{At: s.now()}, plan, request)
		if err != nil {
			return err
		}
		answer := &planned.Response.Response
		if answer.Preview == nil && answer.Changed {
			if err := s.changeKey(c, planned.Response); err != nil {
				return err
			}
		}
		setIndex(c, answer.Index)
		return s.ok(c, answer)
	}
	return r
}

// changeKey writes a change, and puts what became of it into its response.
func (s *Server) changeKey(c *call, change *changes.KeyChange) error {
	written, err := s.writer.ChangeKey(c.Request().Context(), c.writeRequest(), change.Entry)
	if err != nil {
		return err
	}
	answer := &change.Response
	answer.Changed, answer.Index = written.Status == v1.StatusCreated, written.Index
	return s.withView(c.waitContext(), cluster.Consistency{Level: cluster.Local, MinIndex: written.Index}, func(v View) error {
		answer.Key = query.SigningKey(v.Keys(), answer.Key.AgentID)
		return nil
	})
}
