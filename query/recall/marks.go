package recall

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

const (
	// maxMarks bounds the marks that are added to one passage.
	maxMarks = 3
	// maxCompared bounds the claims of one request that are compared with the answers to their questions.
	maxCompared = 500
	// shortValue is the length up to which a value, such as 2 or no, occurs in many passages by chance.
	shortValue = 2
)

// personal are the words by which a sentence speaks of the user.
var personal = []string{" i ", " my ", " we ", " our ", " you ", " your "}

// marker finds the outdated and disputed values that passages name.
type marker struct {
	*survey
	phrases   map[assertion.Hash]string
	standings map[assertion.Hash]*v1.Drawn
}

func newMarker(s *survey) *marker {
	return &marker{survey: s, phrases: map[assertion.Hash]string{}, standings: map[assertion.Hash]*v1.Drawn{}}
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
	for _, h := range m.questions {
		isDrawn := func(d v1.Drawn) bool { return questionOf(&d.Answer) == h.Question }
		if !h.doubtful || !strings.HasPrefix(h.Subject, scope) || slices.ContainsFunc(drawn, isDrawn) {
			continue
		}
		subject := strings.TrimPrefix(h.Subject, scope)
		for _, stated := range h.values {
			if !names(said, m.phrase(h, stated, scope), subject+" "+h.Predicate) || drawnAsCurrent(drawn, stated.value) {
				continue
			}
			// A chat speaks of its own facts without naming their subjects. Other facts may share a value by chance.
			isOwn := subject == userSubject || inChat && (scope != "" || stated.derived)
			if !isOwn && !strings.Contains(said, phraseOf(subject)) {
				continue
			}
			now, err := m.standing(stated.claim)
			if err != nil {
				return nil, err
			}
			if now != nil && misleads(p, said, stated, now) {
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

func (m *marker) phrase(h *history, stated statement, scope string) string {
	phrase, known := m.phrases[stated.claim]
	if !known {
		phrase = valuePhrase(stated.value, h.Predicate, scope)
		m.phrases[stated.claim] = phrase
	}
	return phrase
}

// valuePhrase returns the words by which a sentence would name a value.
func valuePhrase(value assertion.ObjectValue, predicate, scope string) string {
	if _, isBoolean := value.Boolean(); isBoolean { // is_vegan = true is put as "vegan"
		words := substance(predicate)
		return phraseOf(strings.Join(words[max(len(words)-1, 0):], ""))
	}
	text := value.String()
	if name, isReference := value.Reference(); isReference {
		text = strings.TrimPrefix(name, scope)
	}
	words := wordsOf(text)
	if len(words) == 2 && len(words[0]) > shortValue && !strings.ContainsFunc(words[0], unicode.IsLetter) {
		return phraseOf(words[0]) // "640 euros" may be put as €640
	}
	return phraseOf(text)
}

// names reports whether what was said has the phrase of a value. A short one counts only in a sentence about
// the user or the question.
func names(said, phrase, question string) bool {
	size := len(strings.TrimSpace(phrase))
	if size == 0 || !strings.Contains(said, phrase) {
		return false
	}
	if size > shortValue {
		return true
	}
	isPersonal := slices.ContainsFunc(personal, func(word string) bool { return strings.Contains(said, word) })
	return isPersonal || vocabularyOf(question).occursIn(said)
}

// drawnAsCurrent reports whether a passage has a value for the sake of another question, which it still answers.
func drawnAsCurrent(drawn []v1.Drawn, value assertion.ObjectValue) bool {
	return slices.ContainsFunc(drawn, func(d v1.Drawn) bool {
		return d.Standing == v1.StandingCurrent && slices.ContainsFunc(d.Answer.Shown, func(v v1.AnswerValue) bool { return v.Value == value })
	})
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
	now.Repeated = true
	m.standings[hash] = &now
	return &now, err
}

// misleads reports whether a passage that names a value needs a mark. One that was said after a change does
// not, if a person has said it, or if it names the new value too, as "you have moved from Graz to Porto" does.
func misleads(p *passage, said string, stated statement, now *v1.Drawn) bool {
	if now.Standing != v1.VerdictOutdated {
		return now.Standing == v1.VerdictDisputed
	}
	knowsOfChange := func(current v1.AnswerValue) bool {
		if !p.byAssistant {
			return p.Timestamp > current.Newest
		}
		phrase := valuePhrase(current.Value, now.Answer.Predicate, p.scope())
		differs := phrase != valuePhrase(stated.value, now.Answer.Predicate, p.scope())
		return p.Timestamp >= current.Newest && differs && strings.Contains(said, phrase)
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
