package texts

import (
	"slices"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/chat"
	"github.com/stemedb/stemedb/internal/display"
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
	// answersPerPassage raises shownAnswers for a part with many messages.
	answersPerPassage = 4
	// longestName is the most words of a name that is looked up, and lookedUpWords bounds the words that may begin one.
	longestName, lookedUpWords = 3, 2000
)

// material is what a model gets to read: the passages, the messages before them, and the answers and
// predicates that bear on them most.
func (x *extraction) material() (m prose.Material, err error) {
	m.Known = []prose.Known{}
	for i, passage := range x.passages {
		m.Passages = append(m.Passages, shownPassage(passage, x.text[i]))
	}
	if m.Earlier, err = x.earlier(); err != nil {
		return m, err
	}
	var earlier []string
	for _, message := range m.Earlier {
		earlier = append(earlier, message.Text)
	}
	questions, err := x.related(strings.Join(earlier, " "))
	if err != nil {
		return m, err
	}
	shown := slices.Clone(paging.First(questions, max(shownAnswers, answersPerPassage*len(x.passages))))
	slices.SortFunc(shown, func(a, b *relatedQuestion) int { return compareNames(a.Question, b.Question) })
	for _, q := range shown {
		if err := x.addKnown(&m, q.Question); err != nil {
			return m, err
		}
	}
	m.Predicates, err = x.predicatesToShow(questions)
	return m, err
}

// predicatesToShow returns the predicates of the first questions, and others that are in use while there is room.
func (x *extraction) predicatesToShow(questions []*relatedQuestion) ([]string, error) {
	names := []string{}
	add := func(name string) {
		if len(names) < shownPredicates && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, q := range questions {
		add(q.Predicate)
	}
	if x.Scope == "" { // in a scope, the questions are all that there are
		inUse, err := find.DirectoryPredicates(x.Reader)
		if err != nil {
			return nil, err
		}
		for _, name := range inUse {
			add(name)
		}
	}
	names, err := x.MainPredicates(names)
	return append([]string{}, names...), err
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
			known.Yours = query.Union(known.Yours, []string{shortened(display.Value(claim.Object))})
		}
	}
	m.Known = append(m.Known, known)
	return err
}

func day(unix uint64) string { return chat.Date(unix, 0) }

func shortened(text string) string {
	if runes := []rune(text); len(runes) > shownValueRunes {
		return string(runes[:shownValueRunes]) + "…"
	}
	return text
}

// mentioned returns the subjects in the scope whose names occur in a text, in any case.
// An identifier must occur as it is.
func (x *extraction) mentioned(written string) ([]string, error) {
	words := wordsOf(written)
	if len(words) == 0 {
		return nil, nil
	}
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
