package expiry_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// history makes one reading for each word, a second apart, and one complete claim for each of its letters.
// The log index of a reading is its number, from 1.
func history(words string) (claims []expiry.Claim) {
	for i, word := range strings.Fields(words) {
		for offset, letter := range word {
			at := uint64(i + 1)
			c := &assertion.Claim{Commit: assertion.Commit{Position: assertion.Position{Index: at, Offset: uint16(offset)}, At: 1000 + at}}
			c.Assertion = assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Text(string(letter)), Confidence: 1, Timestamp: 100 + at,
				SourceMetadata: []byte(`{"stemedb:complete":true}`), Signatures: []assertion.Signature{{AgentID: claimtest.Agent("writer")}}}
			claims = append(claims, expiry.Claim{Claim: c})
		}
	}
	return claims
}

func planOf(q expiry.Question, claims []expiry.Claim) *expiry.Plan {
	claims = slices.Clone(claims)
	slices.SortFunc(claims, func(a, b expiry.Claim) int { return assertion.NewestFirst(a.Claim, b.Claim) })
	p := expiry.NewPlanner(q)
	for _, c := range claims {
		p.Add(c)
	}
	return p.Plan()
}

func expired(plan *expiry.Plan) map[assertion.Position]bool {
	gone := map[assertion.Position]bool{}
	for _, s := range plan.Stretches {
		for _, c := range s.Claims {
			gone[c.Position] = true
		}
	}
	return gone
}

// left writes a history again, with a dot for each claim that expires.
func left(claims []expiry.Claim, plan *expiry.Plan) string {
	gone := expired(plan)
	var b strings.Builder
	for i, c := range claims {
		if i > 0 && c.Commit.Offset == 0 {
			b.WriteByte(' ')
		}
		if gone[c.Commit.Position] {
			b.WriteByte('.')
		} else {
			b.WriteString(strings.Trim(c.Object.String(), `"`))
		}
	}
	return b.String()
}

func TestWhatAStretchKeeps(t *testing.T) {
	for words, want := range map[string]string{
		"a":                                 "a",
		"a a":                               "a a",
		"a a a a a":                         "a . . . a",
		"a a a b b b b":                     "a . a b . . b",
		"a b a b a b a b":                   "a . . . . b a b",
		"a a a b b b a a a c c c":           "a . a b . b a . a c . c",
		"ab ab ab ab":                       "ab .. .. ab",
		"a a a ab ab ab b b b":              "a . a ab .. ab b . b",
		"a b c d e f g h i j k l m n o p q": "a . . d e f g h i j k l m n o p q",
		"x x x x abcdefghijklm":             "x . . x abcdefghijklm",
		"x x y m m m m abcdefghijklm":       "x x y m . . m abcdefghijklm",
	} {
		claims := history(words)
		if got := left(claims, planOf(expiry.Question{}, claims)); got != want {
			t.Errorf("of %q there is left\n%s, want\n%s", words, got, want)
		}
	}
}

func TestEachReasonHoldsItsClaims(t *testing.T) {
	const words, unheld = "a a a a a a a a a", "a . . . . . . . a"
	const around, only = "a . . a a a . . a", "a . . . a . . . a"
	metadata := func(text string) func(*expiry.Claim) {
		return func(c *expiry.Claim) { c.SourceMetadata = []byte(text) }
	}
	for name, c := range map[string]struct {
		question expiry.Question
		// fifth edits the claim in the middle.
		fifth  func(*expiry.Claim)
		want   string
		reason expiry.Reason
		held   uint64
	}{
		"nothing":                   {want: unheld, reason: expiry.Current, held: 1},
		"a plain assert before":     {fifth: metadata(""), want: unheld, reason: expiry.Recent, held: 1},
		"a vote":                    {fifth: func(c *expiry.Claim) { c.Cited = true }, want: only, reason: expiry.Cited, held: 1},
		"another confidence":        {fifth: func(c *expiry.Claim) { c.Confidence = 0.5 }, want: around, reason: expiry.Varying, held: 2},
		"another class":             {fifth: func(c *expiry.Claim) { c.SourceClass++ }, want: around, reason: expiry.Varying, held: 2},
		"another stage":             {fifth: func(c *expiry.Claim) { c.Stage = assertion.Approved }, want: around, reason: expiry.Varying, held: 2},
		"another signer":            {fifth: func(c *expiry.Claim) { c.Signatures[0].AgentID = claimtest.Agent("other") }, want: around, reason: expiry.Varying, held: 2},
		"another source":            {fifth: func(c *expiry.Claim) { c.SourceHash[0]++ }, want: only, reason: expiry.Current, held: 2},
		"a cosigner":                {fifth: func(c *expiry.Claim) { c.Signatures = append(c.Signatures, c.Signatures[0]) }, want: around, reason: expiry.Special, held: 1},
		"a retraction":              {fifth: func(c *expiry.Claim) { c.Superseded = true }, want: around, reason: expiry.Special, held: 1},
		"a restoration":             {fifth: func(c *expiry.Claim) { c.Changed = true }, want: around, reason: expiry.Special, held: 1},
		"a revocation":              {fifth: func(c *expiry.Claim) { c.Void = true }, want: around, reason: expiry.Special, held: 1},
		"a transition":              {fifth: func(c *expiry.Claim) { c.ParentHash = new(assertion.Hash) }, want: around, reason: expiry.Special, held: 1},
		"an epoch":                  {fifth: func(c *expiry.Claim) { c.Epoch = new(assertion.Hash) }, want: around, reason: expiry.Special, held: 1},
		"a finding":                 {fifth: func(c *expiry.Claim) { c.Findings = make([]assertion.Finding, 1) }, want: around, reason: expiry.Special, held: 1},
		"a review":                  {fifth: func(c *expiry.Claim) { c.Review = assertion.ReviewApproved }, want: around, reason: expiry.Special, held: 1},
		"a period":                  {fifth: metadata(`{"valid_until":"2030"}`), want: around, reason: expiry.Special, held: 1},
		"a list that adds":          {fifth: metadata(`{"stemedb:list":"x"}`), want: around, reason: expiry.Special, held: 1},
		"a list that stands apart":  {fifth: metadata(`{"stemedb:complete":true,"stemedb:list":"stemedb:apart:1"}`), want: around, reason: expiry.Special, held: 1},
		"a late commit":             {fifth: func(c *expiry.Claim) { c.Late = true }, want: around, reason: expiry.Current, held: 1},
		"an announcement":           {fifth: metadata(`{"valid_from":"1970-01-01T00:01:48Z"}`), want: "a . . a a a . a a", reason: expiry.Special, held: 1},
		"a denial":                  {fifth: metadata(`{"denies":true}`), want: words, reason: expiry.Denied, held: 4},
		"a copy":                    {fifth: func(c *expiry.Claim) { c.DerivedFrom = make([]assertion.Hash, 1) }, want: words, reason: expiry.Copied, held: 4},
		"a decision":                {question: expiry.Question{Decided: 4}, want: "a a a a a . . . a", reason: expiry.Decided, held: 4},
		"an alias":                  {question: expiry.Question{Aliased: true}, want: words, reason: expiry.Aliased, held: 9},
		"an alias that was removed": {question: expiry.Question{Renamed: 4}, want: "a a a a a . . . a", reason: expiry.Aliased, held: 4},
	} {
		claims := history(words)
		if c.fifth != nil {
			c.fifth(&claims[4])
		}
		plan := planOf(c.question, claims)
		if got := left(claims, plan); got != c.want || plan.Held[c.reason] != c.held {
			t.Errorf("with %s there is left %q and %d are held as %s, want %q and %d", name, got, plan.Held[c.reason], c.reason, c.want, c.held)
		}
	}
}

func TestASourceKeepsTheClaimThatItStoredFirst(t *testing.T) {
	claims := history("a a a a a a")
	claims[0].Commit.Index = 10 // it came late
	if got := left(claims, planOf(expiry.Question{}, claims)); got != "a a . . . a" {
		t.Errorf("there is left %q", got)
	}
}

func TestOnlyACompleteClaimIsABase(t *testing.T) {
	claims := history("a a a a a a")
	claims[4].SourceMetadata, claims[5].SourceMetadata = nil, nil
	plan := planOf(expiry.Question{}, claims)
	if got := left(claims, plan); got != "a . . a a a" || plan.Stretches[0].Base.Index != 4 || plan.Stretches[0].Committed != 1004 {
		t.Errorf("there is left %q, by the plan %+v", got, plan)
	}
}

func TestTheClaimsOfASourceWithImportsStay(t *testing.T) {
	claims := history("a a a a")
	for i := range claims {
		claims[i].HeldByImport = true
	}
	if plan := planOf(expiry.Question{}, claims); plan.Expiring != 0 || plan.Held[expiry.Imported] != 4 {
		t.Errorf("the plan is %+v", plan)
	}
}

func TestASecondWithTooManyClaimsStays(t *testing.T) {
	for size, held := range map[int]uint64{5000: 0, 5001: 5001, 5100: 5100} {
		plan := planOf(expiry.Question{}, history("a a a "+strings.Repeat("a", size)+" a a a"))
		if want := map[bool]uint64{true: 5004, false: 2}[held == 0]; plan.Held[expiry.Crowded] != held || plan.Expiring != want {
			t.Errorf("with %d claims in a second, %d are held for that and %d expire, want %d and %d", size, plan.Held[expiry.Crowded], plan.Expiring, held, want)
		}
	}
}

// runStarts says since which second each value of the last reading has been in every reading.
func runStarts(claims []expiry.Claim) string {
	var since, before map[assertion.ObjectValue]uint64
	var second uint64
	for _, c := range claims {
		if c.Timestamp != second {
			second, before, since = c.Timestamp, since, map[assertion.ObjectValue]uint64{}
		}
		since[c.Object] = c.Timestamp
		if start, running := before[c.Object]; running {
			since[c.Object] = start
		}
	}

	var starts []string
	for value, start := range since {
		starts = append(starts, fmt.Sprint(value, start))
	}
	slices.Sort(starts)
	return strings.Join(starts, ", ")
}

func TestThinningKeepsRunsAndIsBoundedAndFinal(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		word := rapid.StringMatching(rapid.SampledFrom([]string{`[ab]`, `a?b?[cd]`, `[a-z]`, `a[b-z]{0,3}`}).Draw(t, "values"))
		claims := history(strings.Join(rapid.SliceOfN(word, 1, 120).Draw(t, "readings"), " "))
		plan := planOf(expiry.Question{}, claims)
		gone := expired(plan)
		rest := slices.DeleteFunc(slices.Clone(claims), func(c expiry.Claim) bool { return gone[c.Commit.Position] })

		if plan.Expiring != uint64(len(gone)) || plan.Held.Total() != uint64(len(rest)) {
			t.Fatalf("%d of %d claims go, but the plan counts %d and holds %d", len(gone), len(claims), plan.Expiring, plan.Held.Total())
		}
		if got, want := runStarts(rest), runStarts(claims); got != want {
			t.Fatalf("the runs begin at %s, and began at %s", got, want)
		}
		seconds := map[uint64]bool{}
		for _, c := range rest {
			seconds[c.Timestamp] = true
		}
		if slices.ContainsFunc(claims, func(c expiry.Claim) bool { return gone[c.Commit.Position] && seconds[c.Timestamp] }) {
			t.Fatalf("a part of a reading goes: %s", left(claims, plan))
		}
		if len(seconds) > 4*20 {
			t.Fatalf("%d readings stay", len(seconds))
		}
		if again := planOf(expiry.Question{}, rest); again.Expiring != 0 {
			t.Fatalf("%d more claims go the second time", again.Expiring)
		}
	})
}
