package auditlog

import (
	"encoding/hex"
	"strconv"

	quickjson "github.com/segmentio/encoding/json"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// EncodeRead returns the JSON of the record of a read, which has none of the fields that a search fills in. Every audited
// read needs it, and encoding/json would add about 3 % to the CPU time of a cached answer.
func EncodeRead(r *v1.AuditRecord) []byte {
	const fixedBytes, bytesPerClaim = 200, 2*len(assertion.Hash{}) + 3
	b := make([]byte, 0, fixedBytes+len(r.Node)+len(r.Path)+len(r.Query)+len(r.RequestID)+bytesPerClaim*(len(r.Claims)+1))

	b = appendText(b, `{"id":`, r.ID)
	b = appendText(b, `,"node":`, r.Node)
	if r.AgentID != (assertion.AgentID{}) {
		b = appendHex(append(b, `,"agent_id":`...), r.AgentID[:])
	}
	if r.KeyID != "" {
		b = appendText(b, `,"key_id":`, r.KeyID)
	}

	b = strconv.AppendUint(append(b, `,"asked_at":`...), r.AskedAt, 10)
	b = appendText(b, `,"path":`, r.Path)
	b = appendText(b, `,"query":`, r.Query)
	b = strconv.AppendUint(append(b, `,"index":`...), r.Index, 10)
	b = appendText(b, `,"consistency":`, r.Consistency)

	b = append(b, `,"claims":[`...)
	for i := range r.Claims {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendHex(b, r.Claims[i][:])
	}
	b = appendText(b, `],"request_id":`, r.RequestID)
	if r.CitesAll {
		b = append(b, `,"cites_all":true`...)
	}
	if r.ConsoleScan {
		b = append(b, `,"console_scan":true`...)
	}
	if r.FollowedReferences {
		b = append(b, `,"followed_references":true`...)
	}
	return append(b, '}')
}

func appendText(b []byte, before, text string) []byte {
	return quickjson.AppendEscape(append(b, before...), text, quickjson.EscapeHTML)
}

func appendHex(b, raw []byte) []byte { return append(hex.AppendEncode(append(b, '"'), raw), '"') }
