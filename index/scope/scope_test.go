package scope_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const now = 1_800_000_000

// teams is an index that the prefixes a/ and b/ share.
type teams struct {
	*testing.T
	log    *indextest.Log
	memory scope.Cache
}

func newTeams(t *testing.T) *teams { return &teams{T: t, log: indextest.New(t, now)} }

func (x *teams) write(entries ...assertion.Entry) {
	x.Helper()
	written, err := x.log.Write(x.Context(), cluster.Caller{}, entries...)
	if err != nil {
		x.Fatal(err)
	}
	for i, result := range written.Results {
		if !result.Outcome.Stored() {
			x.Fatalf("the outcome of %+v is %v", entries[i], result.Outcome)
		}
	}
}

func (x *teams) view() *index.View {
	v, err := x.log.DB.View()
	if err != nil {
		x.Fatal(err)
	}
	x.Cleanup(func() { v.Close() })
	return v
}

func (x *teams) scope(prefix string) *scope.Scope {
	return scope.New(x.Context(), x.view(), prefix, &x.memory)
}

// only checks which of the prefixes a/ and b/ have something. Each scope is asked twice, because it remembers.
func (x *teams) only(want, what string, has func(*scope.Scope) (bool, error)) {
	x.Helper()
	got := ""
	for _, team := range []string{"a", "b"} {
		s := x.scope(team + "/")
		first, err := has(s)
		if again, _ := has(s); err != nil || again != first {
			x.Errorf("%s: %v for %s, and then %v (%v)", what, first, team, again, err)
		}
		if first {
			got += team
		}
	}
	if got != want {
		x.Errorf("%s belongs to %q, want %q", what, got, want)
	}
}

func hashOf(name string) assertion.Hash { return blake3.Sum256([]byte(name)) }

// claim reads "subject predicate signer source".
func claim(text string) *assertion.Assertion {
	words := strings.Fields(text)
	return &assertion.Assertion{Subject: words[0], Predicate: words[1], Object: assertion.Number(1), Confidence: 0.5, SourceClass: assertion.Expert,
		SourceHash: hashOf(words[3]), Timestamp: now, Signatures: []assertion.Signature{{AgentID: claimtest.Agent(words[2]), Version: 2}}}
}

func by(authority string, e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: authority}}
}

func erasing(c *assertion.Assertion) assertion.Entry {
	return &assertion.Erasure{ID: c.Subject, Reason: "asked", Claims: []assertion.Hash{c.ContentHash()}}
}

func TestTheEmptyPrefixHasEverythingWithoutReading(t *testing.T) {
	s, h := scope.Everything, assertion.Hash{1}
	for name, has := range map[string]func() (bool, error){
		"claim": func() (bool, error) { return s.HasClaim(h) }, "source": func() (bool, error) { return s.HasSource(h) },
		"epoch": func() (bool, error) { return s.HasEpoch(h) }, "import": func() (bool, error) { return s.HasImport(h) },
		"step":  func() (bool, error) { return s.HasStored(&assertion.ImportStep{Hashes: []assertion.Hash{h}}) },
		"event": func() (bool, error) { return s.Tells(&assertion.Event{Entry: new(assertion.Seeds)}) },
	} {
		if ok, err := has(); !ok || err != nil {
			t.Errorf("%s: %v, %v", name, ok, err)
		}
	}
}

func TestPartsBelongToThePrefixesInWhoseClaimsTheyOccur(t *testing.T) {
	// With many claims, neither the first walk of a prefix nor that of a part reaches its end.
	for _, others := range [][2]int{{0, 0}, {100, 0}, {0, 100}, {100, 100}} {
		t.Run(fmt.Sprint(others), func(t *testing.T) {
			x := newTeams(t)
			first := &assertion.Epoch{Name: "first", AgentID: claimtest.Agent("ann")}
			second := &assertion.Epoch{Name: "second", AgentID: first.AgentID, Supersedes: new(first.Hash()), SupersessionType: assertion.Refines}
			dated, retracted := claim("a/z size ann atlas"), claim("a/z gone ann gone")
			dated.Epoch = new(first.Hash())
			dated.Signatures = append(dated.Signatures, assertion.Signature{AgentID: claimtest.Agent("helper"), Version: 2})
			x.write(first, second, dated, retracted, claim("b/z size bob atlas"), claim("b/z price bob shop"),
				&assertion.Supersession{Superseded: retracted.ContentHash(), Type: assertion.Retracts, AgentID: first.AgentID},
				&assertion.Admitted{Entry: claim("b/z held bob held"), Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "low_quality"}}}})
			var newer []assertion.Entry
			for i := range others[0] {
				newer = append(newer, claim(fmt.Sprintf("a/%d filler filler filler", i)))
			}
			for i := range others[1] {
				newer = append(newer, claim(fmt.Sprintf("c/%d size bob shop", i)))
			}
			x.write(newer...)

			for name, want := range map[string]string{"size": "ab", "price": "b", "gone": "a", "held": "b", "unused": ""} {
				x.only(want, "the predicate "+name, func(s *scope.Scope) (bool, error) { return s.HasPredicate(name) })
			}
			for name, want := range map[string]string{"ann": "a", "helper": "a", "bob": "b", "nobody": ""} {
				x.only(want, "the agent "+name, func(s *scope.Scope) (bool, error) { return s.HasAgent(claimtest.Agent(name)) })
			}
			for name, want := range map[string]string{"atlas": "ab", "shop": "b", "gone": "a", "unused": ""} {
				x.only(want, "the source "+name, func(s *scope.Scope) (bool, error) { return s.Cites(hashOf(name)) })
			}
			for h, want := range map[assertion.Hash]string{first.Hash(): "a", second.Hash(): "a", {1}: ""} {
				x.only(want, "an epoch", func(s *scope.Scope) (bool, error) { return s.HasEpoch(h) })
			}
			for h, want := range map[assertion.Hash]string{dated.ContentHash(): "a", {1}: ""} {
				x.only(want, "a claim", func(s *scope.Scope) (bool, error) { return s.HasClaim(h) })
			}
			// A walk for an epoch has seen all claims, and answers the other questions too.
			x.only("a", "a co-signer after a walk", func(s *scope.Scope) (bool, error) {
				_, err := s.HasEpoch(assertion.Hash{1})
				agent, _ := s.HasAgent(claimtest.Agent("helper"))
				source, _ := s.Cites(hashOf("gone"))
				predicate, _ := s.HasPredicate("gone")
				return agent && source && predicate, err
			})
		})
	}
}

func TestAScopeFailsOnceItsContextHasEnded(t *testing.T) {
	x := newTeams(t)
	x.write(claim("a/1 size ann atlas"))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s := scope.New(ctx, x.view(), "a/", &x.memory)
	_, indexed := s.HasPredicate("price")
	_, walked := s.HasEpoch(assertion.Hash{1})
	if !errors.Is(indexed, context.Canceled) || !errors.Is(walked, context.Canceled) {
		t.Errorf("got %v and %v", indexed, walked)
	}
}

func step(id byte, action assertion.ImportAction, signer, source string, claims ...*assertion.Assertion) *assertion.ImportStep {
	s := &assertion.ImportStep{Import: assertion.Hash{id}, Source: hashOf(source), Action: action, AgentID: claimtest.Agent(signer)}
	for _, c := range claims {
		s.Hashes = append(s.Hashes, c.ContentHash())
	}
	return s
}

func TestAnImportBelongsToThePrefixThatHasAllItsClaims(t *testing.T) {
	const added, edition, undo = assertion.ImportAdded, assertion.ImportEdition, assertion.ImportUndo
	x := newTeams(t)
	a, b, erased := claim("a/1 size ann atlas"), claim("b/1 size bob atlas"), claim("b/2 size ann atlas")
	own, mixed := step(1, added, "ann", "atlas", a), step(2, added, "ann", "atlas", a)
	x.write(a, b, erased, claim("b/1 price bob shop"), own, step(1, edition, "ann", "atlas"),
		step(2, added, "ann", "atlas", b), mixed, step(3, added, "ann", "atlas", b), erasing(erased))
	for id, want := range map[byte]string{1: "a", 2: "", 3: "b", 4: "ab"} {
		x.only(want, fmt.Sprint("import ", id), func(s *scope.Scope) (bool, error) { return s.HasImport(assertion.Hash{id}) })
	}
	for name, c := range map[string]struct {
		step           *assertion.ImportStep
		itself, stored string
	}{
		"a step with own claims":         {own, "a", "a"},
		"the same in a mixed import":     {mixed, "a", ""},
		"claims of both":                 {step(4, added, "ann", "atlas", a, b), "", ""},
		"a claim that is not stored":     {step(4, added, "ann", "atlas", a, claim("a/9 size ann atlas")), "", ""},
		"an erased claim beside another": {step(4, added, "bob", "atlas", erased, a), "a", "a"},
		"only an erased claim":           {step(4, added, "bob", "atlas", erased), "b", "b"},
		"an edition":                     {step(4, edition, "ann", "atlas", b), "a", "a"},
		"an edition of another's source": {step(4, edition, "ann", "shop"), "", ""},
		"an undo":                        {step(4, undo, "ann", "shop", a), "ab", "b"},
	} {
		x.only(c.itself, name, func(s *scope.Scope) (bool, error) { return s.HasStep(c.step) })
		x.only(c.stored, name+" with its import", func(s *scope.Scope) (bool, error) { return s.HasStored(c.step) })
	}
}

func TestWhichEventsAPrefixIsToldOf(t *testing.T) {
	x := newTeams(t)
	epoch := &assertion.Epoch{Name: "first", AgentID: claimtest.Agent("ann")}
	a, b := claim("a/1 size ann atlas"), claim("b/1 price bob atlas")
	a.Epoch = new(epoch.Hash())
	x.write(epoch, a, b, claim("b/2 price ann shop"))
	x.only("a", "a claim", func(s *scope.Scope) (bool, error) {
		return s.Tells(&assertion.Event{Claim: &assertion.Claim{Assertion: *a}})
	})
	for _, c := range []struct {
		entry assertion.Entry
		want  string
	}{
		{&assertion.Cosignature{Assertion: a}, "a"},
		{&assertion.Settlement{Subject: "b/9"}, "b"},
		{&assertion.Label{Subject: "a/9"}, "a"},
		{&assertion.Alias{Name: "a/1", Canonical: "a/2"}, "a"},
		{&assertion.Alias{Name: "a/1", Canonical: "b/1"}, ""},
		{&assertion.Vote{AssertionHash: a.ContentHash()}, "a"},
		{&assertion.Supersession{Superseded: b.ContentHash()}, "b"},
		{&assertion.QuarantineReview{Claim: a.ContentHash()}, "a"},
		{epoch, "a"},
		{step(1, assertion.ImportAdded, "bob", "atlas", b), "b"},
		{&assertion.Succession{AgentID: claimtest.Agent("bob")}, "b"},
		{&assertion.Revocation{AgentID: claimtest.Agent("bob")}, "b"},
		{&assertion.Schema{Name: "size", Aliases: []string{"unused"}}, "a"},
		{&assertion.Schema{Name: "unused", Aliases: []string{"price"}}, "b"},
		{&assertion.Source{Hash: hashOf("atlas")}, "a"},
		{&assertion.SourceStatus{Source: hashOf("shop")}, "b"},
		{&assertion.NodeKey{}, "ab"},
		{&assertion.Erasure{}, "ab"},
		{&assertion.Seeds{}, ""},
	} {
		x.only(c.want, fmt.Sprintf("%T%+[1]v", c.entry), func(s *scope.Scope) (bool, error) { return s.Tells(&assertion.Event{Entry: c.entry}) })
	}

	told := func(prefix string, entry assertion.Entry) assertion.Entry {
		event := assertion.Event{Entry: entry}
		if ok, err := x.scope(prefix).Tells(&event); !ok || err != nil {
			t.Fatalf("%s is not told of %+v: %v", prefix, entry, err)
		}
		return event.Entry
	}
	revocation := &assertion.Revocation{AgentID: claimtest.Agent("ann"), Voids: []assertion.Voided{{Hash: a.ContentHash()}, {Hash: b.ContentHash()}}}
	if got := told("b/", revocation).(*assertion.Revocation); len(got.Voids) != 1 || got.Voids[0].Hash != b.ContentHash() || revocation.Voids[0].Hash != a.ContentHash() {
		t.Errorf("b/ is told of %+v, and the whole revocation lists %+v", got.Voids, revocation.Voids)
	}
	for prefix, reason := range map[string]string{"a/": "forged", "b/": scope.WithheldReason} {
		got := told(prefix, &assertion.SourceStatus{Source: a.SourceHash, Retracted: true, Reason: "forged"}).(*assertion.SourceStatus)
		if *got != (assertion.SourceStatus{Source: a.SourceHash, Retracted: true, Reason: reason}) {
			t.Errorf("%s is told of %+v", prefix, got)
		}
	}
}
