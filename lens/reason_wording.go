package lens

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/internal/series"
)

// A lens counts sources, but does not know their names. So a reason is kept as phrases, in which
// a caller that has the names can have "1 source" replaced by the name of that source.

// phrase is a part of a reason.
type phrase struct {
	text string
	// If voices is not zero, text counts the sources of a side, and is followed by a verb.
	side
	voices uint64
	// maxNamed is up to how many sources are named instead.
	maxNamed uint64
	// withoutTotal takes the place of a text such as "2 of 3 sources" if one source is on two sides.
	withoutTotal string
}

// wording is a reason while it is being written.
type wording []phrase

func (w *wording) add(texts ...string) {
	if last := len(*w) - 1; last >= 0 && (*w)[last].voices == 0 {
		(*w)[last].text += strings.Join(texts, "")
		return
	}
	*w = append(*w, phrase{text: strings.Join(texts, "")})
}

// begin starts a new sentence.
func (w *wording) begin() {
	if len(*w) > 0 {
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

func (w wording) String() string {
	var text strings.Builder
	text.Grow(w.size())
	for i := range w {
		text.WriteString(w[i].text)
	}
	return text.String()
}

func (w wording) size() (bytes int) {
	for i := range w {
		bytes += len(w[i].text)
	}
	return bytes
}

// ReasonNaming returns the Reason with the names of sources where it counts only one or two, as in
// `2 of 3 sources say "EUR"; codes says "HRK".` sources returns the names of those behind a value, which
// has only its Object and Denied set. An empty name stands for a source that has none.
func (j *Judgement) ReasonNaming(sources func(Value) []string) string {
	var text strings.Builder
	text.Grow(len(j.Reason) + maxPlainName)
	for _, p := range j.wording {
		words := p.text
		if p.withoutTotal != "" && j.wording.sharesSource(sources) {
			words = p.withoutTotal
		}
		if p.voices > 0 && p.voices <= p.maxNamed {
			if names := sources(Value{Object: p.value, Denied: p.denies}); tellsApart(names, p.voices) {
				words = joinNames(names)
			}
		}
		text.WriteString(words)
	}
	text.WriteString(j.Reason[min(j.wording.size(), len(j.Reason)):]) // all of it, if it counts no sources
	return text.String()
}

// sharesSource reports whether one source is known to stand on two of the sides that are counted.
func (w wording) sharesSource(sources func(Value) []string) bool {
	var earlier []string
	for _, p := range w {
		if p.voices == 0 {
			continue
		}
		names := sources(Value{Object: p.value, Denied: p.denies})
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
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" -_./'", r)
	})
	for word := range strings.SplitSeq(name, " ") {
		reserved := slices.ContainsFunc(reservedWords, func(other string) bool { return strings.EqualFold(word, other) })
		plain = plain && word != "" && !reserved && !strings.HasSuffix(word, ".")
	}
	if plain && strings.ContainsFunc(name, unicode.IsLetter) {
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

// outOf is "2 of 3 sources".
func outOf(n, total uint64, noun string) string {
	return strconv.FormatUint(n, 10) + " of " + plural(total, noun)
}
