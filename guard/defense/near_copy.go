package defense

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// nearCopy applies the rule on floods: too many earlier claims of the same agent
// within the window hold nearly the same text.
//
// Only the text of a Text object is compared, and only if it is long enough:
// numbers, times, codes and short values recur in every honest table. The
// subject takes no part, for a flood is spread over subjects as often as not.
// Claims that the agent has replaced do not count, because only one of them is ever current.
func (d *Defense) nearCopy(a *assertion.Assertion, t claimText, s Subject, now uint64) (Reason, bool) {
	c := d.config.Flood
	if d.flood == nil || !t.prose || assertion.IsPassage(a.Predicate) || len(t.object) < c.MinLetters {
		return Reason{}, false
	}
	var buf [2 * maxFolded]byte // for most texts, as written and as folded
	text := newShingleText(t.object, buf[:0])
	if !text.comparable(c) {
		return Reason{}, false
	}
	o := observation{corrects: s.Corrects, hit: hit{at: now, content: contentKey(a), text: hashText(text.folded), subject: hashText(t.subject)}}
	if list := a.List(); !a.Qualified() && !assertion.StandsApart(list) && (s.Predicates == nil || a.Complete() || !s.Predicates.HasManyValues(a.Predicate)) {
		o.answer = mix(o.subject^hashText(a.SourceHash[:])) ^ hashText(a.Predicate)
		if list != "" {
			o.list = uint32(hashText(list)) | 1
		}
	}
	found := d.flood.observe(author(a, s), text.folded, &o)
	if found.action == Pass {
		return Reason{}, false
	}
	detail := fmt.Sprintf("at least %d earlier claims of this agent within %d s hold nearly the same text", c.Copies, c.WindowSeconds)
	if found.action == Flag {
		detail += "; nearly all are about different subjects and draw on few texts, as a table of set phrases does"
	}
	return Reason{Code: CodeNearCopy, Action: found.action, Detail: detail, Score: found.similarity}, true
}

// author is whose earlier texts a claim is compared with. An agent that writes for many users counts
// as another one in each of their scopes, since users may well say the same.
func author(a *assertion.Assertion, s Subject) assertion.AgentID {
	if !strings.HasSuffix(s.Scope, "/") || !strings.HasPrefix(a.Subject, s.Scope) {
		return s.Agent
	}
	return blake3.Sum256(append(s.Agent[:], s.Scope...))
}

// contentKey identifies the content of a claim within the memory of one agent.
func contentKey(a *assertion.Assertion) uint64 {
	return keyOf(a.ContentHash())
}

func keyOf(h assertion.Hash) uint64 { return binary.LittleEndian.Uint64(h[:]) }
