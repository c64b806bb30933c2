package texts

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

// Histories without a name that overlap are stored as several texts, each with a copy of the messages that they share.
// A recall shows only one of those, so erasing a message takes them all.

// copiesOf returns the passages of the messages that repeat some others in another text of the same source.
func (f *forgetPlan) copiesOf(passages []*assertion.Claim) ([]*assertion.Claim, error) {
	byWords := map[assertion.ObjectValue][]*assertion.Claim{}
	for _, p := range passages {
		if mayBeUnnamed(p) {
			byWords[p.Object] = append(byWords[p.Object], p)
		}
	}
	if len(byWords) == 0 {
		return nil, nil
	}

	repeats, err := f.passagesWhere(query.Under(f.Scope, ""), func(c *assertion.Claim) bool { return byWords[c.Object] != nil && mayBeUnnamed(c) })
	if err != nil {
		return nil, err
	}

	var copies []*assertion.Claim
	for _, c := range repeats {
		for _, original := range byWords[c.Object] {
			same, err := f.isCopy(c, original)
			if err != nil {
				return nil, err
			}
			if same {
				copies = append(copies, c)
				break
			}
		}
	}
	return f.wholeMessages(copies)
}

// mayBeUnnamed reports whether a passage may be of a conversation without a name. With one, the key of a message is
// made from its own words alone.
func mayBeUnnamed(passage *assertion.Claim) bool {
	mark, marked := chat.MarkOf(&passage.Assertion)
	words := passage.Object.String()
	speaker, said, _ := strings.Cut(words, ": ")
	return marked && mark.ID == chat.Digest("") && mark.Key != chat.Digest(speaker, said) && mark.Key != chat.Digest("", words)
}

// isCopy reports whether two passages with the same words are one message: a neighbour agrees, or none differs.
func (f *forgetPlan) isCopy(a, b *assertion.Claim) (bool, error) {
	if a.SourceHash == b.SourceHash || a.TextName() != b.TextName() || chat.ScopeOf(a.Subject) != chat.ScopeOf(b.Subject) {
		return false, nil
	}

	neighboursOfA, err := f.neighbours(a)
	if err != nil {
		return false, err
	}
	neighboursOfB, err := f.neighbours(b)
	if err != nil {
		return false, err
	}

	differs := false
	for side, words := range neighboursOfA {
		if words == "" || neighboursOfB[side] == "" {
			continue
		}
		if words == neighboursOfB[side] {
			return true, nil
		}
		differs = true
	}
	return !differs, nil
}

// neighbours returns the words before and after the message of a passage. They are "" if there are none.
func (f *forgetPlan) neighbours(passage *assertion.Claim) (words [2]string, _ error) {
	mark, _ := chat.MarkOf(&passage.Assertion)
	for side, number := range []int{mark.First - 1, mark.Last + 1} {
		subject := assertion.PassageSubject(chat.ScopeOf(passage.Subject), passage.SourceHash, number)
		found, err := f.passagesWhere(assertion.Filter{Subject: subject}, func(*assertion.Claim) bool { return true })
		if err != nil {
			return words, err
		}
		if len(found) > 0 {
			words[side] = found[0].Object.String()
		}
	}
	return words, nil
}

// wholeMessages returns some passages after the others of their messages, in all wordings and by all agents.
func (f *forgetPlan) wholeMessages(passages []*assertion.Claim) ([]*assertion.Claim, error) {
	var sources []assertion.Hash
	byText := map[assertion.Hash][]*assertion.Claim{}
	for _, p := range passages {
		if byText[p.SourceHash] == nil {
			sources = append(sources, p.SourceHash)
		}
		byText[p.SourceHash] = append(byText[p.SourceHash], p)
	}

	var rest []*assertion.Claim
	for _, source := range sources {
		named := byText[source]
		found, err := f.passagesWhere(assertion.Filter{Source: &source, OwnSource: true}, func(c *assertion.Claim) bool {
			isNamed := func(p *assertion.Claim) bool { return p.Hash == c.Hash }
			inMessage := func(p *assertion.Claim) bool { return chat.InMessageAt(&c.Assertion, p.Subject) }
			return !slices.ContainsFunc(named, isNamed) && (slices.ContainsFunc(named, inMessage) || f.Erase && isOtherWording(c, named))
		})
		if err != nil {
			return nil, err
		}
		rest = append(rest, found...)
	}
	return append(rest, passages...), nil
}
