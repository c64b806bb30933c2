package recall

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query/find"
)

// repeatKeys gives the same key to passages that repeat each other.
type repeatKeys struct {
	asked vocabulary
	// topics has the words of the query in each group of passages whose other words are the same.
	topics map[string][]vocabulary
}

func newRepeatKeys(asked vocabulary) repeatKeys {
	return repeatKeys{asked: asked, topics: map[string][]vocabulary{}}
}

// of returns the key of a passage. People's passages must have the same words. The assistant words a reply anew
// each time, so it may add or leave out fillers and words of the query. If it puts one word of the query in the
// place of another, as in "the fern is safe" and "the palm is safe", it speaks of something else.
func (k repeatKeys) of(p *passage) string {
	said := p.text
	news, topic := k.split(p)
	if news != "" {
		said = find.Speaker(p.text) + news
	}
	key := chat.Digest(p.scope(), phraseOf(said), signsIn(p.text), strconv.FormatBool(onlyAsks(p.text)))
	at := slices.IndexFunc(k.topics[key], func(other vocabulary) bool { return other.includes(topic) || topic.includes(other) })
	if at < 0 {
		at = len(k.topics[key])
		k.topics[key] = append(k.topics[key], topic)
	} else if topic.includes(k.topics[key][at]) {
		k.topics[key][at] = topic
	}
	return key + "#" + strconv.Itoa(at)
}

// split divides the assistant's words of substance into those that every repeat has, and those of the query.
// A person's passage has neither.
func (k repeatKeys) split(p *passage) (news string, topic vocabulary) {
	if !p.byAssistant {
		return "", nil
	}
	var words []string
	topic = vocabulary{}
	for _, word := range substance(withoutSpeaker(p.text)) {
		if k.asked.has(word) && !nameOrNumber(word) {
			topic[stem(word)] = true
		} else {
			words = append(words, word)
		}
	}
	return strings.Join(words, " "), topic
}

// signsIn returns what is no word but changes the meaning of one, as in -5, $5 and C++.
func signsIn(text string) string {
	var signs []rune
	var before rune
	for _, r := range text {
		switch {
		case before == '-' && '0' <= r && r <= '9':
			signs = append(signs, before, r)
		case r == '%', r == '#', unicode.IsSymbol(r) && unicode.In(r, unicode.Sc, unicode.Sm):
			signs = append(signs, r)
		}
		before = r
	}
	return string(signs)
}
