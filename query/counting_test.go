package query_test

import (
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// wayWatcher notes which ways of counting a read takes.
type wayWatcher struct {
	query.View
	took map[string]bool
}

func (w wayWatcher) Support(subject, predicate string, at uint64, how assertion.Counting) (*assertion.Tally, bool, error) {
	t, ok, err := w.View.Support(subject, predicate, at, how)
	w.took["sums"] = ok
	return t, ok, err
}

func (w wayWatcher) Newest(subject, predicate string, most, scan int) ([]*assertion.Claim, bool, error) {
	w.took["list"] = true
	return w.View.Newest(subject, predicate, most, scan)
}

func (w wayWatcher) Evidence(subject, predicate string, how assertion.Counting, groups [][]assertion.ObjectValue, sources int, earlier bool, scannable int) ([]*assertion.Claim, bool, error) {
	claims, ok, err := w.View.Evidence(subject, predicate, how, groups, sources, earlier, scannable)
	w.took["evidence"], w.took["declined evidence"] = ok, !ok
	return claims, ok, err
}

func (w wayWatcher) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	claims, read, truncated, err := w.View.Claims(f, most, scan)
	w.took["scan"] = !truncated
	return claims, read, truncated, err
}

// crowd makes up entries on one question. Its trait says what they have besides plain claims.
type crowd struct {
	*rand.Rand
	trait  string
	size   int
	claims []*assertion.Assertion
	// imports are the steps that are not undone.
	imports []*assertion.ImportStep
}

func oneOf[T any](c *crowd, from ...T) T { return from[c.IntN(len(from))] }

func (c *crowd) claim(source int, value string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: "clinic", Predicate: "wait", Object: assertion.Text(value), SourceHash: assertion.Hash{1, byte(source), byte(source >> 8)},
		Confidence: oneOf(c, 0.31, 0.9, 0.9, c.Float64()), SourceClass: oneOf(c, assertion.Regulatory, assertion.Expert, assertion.Community, assertion.Anecdotal),
		Timestamp: now - 1000 - c.Uint64N(400)*40_000}
	if c.imported() && c.IntN(50) > 0 { // so that hearsay is among the strongest sources
		a.SourceClass = oneOf(c, assertion.Community, assertion.Anecdotal)
	}
	for _, edit := range edits {
		edit(a)
	}
	// The index does not verify signatures.
	a.Signatures = []assertion.Signature{{AgentID: assertion.AgentOf(crowdKeys[source%2]), Version: assertion.SignatureV2}}
	c.claims = append(c.claims, a)
	return a
}

var crowdKeys = []ed25519.PrivateKey{claimtest.Key("owner"), claimtest.Key("neighbour")}

// sensors is how many sources keep updating the question. With up to 200, an answer reads what each says now, and needs no sums.
var sensors = map[string]int{"readings": 3, "readings of many sources": 210}

// next returns one more claim.
func (c *crowd) next() *assertion.Assertion {
	n, value := len(c.claims), oneOf(c, "42 days", "42 days", "6 weeks", "1008 hours", "30 days", "30 days", "20-50 days")
	older := func(a *assertion.Assertion) { a.Timestamp = now - 20_000_000 - uint64(n) }
	switch {
	case c.trait == "a list" && n < 2:
		return c.claim(0, fmt.Sprint(n+1, " days"), older, withMetadata(`{"`+assertion.MetaList+`":"1"}`))
	case c.trait == "a copy" && n == 0:
		return c.claim(n, "42 days")
	case c.trait == "a copy" && n == 1:
		return c.claim(n, "6 weeks", older, func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{c.claims[0].ContentHash()} })
	case strings.Contains(c.trait, "names") && n%10 == 0:
		return c.claim(0, value, func(a *assertion.Assertion) { a.SourceHash = query.SourceHash(c.name()) })
	case strings.Contains(c.trait, "names") && n%10 == 5:
		return c.claim(n/20, value, func(a *assertion.Assertion) { // some texts have two claims
			a.SourceHash[3], a.DerivedFrom = 1, []assertion.Hash{{9}}
			a.SourceMetadata = fmt.Appendf(nil, `{"source":%q,"text":%q}`, c.name(), assertion.TextID(a.SourceHash))
		})
	case c.trait == "periods" && n%20 == 0:
		return c.claim(n, oneOf(c, "7 days", "1 week", value), withMetadata(`{"valid_until":"2001"}`))
	case sensors[c.trait] > 0 && n < c.size-sensors[c.trait]:
		return c.claim(n%sensors[c.trait], fmt.Sprint(n+100, " days"), older)
	case sensors[c.trait] > 0:
		return c.claim(n%sensors[c.trait], value)
	case c.trait != "plain" && n%10 == 2:
		return c.claim(n+1, oneOf(c, "14 days", "2 weeks", "9 days", value), older)
	case c.trait != "plain" && n%10 == 7:
		return c.claim(c.IntN(n), value)
	}
	return c.claim(n, value)
}

func (c *crowd) name() string { return oneOf(c, "page", "chat", "mail") }

func (c *crowd) imported() bool { return strings.HasPrefix(c.trait, "imports") }

// importing returns a step that makes a claim an imported one.
func (c *crowd) importing(a *assertion.Assertion) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: a.ContentHash(), Source: a.SourceHash, Action: assertion.ImportAdded, Hashes: []assertion.Hash{a.ContentHash()}, Timestamp: now}
	step.Sign(crowdKeys[a.SourceHash[1]%2])
	c.imports = append(c.imports, step)
	return step
}

// change returns an entry that bears on the claims so far.
func (c *crowd) change(strongest assertion.Hash) assertion.Entry {
	old := *oneOf(c, c.claims...)
	if i := slices.IndexFunc(c.claims, func(a *assertion.Assertion) bool { return a.ContentHash() == strongest }); i >= 0 && c.IntN(2) == 0 {
		old = *c.claims[i]
	}
	signer := crowdKeys[old.SourceHash[1]%2]
	switch c.trait {
	case "imports", "imports that fade by class":
		i := slices.IndexFunc(c.imports, func(step *assertion.ImportStep) bool { return step.Source == old.SourceHash })
		if i < 0 {
			return c.importing(&old)
		}
		undo := &assertion.ImportStep{Import: c.imports[i].Import, Source: old.SourceHash, Action: assertion.ImportUndo, Hashes: []assertion.Hash{c.imports[i].Hash()}, Timestamp: now}
		undo.Sign(signer)
		c.imports = slices.Delete(c.imports, i, i+1)
		return undo
	case "co-signers":
		old.Signatures = nil
		old.Sign(claimtest.Key(c.IntN(3)), now)
		return &old
	case "editions":
		step := &assertion.ImportStep{Import: old.SourceHash, Source: old.SourceHash, Action: assertion.ImportEdition, Timestamp: now - 5, Last: true}
		step.Sign(signer)
		return step
	case "revocations":
		return &assertion.Admitted{Admission: assertion.Admission{Authority: "root"},
			Entry: &assertion.Revocation{AgentID: assertion.AgentOf(signer), Timestamp: now, After: &assertion.LogPoint{Index: 1}}}
	case "retracted sources", "imports of retracted sources":
		return &assertion.SourceStatus{Source: old.SourceHash, Retracted: true, Reason: "made up"}
	case "names":
		return &assertion.SourceStatus{Source: query.SourceHash(c.name()), Retracted: true, Reason: "made up"}
	case "names and rules":
		return &assertion.Schema{Name: "wait", Values: assertion.ValuesOne, Changes: c.IntN(2) == 0, Prefer: []string{oneOf(c, "nobody", c.name())}}
	case "a decision":
		return &assertion.Settlement{Subject: "clinic", Predicate: "wait", Value: new(assertion.Text(oneOf(c, "6 weeks", "720 hours"))), Reason: "asked"}
	case "a rule":
		return &assertion.Schema{Name: "wait", Values: oneOf(c, assertion.ValuesOne, assertion.ValuesOne, assertion.ValuesMany),
			Prefer: []string{"nobody", old.SourceHash.String()}, Lens: oneOf(c, "", "consensus")}
	case "imports of many values":
		return &assertion.Schema{Name: "wait", Values: assertion.ValuesMany}
	case "many values":
		return &assertion.Schema{Name: "wait", Values: assertion.ValuesMany, Decay: oneOf(c, "", "none")}
	}
	s := &assertion.Supersession{Superseded: old.ContentHash(), Type: assertion.Retracts, Reason: "wrong", Timestamp: now}
	s.Sign(signer)
	return s
}

// The ordinary answer equals that of a full scan, on both sides of each size at which the way of
// counting changes: an inline list holds 24 to 32 claims, 200 are weighed to name their sources, an answer looks at 200
// earlier values, version 0.3 inspected 256 claims, and 1,000 are read for the values that were replaced.
func TestEveryWayOfCountingGivesTheSameAnswer(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NoRace(t, suite.ManyInputs)
	taken := map[string]bool{}
	for i, trait := range []string{"plain", "corrections", "a list", "a copy", "periods", "readings", "co-signers", "editions",
		"revocations", "retracted sources", "a decision", "many values", "a rule",
		"imports", "imports and corrections", "imports of retracted sources", "imports of many values", "imports that fade by class",
		"names", "names and rules", "names and agents", "readings of many sources"} {
		sizes := []int{24, 32, 200, 256}
		if sensors[trait] > 0 {
			sizes = append(sizes, 990, 1010)
		} else if strings.HasPrefix(trait, "imports ") {
			sizes = []int{256}
		}
		for _, size := range sizes {
			t.Run(fmt.Sprint(trait, " ", size), func(t *testing.T) {
				f, c := querytest.Empty(t), &crowd{Rand: rand.New(rand.NewPCG(uint64(i), uint64(size))), trait: trait, size: size}
				for _, upTo := range []int{size / 2, size} {
					var claims []assertion.Entry
					for len(c.claims) < upTo {
						claims = append(claims, c.next())
					}
					f.Write(claims...)
				}
				f.Engine.AgeByClass = trait == "imports that fade by class"
				if c.imported() {
					var steps []assertion.Entry
					for _, a := range c.claims {
						if a.SourceHash[1]%3 == 0 {
							steps = append(steps, c.importing(a))
						}
					}
					f.Write(steps...)
				}
				compareWays(t, f, c, taken)
				f.Write(c.next())
				for range 2 {
					f.Write(c.change(compareWays(t, f, c, taken)))
					compareWays(t, f, c, taken)
					f.Write(c.next())
				}
			})
		}
	}
	for _, way := range []string{"list", "sums", "evidence", "declined evidence", "bundles", "scan"} {
		if !taken[way] {
			t.Errorf("no answer came from: %s", way)
		}
	}
}

// compareWays returns the strongest claim behind the answer.
func compareWays(t *testing.T, f *querytest.Fixture, c *crowd, taken map[string]bool) (strongest assertion.Hash) {
	t.Helper()
	f.Options.At = f.Store.Clock
	took := map[string]bool{}
	f.Wrap = func(view query.View) query.View { return wayWatcher{view, took} }
	for _, name := range []string{assertion.DefaultLens, oneOf(c, "recency", "consensus", "layered", "authority")} {
		a := querytest.Ask("clinic", "wait")
		a.AgentVoices = c.trait == "names and agents"
		read := func(explain bool) (v1.Answer, *v1.Resolution) {
			a.Explain = explain // which weighs all claims one by one
			clear(took)
			resolution := querytest.Run(f, query.Reader.Query, query.Request{Ask: a, Lens: f.Lens(name), Limit: 1}).Resolution
			wrongWay := took["sums"] && len(c.claims) <= 24 || !took["sums"] && len(c.claims) > 32
			if !explain && name == assertion.DefaultLens && c.trait == "plain" && wrongWay {
				t.Errorf("a plain question of %d claims is answered by %v", len(c.claims), took)
			}
			taken["list"] = taken["list"] || took["list"]
			clear(took)
			return querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens(name)}).Answer, resolution
		}
		want, wantResolution := read(true)
		got, gotResolution := read(false)
		if got.UnlistedAtLeast && got.Unlisted > 0 && got.Unlisted <= want.Unlisted { // a stated lower bound that holds
			got.Unlisted = want.Unlisted
			got.UnlistedAtLeast = false
		}

		if diff := cmp.Diff([]any{want, wantResolution.Winner, wantResolution.RunnersUp}, []any{got, gotResolution.Winner, gotResolution.RunnersUp},
			cmpopts.EquateApprox(1e-9, 1e-12)); diff != "" {
			t.Fatalf("%s of %d claims, by %v (-scan +ordinary):\n%s", name, len(c.claims), took, diff)
		}
		// Among hearsay a guess may be ahead by ageing, which only the claims can tell.
		if plain := c.trait == "plain" || c.trait == "corrections" || c.trait == "a rule"; plain && name == assertion.DefaultLens && len(c.claims) > 200 && !took["evidence"] {
			t.Errorf("a plain question of %d claims is answered by %v", len(c.claims), took)
		}
		took["bundles"] = !took["sums"] && !took["scan"]
		for way, did := range took {
			taken[way] = taken[way] || did
		}
		if len(got.Shown) > 0 && len(got.Shown[0].Sources) > 0 {
			strongest = got.Shown[0].Sources[0].Claim
		}

		a.OmitPrevious = true
		clear(took)
		short := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens(name)}).Answer
		if diff := shortDiff(want, short); diff != "" || took["declined evidence"] {
			t.Fatalf("%s of %d claims, by %v (-scan +short):\n%s", name, len(c.claims), took, diff)
		}
	}
	return strongest
}
