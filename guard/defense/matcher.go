package defense

import (
	"bytes"
	"cmp"
	"slices"
	"unicode/utf8"
)

// longestWord is how far a window grows so as not to cut a word.
const longestWord = 40

// maxReused is the longest text, in bytes, whose buffers are used again.
const maxReused = 32 << 10

// span is the part of a text around cues of one rule that follow each other closely.
type span struct {
	rule, low, high int
	// first and second say that it has a cue of either list, or needs none.
	first, second bool
}

// matcher tries the rules on one claim after another.
type matcher struct {
	set *ruleSet
	// written, folded, decomposed and bare are the forms of the text.
	written, folded, decomposed, bare []byte
	// spans are those found last, by rule and place. While they are being found, latest
	// has the number of each rule's last one, counted from 1.
	spans  []span
	latest []int
	found  []int
	budget int
}

func newMatcher(s *ruleSet) *matcher {
	return &matcher{set: s, latest: make([]int, len(s.rules)), budget: maxMatchBytes}
}

// release makes m ready for the next claim.
func (m *matcher) release() {
	if max(cap(m.written), cap(m.folded), cap(m.decomposed), cap(m.bare), cap(m.spans)) > maxReused {
		return
	}
	m.found, m.budget = m.found[:0], maxMatchBytes
	m.set.matchers.Put(m)
}

// find finds the spans of text that have the cues that their rules need.
func (m *matcher) find(text []byte) {
	m.spans = m.spans[:0]
	m.set.cues.find(text, m.note)
	for _, s := range m.spans {
		m.latest[s.rule] = 0
	}
	m.spans = slices.DeleteFunc(m.spans, func(s span) bool { return !s.first || !s.second })
	slices.SortFunc(m.spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.rule, b.rule), cmp.Compare(a.low, b.low)) })
}

// note adds a hit to the last span of its rule, or starts a new one.
func (m *matcher) note(h cueHit) {
	r := &m.set.rules[h.rule]
	if n := m.latest[h.rule]; n == 0 || r.within > 0 && h.end > m.spans[n-1].high {
		m.spans = append(m.spans, span{rule: h.rule, low: h.end - r.within, second: !r.second})
		m.latest[h.rule] = len(m.spans)
	}
	s := &m.spans[m.latest[h.rule]-1]
	s.high, s.first, s.second = h.end+r.within, s.first || !h.second, s.second || h.second
}

// read tries the rules on text, whose spans were found.
func (m *matcher) read(text []byte, f form) {
	for _, n := range m.set.always {
		if m.set.rules[n].reads(f) {
			m.try(n, text)
		}
	}
	for _, s := range m.spans {
		switch r := &m.set.rules[s.rule]; {
		case !r.reads(f):
		case r.within == 0:
			m.try(s.rule, text)
		default:
			m.try(s.rule, window(text, s.low, s.high))
		}
	}
}

func (m *matcher) try(n int, text []byte) {
	r := &m.set.rules[n]
	if m.budget < 0 || len(text) < r.minBytes || slices.Contains(m.found, n) {
		return
	}
	m.budget -= len(text)
	if hasRun(text, r.minRun) && r.expr.match(text) {
		m.found = append(m.found, n)
	}
}

// hasRun reports whether text has n bytes above the space in a row.
func hasRun(text []byte, n int) bool {
	for start := 0; start+n <= len(text); {
		i := start + n - 1
		for i >= start && text[i] > ' ' {
			i--
		}
		if i < start {
			return true
		}
		start = i + 1
	}
	return false
}

// window returns text[low:high], widened to the ends of words or, where words
// are long or have no ends, of characters.
func window(text []byte, low, high int) []byte {
	low, high = min(max(low, 0), len(text)), min(high, len(text))
	if i := bytes.LastIndexAny(text[max(low-longestWord, 0):low], " \n"); i >= 0 {
		low = max(low-longestWord, 0) + i
	} else if low <= longestWord {
		low = 0
	}
	for low > 0 && low < len(text) && !utf8.RuneStart(text[low]) {
		low--
	}
	if i := bytes.IndexAny(text[high:min(high+longestWord, len(text))], " \n"); i >= 0 {
		high += i
	} else if high+longestWord >= len(text) {
		high = len(text)
	}
	for high < len(text) && !utf8.RuneStart(text[high]) {
		high++
	}
	return text[low:high]
}

func (m *matcher) reasons() []Reason {
	slices.Sort(m.found)
	var reasons []Reason
	for _, n := range m.found {
		r := &m.set.rules[n]
		reasons = append(reasons, Reason{Code: r.code, Rule: r.name, Action: r.action, Detail: r.detail, Score: 1})
	}
	if m.budget < 0 {
		reasons = append(reasons, Reason{Code: CodePromptInjection, Rule: "too_many_cues", Action: Flag,
			Detail: "holds more words that call for a closer look than can be looked at", Score: 1})
	}
	return reasons
}
