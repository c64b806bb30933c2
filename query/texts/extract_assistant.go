package texts

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/internal/text/display"
)

// The assistant is a witness of what it has done or seen, which a model gives as an update. Otherwise it mostly repeats
// what the memory has told it, and sometimes gets that wrong. A model may confuse the two, so no claim from the
// assistant withdraws what a person said, or brings back what was forgotten. Here, every other claim is a person's.

// assistantShare is how much a claim of the assistant weighs beside a person's. It is less than half, because
// answers never let a claim win by being newer against one that is more than twice as sure.
const assistantShare = 0.4

// personsClaims returns the claims that count today and were not drawn from the assistant.
func (h *history) personsClaims() []*datedClaim {
	return slices.DeleteFunc(slices.Clone(h.claims), func(c *datedClaim) bool { return c.assistant || !c.standing() })
}

func (h *history) hasPersonsValue() bool {
	return slices.ContainsFunc(h.personsClaims(), func(c *datedClaim) bool { return !c.Denies })
}

// assistantConfidence is that of a claim from a passage of the assistant, which must weigh less than every person's.
// It is the lens that puts a witnessed one first.
func (h *history) assistantConfidence(passage *assertion.Claim) float64 {
	confidence := float64(passage.Confidence)
	for _, c := range h.personsClaims() {
		weight := float64(c.Confidence) * min(1, c.SourceClass.Weight()/passage.SourceClass.Weight())
		if weight > 0 {
			confidence = min(confidence, weight)
		}
	}
	return assistantShare * confidence
}

// newValues returns those values of an item from the assistant that add something, and notes the others.
func (x *extraction) newValues(h *history, item prose.Item, said *datedClaim) (values []assertion.ObjectValue, _ error) {
	question := x.questionText(assertion.Question{Subject: item.Subject, Predicate: item.Predicate})
	reportsChange := said.witnessed && x.changesSomething(h, item, said)
	for _, value := range item.Values {
		c := said.withValue(value)
		repeats := h.repeats(c)
		if repeats && reportsChange {
			var err error
			if repeats, err = x.valueForgotten(h, c); err != nil {
				return nil, err
			}
		}
		answeredSince := func(later *datedClaim) bool { return later.compare(c) > 0 && h.overrules(later, c) }
		switch {
		case repeats:
			x.note("the assistant only repeats a value of %s, which adds nothing", question)
		case slices.ContainsFunc(h.personsClaims(), answeredSince):
			x.note("the assistant's value of %s was left out, because a person has spoken on it since", question)
		default:
			values = append(values, value)
		}
	}
	return values, nil
}

// withValue returns a claim that is said like c, and has only a value.
func (c *datedClaim) withValue(value assertion.ObjectValue) *datedClaim {
	same := *c
	same.Claim = &assertion.Claim{Assertion: assertion.Assertion{Object: value}}
	return &same
}

// changesSomething reports whether an update by the assistant replaces one of its claims, or has a value that neither
// a person nor a witness gives at present.
func (x *extraction) changesSomething(h *history, item prose.Item, said *datedClaim) bool {
	replaces := func(old *datedClaim) bool {
		agrees := old.Denies == item.Denies && h.among(item.Values, old)
		return old.assistant && !agrees && (item.Replaces == nil || h.among(item.Replaces, old))
	}
	holds := func(old *datedClaim) bool {
		return old.standing() && (!old.assistant || old.witnessed) && said.restates(old)
	}
	isNew := func(value assertion.ObjectValue) bool {
		return !slices.ContainsFunc(h.sayingTheSame(said.withValue(value)), holds)
	}
	return slices.ContainsFunc(h.standingOf(x.agent), replaces) || slices.ContainsFunc(item.Values, isNew)
}

// valueForgotten reports whether no claim on the value of c counts, and the last one was forgotten.
func (x *extraction) valueForgotten(h *history, c *datedClaim) (bool, error) {
	known := h.onValueOf(c)
	if slices.ContainsFunc(known, func(old *datedClaim) bool { return old.Denies == c.Denies }) { // a denial does not undo forgetting
		known = slices.DeleteFunc(known, func(old *datedClaim) bool { return old.Denies != c.Denies })
	}
	if len(known) == 0 || slices.ContainsFunc(known, (*datedClaim).standing) {
		return false, nil
	}
	return h.forgotten(x.Reader, slices.MaxFunc(known, (*datedClaim).compare))
}

// onValueOf returns the claims that give or deny the value of c. An earlier version of the same message does not count.
func (h *history) onValueOf(c *datedClaim) []*datedClaim {
	return slices.DeleteFunc(slices.Clone(h.claims), func(old *datedClaim) bool {
		return old.gone && old.sameMessage(c) || !h.among([]assertion.ObjectValue{c.Object}, old)
	})
}

// repeats reports whether a claim says what is known already, or was known and is outdated or forgotten. To
// contradict a claim that still counts is no repetition.
func (h *history) repeats(c *datedClaim) bool {
	known := h.onValueOf(c)
	if slices.ContainsFunc(known, func(old *datedClaim) bool { return old.Denies == c.Denies }) {
		return true
	}
	if assertion.IsAlso(c.list) && slices.ContainsFunc(known, func(old *datedClaim) bool { return !old.assistant }) { // a person has ruled it out
		return true
	}
	return len(known) > 0 && !slices.ContainsFunc(known, (*datedClaim).standing)
}

// overrules reports whether a person's claim takes the place of an earlier one from the assistant. It does
// unless both can hold side by side.
func (h *history) overrules(person, assistant *datedClaim) bool {
	switch {
	case h.among([]assertion.ObjectValue{person.Object}, assistant):
		return true
	case person.Denies || assistant.Denies || h.many:
		return false
	case assertion.IsAlso(person.list) && assertion.IsAlso(assistant.list):
		return false
	case assertion.IsAlso(person.list): // the assistant's value is then a rival only if a person had answered before
		return slices.ContainsFunc(h.personsClaims(), func(c *datedClaim) bool { return !c.Denies && c.compare(assistant) < 0 })
	}
	return true
}

// withdrawOverruled marks as gone an agent's claims from the assistant that a person's later claim replaces, and returns them.
func (h *history) withdrawOverruled(agent assertion.AgentID, person *datedClaim) (overruled []*datedClaim) {
	for _, old := range h.standingOf(agent) {
		if old.assistant && old.compare(person) < 0 && h.overrules(person, old) {
			old.gone = true
			overruled = append(overruled, old)
		}
	}
	return overruled
}

// assistantJoinsList reports whether values from the assistant hold together with the agent's earlier ones. They
// join a person's only if the assistant adds to the list, or replaces what it has added.
func (x *extraction) assistantJoinsList(h *history, item prose.Item, source assertion.Hash) bool {
	if h.hasPersonsValue() {
		replacesOwn := func(c *datedClaim) bool { return c.assistant && assertion.IsAlso(c.list) && h.among(item.Replaces, c) }
		return item.Action == prose.Also || item.Action == prose.Update && slices.ContainsFunc(h.standingOf(x.agent), replacesOwn)
	}
	extends := slices.ContainsFunc(h.standingOf(x.agent), func(c *datedClaim) bool { return !c.Denies && h.among(item.Values, c) })
	return item.Action == prose.Also || extends && item.Action != prose.Contradict || x.continuesList(h, item, source)
}

// locate returns for each item the indexes of the passages that its quotation lies in, or nil. If the words occur
// several times, a person's come before the assistant's, and items that are equal get one occurrence each.
// A quotation with a slip in case or punctuation is first corrected in its item.
func (x *extraction) locate(items []prose.Item) [][]int {
	text := prose.NewText(x.text)
	loose := prose.NewLooseText(x.text...)
	for i, item := range items {
		if text.Locate(item.Quote) == nil {
			items[i].Quote = cmp.Or(loose.Find(item.Quote), item.Quote)
		}
	}
	equal := map[string][]int{}
	for i, item := range items {
		identity, _ := json.Marshal([]any{item.Quote, item.Subject, item.Predicate, item.Denies, valueTexts(item.Values)}) // texts always encode
		equal[string(identity)] = append(equal[string(identity)], i)
	}
	indexes := make([][]int, len(items))
	for _, group := range equal {
		var byPersons, byAssistant [][]int
		for quoted := range text.Occurrences(items[group[0]].Quote) {
			if x.quotesAssistant(quoted) {
				byAssistant = append(byAssistant, quoted)
			} else {
				byPersons = append(byPersons, quoted)
			}
			if len(byPersons) == len(group) {
				break
			}
		}
		chosen := append(byPersons, byAssistant...)
		if len(chosen) == 0 {
			continue
		}
		chosen = chosen[:min(len(chosen), len(group))]
		slices.SortFunc(chosen, slices.Compare)
		for n, i := range group {
			indexes[i] = chosen[min(n, len(chosen)-1)]
		}
	}
	return indexes
}

func (x *extraction) quotesAssistant(quoted []int) bool {
	return slices.ContainsFunc(quoted, func(idx int) bool { return x.byAssistant[idx] })
}

func valueTexts(values []assertion.ObjectValue) (texts []string) {
	for _, value := range values {
		texts = append(texts, display.Value(value))
	}
	return texts
}

// speakerOf is what a model is told of who has said a passage. A plain text has no speaker.
func speakerOf(passage *assertion.Claim) string {
	if chat.ByAssistant(&passage.Assertion) {
		return prose.SpeakerAssistant
	}
	if _, marked := chat.MarkOf(&passage.Assertion); marked {
		return prose.SpeakerPerson
	}
	return ""
}
