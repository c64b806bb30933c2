package recall

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

const (
	// maxMarks bounds the marks that are added to one passage.
	maxMarks = 3
	// maxCompared bounds the claims of one request that are compared with the answers to their questions.
	maxCompared = 500
)

// marker finds the outdated and disputed values that passages name.
type marker struct {
	*survey
	mentions  map[assertion.Hash]mention
	standings map[assertion.Hash]*v1.Drawn
	// holders has up to two questions with a word in a visible value, under a scope and that word.
	holders map[[2]string][]*history
}

func newMarker(s *survey) *marker {
	return &marker{survey: s, mentions: map[assertion.Hash]mention{}, standings: map[assertion.Hash]*v1.Drawn{}, holders: map[[2]string][]*history{}}
}

// markHit marks the passage of a hit and its reply. It does nothing to a fact.
func (m *marker) markHit(hit *v1.SearchHit) (err error) {
	if !assertion.IsPassage(hit.Predicate) {
		return nil
	}
	if hit.Drawn, err = m.mark(hit.Answer, hit.Drawn); err != nil {
		return err
	}
	hit.Status = hit.Answer.Status
	for i := range hit.Reply {
		reply := &hit.Reply[i]
		if reply.Drawn, err = m.mark(&reply.Answer, reply.Drawn); err != nil {
			return err
		}
	}
	return nil
}

// mark adds the values that a passage names to the claims that were drawn from it, and gives it the worst verdict.
func (m *marker) mark(answer *v1.Answer, drawn []v1.Drawn) ([]v1.Drawn, error) {
	p, err := readPassage(m.Reader, answer.Subject)
	if p == nil {
		return drawn, err
	}
	if drawn, err = m.withoutEarlierReadings(p, answer, drawn); err != nil {
		return nil, err
	}
	named, err := m.named(p, drawn)
	if len(named) == 0 {
		return drawn, err
	}
	return query.MarkByWorst(answer, append(drawn, named...)), err
}

// named returns the questions of which a passage names an outdated or disputed value, apart from those on which
// claims were drawn from it.
func (m *marker) named(p *passage, drawn []v1.Drawn) (named []v1.Drawn, _ error) {
	scope := p.scope()
	if err := m.readScope(scope); err != nil {
		return nil, err
	}
	said, inChat := phraseOf(withoutSpeaker(p.text)), find.Speaker(p.text) != ""
	// A person who says a part of a name may mean anything, but the assistant mostly shortens what it has recalled.
	var written []string
	if p.byAssistant {
		written = wordsOf(withoutSpeaker(p.text))
	}
	for _, h := range m.questions {
		isDrawn := func(d v1.Drawn) bool { return questionOf(&d.Answer) == h.Question }
		if !h.doubtful || !strings.HasPrefix(h.Subject, scope) || slices.ContainsFunc(drawn, isDrawn) {
			continue
		}
		subject := strings.TrimPrefix(h.Subject, scope)
		for _, stated := range h.values {
			words := m.mention(h, stated, scope)
			whole, parts := words.namedIn(said, subject, h.Predicate), words.partsIn(written)
			if !whole && len(parts) == 0 || accountedFor(drawn, stated.value) {
				continue
			}
			// A chat speaks of its own facts without naming their subjects. Other facts may share a value by chance.
			isOwn := subject == userSubject || inChat && (scope != "" || stated.derived)
			if !isOwn && !strings.Contains(said, phraseOf(subject)) {
				continue
			}
			now, err := m.standingFor(p, stated.claim)
			if err != nil {
				return nil, err
			}
			if now != nil && misleads(p, said, words, now) && (whole || m.identifies(parts, h, scope, now)) {
				named = append(named, *now)
				break
			}
		}
		if len(named) == maxMarks {
			break
		}
	}
	return named, nil
}

func (m *marker) mention(h *history, stated statement, scope string) mention {
	words, known := m.mentions[stated.claim]
	if !known {
		words = mentionOf(stated.value, h.Predicate, scope)
		m.mentions[stated.claim] = words
	}
	return words
}

// identifies reports whether one of some parts of a name can only mean that name. It cannot if the value that has
// replaced the name has it too, or if another fact does.
func (m *marker) identifies(parts []string, h *history, scope string, now *v1.Drawn) bool {
	return slices.ContainsFunc(parts, func(part string) bool {
		isCurrent := slices.ContainsFunc(now.Answer.Shown, func(v v1.AnswerValue) bool { return strings.Contains(v.Text, part) })
		if isCurrent && now.Standing == v1.VerdictOutdated {
			return false
		}
		return !slices.ContainsFunc(m.holdersOf(part, scope), func(other *history) bool { return other != h })
	})
}

// holdersOf returns up to two questions of a scope that have a word in their subject or in a visible value.
func (m *marker) holdersOf(word, scope string) []*history {
	key := [2]string{scope, word}
	holders, known := m.holders[key]
	if known {
		return holders
	}
	hasWord := func(stated statement) bool {
		return !stated.hidden && strings.Contains(display.Value(stated.value), word)
	}
	for _, h := range m.questions {
		subject, inScope := strings.CutPrefix(h.Subject, scope)
		if inScope && len(holders) < 2 && (strings.Contains(subject, word) || slices.ContainsFunc(h.values, hasWord)) {
			holders = append(holders, h)
		}
	}
	m.holders[key] = holders
	return holders
}

// accountedFor reports whether a passage has a value for the sake of another question, from which it was drawn.
func accountedFor(drawn []v1.Drawn, value assertion.ObjectValue) bool {
	return slices.ContainsFunc(drawn, func(d v1.Drawn) bool {
		values := d.Answer.Shown
		if d.Standing != v1.StandingCurrent { // so the passage has a mark already
			values = slices.Concat(values, d.Answer.Against, d.Answer.Previously)
		}
		return slices.ContainsFunc(values, func(v v1.AnswerValue) bool { return v.Value == value })
	})
}

// standingFor is the standing of a claim whose value a passage names. It is nil if the passage may overrule that.
func (m *marker) standingFor(p *passage, claim assertion.Hash) (*v1.Drawn, error) {
	now, err := m.standing(claim)
	if now == nil {
		return nil, err
	}
	if returns, err := m.mayReturnTo(p, claim, now); returns || err != nil {
		return nil, err
	}
	return now, nil
}

// standing compares a claim with the answer to its question. It returns nil once too many have been compared.
func (m *marker) standing(hash assertion.Hash) (*v1.Drawn, error) {
	if known := m.standings[hash]; known != nil || len(m.standings) == maxCompared {
		return known, nil
	}
	claim, err := m.View.Get(hash)
	if err != nil {
		return nil, err
	}
	now, err := m.StandingOf(claim)
	if err != nil {
		return nil, err
	}
	now.Repeated = true
	m.standings[hash] = &now
	return &now, nil
}

// misleads reports whether a passage that names a value needs a mark. One that was said after a change does
// not, if a person has said it, or if it names the new value too, as "you have moved from Graz to Porto" does.
func misleads(p *passage, said string, old mention, now *v1.Drawn) bool {
	if now.Standing != v1.VerdictOutdated {
		return now.Standing == v1.VerdictDisputed
	}
	knowsOfChange := func(current v1.AnswerValue) bool {
		if !p.byAssistant {
			return p.Timestamp > current.Newest
		}
		words := mentionOf(current.Value, now.Answer.Predicate, p.scope())
		return p.Timestamp >= current.Newest && words.phrases[0] != old.phrases[0] && words.hasPhrase(said)
	}
	shown := now.Answer.Shown
	if len(shown) == 0 {
		return true
	}
	return !knowsOfChange(slices.MaxFunc(shown, func(a, b v1.AnswerValue) int { return cmp.Compare(a.Newest, b.Newest) }))
}

func questionOf(a *v1.Answer) assertion.Question {
	return assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
}
