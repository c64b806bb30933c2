package recall

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// maxSifted is how many of the best candidates are read to find the repeats among them.
const maxSifted = 2000

// sifted are the candidates of a search without repeats. Each list keeps the order of the search.
type sifted struct {
	// evidence are the facts, and the passages in which people state something.
	evidence []search.Candidate
	// questions are the passages in which a person only asks the assistant something.
	questions []search.Candidate
	// assistant are the assistant's passages.
	assistant []search.Candidate
	// rest are the candidates that were not read.
	rest []search.Candidate
	// folded counts the repeats that were left out.
	folded int
}

// repeats are passages that say the same, or else a single fact.
type repeats struct {
	list    *[]search.Candidate
	members []repeat
}

type repeat struct {
	search.Candidate
	said moment
}

// sift folds the repeats among the candidates, and sorts them by who is speaking.
func sift(r query.Reader, m *find.Matches, asked vocabulary) (*sifted, error) {
	read := paging.First(m.Candidates, maxSifted)
	s := &sifted{rest: m.Candidates[len(read):]}
	var groups []*repeats
	byKey, keys := map[string]*repeats{}, newRepeatKeys(asked)
	for _, c := range read {
		var p *passage
		var err error
		if assertion.IsPassage(c.Predicate) {
			if p, err = readPassage(r, c.Subject); err != nil {
				return nil, err
			}
		}
		if p == nil { // a passage that has gone is dropped when it is confirmed
			groups = append(groups, &repeats{&s.evidence, []repeat{{Candidate: c}}})
			continue
		}
		list, key, err := s.classify(r, p, keys)
		if err != nil {
			return nil, err
		}
		if byKey[key] == nil {
			byKey[key] = &repeats{list: list}
			groups = append(groups, byKey[key])
		}
		byKey[key].members = append(byKey[key].members, repeat{c, p.moment()})
	}
	for _, group := range groups {
		newest, err := group.newest(m)
		if err != nil {
			return nil, err
		}
		*group.list = append(*group.list, newest)
		s.folded += len(group.members) - 1
	}
	return s, nil
}

// classify returns the list that a passage belongs to, and the key that it shares with its repeats.
func (s *sifted) classify(r query.Reader, p *passage, keys repeatKeys) (list *[]search.Candidate, key string, _ error) {
	list, key = &s.evidence, keys.of(p)
	if p.byAssistant {
		list = &s.assistant
	}
	if !onlyAsks(p.text) {
		return list, key, nil
	}
	// A question is found for the sake of its reply. If a person has given that, each new reply is evidence.
	reply, err := p.next(r)
	switch {
	case reply == nil:
		return list, key, err
	case !reply.byAssistant:
		return &s.evidence, key + keys.of(reply), nil
	case !p.byAssistant:
		list = &s.questions
	}
	return list, key, nil
}

// newest returns the last of the repeats that passes the filters of the search, with the best score among them.
func (g *repeats) newest(m *find.Matches) (search.Candidate, error) {
	best := g.members[0].Candidate
	if len(g.members) == 1 {
		return best, nil
	}
	slices.SortFunc(g.members, func(a, b repeat) int { return b.said.compare(a.said) })
	for _, member := range g.members {
		confirmed, err := m.Confirm(member.Candidate)
		if confirmed != nil || err != nil {
			member.Score = best.Score
			return member.Candidate, err
		}
	}
	return best, nil
}
