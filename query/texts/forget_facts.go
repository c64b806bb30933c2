package texts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/recall"
)

// A PIN that is erased would still be in the next prompt, in the message that gave it and in the reply. So those go with
// it. A message takes all claims along that were drawn from it, and nothing undoes that, so other facts need consent.

// erasesFacts reports whether a memory is about to erase a question or a value. An operator's command asks for no
// records, since it only wants to name the replies.
func (f *forgetPlan) erasesFacts() bool {
	return f.Erase && f.Records && f.Subject != "" && !assertion.IsPassage(f.Predicate)
}

// takeMessagesOfFacts adds the messages that state the claims of this page, and all that was drawn from them. The
// facts stay last, because they lead a second attempt to the rest.
func (f *forgetPlan) takeMessagesOfFacts() error {
	facts, err := storedOf(f.Reader, f.out.Claims)
	if err != nil || len(facts) == 0 {
		return err
	}

	passages, err := f.messagesStating(facts)
	if err != nil {
		return err
	}
	drawn, err := f.drawnFrom(passages)
	if err != nil {
		return err
	}

	others, err := f.otherFactsAmong(drawn)
	if err != nil {
		return err
	}
	if len(others) > 0 && !f.OtherFacts {
		return f.backsOtherFacts(others)
	}
	for _, c := range others {
		f.out.OtherFacts = append(f.out.OtherFacts, c.Hash)
	}

	listed := map[assertion.Hash]bool{}
	for _, h := range f.out.Claims {
		listed[h] = true
	}
	var first []assertion.Hash
	for _, c := range slices.Concat(drawn, passages) {
		if !listed[c.Hash] {
			first, listed[c.Hash] = append(first, c.Hash), true
		}
	}
	f.out.Claims = append(first, f.out.Claims...)
	return nil
}

// messagesStating returns the passages of the messages that some facts were drawn from, and of those that
// repeat them. It leaves in Texts the others that have such a value, perhaps for another reason.
func (f *forgetPlan) messagesStating(facts []*assertion.Claim) ([]*assertion.Claim, error) {
	origins, replies, err := f.originsOf(facts)
	if err != nil {
		return nil, err
	}

	var values []*assertion.Claim
	for _, fact := range facts {
		if !slices.ContainsFunc(values, func(c *assertion.Claim) bool { return c.Object == fact.Object }) {
			values = append(values, fact)
		}
	}
	mentions, err := f.passagesWhere(query.Under(f.Scope, ""), func(p *assertion.Claim) bool {
		return slices.ContainsFunc(values, func(fact *assertion.Claim) bool {
			return strings.HasPrefix(fact.Subject, chat.ScopeOf(p.Subject)) && recall.Names(p, fact, replies[p.Hash])
		})
	})
	if err != nil {
		return nil, err
	}

	repetitions, err := paging.Keep(mentions, len(mentions), func(p *assertion.Claim) (bool, error) { return f.repeats(p, facts) })
	if err != nil {
		return nil, err
	}

	messages, err := f.wholeMessages(append(repetitions, origins...))
	if err != nil {
		return nil, err
	}
	copies, err := f.copiesOf(messages)
	if err != nil {
		return nil, err
	}

	passages := slices.Concat(copies, messages)
	f.out.Texts = nil
	for _, p := range mentions {
		if !slices.ContainsFunc(passages, func(c *assertion.Claim) bool { return c.Hash == p.Hash }) {
			f.out.Texts = query.Union(f.out.Texts, []string{assertion.TextID(p.SourceHash)})
		}
	}
	return passages, nil
}

// repeats reports whether a passage that has the value of one of some facts goes with it. A reply does. So does a message
// in which the fact's speaker says it again, since a model draws nothing from what it knows, and there may be no model.
func (f *forgetPlan) repeats(passage *assertion.Claim, facts []*assertion.Claim) (bool, error) {
	if speaker := speakerOf(passage); speaker != prose.SpeakerPerson {
		return speaker == prose.SpeakerAssistant, nil
	}

	at := slices.IndexFunc(facts, func(fact *assertion.Claim) bool {
		sameSpeaker := personIn(passage) == extracted.Speaker(&fact.Assertion)
		return sameSpeaker && strings.HasPrefix(fact.Subject, chat.ScopeOf(passage.Subject)) && recall.Restates(passage, fact)
	})
	if at < 0 {
		return false, nil
	}

	another, err := f.statesAnotherFact(passage, facts[at])
	return !another, err
}

// originsOf returns the passages that some facts were drawn from, and the hashes of the assistant's replies to them.
func (f *forgetPlan) originsOf(facts []*assertion.Claim) (origins []*assertion.Claim, replies map[assertion.Hash]bool, _ error) {
	var hashes []assertion.Hash
	for _, fact := range facts {
		hashes = append(hashes, fact.DerivedFrom...)
	}

	origins, err := storedOf(f.Reader, hashes)
	if err != nil {
		return nil, nil, err
	}
	origins = slices.DeleteFunc(origins, func(c *assertion.Claim) bool { return !assertion.IsPassage(c.Predicate) || !f.Sees(c.Subject) })

	replies = map[assertion.Hash]bool{}
	for _, origin := range origins {
		if err := readReplies(f.Reader, origin, replies); err != nil {
			return nil, nil, err
		}
	}
	return origins, replies, nil
}

// otherFactsAmong returns the claims that the request does not select on any page, and that nobody has forgotten.
func (f *forgetPlan) otherFactsAmong(claims []*assertion.Claim) ([]*assertion.Claim, error) {
	rules, filters, err := f.selection()
	if err != nil {
		return nil, err
	}

	return paging.Keep(claims, len(claims), func(c *assertion.Claim) (bool, error) {
		onQuestion := slices.ContainsFunc(filters, func(q assertion.Filter) bool { return q.Subject == c.Subject && q.Predicate == c.Predicate })
		if onQuestion && (f.Value == nil || sameValue(rules, *f.Value, c.Object)) || assertion.IsPassage(c.Predicate) {
			return false, nil
		}

		forgotten, err := f.isForgotten(c)
		return !forgotten, err
	})
}

// isForgotten reports whether a claim was taken back. One that is only replaced is still a previous value.
func (f *forgetPlan) isForgotten(claim *assertion.Claim) (bool, error) {
	if !claim.Superseded {
		return false, nil
	}

	h, err := readHistory(f.Reader, f.AgentID, assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate})
	if err != nil {
		return false, err
	}
	at := slices.IndexFunc(h.claims, func(c *datedClaim) bool { return c.Hash == claim.Hash })
	if at < 0 {
		return false, nil
	}
	return h.forgotten(f.Reader, h.claims[at])
}

// backsOtherFacts is the refusal. It has no values, since errors are logged.
func (f *forgetPlan) backsOtherFacts(others []*assertion.Claim) error {
	var questions []string
	for _, c := range others {
		questions = append(questions, fmt.Sprintf("%.80q %.80q", strings.TrimPrefix(c.Subject, f.Scope), c.Predicate))
	}
	questions = query.SortedSet(questions)

	named := strings.Join(paging.First(questions, namedInNotes), ", ")
	if more := len(questions) - namedInNotes; more > 0 {
		named += fmt.Sprintf(" and %d more", more)
	}
	return &fault.Error{Code: v1.CodeBacksOtherFacts, Detail: "nothing was erased, because the messages that state this also back other facts: " + named,
		Fix: "to erase them all, repeat the request with other_facts; or recall those messages and erase them first"}
}
