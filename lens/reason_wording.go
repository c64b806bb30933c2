package lens

import (
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// A lens counts sources, but does not know their names. So a reason notes where it counts them, and
// a caller that has the names can have "1 source" replaced by the name of that source.

// mention is a place in a reason that counts the sources of a side. A verb follows it.
type mention struct {
	side
	voices uint64
	// total is not zero in a mention such as "2 of 3 sources".
	total uint64
	// start and end are positions in the reason.
	start, end int32
	// nameable says that the sources are few enough to be named instead.
	nameable bool
}

// wording is the text of a reason, with its mentions.
type wording struct {
	text     []byte
	mentions []mention
}

// newWording has room for most reasons, since one is written for every answer.
func newWording() wording {
	return wording{text: make([]byte, 0, 192), mentions: make([]mention, 0, 3)}
}

func (w *wording) add(texts ...string) {
	for _, text := range texts {
		w.text = append(w.text, text...)
	}
}

// count adds a mention, such as "1 source" or "2 of 3 sources".
func (w *wording) count(m mention, noun string) {
	m.start = int32(len(w.text))
	w.text = strconv.AppendUint(w.text, m.voices, 10)
	if m.total > 0 {
		w.add(" of ")
		w.text = strconv.AppendUint(w.text, m.total, 10)
	}
	w.add(" ", noun, agreeing(m.voices, "", "s"))
	m.end = int32(len(w.text))
	w.mentions = append(w.mentions, m)
}

// begin starts a new sentence.
func (w *wording) begin() {
	if len(w.text) > 0 {
		w.add(" ")
	}
}

// sentence adds a whole sentence, unless it is empty.
func (w *wording) sentence(text string) {
	if text != "" {
		w.begin()
		w.add(text)
	}
}

func (w *wording) String() string { return string(w.text) }

// ReasonNaming returns the Reason with the names of sources where it counts only one or two, as in
// `2 of 3 sources say "EUR"; codes says "HRK".` sources returns the names of those behind a value, which
// has only its Object and Denied set. An empty name stands for a source that has none.
func (j *Judgement) ReasonNaming(sources func(Value) []string) string {
	var text strings.Builder
	copied := 0
	for _, m := range j.wording.mentions {
		if int(m.end) > len(j.Reason) { // the caller has replaced it
			return j.Reason
		}
		var words string
		if m.nameable {
			if names := sources(Value{Object: m.value, Denied: m.denies}); tellsApart(names, m.voices) {
				words = joinNames(names)
			}
		} else if m.total > 0 && sharesSource(j.wording.mentions, sources) {
			words = strings.Replace(j.Reason[m.start:m.end], " of "+strconv.FormatUint(m.total, 10), "", 1)
		}
		if words == "" {
			continue
		}
		if copied == 0 {
			text.Grow(len(j.Reason) + maxPlainName)
		}
		text.WriteString(j.Reason[copied:m.start])
		text.WriteString(words)
		copied = int(m.end)
	}
	if copied == 0 {
		return j.Reason
	}
	text.WriteString(j.Reason[copied:])
	return text.String()
}

// sharesSource reports whether one source is known to stand on two sides, so that a total would count it twice.
func sharesSource(mentions []mention, sources func(Value) []string) bool {
	var earlier []string
	for _, m := range mentions {
		names := sources(Value{Object: m.value, Denied: m.denies})
		if slices.ContainsFunc(names, func(name string) bool { return name != "" && slices.Contains(earlier, name) }) {
			return true
		}
		earlier = append(earlier, names...)
	}
	return false
}

// tellsApart reports whether each of one or two voices has a name of its own. A copy is a source, but no voice.
func tellsApart(names []string, voices uint64) bool {
	return uint64(len(names)) == voices && !slices.Contains(names, "") && (voices == 1 || names[0] != names[1])
}

// joinNames writes one or two names, in an order that does not depend on the dates of their claims.
func joinNames(names []string) string {
	if len(names) == 1 {
		return nameInSentence(names[0])
	}
	return nameInSentence(slices.Min(names)) + " and " + nameInSentence(slices.Max(names))
}

// maxPlainName is the length in bytes from which the name of a source is quoted.
const maxPlainName = 40

// reservedWords would make the name of a source read like a part of the reason.
var reservedWords = []string{"and", "or", "not", "no", "nothing", "say", "says", "deny", "denies", "source", "sources", "because", "wins"}

// nameInSentence quotes the name of a source, unless it is a few ordinary words.
func nameInSentence(name string) string {
	plain := len(name) < maxPlainName && !strings.ContainsFunc(name, func(r rune) bool {
		return !unicode15.IsLetter(r) && !unicode15.IsDigit(r) && !strings.ContainsRune(" -_./'", r)
	})
	for word := range strings.SplitSeq(name, " ") {
		reserved := slices.ContainsFunc(reservedWords, func(other string) bool { return strings.EqualFold(word, other) })
		plain = plain && word != "" && !reserved && !strings.HasSuffix(word, ".")
	}
	if plain && strings.ContainsFunc(name, unicode15.IsLetter) {
		return name
	}
	return series.Quote(name)
}

// agreeing returns the form of a verb that goes with a number.
func agreeing(n uint64, singular, plural string) string {
	if n == 1 {
		return singular
	}
	return plural
}
