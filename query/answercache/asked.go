package answercache

import "sync/atomic"

const (
	askedWords = 1 << 15
	// askedQuestions is after how many new questions all are forgotten. By then, one in 32 is taken for an old one.
	askedQuestions = askedWords
)

// askedBefore remembers which questions were asked lately, by one bit for each. It takes no lock.
type askedBefore struct {
	words [askedWords]atomic.Uint32
	added atomic.Uint64
}

// note adds the hash of a question, and reports whether it was there.
func (a *askedBefore) note(hash uint64) bool {
	word, bit := &a.words[hash/32%askedWords], uint32(1)<<(hash%32)
	if word.Load()&bit != 0 {
		return true
	}

	if a.added.Add(1)%askedQuestions == 0 {
		for i := range a.words {
			a.words[i].Store(0)
		}
	}
	word.Or(bit)
	return false
}
