package query_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// excerpt returns a text of one passage, and a claim from it on the length of a pier.
func excerpt(scope, name, text, length string) []assertion.Entry {
	passage := querytest.Passages(scope, name, text)[0]
	return []assertion.Entry{passage, querytest.Extracted(passage, scope+"pier", "length", length)}
}

func lengthOfPier(f *querytest.Fixture, edit func(*query.Ask)) string {
	f.Helper()
	a := querytest.Ask("pier", "length")
	a.Receipt = true
	if edit != nil {
		edit(&a)
	}
	got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
	if _, err := receipt.Verify(got.Receipt); err != nil {
		f.Error(err)
	}
	text := got.Verdict
	for _, v := range append(got.Shown, got.Against...) {
		text += fmt.Sprintf(" %s:%d/%d", v.Text, v.Voices, len(v.Sources))
	}
	return text
}

func TestTextsOfOneNameAreOneVoice(t *testing.T) {
	page, plain := query.SourceHash("page"), querytest.Says("pier", "length", "90 m", "page")
	first := excerpt("", "page", "one", "90 m")
	for name, c := range map[string]struct {
		more []assertion.Entry
		ask  func(*query.Ask)
		want string
	}{
		"the same name":         {excerpt("", "page", "two", "90 m"), nil, "single_source 90 m:1/1"},
		"agents as voices":      {excerpt("", "page", "two", "90 m"), func(a *query.Ask) { a.AgentVoices = true }, "single_source 90 m:1/1"},
		"a plain claim":         {[]assertion.Entry{plain}, nil, "single_source 90 m:1/1"},
		"another name":          {excerpt("", "map", "two", "90 m"), nil, "confirmed 90 m:2/2"},
		"no names":              {append(excerpt("", "", "two", "90 m"), excerpt("", "", "three", "90 m")...), nil, "confirmed 90 m:3/3"},
		"neither is replaced":   {excerpt("", "page", "two", "80 m"), nil, "tied 80 m:1/1 90 m:1/1"},
		"a filter by the name":  {excerpt("", "map", "two", "80 m"), func(a *query.Ask) { a.Filter.Source = &page }, "single_source 90 m:1/1"},
		"a rule prefers it":     {append(excerpt("", "map", "two", "80 m"), &assertion.Schema{Name: "length", Values: assertion.ValuesOne, Prefer: []string{"page"}}), nil, "disputed 90 m:1/1 80 m:1/1"},
		"the name is retracted": {append(excerpt("", "map", "two", "80 m"), plain, &assertion.SourceStatus{Source: page, Retracted: true, Reason: "made up"}), nil, "single_source 80 m:1/1"},
		"a copy of an excerpt":  {[]assertion.Entry{plain, querytest.Rent("pier", 0, "blog", now, copyOf(first[1].(*assertion.Assertion)))}, nil, "single_source 90 m:1/2"},
		"one text is retracted": {append(excerpt("", "page", "two", "80 m"), &assertion.SourceStatus{Source: first[0].(*assertion.Assertion).SourceHash, Retracted: true, Reason: "old"}), nil, "single_source 80 m:1/1"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Write(first...)
			f.Write(c.more...)
			if got := lengthOfPier(f, c.ask); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func copyOf(original *assertion.Assertion) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) {
		a.Predicate, a.Object, a.DerivedFrom = original.Predicate, original.Object, []assertion.Hash{original.ContentHash()}
	}
}

func TestTheRulesOfOldReceiptsCountEachTextByItself(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(append(excerpt("", "page", "one", "90 m"), excerpt("", "page", "two", "90 m")...)...)
	in := querytest.Run(f, func(r query.Reader, a query.Ask) (query.QuestionInput, error) { return r.Input(a, lens.NeedsClaims) }, querytest.Ask("pier", "length"))
	for version, want := range map[int]uint64{lens.RulesV3: 2, lens.RulesV4: 1} {
		if got := lens.Weigh("pier", "length", in.Stated, now, lens.Grouping{}, lens.Rules{Version: version}).Tally.Values[0].Voices(); got != want {
			t.Errorf("the rules of version %d count %d voices", version, got)
		}
	}
}

func TestTheNamesOfTextsAreListedWithinTheirScopes(t *testing.T) {
	f := querytest.Empty(t)
	forgotten := querytest.Passages("ann/", "diary", "gone")[0]
	f.Write(querytest.Passages("ann/", "chat", "one")[0], querytest.Passages("bob/", "chat", "two")[0], querytest.Passages("bob/", "mail", "three")[0],
		querytest.Passages("ann/", "", "four")[0], forgotten, querytest.Supersede(forgotten, assertion.Retracts, now))
	for scope, want := range map[string]map[string]bool{"": {"chat": true, "mail": true}, "ann/": {"chat": true}, "eve/": {}} {
		f.Options.Scope = scope
		got := map[string]bool{}
		for req := (query.SourcesRequest{Limit: 1}); ; {
			page := querytest.Run(f, query.Reader.Sources, req)
			for _, s := range page.Sources {
				got[s.Title], req.After = s.Hash == query.SourceHash(s.Title), &s.Hash
			}
			if page.NextCursor == "" {
				break
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("within %q the sources are %v", scope, got)
		}
		if _, err := querytest.Try(f, query.Reader.Source, query.SourceHash("mail")); (err == nil) != want["mail"] {
			t.Errorf("within %q, reading the source gives %v", scope, err)
		}
	}
}
