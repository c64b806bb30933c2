package query

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/prose"
)

// The bounds on what a model is shown besides the passages.
const (
	shownPredicates = 100
	shownAnswers    = 60
	shownValueRunes = 200
	// longestName is the most words of a name that is looked up, and lookedUpWords bounds the words that may begin one.
	longestName, lookedUpWords = 3, 2000
)

// material is what a model gets to read: the passages, the predicates in use, and the answers on
// the subjects that the passages mention.
func (x *extraction) material() (m prose.Material, err error) {
	m.Known = []prose.Known{}
	for i, passage := range x.passages {
		m.Passages = append(m.Passages, prose.Passage{Date: time.Unix(int64(passage.Timestamp), 0).UTC().Format(time.DateOnly), Text: x.text[i]})
	}
	subjects, err := x.mentioned()
	if err != nil {
		return m, err
	}
	var related []string
	for i, subject := range subjects {
		predicates, _, err := x.answeredPredicates(Ask{Aliases: true}.about(subject, ""), defaultLens)
		if err != nil {
			return m, err
		}
		related = union(related, predicates)
		share := (shownAnswers - len(m.Known)) / (len(subjects) - i)
		for _, predicate := range firstN(predicates, share) {
			if err := x.addKnown(&m, assertion.Question{Subject: subject, Predicate: predicate}); err != nil {
				return m, err
			}
		}
	}
	inUse, _, err := (&directory{Reader: x.Reader, prefix: x.scope, seen: census{}}).predicates()
	m.Predicates = append([]string{}, firstN(union(related, inUse), shownPredicates)...)
	return m, err
}

func (x *extraction) addKnown(m *prose.Material, q assertion.Question) error {
	answer, err := x.answer(Ask{Aliases: true}.about(q.Subject, q.Predicate), defaultLens)
	if err != nil || answer == nil || len(answer.Findings) > 0 { // flagged text may instruct the model
		return err
	}
	rules, claims, err := x.claimsOn(q)
	known := prose.Known{Subject: strings.TrimPrefix(q.Subject, x.scope), Predicate: q.Predicate, Answer: shortened(answer.Text), Verdict: answer.Verdict,
		Many: assertion.ManyValued(q.Predicate, rules.Description)}
	for _, claim := range claims {
		if claim.Owner(x.agent) && !claim.Qualifiers().Denies && len(claim.Findings) == 0 && len(known.Yours) < maxOwnClaims {
			known.Yours = union(known.Yours, []string{shortened(claim.Object.String())})
		}
	}
	m.Known = append(m.Known, known)
	return err
}

func shortened(text string) string {
	if runes := []rune(text); len(runes) > shownValueRunes {
		return string(runes[:shownValueRunes]) + "…"
	}
	return text
}

// mentioned returns the subjects in the scope whose names occur in the passages, in any case.
func (x *extraction) mentioned() ([]string, error) {
	words := wordsOf(strings.Join(x.text, " "))
	names, next, err := x.subjects(x.scope, "", v1.MaxLimit)
	if err != nil {
		return nil, err
	}
	if next != "" { // there are too many to compare, so look up each run of words
		var runs []string
		for i := range firstN(words, lookedUpWords) {
			for end := i + 1; end <= min(i+longestName, len(words)); end++ {
				runs = append(runs, x.scope+strings.Join(words[i:end], " "))
			}
		}
		runs = sortedSet(runs)
		spellings, err := x.view.SubjectSpellings(runs...)
		if err != nil {
			return nil, err
		}
		for _, run := range runs {
			names = append(append(names, run), spellings[run]...)
		}
	}
	text := " " + strings.Join(words, " ") + " "
	// Longer names come first, because a short one may be a common word.
	slices.SortStableFunc(names, func(a, b string) int { return len(b) - len(a) })
	return keep(union(nil, names), shownAnswers/2, func(subject string) (bool, error) {
		name := strings.Join(wordsOf(strings.TrimPrefix(subject, x.scope)), " ")
		if !strings.ContainsFunc(name, joinsWords) {
			name = " " + name + " "
		}
		if !x.sees(subject) || !strings.Contains(text, name) {
			return false, nil
		}
		return x.exists(assertion.Filter{Subject: subject})
	})
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) })
}

// joinsWords reports whether a letter is of a script in which a name need not stand between spaces.
func joinsWords(r rune) bool {
	return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Arabic)
}
