package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

// maxAuditedClaims bounds the claims that an audit record names.
const maxAuditedClaims = 100

// asked lets ClaimsBehind find the Ask of a request, which is one or embeds one.
func (a Ask) asked() Ask { return a }

// ClaimsBehind returns the claims that an audit record names for a response, as v1.AuditRecord says.
func (r Reader) ClaimsBehind(request, response any) ([]assertion.Hash, error) {
	var a Ask
	if asking, ok := request.(interface{ asked() Ask }); ok {
		a = asking.asked()
	}
	var hashes []assertion.Hash
	switch body := response.(type) {
	case *v1.QueryResponse:
		for i := range body.Assertions {
			hashes = append(hashes, body.Assertions[i].Hash)
		}
	case *v1.AssertionDetail:
		hashes = append(hashes, body.Hash)
	case *v1.TraceResponse:
		for i := range body.Nodes {
			hashes = append(hashes, body.Nodes[i].Hash)
		}
		for i := range body.Conclusions {
			hashes = append(hashes, body.Conclusions[i].Assertion.Hash)
		}
	case *v1.QuarantineResponse:
		for i := range body.Claims {
			hashes = append(hashes, body.Claims[i].Hash)
		}
	case *v1.FeedResponse:
		for _, e := range body.Events {
			if e.Assertion != nil {
				hashes = append(hashes, e.Assertion.Hash)
			}
		}
	case *v1.DiffResponse:
		for _, question := range body.Questions {
			for _, claim := range slices.Concat(question.Added, question.Removed) {
				hashes = append(hashes, claim.Hash)
			}
		}
	case *v1.DescribeResponse:
		return r.newestBehind(a, v1.FindMatch{Subject: body.Subject, Answers: body.Answers})
	case *v1.FindResponse:
		return r.newestBehind(a, body.Matches...)
	case *v1.SearchResponse:
		questions := make([]Ask, len(body.Hits))
		for i := range body.Hits {
			questions[i] = a.About(body.Hits[i].Subject, body.Hits[i].Predicate)
		}
		if body.Context != nil {
			questions = questionsIn(body.Context, a)
		}
		return r.newestOfEach(questions)
	case *v1.SubjectsResponse:
		questions := make([]Ask, len(body.Subjects))
		for i := range body.Subjects {
			questions[i] = a.About(body.Subjects[i].Subject, "")
		}
		return r.newestOfEach(questions)
	case *v1.FollowResponse:
		var matches []v1.FindMatch
		seen := map[*v1.Answer]bool{nil: true}
		for _, chain := range body.Chains {
			for _, hop := range chain.Hops {
				if !seen[hop.Answer] {
					matches, seen[hop.Answer] = append(matches, v1.FindMatch{Subject: hop.Answer.Subject, Answers: []v1.Answer{*hop.Answer}}), true
				}
			}
		}
		return r.newestBehind(a, matches...)
	case *v1.LintResponse:
		for _, finding := range body.Findings {
			if finding.Claim != nil {
				hashes = append(hashes, *finding.Claim)
			}
		}
	case *v1.AnswerResponse, *v1.SkepticResponse, *v1.LayeredResponse:
		return r.newestOn(a, a.Filter.Predicate)
	case *v1.ConstraintsResponse:
		return r.newestOn(a, lens.ConstraintPredicates()...)
	}
	return hashes[:min(len(hashes), maxAuditedClaims)], nil
}

// newestBehind are the newest claims behind short answers.
func (r Reader) newestBehind(a Ask, matches ...v1.FindMatch) ([]assertion.Hash, error) {
	var questions []Ask
	for _, match := range matches {
		for _, answer := range match.Answers {
			questions = append(questions, a.About(match.Subject, answer.Predicate))
		}
	}
	return r.newestOfEach(questions)
}

// newestOfEach are the newest claims on some questions, an equal part for each.
func (r Reader) newestOfEach(questions []Ask) (hashes []assertion.Hash, err error) {
	questions = paging.First(questions, maxAuditedClaims)
	for _, question := range questions {
		page, _, err := r.pageOf(question, []string{question.Filter.Predicate}, "", maxAuditedClaims/len(questions)) // also in an expired past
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
