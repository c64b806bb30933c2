package clustertest

import (
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// oldTexts is a conversation with a named source, as an SDK of each version has sent it. Version 0.3 took plain
// messages, and stored those of the system too. Version 0.4 stored each chunk of a streamed reply as a message.
type oldTexts struct{ name string }

func (o oldTexts) source() string { return o.name + "-helpdesk" }

// request has the whole history, as an SDK sends it at each turn.
func (o oldTexts) request(release versions.Release, more ...any) v1.TextRequest {
	history := []any{
		map[string]string{"role": "system", "content": "Be brief."},
		map[string]string{"role": "user", "content": "My kettle leaks."},
	}
	if !release.Since(versions.V04) {
		history = append(history, map[string]string{"role": "assistant", "content": "Try a new seal."})
		return v1.TextRequest{Source: o.source(), History: append(history, more...)}
	}

	for _, chunk := range []string{"Try a", " new seal."} {
		history = append(history, map[string]string{"type": "AIMessageChunk", "id": "reply", "content": chunk})
	}
	return v1.TextRequest{Source: o.source(), Conversation: "kettle", History: append(history, more...)}
}

func (o oldTexts) store(u ctlUser) {
	u.c.t.Helper()
	request := o.request(u.release)
	if !u.release.Since(versions.V04) {
		for _, item := range request.History {
			message := item.(map[string]string)
			request.Messages = append(request.Messages, v1.TextMessage{Speaker: message["role"], Text: message["content"]})
		}
		request.History = nil
	}
	o.remember(u, request)
}

func (o oldTexts) remember(u ctlUser, request v1.TextRequest) {
	u.c.t.Helper()
	request.AgentID = assertion.AgentOf(numberedKey(1))
	text, err := u.client().PrepareText(u.c.t.Context(), request)
	u.c.do(err)

	for i := range text.Passages {
		u.assert(signedBy(1, &text.Passages[i]))
	}
}

func (o oldTexts) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	o.mustSayOnce(where, u, "leaks", "seal")
}

func (o oldTexts) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	o.remember(u, o.request(u.release, map[string]string{"role": "user", "content": "That worked."}))
	o.mustSayOnce(where+" after another message", u, "leaks", "seal", "worked")
}

// mustSayOnce finds the passages by the name of their source, and fails the test unless each word is there exactly once.
func (o oldTexts) mustSayOnce(where string, u ctlUser, words ...string) {
	u.c.t.Helper()
	named := client.Query{Source: new(client.SourceHash(o.source())), SourceName: o.source(), Predicate: assertion.PassagePredicate}
	stored, err := u.client().Query(u.c.t.Context(), named)
	u.c.do(err)

	var passages []string
	for _, claim := range stored.Assertions {
		passages = append(passages, claim.Object.String())
	}
	for _, word := range words {
		if strings.Count(strings.Join(passages, "\n"), word) != 1 {
			u.c.t.Errorf("%s has the passages %q, want %q once", where, passages, word)
		}
	}
}
