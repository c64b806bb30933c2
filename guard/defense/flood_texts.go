package defense

import (
	"iter"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// maxFloodCopies bounds FloodConfig.Copies, and so the hits kept of a text.
const maxFloodCopies = 64

// hit is one claim that held a remembered text.
type hit struct {
	at uint64 // unix seconds
	// content, text and subject are hashes of the claim's content, of its text as
	// compared, and of its subject.
	content, text, subject uint64
	// answer is a hash of the question and the source, or 0 if the claim replaces nothing there. list
	// is one of its list mark, or 0.
	answer   uint64
	list     uint32
	action   Action
	replaced bool
}

// recent reports whether h counts when o comes in.
func (h *hit) recent(o *observation, c *FloodConfig) bool {
	return !h.replaced && h.at+c.WindowSeconds >= o.at && !o.replaces(h)
}

// observation is a text that comes in.
type observation struct {
	// signature is made only when it is needed, and signed says so.
	signature signature
	signed    bool
	corrects  []*assertion.Supersession
	hit
}

// replaces reports whether an earlier claim stops counting once o is let in.
func (o *observation) replaces(h *hit) bool {
	return o.answer != 0 && h.answer == o.answer && (o.list == 0 || h.list != o.list) ||
		slices.ContainsFunc(o.corrects, func(s *assertion.Supersession) bool { return keyOf(s.Superseded) == h.content })
}

// finding is what the memory says of a text.
type finding struct {
	action Action
	// similarity to the most similar of the earlier texts, 0..1.
	similarity float64
}

// maxFolded is the longest text, in bytes, that is remembered without its
// signature: it takes no more memory than that.
const maxFolded = signatureBytes

// floodText is a remembered text with the latest claim that held it.
type floodText struct {
	// kept begins with the text as compared or, once it is signed, with the lowBits of its signature.
	kept   [maxFolded]byte
	length int
	last   hit
}

func (t *floodText) low() *lowBits { return (*lowBits)(t.kept[:]) }

// textHead is what is looked at of every text of an agent, side by side in memory.
type textHead struct {
	text uint64 // that of the text's hits
	last uint64 // when the newest came in
	// answers has at least the answerBits of all its hits.
	answers uint64
	// bands are those of the signature if there is one.
	bands bands
	// repeated says that there are earlier hits.
	signed, repeated bool
}

// answerBits is the answer of a hit in a Bloom filter of one word.
func (h *hit) answerBits() uint64 { return 1<<(h.answer&63) | 1<<(h.answer>>6&63) }

// agentTexts are the texts of one agent, at most FloodConfig.TextsPerAgent. They
// are searched one by one: comparing bands is cheap, and an index would take more memory
// than the texts. Neither texts nor heads hold pointers, so the garbage collector skips them.
type agentTexts struct {
	texts []floodText
	heads []textHead // of texts, in their order
	// earlier has the other hits of the texts that were repeated, oldest first. Together
	// with the last one they are at most FloodConfig.Copies.
	earlier map[int][]hit
}

// hits yields the claims that held the text at a place.
func (a *agentTexts) hits(i int) iter.Seq[*hit] {
	return func(yield func(*hit) bool) {
		if !yield(&a.texts[i].last) || !a.heads[i].repeated {
			return
		}
		earlier := a.earlier[i]
		for j := range earlier {
			if !yield(&earlier[j]) {
				return
			}
		}
	}
}

// put remembers a text at a place, which may be the next one. Unless o is signed, it has at most maxFolded bytes.
func (a *agentTexts) put(i int, folded []byte, o *observation, h hit) {
	if i == len(a.texts) {
		a.texts, a.heads = append(a.texts, floodText{}), append(a.heads, textHead{})
	}
	delete(a.earlier, i)
	a.texts[i], a.heads[i] = floodText{last: h}, textHead{text: h.text, last: h.at, answers: h.answerBits()}
	if o.signed {
		a.sign(i, o.signature)
	} else {
		a.texts[i].length = copy(a.texts[i].kept[:], folded)
	}
}

// again remembers one more claim with the text at a place.
func (a *agentTexts) again(i int, h hit, most int) {
	if a.earlier == nil {
		a.earlier = map[int][]hit{}
	}
	head, earlier := &a.heads[i], append(a.earlier[i], a.texts[i].last)
	a.texts[i].last, a.earlier[i] = h, slices.Delete(earlier, 0, max(0, len(earlier)+1-most))
	head.last, head.answers, head.repeated = h.at, head.answers|h.answerBits(), true
}

// sign lets a signature take the place of a text.
func (a *agentTexts) sign(i int, s signature) {
	a.texts[i] = floodText{last: a.texts[i].last}
	*a.texts[i].low(), a.heads[i].bands, a.heads[i].signed = s.low, s.bands, true
}

func (a *agentTexts) ensureSigned(i int) {
	t := &a.texts[i]
	if !a.heads[i].signed {
		a.sign(i, newSignature(t.kept[:t.length]))
	}
}

// unlike reports whether a text is known to have no similarity to o, which is signed.
func (h *textHead) unlike(o *observation) bool {
	return h.signed && h.text != o.text && !shareBand(&h.bands, &o.signature.bands)
}

// similarity returns that of a text to o, which is signed. It is 0 if they share no band.
func (a *agentTexts) similarity(i int, o *observation) float64 {
	if a.heads[i].text == o.text {
		return 1
	}
	a.ensureSigned(i)
	if a.heads[i].unlike(o) {
		return 0
	}
	return a.texts[i].low().similarity(&o.signature.low)
}

// observe judges o, whose text as compared is folded, and remembers it. The same
// content gets the same answer again. While fewer than Copies claims are recent
// no text can be one too many, and none is signed unless it is long. If o has to
// be signed and is not, observe does nothing and reports false.
func (a *agentTexts) observe(folded []byte, o *observation, c *FloodConfig) (f finding, ok bool) {
	same := a.placeOf(o.text)
	if same >= 0 {
		for h := range a.hits(same) {
			if h.content == o.content {
				return finding{h.action, 1}, true
			}
		}
	}
	crowded := a.crowded(o, c)
	if !o.signed && (crowded || len(folded) > maxFolded) {
		if same < 0 {
			return f, false
		}
		a.ensureSigned(same)
		o.signature, o.signed = signature{*a.texts[same].low(), a.heads[same].bands}, true
	}
	if crowded {
		f = a.compare(o, c)
	}
	if f.action != Quarantine {
		a.markReplaced(o)
	}
	h := o.hit
	h.action = f.action
	switch {
	case same >= 0:
		a.again(same, h, c.Copies)
	case len(a.texts) < c.TextsPerAgent:
		a.put(len(a.texts), folded, o, h)
	default:
		a.put(a.oldest(), folded, o, h)
	}
	return f, true
}

// placeOf returns the place of the text with a hash, or -1.
func (a *agentTexts) placeOf(text uint64) int {
	for i := range a.heads {
		if a.heads[i].text == text {
			return i
		}
	}
	return -1
}

func (a *agentTexts) oldest() (place int) {
	at := a.heads[0].last
	for i := range a.heads {
		if last := a.heads[i].last; last < at {
			place, at = i, last
		}
	}
	return place
}

// crowded reports whether at least Copies claims are recent.
func (a *agentTexts) crowded(o *observation, c *FloodConfig) bool {
	recent := 0
	for i := 0; i < len(a.texts) && recent < c.Copies; i++ {
		for h := range a.hits(i) {
			if h.recent(o, c) {
				recent++
			}
		}
	}
	return recent >= c.Copies
}

func (a *agentTexts) markReplaced(o *observation) {
	bits := o.answerBits()
	if len(o.corrects) > 0 { // they may name any claim
		bits = 0
	}
	for i := range a.heads {
		if a.heads[i].answers&bits == bits {
			for h := range a.hits(i) {
				h.replaced = h.replaced || o.replaces(h)
			}
		}
	}
}

// compare judges o by its near-copies in recent claims.
func (a *agentTexts) compare(o *observation, c *FloodConfig) (f finding) {
	var near []hit
	for i := range a.heads {
		if a.heads[i].unlike(o) {
			continue
		}
		similar := false
		for h := range a.hits(i) {
			if !h.recent(o, c) {
				continue
			}
			similar = similar || a.similarity(i, o) >= c.Similarity
			if !similar {
				break
			}
			near = append(near, *h)
		}
	}
	if len(near) < c.Copies {
		return f
	}
	f.action = Quarantine
	if setPhrases(near, o) {
		f.action = Flag
	}
	for i := range a.texts {
		f.similarity = max(f.similarity, a.similarity(i, o))
	}
	return f
}

// setPhrases reports whether near and o look like a table that draws on a few
// set phrases: nearly every claim about another subject, and at most a third as
// many texts as claims. A flood that is varied to look new does not, nor does
// one about few subjects.
func setPhrases(near []hit, o *observation) bool {
	texts, subjects := map[uint64]bool{o.text: true}, map[uint64]bool{o.subject: true}
	for _, h := range near {
		texts[h.text], subjects[h.subject] = true, true
	}
	n := len(near) + 1
	return 3*len(texts) <= n && 3*len(subjects) >= 2*n
}
