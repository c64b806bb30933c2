package kindtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// traits are the ways in which a new claim may differ from a plain one. Each is drawn by itself, in this order, and
// its weight is the chance in per cent.
var traits = []struct {
	name    string
	percent int
	apply   func(*History, *statement)
}{
	{"set", 35, func(h *History, s *statement) { s.complete, s.event = true, Pick(h.Random, h.newID(), h.newID(), "") }},
	{"odd value", 8, func(h *History, s *statement) { s.values = []assertion.ObjectValue{Pick(h.Random, oddValues...)} }},
	{"list", 12, func(h *History, s *statement) {
		for _, value := range h.habits[s.cell].values[1 : 2+h.Random(2)] {
			if !slices.Contains(s.values, value) {
				s.values = append(s.values, value)
			}
		}
	}},
	{"list mark", 3, func(h *History, s *statement) {
		s.mark = Pick(h.Random, "1", "2", "3", "1", "2", "3", assertion.ApartList, assertion.AlsoList)
	}},
	{"denial", 10, func(h *History, s *statement) {
		s.metadata[assertion.MetaDenies] = true
		if len(h.claims) > 0 && h.Random.OneIn(2) {
			s.values = []assertion.ObjectValue{h.earlier().Object}
		}
	}},
	{"period", 12, func(h *History, s *statement) {
		date := func(spans ...int64) string {
			return time.Unix(int64(h.now())+Pick(h.Random, spans...)*int64(h.Profile.Span), 0).UTC().Format(time.RFC3339)
		}
		switch h.Random(3) {
		case 0:
			s.metadata[assertion.MetaValidFrom] = date(1, 0, -8, 1000)
		case 1:
			s.metadata[assertion.MetaValidUntil] = date(1, 3, -8, 1000)
		default:
			s.metadata[assertion.MetaValidFrom], s.metadata[assertion.MetaValidUntil] = date(-8, 0, 1), date(2, 4, 1000)
		}
	}},
	{"late", 6, func(h *History, s *statement) { s.Timestamp -= uint64(h.Random(8 * int(h.Profile.Span))) }},
	{"dated ahead", 3, func(h *History, s *statement) {
		s.Timestamp = h.now() + uint64(h.Random(min(int(h.Profile.Span), 200)))
	}},
	{"other weight", 10, func(h *History, s *statement) {
		s.Confidence, s.SourceClass = Pick(h.Random, 1, 0.4, 0.1, 0), Pick(h.Random, assertion.SourceClasses()...)
	}},
	{"stage", 4, func(h *History, s *statement) { s.Lifecycle = Pick(h.Random, assertion.Lifecycles()...) }},
	{"vector", 10, func(h *History, s *statement) { s.Vector = []float32{float32(h.Random(100)), 1} }},
	{"in an epoch", 25, func(h *History, s *statement) {
		if len(h.epochs) > 0 {
			s.Epoch = new(Pick(h.Random, h.epochs...))
		}
	}},
	{"copy", 8, func(h *History, s *statement) {
		if len(h.claims) == 0 {
			return
		}
		original := h.earlier()
		s.DerivedFrom = []assertion.Hash{original.ContentHash()}
		if !h.Random.OneIn(4) { // or else it says something of its own
			s.subject, s.predicate, s.values = original.Subject, original.Predicate, []assertion.ObjectValue{original.Object}
		}
	}},
	{"two signers", 4, func(h *History, s *statement) { s.cosigner = h.signer() }},
	{"ownerless", 2, func(_ *History, s *statement) { s.ownerless = true }},
	{"finding", 3, func(_ *History, s *statement) { s.admission.Findings = []assertion.Finding{{Code: "prompt_injection"}} }},
	{"quarantine", 6, func(_ *History, s *statement) { s.admission = quarantine() }},
	{"conditional write", 8, func(_ *History, s *statement) { s.conditional = true }},
	{"correction", 6, func(h *History, s *statement) {
		if len(h.claims) > 0 {
			s.corrects = new(h.earlier())
			s.takeOver(*s.corrects, h.ownerOf(*s.corrects), s.values[0])
		}
	}},
	{"transition", 7, func(h *History, s *statement) { h.transition(s, assertion.Admission{}) }},
	{"quarantined transition", 1, func(h *History, s *statement) { h.transition(s, quarantine()) }},
}

// transition makes a statement give an earlier claim another stage.
func (h *History) transition(s *statement, admission assertion.Admission) {
	if len(h.claims) == 0 {
		return
	}

	parent := h.earlier()
	s.takeOver(parent, h.ownerOf(parent), parent.Object)
	s.ParentHash, s.Lifecycle = new(parent.ContentHash()), Pick(h.Random, assertion.Lifecycles()...)
	s.corrects, s.admission = nil, admission
}

// Spam is in the metadata of each claim that is to be quarantined, so that a node's inspector can find it too.
const Spam = "spam"

func quarantine() assertion.Admission {
	return assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern", Rule: Spam}}}
}

// oddValues are those that some lens or type reads in a way of its own.
var oddValues = []assertion.ObjectValue{
	assertion.Reference(lens.UnknownValue), assertion.Reference(lens.NoValue), assertion.Number(1.5), assertion.Text("lyons"), assertion.Text("N/A"),
	assertion.Text("none"), assertion.Text("0.12 g"), assertion.Text("10 to 20"), assertion.Text("2024-03-05"), assertion.Text("yes"),
}

// cell is one source on one question.
type cell struct{ subject, predicate, source string }

// habit is how a cell is written.
type habit struct {
	signer     string
	confidence float64
	class      assertion.SourceClass
	values     [3]assertion.ObjectValue
}

// statement is what a source says at once: a claim for each of its values.
type statement struct {
	// Assertion has the fields of those claims that are not named below.
	assertion.Assertion
	cell
	values   []assertion.ObjectValue
	metadata map[string]any

	complete         bool
	event, mark      string
	signer, cosigner string
	ownerless        bool

	admission   assertion.Admission
	conditional bool
	corrects    *claim
}

// takeOver makes the statement a single claim in the place of an earlier one.
func (s *statement) takeOver(c claim, signer string, value assertion.ObjectValue) {
	s.cell, s.signer = cell{c.Subject, c.Predicate, c.source}, signer
	s.values, s.conditional = []assertion.ObjectValue{value}, false
}

// plain returns the next statement of a cell, without any trait.
func (h *History) plain(c cell) *statement {
	usual, known := h.habits[c]
	if !known {
		usual = new(habit)
		h.habits[c] = usual
	}
	if !known || h.Random.OneIn(h.Profile.Habit) {
		usual.signer, usual.confidence, usual.class = h.signer(), Pick(h.Random, h.Profile.Confidences...), Pick(h.Random, h.Profile.Classes...)
	}
	if !known || h.Random.OneIn(h.Profile.Repeats) {
		usual.values = [3]assertion.ObjectValue{h.value(), h.value(), h.value()}
	}

	return &statement{
		Assertion: assertion.Assertion{Confidence: usual.confidence, SourceClass: usual.class, Timestamp: h.now() - Pick(h.Random, h.Profile.Ages...)},
		cell:      c, signer: usual.signer, values: []assertion.ObjectValue{usual.values[0]}, metadata: map[string]any{},
	}
}

// has draws whether something has a trait.
func (h *History) has(trait string) bool {
	weight, whole := h.weights[trait], 100*h.Profile.Seldom
	return weight > 0 && h.Random(whole) >= whole-weight
}

// state writes a new statement with some traits.
func (h *History) state() {
	s := h.plain(cell{h.subject(), h.predicate(), h.source()})
	var drawn []string
	for _, trait := range traits {
		if h.has(trait.name) {
			trait.apply(h, s)
			drawn = append(drawn, trait.name)
		}
	}

	claims := h.signed(s)
	words := fmt.Sprintf("%s signs %v %q, %s, %v, dated %d %s", s.signer, claims, drawn, s.SourceClass, s.Confidence, s.Timestamp, claims[0].SourceMetadata)
	if s.corrects != nil {
		words += fmt.Sprint(" in the place of ", *s.corrects)
	}
	if !h.write(words, h.entriesOf(s, claims)...) {
		return
	}

	h.claims = append(h.claims, claims...)
	if s.admission.Quarantine {
		h.suspects = append(h.suspects, claims...)
	}
}

// signed returns the claims of a statement.
func (h *History) signed(s *statement) (claims []claim) {
	if s.admission.Quarantine {
		s.metadata["note"] = Spam
	}
	if s.conditional { // a node requires that
		s.event = h.newID()
		s.metadata[assertion.MetaEvent] = s.event
	}

	var list []*assertion.Assertion
	for _, value := range s.values {
		a := s.Assertion
		a.Subject, a.Predicate, a.Object, a.SourceHash = s.subject, s.predicate, value, Source(s.source)
		if len(s.metadata) > 0 {
			metadata, err := json.Marshal(s.metadata)
			h.must(err)
			a.SourceMetadata = metadata
		}
		list = append(list, &a)
	}

	switch {
	case s.complete && s.metadata[assertion.MetaDenies] == nil:
		h.must(assertion.MarkComplete(s.event, list...))
	case s.mark != "":
		h.must(list[0].JoinList(s.mark))
	default:
		h.must(assertion.MarkLists(list...))
	}

	for _, a := range list {
		a.Sign(h.key(s.signer), a.Timestamp)
		if s.cosigner != "" && s.cosigner != s.signer {
			a.Sign(h.key(s.cosigner), a.Timestamp)
		}
		if s.ownerless { // anybody can sign for this key, so nobody owns the claim
			a.Signatures = []assertion.Signature{{Version: assertion.SignatureV2}}
		}
		claims = append(claims, claim{a, s.source, s.signer})
	}
	return claims
}

// entriesOf returns the entries that store the claims of a statement.
func (h *History) entriesOf(s *statement, claims []claim) (entries []assertion.Entry) {
	if s.conditional {
		t := &assertion.Transaction{Checked: h.recentIndex()}
		for _, c := range claims {
			t.Claims, t.Admissions = append(t.Claims, c.Assertion), append(t.Admissions, s.admission)
		}
		return []assertion.Entry{t}
	}

	for _, c := range claims {
		var entry assertion.Entry = c.Assertion
		if s.corrects != nil && s.corrects.ContentHash() != c.ContentHash() {
			replaced := h.supersession(*s.corrects, assertion.Replaces, new(c.ContentHash()), s.signer)
			entry = &assertion.Correction{Claim: c.Assertion, Supersessions: []*assertion.Supersession{replaced}}
		}
		if len(s.admission.Findings) > 0 {
			entry = &assertion.Admitted{Entry: entry, Admission: s.admission}
		}
		entries = append(entries, entry)
	}
	return entries
}
