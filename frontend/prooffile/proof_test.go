package prooffile

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

var update = flag.Bool("update", false, "write testdata/v2.html anew, which is wrong once version 2 is released")

const (
	at     = 1_780_000_000
	golden = "testdata/v2.html"
)

// registry has the registered titles of the sources of claims.
type registry map[assertion.Hash]string

func (r registry) Get(_ context.Context, claim assertion.Hash, _ client.Consistency) (*v1.AssertionDetail, error) {
	return &v1.AssertionDetail{Source: &v1.Source{Title: r[claim]}}, nil
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// example is a question that is settled for a month. quote is cited by one of its claims.
func example(quote string) (*v1.AnswerResponse, registry) {
	return exampleWith(quote, func(*lens.Rules, *v1.Settled) {})
}

func exampleWith(quote string, edit func(*lens.Rules, *v1.Settled)) (*v1.AnswerResponse, registry) {
	var claims []*assertion.Claim
	titles := registry{}
	state := func(source, title string, value float64, class assertion.SourceClass, days uint64, metadata map[string]any) {
		a := &assertion.Assertion{Subject: "North Quay", Predicate: "depth", Object: assertion.Number(value), Confidence: 0.9, SourceClass: class,
			SourceHash: client.SourceHash(source), Timestamp: at - days*86400}
		if metadata != nil {
			a.SourceMetadata = must(json.Marshal(metadata))
		}
		if err := a.Normalize(); err != nil {
			panic(err)
		}
		a.Sign(claimtest.Key(source), at)
		commit := assertion.Commit{Position: assertion.Position{Index: uint64(len(claims) + 1)}, At: at}
		claims = append(claims, &assertion.Claim{Assertion: *a, Hash: a.ContentHash(), Commit: commit, SignatureCommits: []assertion.Commit{commit}})
		titles[a.ContentHash()] = title
	}
	state("Harbour survey", "Harbour survey", 11, assertion.Observational, 900, nil)
	state("Harbour survey", "Harbour survey", 12.5, assertion.Observational, 30, nil)
	state("chart", "", 12.5, assertion.Regulatory, 200, map[string]any{"title": "Chart 2171", "url": "https://charts.example/2171", "quote": quote})
	state("forum", "A title that nobody signed", 9, assertion.Community, 10, map[string]any{"valid_from": "2026-01-01"})
	state("pilot", "pilot", 9, assertion.Expert, 20, map[string]any{"denies": true})
	slices.SortFunc(claims, assertion.NewestFirst)

	settled := &v1.Settled{Value: assertion.Number(12.5), Reason: "The survey followed the dredging.", By: "Ada", Authority: "k7", At: at, LogIndex: 8,
		ValidUntil: 1_782_864_000}
	rules := lens.Rules{Description: &assertion.Schema{Name: "depth", Unit: "m"}, Decision: &lens.Decision{Value: settled.Value, Index: settled.LogIndex}}
	edit(&rules, settled)

	in := lens.Weigh("North Quay", "depth", claims, at, lens.Grouping{}, rules)
	l := must(lens.Parse("skeptic"))
	signed := must(receipt.Make(in, l, must(l.Resolve(in)), receipt.State{ClusterID: "example", Index: 9, CommittedAt: at, Format: 12, Settled: settled}, nil,
		func(message []byte) (assertion.AgentID, assertion.SignatureBytes) {
			return claimtest.Agent("node"), assertion.SignatureBytes(ed25519.Sign(claimtest.Key("node"), message))
		}))
	return &v1.AnswerResponse{Receipt: signed}, titles
}

func made(quote string) string {
	answer, titles := example(quote)
	return string(must(Make(context.Background(), titles, answer)))
}

func TestAProofOfAnEarlierReleaseStillHolds(t *testing.T) {
	if *update {
		if err := os.WriteFile(golden, []byte(made("Dredged to 12.5 m <b>& more</b> +\u202e")), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, path := range []string{"testdata/v1.html", golden} {
		if _, _, err := Verify(must(os.ReadFile(path))); err != nil {
			t.Errorf("proofs like %s that people have kept would fail: %v", path, err)
		}
	}
}

func TestAProofNamesTheStandingRuleThatChoseItsAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		schema  assertion.Schema
		decided bool
		want    string
	}{
		"no rule":              {assertion.Schema{}, false, ""},
		"a source":             {assertion.Schema{Prefer: []string{"nobody", "Harbour survey"}}, false, "<bdi>Harbour survey</bdi></b>, which gives this answer.</p>"},
		"a source by its hash": {assertion.Schema{Prefer: []string{client.SourceHash("Harbour survey").String()}}, false, "source <b><bdi>Harbour survey<"},
		"an outvoted source":   {assertion.Schema{Prefer: []string{"forum"}}, false, "The evidence alone would give another one."},
		"a silent source":      {assertion.Schema{Prefer: []string{"nobody"}}, false, ""},
		"a lens":               {assertion.Schema{Lens: "skeptic"}, false, "chooses the lens <b><bdi>skeptic<"},
		"a decision instead":   {assertion.Schema{Prefer: []string{"forum"}, Lens: "skeptic"}, true, ""},
	} {
		answer, titles := exampleWith("Dredged", func(rules *lens.Rules, _ *v1.Settled) {
			rules.Description.Prefer, rules.Description.Lens = c.schema.Prefer, c.schema.Lens
			if !c.decided {
				rules.Decision = nil
			}
		})

		file := string(must(Make(t.Context(), titles, answer)))
		if !strings.Contains(file, c.want) || strings.Contains(file, "standing rule") != (c.want != "") {
			t.Errorf("%s: want %q in %s", name, c.want, file[strings.Index(file, "<main>"):strings.Index(file, "<table>")])
		}
		if first := strings.Contains(file, `data-version="1"`); first != (c.want == "" && !c.decided) {
			t.Errorf("%s: the proof has the first template: %t", name, first)
		}
	}
}

func TestNoProofHasADecisionThatDoesNotCount(t *testing.T) {
	for name, edit := range map[string]func(*lens.Rules, *v1.Settled){
		"it has ended":          func(_ *lens.Rules, settled *v1.Settled) { settled.ValidUntil = at },
		"the rules know no end": func(rules *lens.Rules, _ *v1.Settled) { rules.Version = lens.RulesV7 },
	} {
		answer, titles := exampleWith("Dredged", edit)
		if _, err := Make(t.Context(), titles, answer); !errors.Is(err, receipt.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAProofShowsWhatIsSignedAndNothingElse(t *testing.T) {
	file := made("<script>x()</script>\u202e\r\n")
	for _, want := range []string{">12.5 m<", ">Settled<", "followed the dredging", ">Harbour survey<", ">Chart 2171<", ">not 9 m<",
		"until <b>1 Jul 2026</b>", "holds from 1 Jan 2026", "has a later claim", "&lt;script&gt;x()&lt;/script&gt;[U&#43;202E]"} {
		if !strings.Contains(file, want) {
			t.Errorf("the proof lacks %q", want)
		}
	}
	for _, unwanted := range []string{"nobody signed", "<script", "\r", "\u202e", "href=", "src="} {
		if strings.Contains(file, unwanted) {
			t.Errorf("the proof has %q", unwanted)
		}
	}
}

func TestVerify(t *testing.T) {
	file := made("Dredged")
	replace := func(old, with string) string {
		if !strings.Contains(file, old) {
			t.Fatalf("the proof lacks %q", old)
		}
		return strings.ReplaceAll(file, old, with)
	}
	// A forger can make the file again, but only from what the receipt signs.
	forged := func(change func(*content)) string {
		answer, _ := example("Dredged")
		c := &content{Receipt: answer.Receipt}
		change(c)
		return string(must(renderV1(c, must(json.Marshal(c)))))
	}
	for name, test := range map[string]struct {
		file string
		want error
	}{
		"as it was made":           {file, nil},
		"through mail or git":      {"\ufeff" + replace("\n", "\r\n") + "\r\n", nil},
		"another answer":           {replace(">12.5 m<", ">9 m<"), ErrAltered},
		"another source":           {replace("Harbour survey", "Harbour master"), ErrAltered},
		"hidden by a style":        {replace("</style>", ".box { display: none }</style>"), ErrAltered},
		"text after the end":       {file + "<p>Approved</p>", ErrAltered},
		"a second proof before it": {made("Silted") + file, ErrAltered},
		"cut short":                {file[:len(file)-100], ErrNoProof},
		"empty":                    {"", ErrNoProof},
		"the first template":       {forged(func(*content) {}), ErrAltered},
		"another decision":         {forged(func(c *content) { c.Receipt.Statement.Settled.Reason = "Because" }), receipt.ErrInvalid},
	} {
		if _, _, err := Verify([]byte(test.file)); !errors.Is(err, test.want) {
			t.Errorf("%s: %v, want %v", name, err, test.want)
		}
	}
	if strings.Contains(forged(func(c *content) { c.SourceNames = []string{"Ministry"} }), "Ministry") {
		t.Error("a name that is no source's is shown")
	}
	if _, _, err := Verify([]byte(replace(`data-version="2"`, `data-version="3"`))); err == nil || !strings.Contains(err.Error(), "newer") {
		t.Errorf("an unknown version: %v", err)
	}
}

func TestAnyChangedByteIsNoticed(t *testing.T) {
	file := bytes.TrimSpace([]byte(made("Dredged")))
	rapid.Check(t, func(t *rapid.T) {
		changed, i := slices.Clone(file), rapid.IntRange(0, bytes.Index(file, []byte("<template"))).Draw(t, "at")
		changed[i] = rapid.Byte().Filter(func(b byte) bool { return b != file[i] && b != '\r' }).Draw(t, "to")
		if _, _, err := Verify(changed); err == nil {
			t.Fatal("it still holds")
		}
	})
}
