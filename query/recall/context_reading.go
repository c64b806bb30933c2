package recall

import (
	"math"
	"slices"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/paging"
)

const (
	// runesForFact turns the limit of a request into its budget. The SDKs ask for a fact for every six tokens, and
	// MCP for every 20 bytes, so this is more than they print.
	runesForFact = 30
	// notesRunes is about what the shortest line has besides its passage.
	notesRunes = 25
	// fewestLines is how many passages it takes to fill a budget, since a client skips those that are too long.
	fewestLines = 10
)

// budget follows how much of a client's budget the passages would take, in characters.
type budget struct {
	size, people, assistant int
}

func newBudget(limit int) budget {
	if limit >= v1.MaxLimit { // a client cannot ask for more, however large its budget is
		return budget{size: math.MaxInt}
	}
	return budget{size: limit * runesForFact}
}

func (b *budget) add(q *quotation) {
	size := min(utf8.RuneCountInString(q.question.text+q.text)+notesRunes, b.size/fewestLines)
	if q.byAssistant {
		b.assistant += size
	} else {
		b.people += size
	}
}

// full reports whether more passages of a kind would not be printed. A question is read for the assistant's reply.
func (b *budget) full(k kind) bool {
	if k == kindQuestion || k == kindAssistant {
		return b.assistant+min(b.people, b.size/2) >= b.size
	}
	return b.people >= b.size
}

// addMatches adds the facts and passages that the search has found, the best first, until the budget is full.
func (c *composition) addMatches(s *sifter) error {
	// The subjects of the best facts are read before a large scope can use up the survey.
	for rank, facts := 0, 0; rank < len(s.matches) && facts < firstPage; rank++ {
		if m := &s.matches[rank]; !m.isPassage() {
			facts++
			if err := c.facts.words.readSubject(m.Subject); err != nil {
				return err
			}
		}
	}
	if err := c.addKind(s, kindEvidence, len(s.matches)); err != nil {
		return err
	}
	if err := c.addNewest(s); err != nil {
		return err
	}
	// A scope may have no assistant, so its words are not looked for far below those of people.
	depth := s.reached[kindEvidence] + c.facts.limit
	for _, k := range []kind{kindQuestion, kindAssistant, kindUnsifted} {
		if err := c.addKind(s, k, depth); err != nil {
			return err
		}
	}
	for _, m := range s.matches {
		_, listed := c.quotes.byKey[m.Subject]
		switch {
		case m.done, listed:
		case m.kind == kindAssistant:
			c.quotes.unreadOfAssistant++
		default:
			c.quotes.unreadOfPeople++
		}
	}
	return nil
}

// addKind adds the matches of a kind before a rank while there is room for passages, and then its remaining facts.
func (c *composition) addKind(s *sifter, k kind, before int) error {
	for c.passages[k] < c.quotes.limit && !c.budget.full(k) {
		m, err := s.best(k, before)
		if err != nil {
			return err
		}
		if m == nil {
			break
		}
		if err := c.addMatch(m); err != nil {
			return err
		}
	}
	for i := range s.matches {
		if m := &s.matches[i]; m.kind == k && !m.done && !m.isPassage() {
			if err := c.addMatch(m); err != nil {
				return err
			}
		}
	}
	return nil
}

// addNewest adds the newest of the statements that follow a full budget, which withNewestEarly may move up.
func (c *composition) addNewest(s *sifter) error {
	var following []*match
	for range c.quotes.limit - c.passages[kindEvidence] {
		m, err := s.best(kindEvidence, len(s.matches))
		if err != nil {
			return err
		}
		if m == nil {
			break
		}
		m.done = true
		if m.passage != nil {
			following = append(following, m)
		}
	}
	slices.SortFunc(following, func(a, b *match) int { return b.passage.moment().compare(a.passage.moment()) })
	newest := paging.First(following, newestStatements)
	c.quotes.unreadOfPeople += len(following) - len(newest)
	for _, m := range newest {
		if err := c.addMatch(m); err != nil {
			return err
		}
	}
	return nil
}

// addMatch takes a match. A passage uses none of the budget if its section leaves it out or puts it last.
func (c *composition) addMatch(m *match) error {
	m.done = true
	if !m.isPassage() {
		return c.facts.addMatch(m.Candidate)
	}
	c.passages[m.kind]++
	known := len(c.quotes.quotes)
	if err := c.quotes.addMatch(m.Candidate); err != nil {
		return err
	}
	for _, q := range c.quotes.quotes[known:] {
		covered, err := c.quotes.covered(q)
		if err != nil {
			return err
		}
		if !covered && q.answer.Verdict != v1.VerdictOutdated && !onlyAsks(q.text) && !c.quotes.quotedWithReply(q) {
			c.budget.add(q)
		}
	}
	return nil
}
