package texts

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/zeebo/blake3"
	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/prose"
	"github.com/stemedb/stemedb/query"
)

const (
	// partBytes and partPassages bound what a model reads in one call, so that small models can follow.
	partBytes, partPassages = 6000, 50
)

// PrepareText cuts a text into passages, and returns their claims for an agent to sign.
func PrepareText(r query.Reader, req v1.TextRequest) (*v1.TextResponse, error) {
	identity, err := json.Marshal([]any{r.Scope, req.Source, req.Messages})
	if err != nil {
		return nil, err
	}
	model := assertion.Assertion{Predicate: assertion.PassagePredicate, Confidence: defaultConfidence(r), SourceClass: assertion.Anecdotal,
		Signatures: []assertion.Signature{}}
	blake3.DeriveKey("stemedb text v1", norm.NFC.Bytes(identity), model.SourceHash[:])
	if req.SourceClass != nil {
		model.SourceClass = *req.SourceClass
	}
	out := &v1.TextResponse{ID: assertion.TextID(model.SourceHash), Index: r.Index()}
	metadata := textMetadata(cmp.Or(req.Source, "text "+out.ID), model.SourceHash, req.AgentID)
	empty, size := 0, 0
	for i, message := range req.Messages {
		passages := prose.Split(norm.NFC.String(message.Text))
		if len(passages) == 0 {
			empty++
		}
		if len(out.Passages)+len(passages) > v1.MaxPassages {
			return nil, &fault.Error{Code: assertion.CodeObjectInvalid, Field: "messages",
				Detail: fmt.Sprintf("more than %d passages", v1.MaxPassages), Fix: "store it as several texts"}
		}
		for _, text := range passages {
			if message.Speaker != "" {
				text = message.Speaker + ": " + text
			}
			claim := model
			claim.Subject, claim.Object = assertion.PassageSubject(r.Scope, model.SourceHash, len(out.Passages)+1), assertion.Text(text)
			if err := stamp(r, &claim, message, req.AgentID); err != nil {
				return nil, err
			}
			if err := complete(r, &claim, metadata); err != nil {
				return nil, assertion.InField(fmt.Sprintf("messages[%d]", i), err)
			}
			if size += len(text); len(out.Parts) == 0 || size > partBytes || len(out.Parts[len(out.Parts)-1]) == partPassages {
				out.Parts, size = append(out.Parts, nil), len(text)
			}
			last := &out.Parts[len(out.Parts)-1]
			out.Passages, *last = append(out.Passages, claim), append(*last, claim.ContentHash())
		}
	}
	if len(out.Passages) == 0 {
		return nil, &fault.Error{Code: assertion.CodeObjectInvalid, Field: "messages", Detail: "the text is empty", Fix: "give at least one word"}
	}
	if empty > 0 {
		out.Notes = append(out.Notes, fmt.Sprintf("messages without text were left out: %d", empty))
	}
	return out, nil
}

// textMetadata is what the passages of a text and the claims from it have in common. Naming the agent
// keeps a claim its own: it could not retract one that it had only co-signed.
func textMetadata(name string, source assertion.Hash, agent assertion.AgentID) map[string]any {
	return map[string]any{"source": name, "agent": agent.Short(), assertion.MetaText: assertion.TextID(source)}
}

func defaultConfidence(r query.Reader) float64 {
	return cmp.Or(r.DefaultConfidence(), v1.CautiousConfidence)
}

// stamp dates a passage. One that the agent has stored already keeps its time and its confidence, so
// that sending a text again changes nothing.
func stamp(r query.Reader, passage *assertion.Assertion, message v1.TextMessage, agent assertion.AgentID) error {
	passage.Timestamp = r.At
	_, err := r.Walk(assertion.Filter{Subject: passage.Subject, Predicate: assertion.PassagePredicate, Quarantined: true}, query.ShortScan, func(c *assertion.Claim) bool {
		if c.Owner(agent) {
			passage.Timestamp, passage.Confidence = c.Timestamp, c.Confidence
		}
		return !c.Owner(agent)
	})
	if message.Timestamp != nil {
		passage.Timestamp = *message.Timestamp
	}
	return err
}

// complete gives a claim its metadata and checks it. If that very claim was withdrawn or erased,
// stating it again would have no effect, so the metadata then count the repetitions.
func complete(r query.Reader, claim *assertion.Assertion, metadata map[string]any) (err error) {
	defer delete(metadata, "again")
	for again := 1; ; again++ {
		if claim.SourceMetadata, err = json.Marshal(metadata); err != nil {
			return err
		}
		if err := cmp.Or(claim.Normalize(), claim.Validate(), claim.CheckTimestamp(r.At), r.Ctx.Err()); err != nil {
			return err
		}
		switch held, err := r.View.Get(claim.ContentHash()); {
		case errors.Is(err, cluster.ErrErased), err == nil && held.Superseded:
			metadata["again"] = again
		case errors.Is(err, cluster.ErrNotFound):
			return nil
		default:
			return err
		}
	}
}

// textOf is the id of the text that a claim is a passage of or was extracted from, or "".
func textOf(claim *assertion.Claim) string {
	if id := assertion.TextID(claim.SourceHash); strings.Contains(string(claim.SourceMetadata), `"`+assertion.MetaText+`":"`+id+`"`) {
		return id
	}
	return ""
}
