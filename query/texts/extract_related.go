package texts

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// Stored facts are compared with a text here, and not by the search index. That index may lag behind, and the
// fact that a message changes was often stored a moment ago.

const (
	// earlierShare is what a word of an earlier message counts beside one of the passages.
	earlierShare = 0.3
	// stemRunes is how much of a word is compared.
	stemRunes = 6
)

// relatedQuestion is a question that a text may bear on.
type relatedQuestion struct {
	assertion.Question
	// stems are those of its names, its values and the words that they were drawn from.
	stems  map[string]bool
	newest assertion.Position
	score  float64
	// timed says that one of its claims has a period.
	timed bool
}

// related returns the questions on the subjects that the passages or the earlier words mention, and in a scope
// all others too. Those that share the rarest words with the text come first, and else the newest.
func (x *extraction) related(earlier string) ([]*relatedQuestion, error) {
	written := strings.Join(x.text, " ")
	subjects, err := x.mentioned(written)
	if err != nil {
		return nil, err
	}
	before, err := x.mentioned(earlier)
	if err != nil {
		return nil, err
	}
	questions, err := x.questionsOn(query.Union(subjects, before))
	if err != nil {
		return nil, err
	}
	weights := map[string]float64{}
	for _, stem := range stemsOf(earlier) {
		weights[stem] = earlierShare
	}
	for _, stem := range stemsOf(written) {
		weights[stem] = 1
	}
	rank(questions, weights)
	return questions, nil
}

// questionsOn returns the questions on some subjects, and the others in the scope.
func (x *extraction) questionsOn(subjects []string) ([]*relatedQuestion, error) {
	questions := map[assertion.Question]*relatedQuestion{}
	add := func(q assertion.Question) {
		questions[q] = &relatedQuestion{Question: q, stems: map[string]bool{}}
		questions[q].addWords(strings.TrimPrefix(q.Subject, x.Scope) + " " + q.Predicate)
	}
	var filters []assertion.Filter
	for _, subject := range subjects {
		predicates, _, err := find.AnsweredPredicates(x.Reader, query.Ask{Aliases: true}.About(subject, ""), query.ParsedDefaultLens)
		if err != nil {
			return nil, err
		}
		for _, predicate := range predicates {
			add(assertion.Question{Subject: subject, Predicate: predicate})
		}
		filters = append(filters, assertion.Filter{Subject: subject})
	}
	if x.Scope != "" {
		filters = []assertion.Filter{query.Under(x.Scope, "")}
	}
	for _, filter := range filters {
		_, err := x.Walk(filter, v1.MaxScannedClaims/len(filters), func(c *assertion.Claim) bool {
			q := assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
			unlisted := questions[q] == nil && (!slices.Contains(subjects, q.Subject) || extracted.TemporaryUpdate(&c.Assertion)) // an ended one has no answer
			if unlisted && !assertion.IsReserved(q.Predicate) && len(questions) < query.MaxNames {
				add(q)
			}
			if related := questions[q]; related != nil {
				related.addClaim(c)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return slices.Collect(maps.Values(questions)), nil
}

func (q *relatedQuestion) addClaim(c *assertion.Claim) {
	q.timed = q.timed || c.Qualifiers().Timed()
	q.addWords(shortened(display.Value(c.Object)))
	if len(c.DerivedFrom) > 0 {
		q.addWords(shortened(metadataText(c, assertion.MetaQuote)))
	}
	if c.Commit.Compare(q.newest) > 0 {
		q.newest = c.Commit.Position
	}
}

func (q *relatedQuestion) addWords(text string) {
	const most = 100
	for _, stem := range stemsOf(text) {
		if len(q.stems) < most {
			q.stems[stem] = true
		}
	}
}

// rank sorts questions by the weights of their stems. A stem counts less the more questions have it.
func rank(questions []*relatedQuestion, weights map[string]float64) {
	uses := map[string]int{}
	for _, q := range questions {
		maps.DeleteFunc(q.stems, func(stem string, _ bool) bool { return weights[stem] == 0 })
		for stem := range q.stems {
			uses[stem]++
		}
	}
	for _, q := range questions {
		for _, stem := range slices.Sorted(maps.Keys(q.stems)) { // so that equal sums are rounded alike
			q.score += weights[stem] * math.Log(1+float64(len(questions))/float64(uses[stem]))
		}
	}
	slices.SortFunc(questions, func(a, b *relatedQuestion) int {
		return cmp.Or(cmp.Compare(b.score, a.score), b.newest.Compare(a.newest), compareNames(a.Question, b.Question))
	})
}

func compareNames(a, b assertion.Question) int {
	return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Predicate, b.Predicate))
}

// stemsOf returns the beginnings of the words of a text, without the usual English endings. Of a script that
// has no spaces, it returns each pair of letters.
func stemsOf(text string) (stems []string) {
	for _, word := range wordsOf(text) {
		if letters := []rune(word); len(letters) > 2 && strings.ContainsFunc(word, joinsWords) {
			for i := 1; i < len(letters); i++ {
				stems = append(stems, string(letters[i-1:i+1]))
			}
			continue
		}
		for _, ending := range []string{"s", "ing", "ed", "e"} {
			if rest, has := strings.CutSuffix(word, ending); has && len(rest) > 2 {
				word = rest
			}
		}
		if letters := []rune(word); len(letters) > stemRunes && !strings.ContainsAny(word, "0123456789") {
			word = string(letters[:stemRunes])
		}
		stems = append(stems, word)
	}
	return stems
}
