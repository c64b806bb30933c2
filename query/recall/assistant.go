package recall

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/chat"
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

// dropNewerInHit does so for all answers in a hit.
func dropNewerInHit(r query.Reader, hit *v1.SearchHit) error {
	answers := []*v1.Answer{hit.Answer}
	for i := range hit.Drawn {
		answers = append(answers, &hit.Drawn[i].Answer)
	}
	for _, reply := range hit.Reply {
		for i := range reply.Drawn {
			answers = append(answers, &reply.Drawn[i].Answer)
		}
	}
	for _, answer := range answers {
		if err := dropNewerOfAssistant(r, answer); err != nil {
			return err
		}
	}
	return nil
}
