package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// MaxAuditedClaims bounds the claims that an audit record names.
const MaxAuditedClaims = v1.MaxAuditedClaims

// asked lets ClaimsBehind find the Ask of a request, which is one or embeds one.
func (a Ask) asked() Ask { return a }

// ClaimsBehind returns the claims that an audit record names for a response, as v1.AuditRecord says. It reads the
// index only for a response that tells what claims say without citing any.
func (r Reader) ClaimsBehind(request, response any) ([]assertion.Hash, error) {
	if cited := AppendCited(nil, response); len(cited) > 0 {
		return cited, nil
	}

	var a Ask
	if asking, ok := request.(interface{ asked() Ask }); ok {
		a = asking.asked()
	}

	switch body := response.(type) {
	case *v1.SearchResponse:
		if body.Context != nil {
			return r.newestOfEach(questionsIn(body.Context, a))
		}
	case *v1.SubjectsResponse:
		questions := make([]Ask, len(body.Subjects))
		for i := range body.Subjects {
			questions[i] = a.About(body.Subjects[i].Subject, "")
		}
		return r.newestOfEach(questions)
	case *v1.SkepticResponse, *v1.LayeredResponse:
		return r.newestOn(a, a.Filter.Predicate)
	case *v1.ConstraintsResponse:
		return r.newestOn(a, lens.ConstraintPredicates()...)
	}
	return nil, nil
}

// newestOfEach are the newest claims on some questions, an equal part for each.
func (r Reader) newestOfEach(questions []Ask) (hashes []assertion.Hash, err error) {
	questions = paging.First(questions, MaxAuditedClaims)
	for _, question := range questions {
		page, _, err := r.pageOf(question, []string{question.Filter.Predicate}, "", MaxAuditedClaims/len(questions)) // also in an expired past
		if err != nil {
			return nil, err
		}
		for i := range page.Assertions {
			hashes = append(hashes, page.Assertions[i].Hash)
		}
	}
	return hashes, nil
}

// newestOn are the newest claims on questions of one subject.
func (r Reader) newestOn(a Ask, predicates ...string) ([]assertion.Hash, error) {
	questions := make([]Ask, len(predicates))
	for i, predicate := range predicates {
		questions[i] = a
		questions[i].Filter.Predicate = predicate
	}
	return r.newestOfEach(questions)
}

// questionsIn returns the facts and passages that the lines of a context stand for.
func questionsIn(context *v1.Context, a Ask) (questions []Ask) {
	for _, section := range context.Sections {
		for _, line := range section.Lines {
			if line.Subject != "" {
				questions = append(questions, a.About(line.Subject, line.Predicate))
			}
		}
	}
	return questions
}
