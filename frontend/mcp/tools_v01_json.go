package mcp

import (
	"bytes"
	"encoding/json"
	"reflect"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const (
	// maxResultBytes leaves space below 1 MiB for the message around a result.
	maxResultBytes = 1_000_000
	// minClippedBytes keeps names and hashes whole in a result that is cut.
	minClippedBytes = 1024
)

// jsonObject is the result of a tool of version 0.1, or a part of it.
type jsonObject map[string]any

// optional adds those fields that are neither zero nor an empty list.
func (o jsonObject) optional(fields jsonObject) jsonObject {
	for name, value := range fields {
		if v := reflect.ValueOf(value); !v.IsZero() && (v.Kind() != reflect.Slice || v.Len() > 0) {
			o[name] = value
		}
	}
	return o
}

// encode cuts long texts, and then lists, until the result fits a message. That holds it
// twice: as structured content, and as a text in which quotes and backslashes are escaped.
func (o jsonObject) encode() (string, error) {
	for limit := 8 * minClippedBytes; ; limit /= 4 {
		text, err := json.Marshal(o)
		if err != nil || 2*len(text)+bytes.Count(text, []byte(`"`))+bytes.Count(text, []byte(`\`)) <= maxResultBytes {
			return string(text), err
		}
		if claims, _ := o["claims"].([]any); len(claims) > limit {
			o["more"] = true
		}
		o["truncated"] = true
		clip(o, max(limit, minClippedBytes), limit)
	}
}

// clip cuts every text to width bytes and every list to length items, in place.
func clip(value any, width, length int) any {
	switch v := value.(type) {
	case string:
		return shorten(v, width)
	case []any:
		v = v[:min(len(v), length)]
		for i := range v {
			v[i] = clip(v[i], width, length)
		}
		return v
	case jsonObject:
		for name := range v {
			v[name] = clip(v[name], width, length)
		}
	}
	return value
}

func jsonList[T, U any](items []T, convert func(*T) U) []any {
	list := make([]any, len(items))
	for i := range items {
		list[i] = convert(&items[i])
	}
	return list
}

func valueJSON(v assertion.ObjectValue) any {
	if n, ok := v.Number(); ok {
		return n
	}
	if b, ok := v.Boolean(); ok {
		return b
	}
	return v.String()
}

func candidateJSON(c *v1.Candidate) jsonObject {
	if c == nil {
		return nil
	}
	return jsonObject{
		"value": valueJSON(c.Object), "type": c.Object.Kind().String(), "share": c.Share, "voices": c.Voices,
		"source_classes": jsonList(c.Tiers, func(t *v1.TierSupport) string { return t.SourceClass.String() }),
	}.optional(jsonObject{"agents": c.Keys, "warnings": jsonList(c.Findings, (*assertion.Finding).String)})
}

func claimJSON(a *v1.Assertion) jsonObject {
	signers := []any{}
	for _, s := range a.Signatures {
		if !s.AgentID.Ownerless() {
			signers = append(signers, s.AgentID.String())
		}
	}
	claim := jsonObject{
		"hash": a.Hash.String(), "subject": a.Subject, "predicate": a.Predicate, "value": valueJSON(a.Object), "type": a.Object.Kind().String(),
		"confidence": a.Confidence, "source_class": a.SourceClass.String(), "source_hash": a.SourceHash.String(),
		"signers": signers, "stage": a.Lifecycle.String(), "time": timeText(a.Timestamp),
	}.optional(jsonObject{
		"source": a.SourceMetadata, "ownerless": len(signers) == 0, "superseded": a.Superseded, "source_retracted": a.SourceRetracted,
		"warnings": jsonList(a.Findings, (*assertion.Finding).String), "review": a.Review,
	})
	if quarantined(a) {
		const notice = "(withheld: the content defence quarantined this claim)"
		claim["subject"], claim["predicate"], claim["value"] = notice, notice, notice
		delete(claim, "source")
	}
	return claim
}

func ownClaimJSON(own *v1.OwnClaim) jsonObject {
	return jsonObject{"hash": own.Hash.String(), "value": valueJSON(own.Object), "time": timeText(own.Timestamp)}
}

func conflictJSON(s *v1.SkepticResponse) jsonObject {
	conflict := jsonObject{"status": s.Status, "score": s.ConflictScore, "disagreement": s.Disagreement, "values": s.Values, "voices": s.Voices}
	if d := s.Settled; d != nil {
		conflict["settled"] = jsonObject{"value": valueJSON(d.Value), "reason": d.Reason, "since": d.Since}.optional(jsonObject{"by": d.By, "authority": d.Authority})
	}
	return conflict.optional(jsonObject{"aged": s.Aged, "narrower": jsonList(s.Narrower, narrowerJSON)})
}

func resolutionConflictJSON(r *v1.Resolution) jsonObject {
	return conflictJSON(&v1.SkepticResponse{
		Status: r.Status, ConflictScore: r.ConflictScore, Disagreement: r.Disagreement,
		Values: r.Explanation.Values, Voices: r.Explanation.Voices, Beside: r.Beside,
	})
}

// narrowerJSON leaves texts out, because they come without the content defence's findings.
func narrowerJSON(n *v1.NarrowerAnswer) jsonObject {
	narrower := jsonObject{"subject": n.Subject, "status": n.Status}
	if k := n.Leading.Kind(); k == assertion.KindNumber || k == assertion.KindBoolean {
		narrower["leading"] = valueJSON(n.Leading)
	}
	return narrower
}
