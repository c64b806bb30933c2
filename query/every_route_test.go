package query_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// report writes updates of one source on a rent, one in each second up to now. The index verifies no signature.
func report(f *querytest.Fixture, subject string, updates int, value func(n int) assertion.ObjectValue) {
	signatures := []assertion.Signature{{AgentID: claimtest.Agent("owner"), Version: assertion.SignatureV2}}
	var claims []assertion.Entry
	for n := range updates {
		claims = append(claims, &assertion.Assertion{Subject: subject, Predicate: "rent", Object: value(n), Timestamp: now - uint64(updates-n),
			SourceHash: query.SourceHash("scanner"), SourceClass: assertion.Expert, Confidence: 0.9, Signatures: signatures})
	}
	for chunk := range slices.Chunk(claims, 500) {
		f.Write(chunk...)
	}
}

func describe(f *querytest.Fixture, subject string) []v1.Answer {
	request := find.DescribeRequest{Ask: querytest.Ask(subject, ""), Lens: query.ParsedDefaultLens, Window: paging.Window{Limit: 10}}
	return querytest.Run(f, find.Describe, request).Answers
}

func findWhere(f *querytest.Fixture, condition string) *v1.FindResponse {
	request := find.FindRequest{Ask: querytest.Ask("", ""), Lens: query.ParsedDefaultLens, Where: []string{condition}, Window: paging.Window{Limit: 10}}
	return querytest.Run(f, find.Find, request)
}

// Claims under two names are weighed one by one, and the one that decides is the oldest.
func TestEveryRouteReadsAsFarBackAsAnAnswer(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Prefer: []string{"lease"}}, &assertion.Alias{Name: "house:attic", Canonical: "house:loft"},
		querytest.Rent("house:attic", 1, "portal", now-30_000), querytest.Rent("house:loft", 700, "lease", now-20_000))
	report(f, "house:loft", 10_010, func(int) assertion.ObjectValue { return assertion.Number(900) })

	answer := func(subject string) *v1.AnswerResponse {
		return querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(subject, "rent"), Lens: query.ParsedDefaultLens})
	}
	described, found, wider := describe(f, "house:loft"), findWhere(f, "rent=700"), answer("house")
	want := answer("house:loft").Answer
	if want.Text != "700" || querytest.AsJSON(described) != querytest.AsJSON([]v1.Answer{want}) {
		t.Errorf("describe gives %s, and answer %s", querytest.AsJSON(described), querytest.AsJSON(want))
	}
	if found.Total != 1 || found.Truncated {
		t.Errorf("find gives %+v", found)
	}
	if len(wider.Narrower) > 0 || !wider.NarrowerTruncated { // they must not make a plain answer a heavy read
		t.Errorf("the narrower subjects are %+v, truncated: %t", wider.Narrower, wider.NarrowerTruncated)
	}
}

func TestAListNamesAQuestionThatIsTooLargeToAnswer(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "attic", Canonical: "loft"}, querytest.Rent("attic", 1, "portal", now), querytest.Says("loft", "view", "river", "portal"),
		querytest.Rent("barn", 5, "portal", now))
	large := assertion.Text(strings.Repeat("a", 60_000))
	report(f, "loft", 620, func(int) assertion.ObjectValue { return large })

	pool := heavyread.NewPool(4, 0)
	f.Options.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader"), Weight: heavyread.Heavy}
	got := describe(f, "loft")
	f.Options.Throttle.End()
	if len(got) != 2 || got[0].Verdict != v1.VerdictNone || !got[0].Truncated || !strings.Contains(got[0].Reason, "unanswered") || got[1].Text != "river" {
		t.Errorf("describe gives %.2000s", querytest.AsJSON(got))
	}

	f.Options.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader"), Weight: heavyread.Heavy}
	defer f.Options.Throttle.End()
	found := findWhere(f, "rent")
	if found.Total != 1 || !found.Truncated || !strings.Contains(fmt.Sprint(found.Notes), `unanswered for`) {
		t.Errorf("find gives %+v", found)
	}
}

func TestBesideOtherReadsOnlyAQuestionOfManyClaimsIsUnanswered(t *testing.T) {
	f := querytest.Empty(t)
	large := assertion.Text(strings.Repeat("a", 60_000))
	for subject, updates := range map[string]int{"loft": 10_320, "barn": 320} {
		f.Write(&assertion.Alias{Name: "old " + subject, Canonical: subject}, querytest.Rent("old "+subject, 1, "portal", now))
		report(f, subject, updates, func(n int) assertion.ObjectValue {
			if n < 320 {
				return large
			}
			return assertion.Number(900)
		})
	}

	pool := heavyread.NewPool(4, 0)
	other := &heavyread.Read{Pool: pool, From: heavyread.Name("other")}
	defer other.End()
	if err := other.Meter(t.Context()).Add(16 << 20); err != nil {
		t.Fatal(err)
	}
	other.Yield()

	try := func(subject string) (*v1.DescribeResponse, error) {
		f.Options.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader"), Weight: heavyread.Heavy}
		defer f.Options.Throttle.End()
		return querytest.Try(f, find.Describe, find.DescribeRequest{Ask: querytest.Ask(subject, ""), Lens: query.ParsedDefaultLens, Window: paging.Window{Limit: 10}})
	}
	if got, err := try("loft"); err != nil || len(got.Answers) != 1 || !query.IsUnanswered(&got.Answers[0]) {
		t.Errorf("many claims give %.2000s, %v", querytest.AsJSON(got), err)
	}
	if _, err := try("barn"); err == nil || fault.Of(err).Code != v1.CodeOverloaded {
		t.Errorf("few claims give the error %v", err)
	}
}
