package recall

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/internal/chat"
	"github.com/stemedb/stemedb/query/find"
)

// sign matches what is no word but changes the meaning of one, as in -5, $5 and C++.
var sign = regexp.MustCompile(`[\p{Sc}\p{Sm}%#]|-\d`)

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
	said, topic := p.text, vocabulary{}
	if p.byAssistant {
		var news []string
		for _, word := range substance(withoutSpeaker(p.text)) {
			if k.asked.has(word) && !nameOrNumber(word) {
				topic[stem(word)] = true
			} else {
				news = append(news, word)
			}
		}
		if len(news) > 0 {
			said = find.Speaker(p.text) + strings.Join(news, " ")
		}
	}
	signs := strings.Join(sign.FindAllString(p.text, -1), "")
	key := chat.Digest(p.scope(), phraseOf(said), signs, strconv.FormatBool(onlyAsks(p.text)))
	at := slices.IndexFunc(k.topics[key], func(other vocabulary) bool { return other.includes(topic) || topic.includes(other) })
	if at < 0 {
		at = len(k.topics[key])
		k.topics[key] = append(k.topics[key], topic)
	} else if topic.includes(k.topics[key][at]) {
		k.topics[key][at] = topic
	}
	return key + "#" + strconv.Itoa(at)
}
