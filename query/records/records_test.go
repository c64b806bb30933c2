package records_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func derived(flat string, at uint64, premises ...*assertion.Assertion) *assertion.Assertion {
	return querytest.Rent(flat, 1, "sums", at, func(a *assertion.Assertion) {
		for _, premise := range premises {
			a.DerivedFrom = append(a.DerivedFrom, premise.ContentHash())
		}
	})
}

func expect(t *testing.T, what any, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%+v:\n got %s\nwant %s", what, got, want)
	}
}

func TestAClaimHasTheHistoryThatItHadAtATime(t *testing.T) {
	f, claim := querytest.Empty(t), querytest.Rent("loft", 700, "advert", now-100)
	hash := claim.ContentHash()
	f.Write(claim, &assertion.Source{Hash: claim.SourceHash, Title: "an advert", Content: "to let"},
		&assertion.Vote{AssertionHash: hash, AgentID: claimtest.Agent("a"), Weight: 0.5, Timestamp: now - 90},
		&assertion.Vote{AssertionHash: hash, AgentID: claimtest.Agent("b"), Weight: 0.25, Timestamp: now - 80})
	f.Write(querytest.Supersede(claim, assertion.Retracts, now-70))
	f.Write(querytest.Supersede(claim, assertion.Restores, now-60))
	f.Write(querytest.Rent("loft", 700, "advert", now-50, func(a *assertion.Assertion) { a.ParentHash, a.Lifecycle = &hash, assertion.Deprecated }))
	for ago, want := range map[uint64]string{
		100: "0 votes of 0, 0 hiding, 0 restoring, hidden false, 0 transitions, deprecated false",
		90:  "1 votes of 0.5, 0 hiding, 0 restoring, hidden false, 0 transitions, deprecated false",
		70:  "2 votes of 0.75, 1 hiding, 0 restoring, hidden true, 0 transitions, deprecated false",
		60:  "2 votes of 0.75, 1 hiding, 1 restoring, hidden false, 0 transitions, deprecated false",
		50:  "2 votes of 0.75, 1 hiding, 1 restoring, hidden false, 1 transitions, deprecated true",
	} {
		d := querytest.Run(f, records.Claim, records.ClaimRequest{Hash: hash, AsOf: new(now - ago)})
		expect(t, ago, fmt.Sprintf("%d votes of %v, %d hiding, %d restoring, hidden %t, %d transitions, deprecated %t",
			len(d.Votes), d.VoteWeight, len(d.Supersessions), len(d.Restorations), d.Superseded, len(d.Transitions), d.Lifecycle == assertion.Deprecated), want)
		expect(t, "the source without its content", d.Source.Title+d.Source.Content, "an advert")
	}
	if _, err := querytest.Try(f, records.Claim, records.ClaimRequest{Hash: hash, AsOf: new(now - 101)}); !errors.Is(err, cluster.ErrNotFound) {
		t.Errorf("before the claim was made: %v", err)
	}
	for scope, want := range map[string]error{"": nil, "lo": nil, "barn": cluster.ErrNotFound} {
		f.Options.Scope = scope
		if _, err := querytest.Try(f, records.Claim, records.ClaimRequest{Hash: hash}); !errors.Is(err, want) {
			t.Errorf("in the scope %q: %v, want %v", scope, err, want)
		}
	}
}

func TestATraceHasPremisesAndConclusions(t *testing.T) {
	f := querytest.Empty(t)
	first, missing := derived("a/first", now-50), derived("a/missing", now-50)
	second := derived("a/second", now-40, first, missing)
	third := derived("a/third", now-30, second)
	fourth := derived("b/fourth", now-20, third)
	names := map[assertion.Hash]string{}
	for _, claim := range []*assertion.Assertion{first, missing, second, third, fourth} {
		names[claim.ContentHash()] = claim.Subject[2:]
	}
	f.Write(first, second, third, fourth, querytest.Supersede(third, assertion.Retracts, now-10))
	for _, c := range []struct {
		root        *assertion.Assertion
		depth       int
		ago         uint64
		scope, want string
	}{
		{third, 5, 0, "", "[first@2 missing@2? second@1 third@0] [second>first second>missing third>second] false [fourth@1]"},
		{third, 1, 0, "", "[second@1 third@0] [third>second] true [fourth@1]"},
		{first, 1, 0, "", "[first@0] [] false [second@1 fourth@3]"},
		{first, 1, 20, "", "[first@0] [] false [second@1 third@2 fourth@3]"},
		{first, 1, 21, "", "[first@0] [] false [second@1 third@2]"},
		{first, 1, 0, "a/", "[first@0] [] false [second@1]"},
		{fourth, 5, 0, "b/", "[fourth@0 third@1?] [fourth>third] false []"},
	} {
		f.Options.Scope = c.scope
		got := querytest.Run(f, records.Trace, records.TraceRequest{ClaimRequest: records.ClaimRequest{Hash: c.root.ContentHash(), AsOf: new(now - c.ago)}, Depth: c.depth})
		var nodes, edges, conclusions []string
		for _, node := range got.Nodes {
			nodes = append(nodes, fmt.Sprint(names[node.Hash], "@", node.Depth, map[bool]string{true: "?"}[node.Assertion == nil]))
		}
		for _, edge := range got.Edges {
			edges = append(edges, names[edge.From]+">"+names[edge.To])
		}
		for _, conclusion := range got.Conclusions {
			conclusions = append(conclusions, fmt.Sprint(names[conclusion.Assertion.Hash], "@", conclusion.Depth))
		}
		slices.Sort(nodes)
		slices.Sort(edges)
		expect(t, c.root.Subject, fmt.Sprint(nodes, edges, got.Truncated || got.ConclusionsTruncated, conclusions), c.want)
	}
	for scope, want := range map[string]string{"": "4 claims, 1 agents, 3 of 3 answers change", "b/": "1 claims, 1 agents, 1 of 1 answers change"} {
		f.Options.Scope = scope
		got := querytest.Run(f, records.Impact, records.ImpactRequest{Source: first.SourceHash, Lens: f.Lens("skeptic"), Limit: 10})
		expect(t, scope, fmt.Sprintf("%d claims, %d agents, %d of %d answers change", got.Claims, got.Agents, got.Changed, len(got.Questions)), want)
	}
}

func TestPredicatesAndSubjectsArePagedWithinTheScope(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "rent", Type: assertion.TypeNumber}, querytest.Rent("a/loft", 700, "x", now),
		querytest.Says("a/loft", "rent", "cheap", "y"), querytest.Says("a/barn", "rent", "cheap", "y"), querytest.Says("a/barn", "city", "Ghent", "y"),
		querytest.Says("b/shed", "door", "red", "y"), querytest.Says("b/shed", "floor", "wood", "y"), querytest.Rent("b/shed", 5, "x", now))
	for scope, want := range map[string]string{
		"":   "city 1 1 0 [];door 1 1 0 [];floor 1 1 0 [];rent 4 3 2 [cheap];a/barn [city rent];a/loft [rent];b/shed [door floor rent];",
		"a/": "city 1 1 0 [];rent 3 2 1 [cheap];a/barn [city rent];a/loft [rent];",
	} {
		for limit := 1; limit <= 4; limit++ {
			f.Options.Scope = scope
			got := ""
			for req := (records.PredicatesRequest{Limit: limit}); len(got) < 1000; {
				page := querytest.Run(f, records.Predicates, req)
				for _, p := range page.Predicates {
					got += fmt.Sprintf("%s %d %d %d %v;", p.Name, p.Claims, p.Subjects, p.Types[assertion.KindNumber.String()], p.Misfits)
				}
				req.After = page.Next
				if req.After == "" {
					break
				}
			}
			for req := (records.SubjectsRequest{Prefix: scope, Limit: limit}); len(got) < 1000; {
				page := querytest.Run(f, records.Subjects, req)
				for _, s := range page.Subjects {
					got += fmt.Sprintf("%s %v;", s.Subject, s.Predicates)
				}
				req.Cursor = page.NextCursor
				if req.Cursor == "" {
					break
				}
			}
			expect(t, limit, got, want)
		}
	}
	if got := querytest.Run(f, records.Predicates, records.PredicatesRequest{Limit: 5, Only: []string{"rent"}}).Predicates; len(got) != 1 || got[0].Description == nil {
		t.Errorf("only rent: %+v", got)
	}
	if got := querytest.Run(f, records.Predicates, records.PredicatesRequest{Limit: 5, Only: []string{"unknown", "rent"}}).Predicates; len(got) != 2 || got[0].Name != "unknown" || got[1].Description == nil {
		t.Errorf("two names: %+v", got)
	}
	if got := querytest.Run(f, records.Subjects, records.SubjectsRequest{Prefix: "a/Loft", Limit: 5}).DidYouMean; len(got) != 1 || got[0].Subject != "a/loft" {
		t.Errorf("the suggestions are %+v", got)
	}
}

func TestAShortHashIsExpandedIfOnlyOneInTheScopeBeginsSo(t *testing.T) {
	f := querytest.Empty(t)
	loft, barn := assertion.Hash{0xab, 0xab, 0xab, 0xab, 0xab, 0xab, 1}, assertion.Hash{0xab, 0xab, 0xab, 0xab, 0xab, 0xab, 2}
	for flat, source := range map[string]assertion.Hash{"loft": loft, "barn": barn} {
		f.Write(querytest.Rent(flat, 1, "", now, func(a *assertion.Assertion) { a.SourceHash = source }))
	}
	for _, c := range []struct {
		kind                v1.HashKind
		digits, scope, want string
	}{
		{v1.HashOfSource, "abababababab01", "", loft.String()},
		{v1.HashOfSource, "abababababab", "", v1.CodeHashAmbiguous},
		{v1.HashOfSource, "abababababab", "barn", barn.String()},
		{v1.HashOfSource, "abababababab01", "barn", v1.CodeNotFound},
		{v1.HashOfClaim, "abababababab", "", v1.CodeAssertionNotFound},
	} {
		prefix, err := assertion.ParseHashPrefix(c.digits)
		if err != nil || !records.Expands(c.kind) {
			t.Fatalf("%+v cannot be expanded: %v", c, err)
		}
		f.Options.Scope = c.scope
		if got, err := querytest.Try(f, records.ExpandHash, records.HashRequest{Kind: c.kind, Prefix: prefix}); err != nil {
			expect(t, c, fault.Of(err).Code, c.want)
		} else {
			expect(t, c, got.Hash.String(), c.want)
		}
	}
}

func TestAnEpochNamesItsSuccessor(t *testing.T) {
	f, old := querytest.Empty(t), &assertion.Epoch{Name: "old", Timestamp: now - 20}
	old.Sign(claimtest.Key("owner"))
	next := &assertion.Epoch{Name: "next", Supersedes: new(old.Hash()), SupersessionType: assertion.Retracts, Timestamp: now - 10}
	next.Sign(claimtest.Key("owner"))
	f.Write(old, next)
	if got := querytest.Run(f, records.Epoch, old.Hash()); got.Name != "old" || got.SupersededBy == nil || *got.SupersededBy != next.Hash() {
		t.Errorf("the old epoch is %+v", got)
	}
	if got := querytest.Run(f, records.Epoch, next.Hash()); got.SupersededBy != nil {
		t.Errorf("the next epoch is %+v", got)
	}
	for scope, hash := range map[string]assertion.Hash{"": {1}, "other/": old.Hash()} {
		f.Options.Scope = scope
		_, err := querytest.Try(f, records.Epoch, hash)
		expect(t, scope, fault.Of(err).Code, v1.CodeNotFound)
	}
}

func TestTrustShowsOnlyEndorsementsWithinTheScope(t *testing.T) {
	f, owner := querytest.Empty(t), claimtest.Agent("owner")
	f.Write(querytest.Rent("a/loft", 1, "x", now), querytest.ClaimOf("near: a/barn city Ghent"), querytest.ClaimOf("far: b/shed city Ghent"),
		&assertion.Endorsement{AgentID: owner, Endorsed: claimtest.Agent("near"), Weight: 1, Timestamp: now},
		&assertion.Endorsement{AgentID: owner, Endorsed: claimtest.Agent("far"), Weight: 1, Timestamp: now},
		&assertion.Label{Subject: "a/barn", Predicate: "city", Object: assertion.Text("Ghent")}, &assertion.Seeds{Agents: []assertion.AgentID{owner}})
	if got := querytest.Run(f, records.Gold, struct{}{}); len(got.Labels) != 1 || got.Labels[0].Subject != "a/barn" || !slices.Equal(got.Seeds, []assertion.AgentID{owner}) {
		t.Errorf("the gold labels are %+v", got)
	}
	for scope, want := range map[string]int{"": 2, "a/": 1, "b/": 0} {
		f.Options.Scope = scope
		if got := querytest.Run(f, records.Trust, records.TrustRequest{Agent: owner}); len(got.Endorses) != want || got.Key != nil {
			t.Errorf("in the scope %q: %+v, want %d endorsements", scope, got, want)
		}
	}
}

func TestQuarantineIsPagedWithinTheScope(t *testing.T) {
	f := querytest.Empty(t)
	for _, flat := range []string{"a/1", "b/1", "a/2", "a/3"} {
		f.Write(&assertion.Admitted{Entry: querytest.Rent(flat, 1, "x", now), Admission: assertion.Admission{Quarantine: true}})
	}
	reviewed := querytest.Rent("a/3", 1, "x", now).ContentHash()
	f.Write(&assertion.QuarantineReview{Claim: reviewed, Approved: true, Reviewer: "ada"})
	for scope, want := range map[string]string{"": "a/1 of 3;b/1 of 3;a/2 of 3;", "a/": "a/1 of 2;a/2 of 2;"} {
		f.Options.Scope = scope
		got := ""
		for req := (records.QuarantineRequest{State: assertion.ReviewPending, Limit: 1}); len(got) < 100; {
			page := querytest.Run(f, records.Quarantine, req)
			got += fmt.Sprintf("%s of %d;", page.Claims[0].Subject, page.Pending)
			if page.NextCursor == "" {
				break
			}
			var err error
			if req.After, err = v1.ParsePosition(page.NextCursor); err != nil {
				t.Fatal(err)
			}
		}
		expect(t, scope, got, want)
		if got := querytest.Run(f, records.Claim, records.ClaimRequest{Hash: reviewed}).Decisions; len(got) != 1 || !got[0].Approved || got[0].Reviewer != "ada" {
			t.Errorf("the reviews are %+v", got)
		}
	}
}
