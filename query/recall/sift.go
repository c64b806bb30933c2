package recall

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// maxSifted is how many of the best candidates may be read to tell who is speaking, and to find their repeats.
const maxSifted = 2000

// kind says where a candidate belongs in the order of a memory.
type kind int

const (
	// kindUnread is that of a passage until it is read.
	kindUnread kind = iota
	// kindEvidence is that of facts, and of the passages in which people state something.
	kindEvidence
	// kindQuestion is that of the passages in which a person only asks the assistant something.
	kindQuestion
	kindAssistant
	// kindUnsifted is that of the candidates beyond maxSifted.
	kindUnsifted
	endOfKinds
)

// match is a candidate with what has been read of it.
type match struct {
	search.Candidate
	rank int
	kind kind
	// passage is nil for a fact, and for a passage that has gone, which is dropped when it is confirmed.
	passage *passage
	// personsReply is what a person has replied, if the passage only asks something.
	personsReply *passage
	// key is the same for repeats. It is empty until it is needed.
	key string
	// folded says that its repeats were looked for, and done that it was taken or that a repeat stands for it.
	folded, done bool
}

func (m *match) isPassage() bool { return assertion.IsPassage(m.Predicate) }

// sifter hands out the candidates of each kind in the order of the search, without repeats. It reads a passage only
// when the caller has come to it, or when the search index says that it may repeat one that is handed out.
type sifter struct {
	query.Reader
	found   *find.Matches
	alike   *search.Alike
	keys    repeatKeys
	matches []match
	// passages are those that were read, by their subjects. A reply is often a candidate too.
	passages map[string]*passage
	// reached has the rank before which no candidate of a kind is left.
	reached [endOfKinds]int
}

func newSifter(r query.Reader, found *find.Matches, asked vocabulary) *sifter {
	matches := make([]match, len(found.Candidates))
	for rank, c := range found.Candidates {
		matches[rank] = match{Candidate: c, rank: rank}
		if rank >= maxSifted {
			matches[rank].kind = kindUnsifted
		} else if !matches[rank].isPassage() {
			matches[rank].kind = kindEvidence
		}
	}
	alike := found.Alike(paging.First(found.Candidates, maxSifted))
	return &sifter{Reader: r, found: found, alike: alike, keys: newRepeatKeys(asked), matches: matches, passages: map[string]*passage{}}
}

// best returns the best match of a kind that is left before a rank, or nil. The caller takes it by setting done.
func (s *sifter) best(k kind, before int) (*match, error) {
	for ; s.reached[k] < min(before, len(s.matches)); s.reached[k]++ {
		m := &s.matches[s.reached[k]]
		if err := s.classify(m); err != nil {
			return nil, err
		}
		if m.kind != k {
			continue
		}
		if err := s.fold(m); err != nil {
			return nil, err
		}
		if !m.done {
			return m, nil
		}
	}
	return nil, nil
}

func (s *sifter) read(subject string) (p *passage, err error) {
	if s.passages[subject] == nil {
		s.passages[subject], err = readPassage(s.Reader, subject)
	}
	return s.passages[subject], err
}

// classify reads a passage, unless its kind is known.
func (s *sifter) classify(m *match) error {
	if m.kind != kindUnread {
		return nil
	}
	m.kind = kindEvidence
	p, err := s.read(m.Subject)
	if p == nil {
		return err
	}
	m.passage = p
	if p.byAssistant {
		m.kind = kindAssistant
	}
	if !onlyAsks(p.text) {
		return nil
	}
	// A question is found for the sake of its reply. If a person has given that, each new reply is evidence.
	reply, err := s.read(p.nextSubject())
	switch {
	case reply == nil:
	case !reply.byAssistant:
		m.kind = kindEvidence
		m.personsReply = reply
	case !p.byAssistant:
		m.kind = kindQuestion
	}
	return err
}

// fold leaves one of a passage and its repeats. That is the newest that passes the filters of the search, with the
// rank, the score and the kind of the best. The others no longer count in the total.
func (s *sifter) fold(m *match) error {
	if m.folded || m.passage == nil {
		return nil
	}
	repeats, err := s.repeatsOf(m)
	m.folded = true
	if len(repeats) < 2 || err != nil {
		return err
	}
	best := repeats[0]
	for _, repeat := range repeats {
		repeat.folded = true
		repeat.done = repeat != best
	}
	s.found.Total -= len(repeats) - 1
	slices.SortFunc(repeats, func(a, b *match) int { return b.passage.moment().compare(a.passage.moment()) })
	for _, repeat := range repeats {
		confirmed, err := s.found.Confirm(repeat.Candidate)
		if confirmed != nil || err != nil {
			repeat.Score = best.Score
			best.Candidate = repeat.Candidate
			best.passage = repeat.passage
			return err
		}
	}
	return nil
}

// repeatsOf returns a passage together with its repeats, the best first.
func (s *sifter) repeatsOf(m *match) (repeats []*match, err error) {
	var ranks []int
	if news, _ := s.keys.split(m.passage); news != "" {
		ranks, err = s.alike.WithWords(m.rank, news)
	} else {
		ranks, err = s.alike.WithValue(m.rank, m.passage.text)
	}
	if len(ranks) == 1 || err != nil {
		return []*match{m}, err
	}
	for _, rank := range ranks {
		other := &s.matches[rank]
		if err := s.classify(other); err != nil {
			return nil, err
		}
		if other.passage == nil || other.folded {
			continue
		}
		if other.key == "" {
			other.key = s.keys.of(other.passage)
			if other.personsReply != nil {
				other.key += s.keys.of(other.personsReply)
			}
		}
		repeats = append(repeats, other)
	}
	return slices.DeleteFunc(repeats, func(other *match) bool { return other.key != m.key }), nil
}

// mayCountRepeats reports whether the total includes passages that were not compared with each other.
func (s *sifter) mayCountRepeats() bool {
	return slices.ContainsFunc(s.matches, func(m match) bool { return m.isPassage() && !m.folded })
}
