package query_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func audited[Request, Response any](f *querytest.Fixture, read func(query.Reader, Request) (Response, error), request Request) []assertion.Hash {
	f.Helper()
	result, err := query.Run(f.Context(), f.Engine, f.Options, read, request)
	if err != nil {
		f.Fatal(err)
	}
	return result.Claims
}

func TestEachKindOfReadNamesTheClaimsBehindIt(t *testing.T) {
	f := querytest.New(t)
	f.Options.Audited = true
	label, blog := f.Label.ContentHash(), f.Blog.ContentHash()
	skeptic, question, page := f.Lens("skeptic"), querytest.Ask("Semaglutide", "dose"), paging.Window{Limit: 10}
	for name, c := range map[string][2][]assertion.Hash{
		"query":    {audited(f, query.Reader.Query, query.Request{Ask: question, Limit: 1}), {label}},
		"answer":   {audited(f, query.Reader.Answer, query.AnswerRequest{Ask: question, Lens: skeptic}), {label, blog}},
		"claim":    {audited(f, records.Claim, records.ClaimRequest{Hash: blog}), {blog}},
		"trace":    {audited(f, records.Trace, records.TraceRequest{ClaimRequest: records.ClaimRequest{Hash: blog}}), {blog}},
		"subjects": {audited(f, records.Subjects, records.SubjectsRequest{Limit: 10}), {blog, label}},
		"feed":     {audited(f, changes.Feed, changes.FeedRequest{Limit: 10}), {label, blog}},
		"describe": {audited(f, find.Describe, find.DescribeRequest{Ask: querytest.Ask("Semaglutide", ""), Lens: skeptic, Window: page}), {label, blog}},
		"find":     {audited(f, find.Find, find.FindRequest{Ask: querytest.Ask("", ""), Lens: skeptic, Sort: "dose", Window: page}), {label, blog}},
		"follow":   {audited(f, find.Follow, find.FollowRequest{Ask: querytest.Ask("Semaglutide", ""), Lens: skeptic, Path: []string{"dose"}, Window: page}), {label, blog}},
	} {
		if !slices.Equal(c[0], c[1]) {
			t.Errorf("%s names %v, want %v", name, c[0], c[1])
		}
	}
}

func TestAResponseNamesAtMostAHundredOfItsClaims(t *testing.T) {
	f := querytest.New(t)
	label, blog := v1.Assertion{Hash: f.Label.ContentHash()}, v1.Assertion{Hash: f.Blog.ContentHash()}
	rule := querytest.ClaimOf("policy: billing forbidden mongo")
	f.Write(rule)

	var many []assertion.Hash
	for i := range byte(101) {
		many = append(many, assertion.Hash{1, i})
	}
	decidedBy := func(claims ...assertion.Hash) v1.Answer { return v1.Answer{Settled: &v1.Settled{Evidence: claims}} }

	for _, c := range []struct {
		response any
		want     []assertion.Hash
	}{
		{&v1.TraceResponse{Conclusions: []v1.Conclusion{{Assertion: blog}}}, []assertion.Hash{blog.Hash}},
		{&v1.QuarantineResponse{Claims: []v1.QuarantinedClaim{{Assertion: blog}}}, []assertion.Hash{blog.Hash}},
		{&v1.DiffResponse{Questions: []v1.QuestionDiff{{Added: []v1.Assertion{label}, Removed: []v1.Assertion{blog}}}}, []assertion.Hash{label.Hash, blog.Hash}},
		{&v1.SearchResponse{Hits: []v1.SearchHit{{Matched: []v1.SearchMatch{{}, {Claim: &blog.Hash}}}}}, []assertion.Hash{blog.Hash}},
		{&v1.SearchResponse{Context: &v1.Context{Sections: []v1.ContextSection{{Lines: []v1.ContextLine{{Subject: "Ozempic", Predicate: "dose"}}}}}}, []assertion.Hash{blog.Hash, label.Hash}},
		{&v1.LintResponse{Findings: []v1.LintFinding{{}, {Claim: &label.Hash}}}, []assertion.Hash{label.Hash}},
		{&v1.ConstraintsResponse{}, []assertion.Hash{rule.ContentHash()}},
		{&v1.QueryResponse{Assertions: slices.Repeat([]v1.Assertion{blog}, 101)}, []assertion.Hash{blog.Hash}},
		{&v1.ForgetResponse{Claims: many}, many[:100]},
		{&v1.DescribeResponse{Answers: []v1.Answer{decidedBy(many...), decidedBy(blog.Hash)}}, slices.Concat(many[:1], []assertion.Hash{blog.Hash}, many[1:99])},
	} {
		got := querytest.Run(f, func(r query.Reader, a query.Ask) ([]assertion.Hash, error) { return r.ClaimsBehind(a, c.response) }, querytest.Ask("billing", ""))
		if !slices.Equal(got, c.want) {
			t.Errorf("%T names %v, want %v", c.response, got, c.want)
		}
	}
}
