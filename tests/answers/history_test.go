package answers

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// descriptions are those of the predicates that histories use. "plain" has none.
var descriptions = []assertion.Predicate{
	{Name: "several", Values: assertion.ValuesMany},
	{Name: "price", Changes: true, Aliases: []string{"cost"}},
	{Name: "dose", Type: assertion.TypeNumber, Unit: "mg", Tolerance: "1", Aliases: []string{"dosage"}},
	{Name: "fading", Decay: "30d"},
	{Name: "loose", LooseText: true},
}

var values = []assertion.ObjectValue{
	assertion.Text("10 mg"), assertion.Text("0.01 g"), assertion.Text("15 mg"), assertion.Text("15 MG"), assertion.Text("15.5 mg"),
	assertion.Text("19 mg"), assertion.Text("10-20 mg"), assertion.Number(30), assertion.Text("Plenty"), assertion.Text("lots"),
	assertion.Text("Plénty!"),
	assertion.Reference(lens.NoValue), assertion.Reference(lens.UnknownValue),
}

// history is what has happened on one question.
type history struct {
	*node
	*rand.Rand
	// subjects and predicates are the names of the question, the main one first.
	subjects, predicates []string
	claims               []signedBy
	steps                []string
	// asOf is the time that is asked about, or nil for the present. asOfText is how a user writes it.
	asOf     *uint64
	asOfText string
}

type signedBy struct {
	*assertion.Assertion
	agent string
}

func pick[T any](h *history, from ...T) T { return from[h.IntN(len(from))] }

func (h *history) note(format string, values ...any) {
	h.steps = append(h.steps, fmt.Sprintf(format, values...))
}

func newHistory(n *node, number int) *history {
	h := &history{node: n, Rand: rand.New(rand.NewPCG(*seed, uint64(number))), subjects: []string{fmt.Sprintf("drug %05d", number)}, predicates: []string{"plain"}}
	if h.IntN(3) > 0 {
		d := pick(h, descriptions...)
		h.predicates = append([]string{d.Name}, d.Aliases...)
	}
	if h.IntN(3) == 0 {
		h.subjects = append(h.subjects, fmt.Sprintf("brand %05d", number))
	}
	for range 1 + h.IntN(8) {
		h.step()
	}
	if len(h.subjects) > 1 {
		h.must(h.api.SetAlias(h.Context(), &assertion.Alias{Name: h.subjects[1], Canonical: h.subjects[0]}))
	}
	return h
}

func (h *history) step() {
	source, value := fmt.Sprintf("%s of %s", pick(h, "label", "trial", "review", "blog"), h.subjects[0]), pick(h, values...)
	kind := h.IntN(14)
	if len(h.claims) == 0 {
		kind %= 10
	}
	switch kind {
	case 0, 1:
		h.state(source, map[string]any{assertion.MetaDenies: true}, nil, value)
	case 2, 3:
		h.state(source, nil, nil, value, pick(h, values...), pick(h, values...))
	case 4:
		h.state(source, map[string]any{pick(h, assertion.MetaValidFrom, assertion.MetaValidUntil): pick(h, "2020", "2999")}, nil, value)
	case 10:
		original := pick(h, h.claims...)
		h.state(source, nil, []assertion.Hash{original.ContentHash()}, original.Object)
	case 11:
		claim := pick(h, h.claims...)
		retraction := &assertion.Supersession{Superseded: claim.ContentHash(), Type: assertion.Retracts, Reason: "wrong", Timestamp: uint64(time.Now().Unix())}
		retraction.Sign(claimtest.Key(claim.agent))
		h.note("retract %s", claim.Object)
		h.must(h.api.Supersede(h.Context(), retraction))
	case 12:
		claim := pick(h, h.claims...)
		h.note("retract the source of %s", claim.Object)
		h.must(h.api.SetSourceStatus(h.Context(), &assertion.SourceStatus{Source: claim.SourceHash, Retracted: true, Reason: "made up"}))
	case 13:
		h.note("settle on %s", value)
		h.must(h.api.Settle(h.Context(), &assertion.Settlement{Subject: pick(h, h.subjects...), Predicate: pick(h, h.predicates...), Value: &value, Reason: "asked the maker"}))
	default:
		h.state(source, nil, nil, value)
	}
}

// state stores values that a source gives together.
func (h *history) state(source string, metadata map[string]any, copies []assertion.Hash, given ...assertion.ObjectValue) {
	agent, class, confidence, days := pick(h, "ann", "ann", "ben"), pick(h, assertion.SourceClasses()...), pick(h, 0.1, 0.8, 0.8, 1), pick(h, 0, 0, 3, 40, 400)
	subject, predicate := pick(h, h.subjects...), pick(h, h.predicates...)
	h.note("%s reads in %s (%s, %v, %d days old): %s %s %v %v, copying %d", agent, source, class, confidence, days, subject, predicate, given, metadata, len(copies))
	var claims []*assertion.Assertion
	for _, value := range given {
		draft := client.NewClaim(subject, predicate, value).Source(source, class).Confidence(confidence).DerivedFrom(copies...).At(uint64(h.began.AddDate(0, 0, -days).Unix()))
		if metadata != nil {
			draft.Metadata(metadata)
		}
		claim, err := draft.Build()
		h.must(nil, err)
		claims = append(claims, claim)
	}
	h.must(nil, assertion.MarkLists(claims...))
	for _, claim := range claims {
		claim.Sign(claimtest.Key(agent), claim.Timestamp)
		h.must(h.api.AssertWithSource(h.Context(), claim, source))
		h.claims = append(h.claims, signedBy{claim, agent})
	}
}
