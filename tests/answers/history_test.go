package answers

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

const day = 24 * 60 * 60

var values = []assertion.ObjectValue{
	assertion.Text("10 mg"), assertion.Text("0.01 g"), assertion.Text("15 mg"), assertion.Text("15 MG"), assertion.Text("15.5 mg"),
	assertion.Text("19 mg"), assertion.Text("10-20 mg"), assertion.Number(30), assertion.Text("Plenty"), assertion.Text("lots"),
	assertion.Text("Plénty!"),
	assertion.Reference(lens.NoValue), assertion.Reference(lens.UnknownValue),
}

// history is what has happened on one question.
type history struct {
	*node
	told *kindtest.History
	// subjects and predicates are the names of the question, the main one first.
	subjects, predicates []string
	// asOf is the time that is asked about, or nil for the present. asOfText is how a user writes it.
	asOf     *uint64
	asOfText string
}

func pick[T any](h *history, from ...T) T { return kindtest.Pick(h.told.Random, from...) }

// quiet keeps a history from printing itself, since the test prints only the one that has failed.
type quiet struct{ *testing.T }

func (quiet) Cleanup(func()) {}

// apart limits each alias of a value to the history's own predicate, so that it changes no other history.
type apart struct {
	kindtest.Driver
	h *history
}

func (d apart) Write(entries ...assertion.Entry) bool {
	if alias, ok := entries[0].(*assertion.Alias); ok && !slices.Contains(d.h.subjects, alias.Name) {
		alias.Predicate = d.h.predicates[0]
	}
	return d.Driver.Write(entries...)
}

func withoutExpiry(p kindtest.Profile) kindtest.Profile {
	return p.Excluding("it would change answers while they are compared, so it has a test of its own", "expiry")
}

// newHistory has names of its own, since all histories share one node.
func newHistory(n *node, seed uint64, adapt func(kindtest.Profile) kindtest.Profile) *history {
	random := kindtest.Seeded(seed)
	own := func(names ...string) []string {
		for i := range names {
			names[i] = fmt.Sprintf("%s_%05d", names[i], seed)
		}
		return names
	}
	h := &history{node: n, subjects: own("drug", "brand")[:1+random(3)/2], predicates: own("dose", "dosage")[:1+random(3)/2]}

	profile := historytest.OverHTTP(kindtest.Profile{Subjects: h.subjects, Predicates: h.predicates, Values: values,
		Sources: own("label", "trial", "review", "blog"), Signers: own("ann", "ann", "ben"), Classes: assertion.SourceClasses(),
		Confidences: []float64{0.1, 0.8, 0.8, 1}, Ages: []uint64{0, 0, 3 * day, 40 * day, 400 * day}, Span: 50 * day,
		Weights: map[string]int{"claim": 100, "schema": 30, "list": 20, "denial": 20}}).
		Excluding("it would change answers while they are compared", "dated ahead")
	h.told = kindtest.NewHistory(quiet{n.T}, apart{n.driver, h}, random, adapt(profile))
	h.told.Steps(1 + random(12))

	h.joinNames()
	h.must(nil, h.api.AwaitRecount(h.Context(), nil))
	return h
}

// joinNames makes one question of all names, whatever the history has left of their aliases.
func (h *history) joinNames() {
	for _, subject := range h.subjects {
		h.must(h.api.SetAlias(h.Context(), &assertion.Alias{Name: subject, Canonical: kindtest.SpareName(subject), Removed: true}))
	}
	if len(h.subjects) > 1 {
		h.must(h.api.SetAlias(h.Context(), &assertion.Alias{Name: h.subjects[0], Canonical: h.subjects[1], Removed: true}))
		h.must(h.api.SetAlias(h.Context(), &assertion.Alias{Name: h.subjects[1], Canonical: h.subjects[0]}))
	}
	if len(h.predicates) == 1 {
		return
	}

	described, err := h.api.PredicatesNamed(h.Context(), h.predicates)
	h.must(nil, err)
	var schema assertion.Schema
	for _, p := range described {
		if p.Description != nil {
			schema = *p.Description
		}
	}
	schema.Name, schema.Aliases = h.predicates[0], h.predicates[1:]
	h.must(h.api.DescribePredicate(h.Context(), &assertion.Schema{Name: h.predicates[1], Removed: true}))
	h.must(h.api.ReplacePredicate(h.Context(), &schema))
}

// addSource stores a claim of a new source.
func (h *history) addSource(value assertion.ObjectValue, denies bool) {
	source := "another source of " + h.subjects[0]
	draft := client.NewClaim(pick(h, h.subjects...), pick(h, h.predicates...), value).Source(source, pick(h, assertion.SourceClasses()...)).
		Confidence(pick(h, h.told.Profile.Confidences...)).At(uint64(h.began.Unix()) - pick(h, h.told.Profile.Ages...))
	if denies {
		draft.Metadata(map[string]any{assertion.MetaDenies: true})
	}
	claim, err := draft.Build()
	h.must(nil, err)

	claim.Sign(claimtest.Key(source), claim.Timestamp)
	h.told.Note("%s says %s, denying it: %t, %s, %v, dated %d", source, value, denies, claim.SourceClass, claim.Confidence, claim.Timestamp)
	h.must(h.api.AssertWithSource(h.Context(), claim, source))
}
