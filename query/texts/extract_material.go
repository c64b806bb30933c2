package texts

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/periods"
)

const (
	shownValueRunes = 200
	// mentionedSubjects bounds the subjects of a text that are looked up.
	mentionedSubjects = 30
	// longestName is the most words of a name that is looked up, and lookedUpWords bounds the words that may begin one.
	longestName, lookedUpWords = 3, 2000
)

// material is what a model gets to read, within some tokens. The passages are always whole. Up to a third of what they
// leave goes to the messages before them, and the rest to the answers and predicates that bear on them most.
func (x *extraction) material(room int) (m prose.Material, err error) {
	m.Known = []string{}
	m.Predicates = []string{}
	for i, passage := range x.passages {
		m.Passages = append(m.Passages, shownPassage(passage, x.text[i]))
		room -= prose.ItemTokens(m.Passages[i])
	}
	if room, err = x.addDocument(&m, room); err != nil {
		return m, err
	}
	if m.Earlier, err = x.earlier(room / 3); err != nil {
		return m, err
	}
	earlier := []string{m.Source, m.Beginning}
	for _, message := range m.Earlier {
		earlier = append(earlier, message.Text)
		room -= prose.ItemTokens(message)
	}
	questions, err := x.related(strings.Join(earlier, " "))
	if err != nil {
		return m, err
	}
	forPredicates := room / 4
	left, err := x.addKnown(&m, questions, room-forPredicates)
	if err != nil {
		return m, err
	}
	err = x.addPredicates(&m, questions, left+forPredicates)
	return m, err
}

// addKnown adds the answers to the first questions while they fit into some tokens, and returns how many are left.
func (x *extraction) addKnown(m *prose.Material, questions []*relatedQuestion, room int) (int, error) {
	for _, q := range questions {
		line, err := x.knownLine(q.Question, q.timed)
		if err != nil {
			return 0, err
		}
		if line == "" {
			continue
		}
		if prose.ItemTokens(line) > room {
			break
		}
		room -= prose.ItemTokens(line)
		m.Known = append(m.Known, line)
	}
	slices.Sort(m.Known)
	return room, nil
}

// addPredicates adds those of the first questions, and then others that are in use, while they fit into some tokens.
func (x *extraction) addPredicates(m *prose.Material, questions []*relatedQuestion, room int) error {
	var names []string
	for _, q := range questions {
		names = append(names, q.Predicate)
	}
	if x.Scope == "" { // in a scope, the questions are all that there are
		inUse, err := find.DirectoryPredicates(x.Reader)
		if err != nil {
			return err
		}
		names = append(names, inUse...)
	}
	added := map[string]bool{}
	for _, name := range names {
		if added[name] {
			continue
		}
		aliases, _, err := x.PredicateNames(name)
		if err != nil {
			return err
		}
		if !added[aliases[0]] {
			room -= prose.ItemTokens(aliases[0])
			if room < 0 {
				break
			}
			m.Predicates = append(m.Predicates, aliases[0])
		}
		added[name] = true
		added[aliases[0]] = true
	}
	slices.Sort(m.Predicates)
	return nil
}

// knownLine returns a line such as "user lives_in = Graz", with notes only on what is unusual. It is "" if the question
// has no answer to show.
func (x *extraction) knownLine(q assertion.Question, timed bool) (string, error) {
	answer, err := x.AnswerOneOfMany(query.Ask{Aliases: true}.About(q.Subject, q.Predicate), query.ParsedDefaultLens)
	if err != nil {
		return "", err
	}
	answer = cmp.Or(answer, &v1.Answer{Subject: q.Subject, Predicate: q.Predicate})
	if query.IsUnanswered(answer) {
		x.note("%s is unanswered, %s, so the model does not see its value", x.questionText(q), query.WhyUnanswered)
		return "", nil
	}

	var notes []string
	if timed {
		if notes, err = x.periodNotes(answer); err != nil {
			return "", err
		}
	}
	if len(answer.Shown)+len(notes) == 0 || len(answer.Findings) > 0 { // flagged text may instruct the model
		return "", nil
	}

	rules, claims, err := claimsOn(x.Reader, q)
	if err != nil {
		return "", err
	}
	var rivals []string
	for _, rival := range answer.Against {
		rivals = append(rivals, rival.Text)
	}
	if len(rivals) > 0 {
		notes = append(notes, "against: "+shortened(strings.Join(rivals, ", ")))
	}
	if assertion.ManyValued(q.Predicate, rules.Description) {
		notes = append(notes, "many values")
	}
	if !slices.ContainsFunc(claims, func(c *assertion.Claim) bool { return c.Owner(x.agent) }) {
		notes = append(notes, "not yours")
	}
	if day(answer.Newest) > day(x.passages[0].Timestamp) {
		notes = append(notes, day(answer.Newest))
	}
	value := " is unknown"
	if len(answer.Shown) > 0 {
		value = " = " + shortened(answer.Text)
	}

	line := strings.TrimPrefix(q.Subject, x.Scope) + " " + q.Predicate + value
	if len(notes) > 0 {
		line += " (" + strings.Join(notes, "; ") + ")"
	}
	return line, nil
}

func (x *extraction) periodNotes(answer *v1.Answer) (notes []string, _ error) {
	timed, err := periods.Of(x.Reader, answer)
	if err != nil {
		return nil, err
	}

	for _, p := range timed {
		if !slices.ContainsFunc(p.Values, func(v v1.AnswerValue) bool { return len(v.Findings) > 0 }) {
			notes = append(notes, shortened(p.Note(answer.Shown, func(v v1.AnswerValue) string { return v.Text })))
		}
	}
	return notes, nil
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
	return paging.Keep(query.Union(nil, names), mentionedSubjects, func(subject string) (bool, error) {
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
