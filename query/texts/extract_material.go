package texts

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/internal/prose"
	"github.com/stemedb/stemedb/internal/spelling"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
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
		m.Passages = append(m.Passages, prose.Passage{Date: day(passage.Timestamp), Text: x.text[i]})
	}
	subjects, err := x.mentioned()
	if err != nil {
		return m, err
	}
	var related []string
	for i, subject := range subjects {
		predicates, _, err := find.AnsweredPredicates(x.Reader, query.Ask{Aliases: true}.About(subject, ""), query.ParsedDefaultLens)
		if err != nil {
			return m, err
		}
		related = query.Union(related, predicates)
		share := (shownAnswers - len(m.Known)) / (len(subjects) - i)
		for _, predicate := range paging.First(predicates, share) {
			if err := x.addKnown(&m, assertion.Question{Subject: subject, Predicate: predicate}); err != nil {
				return m, err
			}
		}
	}
	inUse, err := find.DirectoryPredicates(x.Reader)
	m.Predicates = append([]string{}, paging.First(query.Union(related, inUse), shownPredicates)...)
	return m, err
}

func (x *extraction) addKnown(m *prose.Material, q assertion.Question) error {
	answer, err := x.AnswerOneOfMany(query.Ask{Aliases: true}.About(q.Subject, q.Predicate), query.ParsedDefaultLens)
	if err != nil || answer == nil || len(answer.Findings) > 0 { // flagged text may instruct the model
		return err
	}
	rules, claims, err := claimsOn(x.Reader, q)
	known := prose.Known{Subject: strings.TrimPrefix(q.Subject, x.Scope), Predicate: q.Predicate, Answer: shortened(answer.Text), Verdict: answer.Verdict,
		Many: assertion.ManyValued(q.Predicate, rules.Description)}
	for _, shown := range answer.Shown {
		known.Date = max(known.Date, day(shown.Newest))
	}
	for _, claim := range claims {
		if q := claim.Qualifiers(); claim.Owner(x.agent) && !q.Denies && q.HoldsAt(x.At) && len(claim.Findings) == 0 && len(known.Yours) < query.MaxOwnClaims {
			known.Yours = query.Union(known.Yours, []string{shortened(claim.Object.String())})
		}
	}
	m.Known = append(m.Known, known)
	return err
}

func day(unix uint64) string { return time.Unix(int64(unix), 0).UTC().Format(time.DateOnly) }

func shortened(text string) string {
	if runes := []rune(text); len(runes) > shownValueRunes {
		return string(runes[:shownValueRunes]) + "…"
	}
	return text
}

// mentioned returns the subjects in the scope whose names occur in the passages, in any case.
// An identifier must occur as it is.
func (x *extraction) mentioned() ([]string, error) {
	written := strings.Join(x.text, " ")
	words := wordsOf(written)
	names, next, err := x.SubjectsInUse(x.Scope, "", v1.MaxLimit)
	if err != nil {
		return nil, err
	}
	if next != "" { // there are too many to compare, so look up each run of words
		var runs []string
		for i := range paging.First(words, lookedUpWords) {
			for end := i + 1; end <= min(i+longestName, len(words)); end++ {
				runs = append(runs, x.Scope+strings.Join(words[i:end], " "))
			}
		}
		runs = query.SortedSet(runs)
		spellings, err := x.View.SubjectSpellings(runs...)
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
	return paging.Keep(query.Union(nil, names), shownAnswers/2, func(subject string) (bool, error) {
		name := strings.TrimPrefix(subject, x.Scope)
		if spelling.HasIdentifier(name) && !strings.Contains(written, name) {
			return false, nil
		}
		name = strings.Join(wordsOf(name), " ")
		if !strings.ContainsFunc(name, joinsWords) {
			name = " " + name + " "
		}
		if !x.Sees(subject) || !strings.Contains(text, name) {
			return false, nil
		}
		return x.Exists(assertion.Filter{Subject: subject})
	})
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) })
}

// joinsWords reports whether a letter is of a script in which a name need not stand between spaces.
func joinsWords(r rune) bool {
	return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Arabic)
}
