package recall

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

func sourcesOf(values []v1.AnswerValue) (sources []v1.AnswerSource) {
	for _, v := range values {
		sources = append(sources, v.Sources...)
	}
	return sources
}

// onlyAssistant reports whether there are sources, and the claims of all of them were drawn from the assistant.
func onlyAssistant(r query.Reader, sources []v1.AnswerSource) (bool, error) {
	for _, source := range sources {
		claim, err := r.View.Get(source.Claim)
		if err != nil || !chat.ByAssistant(&claim.Assertion) {
			return false, err
		}
	}
	return len(sources) > 0, nil
}

// dropNewerOfAssistant keeps an answer from calling the assistant's value the newest evidence, which would make
// a model prefer a slip to what the user has said. The value stays among the rivals.
func dropNewerOfAssistant(r query.Reader, a *v1.Answer) error {
	if a == nil || a.Newer == nil {
		return nil
	}
	newer := slices.DeleteFunc(slices.Concat(a.Shown, a.Against), func(v v1.AnswerValue) bool { return v.Value != *a.Newer })
	byAssistant, err := onlyAssistant(r, sourcesOf(newer))
	if byAssistant {
		a.Newer = nil
	}
	return err
}

// nameAssistant returns some values with "the assistant in" before the name of each source whose claim was drawn from
// the assistant. A result has no other place to say so.
func nameAssistant(r query.Reader, values []v1.AnswerValue) ([]v1.AnswerValue, error) {
	values = slices.Clone(values)
	for i := range values {
		sources := slices.Clone(values[i].Sources)
		for j := range sources {
			byAssistant, err := onlyAssistant(r, sources[j:j+1])
			if err != nil {
				return nil, err
			}
			if byAssistant {
				sources[j].Name = "the assistant in " + sources[j].Name
				sources[j].Speaker = ""
			}
		}
		values[i].Sources = sources
	}
	return values, nil
}

// setAssistantApart applies the rules for the assistant's claims to all answers in a hit.
func setAssistantApart(r query.Reader, hit *v1.SearchHit) error {
	var answers []*v1.Answer
	if !assertion.IsPassage(hit.Predicate) {
		if err := nameAssistantInMatch(r, hit); err != nil {
			return err
		}
		answers = append(answers, hit.Answer)
	}
	for i := range hit.Drawn {
		answers = append(answers, &hit.Drawn[i].Answer)
	}
	for _, reply := range hit.Reply {
		for i := range reply.Drawn {
			answers = append(answers, &reply.Drawn[i].Answer)
		}
	}
	for _, a := range answers {
		if err := dropNewerOfAssistant(r, a); err != nil {
			return err
		}
		for _, values := range []*[]v1.AnswerValue{&a.Shown, &a.Against, &a.Compatible, &a.Previously} {
			named, err := nameAssistant(r, *values)
			if err != nil {
				return err
			}
			*values = named
		}
	}
	return nil
}

// nameAssistantInMatch applies nameAssistant to the value of a fact that a search has matched.
func nameAssistantInMatch(r query.Reader, hit *v1.SearchHit) error {
	if hit.Value == nil {
		return nil
	}
	named, err := nameAssistant(r, []v1.AnswerValue{*hit.Value})
	if err != nil {
		return err
	}
	hit.Value = &named[0]
	return nil
}
