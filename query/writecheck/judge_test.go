package writecheck_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// play makes the requests that "|" separates, and returns the result of the last.
func (f *fixture) play(predicate, requests string) (got string) {
	for request := range strings.SplitSeq(requests, "|") {
		verb, rest, _ := strings.Cut(request, " ")
		switch verb {
		case "retract":
			got = f.supersede(f.claims(predicate, rest)[0], assertion.Retracts)
		case "restore":
			got = f.supersede(f.claims(predicate, rest)[0], assertion.Restores)
		default:
			_, got = f.write(f.claims(predicate, request))
		}
	}
	return got
}

func TestReasons(t *testing.T) {
	f := newFixture(t)
	f.store(f.claims("one", "x source=3"))
	f.Write(&assertion.SourceStatus{Source: assertion.Hash{3}, Retracted: true, Reason: "a test"})
	f.Write(&assertion.Admitted{Entry: &assertion.Succession{AgentID: claimtest.Agent("old"), Successor: claimtest.Agent("new"), Timestamp: now},
		Admission: assertion.Admission{Authority: "admin"}})

	for i, c := range []struct{ predicate, requests, want string }{
		{"one", "x", "ok"},
		{"one", "x|y", "ok"},
		{"one", "x|x", "ok"},
		{"one", "x|y|x", "newer_statement y @0"},
		{"one", "x|y|x event=1", "ok"},
		{"one", "x; y; x", "ok; ok; newer_statement y @0"},
		{"one", "x|x; y", "ok; ok"},
		{"one", "x at=20|y", "slower_clock x @20"},
		{"one", "x at=20; y", "ok; slower_clock x @20"},
		{"one", "x at=20|y|y", "slower_clock x @20"},
		{"one", "x at=20|y|z at=21|y", "newer_statement z @21"},
		{"one", "oak at=20|Oak", "ok"},
		{"one", "unknown at=20|x", "slower_clock unknown @20"},
		{"one", "x|y at=-300", "slower_clock x @0"},
		{"one", "x|y at=-301", "later_date x @0"},
		{"one", "x|y at=-301 event=1", "slower_clock x @0"},
		{"one", "x at=-900|y at=-900|x at=-900", "newer_statement y @-900"},
		{"one", "x source=2 at=20|y", "ok"},
		{"one", "x source=3", "source_retracted"},
		{"one", "x deprecated", "hidden"},

		{"one", "x by=ben at=-900|y", "other_signer x"},
		{"one", "x by=ben at=-900|x", "ok"},
		{"one", "x by=ben|x", "ok"},
		{"one", "x by=ben|y by=ben|x", "other_signer y"},
		{"one", "unknown by=ben|x", "ok"},
		{"one", "x by=ben|unknown complete", "other_signer x"},
		{"changes", "x by=ben at=-900|y", "ok"},
		{"changes", "x by=ben at=20|y", "other_signer x"},
		{"changes", "x by=ben|y at=-900", "later_date x"},
		{"many", "x by=old|y complete by=new", "ok"},
		{"one", "x by=old at=20|y by=new", "slower_clock x @20"},

		{"one", "x+y+z|x+y", "ok; ok"},
		{"one", "x list=1|y list=1", "ok"},
		{"one", "x+y at=20|x", "slower_clock y @20"},
		{"one", "x at=20|x+y", "slower_clock x @20; slower_clock x @20"},
		{"one", "x at=20|x complete", "ok"},
		{"one", "x at=20|x complete event=1", "slower_clock x @20"},
		{"many", "x|y", "ok"},
		{"many", "x by=ben|y", "ok"},
		{"many", "x+y+z|x+y", "values_remain z; values_remain z"},
		{"many", "x+y|y", "values_remain x"},
		{"many", "x+y+z|x+y complete", "ok; ok"},
		{"many", "x at=20|y complete", "slower_clock x @20"},
		{"many", "x complete at=5|x at=6|y", "slower_clock x x @6"},

		{"one", "x from=-900 until=-500 at=-900|y|x from=-900 until=-500 at=-900", "ok"},
		{"one", "x from=50 at=20|y", "ok"},
		{"one", "x from=50 at=20|y from=50", "slower_clock x @20"},
		{"one", "x from=-5 at=-90|y at=-9", "slower_clock x @-5"},
		{"one", "x from=9 until=9", "hidden"},
		{"one", "x|x denied|x", "newer_statement x @0"},
		{"one", "x|y denied", "ok"},
		{"many", "x denied|y from=50|z complete", "ok beside x beside y"},
		{"one", "y from=50 until=90 at=-9|z complete", "ok beside y"},
		{"one", "y from=50 until=90 at=-9|x from=-70 at=-5|z complete", "ok"},
		{"one", "y from=50 until=90 at=-9|x from=40 at=-5|z complete", "ok beside x"},
		{"one", "y from=50 until=90 at=-9|x from=40 until=60 at=-5|z complete", "ok beside x beside y"},
		{"one", "x denied|x|y|z complete", "ok"},

		{"one", "x|retract x", "ok"},
		{"one", "x|retract x|x", "retracted"},
		{"one", "x at=-9|x|retract x", "still_stated x"},
		{"one", "x at=-9|y at=-5|x|retract x", "ok"},
		{"many", "x at=-9|y at=-5|x|retract x", "still_stated x"},
		{"one", "x|retract x|restore x", "ok"},
		{"one", "x|retract x|restore x|retract x", "restored x"},
		{"one", "x|retract x|y|restore x", "newer_statement y @0"},
	} {
		for _, storage := range []string{"inline", "sums", "publishing"} {
			f.subject, f.Wrap = fmt.Sprint(storage, i), nil
			switch storage {
			case "sums":
				f.startSums(c.predicate)
			case "publishing":
				f.Wrap = func(v query.View) query.View { return withoutSums{v} }
			}
			if got := f.play(c.predicate, c.requests); got != c.want {
				t.Errorf("%s, %s, %s: %q, want %q", c.requests, c.predicate, storage, got, c.want)
			}
		}
	}
}

func TestAliasesAreFollowedWithinTheScope(t *testing.T) {
	f := newFixture(t)
	f.Write(&assertion.Alias{Name: "a/host", Canonical: "b/host"})
	for _, c := range []struct{ scope, requests, want string }{
		{"", "x on=b/host at=20; y on=a/host", "ok; slower_clock x @21"},
		{"a/", "z on=a/host", "ok"},
		{"a/", "z on=b/host", "ok"},
		{"", "v on=a/host at=20", "values_remain x"},
		{"", "w on=a/host at=20 complete", "ok"},
	} {
		f.Options.Scope = c.scope
		if got := f.play("one", c.requests); got != c.want {
			t.Errorf("%s in %q: %q, want %q", c.requests, c.scope, got, c.want)
		}
	}
}

func TestLaterCommitsDoNotChangeAResult(t *testing.T) {
	f := newFixture(t)
	f.play("one", "w")
	created, _ := f.write(f.claims("one", "x"))
	resent, _ := f.write(f.claims("one", "x"))
	f.play("one", "y|z by=ben|retract x")
	if got := f.judge(created) + f.judge(resent); got != "okok" {
		t.Error(got)
	}
}

func TestAValueThatItsReplacementKeepsIsNotReported(t *testing.T) {
	f := newFixture(t)
	for replacement, want := range map[string]string{"x at=-9": "ok", "x source=2": "still_stated x", "x on=elsewhere": "still_stated x"} {
		f.subject = replacement
		claims := f.claims("one", "x at=-5; x; "+replacement)
		f.store(claims)
		s := &assertion.Supersession{Superseded: claims[1].ContentHash(), By: new(claims[2].ContentHash()), Type: assertion.Replaces, Timestamp: now}
		s.Sign(claimtest.Key("owner"))
		f.Write(s)

		why := querytest.Run(f.Fixture, func(r query.Reader, index uint64) (*v1.WhyNot, error) {
			return writecheck.JudgeSupersession(r, index, s)
		}, f.Store.Entries)
		if got := resultInShort(writecheck.Result{WhyNot: why}); got != want {
			t.Errorf("replaced by %s: %q, want %q", replacement, got, want)
		}
	}
}

func TestForesee(t *testing.T) {
	f := newFixture(t)
	f.play("one", "x|y")
	y := []assertion.Hash{f.claims("one", "y")[0].ContentHash()}
	for _, c := range []struct {
		claim   string
		without []assertion.Hash
		want    string
	}{{"x", nil, "newer_statement y @0"}, {"x", y, "ok"}, {"z", nil, "ok"}, {"z at=-1", y, "slower_clock x @0"}} {
		why := querytest.Run(f.Fixture, func(r query.Reader, a *assertion.Assertion) (*v1.WhyNot, error) {
			return writecheck.Foresee(r, a, c.without)
		}, f.claims("one", c.claim)[0])
		if got := resultInShort(writecheck.Result{WhyNot: why}); got != c.want {
			t.Errorf("%s: %q, want %q", c.claim, got, c.want)
		}
	}
}

func TestLimits(t *testing.T) {
	f := newFixture(t)
	f.store(f.claims("one", repeated(1000, "v%d from=50")))
	if got := f.play("one", "x at=-1"); got != "ok" {
		t.Errorf("behind 1,000 periods: %s", got)
	}
	if got := f.play("one", "w from=50|y at=-1"); got != "unchecked" {
		t.Errorf("behind 1,001 periods: %s", got)
	}

	f.subject = "shared"
	f.store(f.claims("one", repeated(100, "x by=%[1]d event=other%[1]d")))
	if got := f.play("one", "x event=2"); got != "ok" {
		t.Errorf("among 100 other signers: %s", got)
	}
	if got := f.play("one", "x by=ben|x event=3"); got != "unchecked" {
		t.Errorf("among 101 other signers: %s", got)
	}
	f.store(f.claims("one", repeated(200, "x by=more%[1]d event=more%[1]d")))
	if got := f.play("one", "y at=20|x event=1"); got != "slower_clock y @20" {
		t.Errorf("among 301 other signers: %s", got)
	}

	f.subject = "large"
	f.store(f.claims("one", strings.Repeat("x", 60_000)+" at=20"))
	results := querytest.Run(f.Fixture, writecheck.Judge, f.store(f.claims("one", repeated(100, "v%d"))))
	if size := len(querytest.AsJSON(results)); len(results) != 100 || size > 5<<18 {
		t.Errorf("%d results have %d bytes", len(results), size)
	}
}

func TestAValueRemainsBehindAllThatAListRepeats(t *testing.T) {
	f := newFixture(t)
	long := strings.ReplaceAll(repeated(150, "v%d"), "; ", "+")
	often := "w source=2 complete|" + repeated(80, "x+y event=%d")
	for i, c := range []struct{ requests, want string }{
		{"z+" + long + "|" + long, "values_remain z"},
		{long + " at=-1|" + long, "ok"},
		{"z|" + often + "|x+y", "values_remain z"},
		{often + "|x+y", "ok"},
		{"z until=50|" + repeated(100, "v%d from=50") + "|x+y", "unchecked"},
	} {
		f.subject = fmt.Sprint("list ", i)
		if got, _, _ := strings.Cut(f.play("many", c.requests), ";"); got != c.want {
			t.Errorf("%s: %q, want %q", f.subject, got, c.want)
		}
	}
}

// stated returns the values that an answer counts. With scan, it reads every claim.
func (f *fixture) stated(predicate string, scan bool) (values []string) {
	ask := querytest.Ask(f.subject, predicate)
	ask.Explain = scan
	in := querytest.Run(f.Fixture, func(r query.Reader, a query.Ask) (query.QuestionInput, error) { return r.Input(a, lens.NeedsTally) }, ask)
	for _, v := range in.Tally.Values {
		if !lens.IsUnknown(v.Object) {
			values = append(values, v.Object.String())
		}
	}
	slices.Sort(values)
	return values
}

// One source writes, so a statement counts exactly if an answer from all claims has just its values.
func TestAResultAgreesWithTheAnswer(t *testing.T) {
	suite.System(t, suite.Slow)
	f := newFixture(t)
	for seed := range uint64(150) {
		random := rand.New(rand.NewPCG(seed, 1))
		pick := func(from ...string) string { return from[random.IntN(len(from))] }
		predicate, oddity := pick("one", "many", "changes"), pick("", "", "denied", "from=-2", "from=50", "until=50", "by=ben")
		f.subject = fmt.Sprint("seed ", seed)
		if seed%2 == 0 {
			f.startSums(predicate)
		}

		var requests []string
		for step := range 25 {
			values := pick("x", "y", "z", "x+y", "y+z", "x+y+z")
			request := fmt.Sprintf("%s at=%d %s %s", values, step/4-random.IntN(3)-4, pick("", "", "complete", fmt.Sprint("complete event=", step)), pick("", "", oddity))
			requests = append(requests, request)
			claims := f.claims(predicate, request)
			_, got := f.write(claims)

			stated := f.stated(predicate, true)
			if quick := f.stated(predicate, false); !slices.Equal(quick, stated) {
				t.Fatalf("%s after %q: a default answer has %q, and a scan %q", predicate, requests, quick, stated)
			}

			told := strings.Count(got, "ok") < len(claims)
			right := strings.Join(stated, "+") == values
			isAddition := predicate == "many" && len(claims) == 1 && !claims[0].Complete()
			if isAddition && !told {
				right = slices.Contains(stated, values)
			}
			statesNow := claims[0].Qualifiers().HoldsAt(now) && !claims[0].Qualifiers().Denies
			isBehindItsOwnValue := claims[0].Event() != "" && strings.Contains(got, "slower_clock")
			mayBeRightByChance := oddity == "by=ben" || strings.Contains(got, "retracted") || isBehindItsOwnValue
			if statesNow && (!told && !right || told && right && !mayBeRightByChance) {
				t.Fatalf("%s, %s after %q: %q, and the source says %q", f.subject, predicate, requests, got, stated)
			}

			if random.IntN(8) == 0 && oddity == "" {
				requests = append(requests, "retract")
				got := f.supersede(claims[0], assertion.Retracts)
				if slices.Contains(f.stated(predicate, true), values[:1]) == (got == "ok") {
					t.Fatalf("%s, %s after %q: %q", f.subject, predicate, requests, got)
				}
			}
		}
	}
}

// Retracting by the source would take the writer's own claims too.
func TestTheAdviceOnAnotherSignerNamesItsClaim(t *testing.T) {
	f := newFixture(t)
	imported := f.claims("one", "x by=ben at=-900")
	f.store(imported)

	why := querytest.Run(f.Fixture, writecheck.Judge, f.store(f.claims("one", "y")))[0].WhyNot
	if !strings.HasSuffix(why.Fix, "stemectl retract "+imported[0].ContentHash().Short()) {
		t.Errorf("the advice is %q", why.Fix)
	}
}
