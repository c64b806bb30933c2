package recall

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

// passagePrefix follows the scope in the subject of a passage.
const passagePrefix = "text:"

// passage is the claim that holds a passage, with its words.
type passage struct {
	*assertion.Claim
	text        string
	byAssistant bool
}

// readPassage returns the visible passage with a subject, or nil.
func readPassage(r query.Reader, subject string) (*passage, error) {
	if err := r.Step(); err != nil {
		return nil, err
	}
	claims, _, err := r.View.Newest(subject, assertion.PassagePredicate, 1, query.ShortScan)
	if len(claims) == 0 || err != nil {
		return nil, err
	}
	return passageOf(claims[0]), nil
}

func passageOf(claim *assertion.Claim) *passage {
	return &passage{Claim: claim, text: claim.Object.String(), byAssistant: chat.ByAssistant(&claim.Assertion)}
}

// scope returns the prefix of the subjects that the passage was stored among.
func (p *passage) scope() string {
	return p.Subject[:max(strings.LastIndex(p.Subject, passagePrefix), 0)]
}

// number returns the passage's position in its text, or 0 if it was made by hand.
func (p *passage) number() int {
	n, _ := strconv.Atoi(p.Subject[strings.LastIndexByte(p.Subject, '#')+1:])
	return n
}

// next returns the passage that follows in the same text, or nil.
func (p *passage) next(r query.Reader) (*passage, error) {
	return readPassage(r, p.nextSubject())
}

func (p *passage) nextSubject() string {
	return p.Subject[:strings.LastIndexByte(p.Subject, '#')+1] + strconv.Itoa(p.number()+1)
}

// moment orders passages by when they were said. Within a second, the order of storing decides.
type moment struct {
	timestamp uint64
	stored    assertion.Position
}

func momentOf(claim *assertion.Claim) moment { return moment{claim.Timestamp, claim.Commit.Position} }

func (p *passage) moment() moment { return momentOf(p.Claim) }

func (m moment) compare(other moment) int {
	return cmp.Or(cmp.Compare(m.timestamp, other.timestamp), m.stored.Compare(other.stored))
}
