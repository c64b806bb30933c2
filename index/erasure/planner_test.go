package erasure_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const now = 1_800_000_000

// record is an entry with what a plan should do to it. That is "" for nothing, "claim" or "whole" for
// all of it, "authority", or the texts that it loses. What goes before the claims begins with "first".
type record struct {
	entry assertion.Entry
	want  string
}

// store is an index with one record in each log entry.
type store struct {
	*testing.T
	log     *indextest.Log
	records []record
}

func newStore(t *testing.T, records ...record) *store {
	s := &store{T: t, log: indextest.New(t, now)}
	s.add(records...)
	return s
}

func (s *store) add(records ...record) {
	s.Helper()
	for _, r := range records {
		if written, err := s.log.Write(s.Context(), cluster.Caller{}, r.entry); err != nil || !written.Results[0].Outcome.Stored() {
			s.Fatalf("%+v: %+v, %v", r.entry, written, err)
		}
		if admitted, ok := r.entry.(*assertion.Admitted); ok {
			r.entry = admitted.Entry
		}
		s.records = append(s.records, r)
	}
}

func (s *store) view() *index.View {
	v, err := s.log.DB.View()
	s.must(err)
	s.Cleanup(func() { v.Close() })
	return v
}

func (s *store) must(err error) {
	if err != nil {
		s.Helper()
		s.Fatal(err)
	}
}

func (s *store) planner(r erasure.Request) *erasure.Planner {
	p, err := erasure.NewPlanner(s.Context(), s.view(), r)
	s.must(err)
	return p
}

// next checks the planner's next plan, after which no record so far is expected again.
func (s *store) next(p *erasure.Planner) *erasure.Plan {
	s.Helper()
	plan, err := p.Next(s.Context(), s.view())
	s.must(err)
	s.check(plan)
	return plan
}

func (s *store) check(plan *erasure.Plan) {
	s.Helper()
	for i, r := range s.records {
		hash, err := assertion.EntryHash(r.entry)
		s.must(err)
		var got []string
		for _, h := range plan.Claims {
			if h == hash {
				got = append(got, "claim")
			}
		}
		for n, redaction := range slices.Concat(plan.First, plan.Redactions) {
			if redaction.Position.Index == uint64(i+1) && redaction.Hash == hash {
				got = append(got, map[bool]string{true: "first "}[n < len(plan.First)]+lost(r.entry, redaction.Fields))
			}
		}
		if strings.Join(got, "; ") != r.want {
			s.Errorf("record %d, %T%+[2]v: got %q, want %q", i+1, r.entry, got, r.want)
		}
		s.records[i].want = ""
	}
}

func lost(e assertion.Entry, fields uint64) string {
	switch fields {
	case 0:
		return "whole"
	case assertion.OnlyAuthority:
		return "authority"
	}
	var texts []string
	for i, text := range assertion.Texts(e) {
		if fields>>i&1 == 1 {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, ", ")
}

func (s *store) summary(p *erasure.Planner, want string) {
	s.Helper()
	if got := strings.Replace(fmt.Sprintf("%+v", p.Summary), " Passages:0 Unknown:0", "", 1); got != want {
		s.Errorf("the summary is\n%s, want\n%s", got, want)
	}
}

func hashOf(name string) assertion.Hash { return blake3.Sum256([]byte(name)) }

var signer = claimtest.Agent("clerk")

func claim(subject, predicate, value string, changes ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Text(value), Confidence: 0.5, SourceClass: assertion.Expert,
		SourceHash: hashOf("files"), Timestamp: now, Signatures: []assertion.Signature{{AgentID: signer, Version: 2}}}
	if name, ok := strings.CutPrefix(value, "→"); ok {
		a.Object = assertion.Reference(name)
	}
	for _, change := range changes {
		change(a)
	}
	return a
}

func citing(source string) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceHash = hashOf(source) }
}

func moved(parent *assertion.Assertion, to assertion.Lifecycle) *assertion.Assertion {
	a := *parent
	a.ParentHash, a.Lifecycle = new(parent.ContentHash()), to
	return &a
}

func source(name, uri, title string) *assertion.Source {
	return &assertion.Source{Hash: hashOf(name), URI: uri, Title: title, SourceClass: assertion.Expert}
}

func decision(subject, predicate, value, reason string, evidence ...assertion.Hash) *assertion.Settlement {
	return &assertion.Settlement{Subject: subject, Predicate: predicate, Value: new(assertion.Text(value)), Reason: reason, Evidence: evidence}
}

func label(subject, predicate, value string) *assertion.Label {
	return &assertion.Label{Subject: subject, Predicate: predicate, Object: assertion.Text(value)}
}

func imported(id byte, source, file string, claims ...*assertion.Assertion) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: assertion.Hash{id}, Source: hashOf(source), Action: assertion.ImportAdded, AgentID: signer, File: file}
	for _, c := range claims {
		step.Hashes = append(step.Hashes, c.ContentHash())
	}
	return step
}

func by(authority string, e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: authority}}
}

func act(id, topic, subject, canonical string, actor assertion.Actor) *assertion.AuditEvent {
	return &assertion.AuditEvent{ID: id, At: now, By: actor, Topic: topic, Action: "done", Subject: subject, Canonical: canonical}
}

var operator = assertion.Actor{Type: assertion.ActorOperator}

func TestErasingReachesEveryValueOfADecision(t *testing.T) {
	list := decision("Ida", "friend", "Olof", "she said so")
	list.Also = []assertion.DecidedValue{{Value: assertion.Text("Rut")}, {Value: assertion.Text("Zelda Quimby"), Denied: true}}
	list.Basis = &assertion.DecisionBasis{Sourced: make([]bool, 3), Kept: []assertion.DecidedValue{{Value: assertion.Text("Zelda Quimby's aunt")}}}
	s := newStore(t, record{list, "she said so, Zelda Quimby, Zelda Quimby's aunt"})
	s.next(s.planner(erasure.Request{Subjects: []string{"Zelda Quimby"}}))
}

func TestErasingAPerson(t *testing.T) {
	hers, other := claim("Zelda Quimby", "town", "Oban"), claim("Ida", "town", "Wick")
	signed := decision("Ida", "age", "40", "counted")
	signed.By = "the registrar"
	s := newStore(t,
		record{hers, "claim"},
		record{moved(hers, assertion.Deprecated), "claim"},
		record{other, ""},
		record{claim("zelda_quimby", "age", "30"), "claim"},
		record{claim("Zelda Quimby:home", "street", "Elm"), "claim"},
		record{claim("Zelda Quimby/car", "colour", "red"), "claim"},
		record{&assertion.Alias{Name: "patient-4711", Canonical: "Zelda Quimby"}, "whole"},
		record{&assertion.Alias{Name: "patient-4711", Canonical: "case-0815"}, "whole"},
		record{&assertion.Alias{Name: "Ida", Canonical: "Ida Berg"}, ""},
		record{claim("case-0815", "ward", "3"), "claim"},

		// A subject that contains the name may be somebody else, also where a text names it.
		record{claim("Ida", "reads", "a book by Zelda Quimby Smith"), ""},
		record{claim("Zelda Quimby Smith", "town", "Leith"), ""},

		record{claim("Ida", "friend", "met Zelda Quimby in May"), "claim"},
		record{claim("Ida", "visits", "→Zelda Quimby:home"), "claim"},
		record{claim("Ida", "visits", "→Olof"), ""},
		record{claim("Olof", "owes Zelda Quimby", "5"), "claim"},
		record{claim("Olof", "town", "Hull", func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"told_by":"Zelda Quimby"}`) }), "claim"},
		record{&assertion.Computed{Of: assertion.KindTruth, Index: 1, Data: []byte("town, owes Zelda Quimby")}, "whole"},
		record{&assertion.Computed{Of: assertion.KindTruth, Index: 2, Data: []byte("town")}, ""},

		record{label("Zelda Quimby", "town", "Oban"), "whole"},
		record{label("Olof", "owes Zelda Quimby", "5"), "whole"},
		record{label("Ida", "friend", "Zelda Quimby"), "Zelda Quimby"},
		record{label("Ida", "town", "Wick"), ""},
		record{decision("Zelda Quimby", "town", "Oban", "seen"), "whole"},
		record{decision("Olof", "owes Zelda Quimby", "5", "seen"), "whole"},
		record{decision("Ida", "friend", "Zelda Quimby", "she said so"), "Zelda Quimby, she said so"},
		record{decision("Ida", "town", "Wick", "a neighbour", hers.ContentHash()), "a neighbour"},
		record{decision("Ida", "town", "Wick", "says Zelda Quimby"), "says Zelda Quimby"},
		record{decision("Ida", "town", "Wick", "the register", other.ContentHash()), ""},
		record{&assertion.Schema{Name: "owes Zelda Quimby", Values: assertion.ValuesOne}, "whole"},
		record{&assertion.Schema{Name: "town", Values: assertion.ValuesOne, Description: "where Zelda Quimby lives", Aliases: []string{"city"}}, "where Zelda Quimby lives"},
		record{&assertion.Epoch{Name: "after Zelda Quimby", AgentID: signer}, "whole"},
		record{&assertion.Epoch{Name: "spring", AgentID: signer}, ""},
		record{&assertion.Supersession{Superseded: other.ContentHash(), By: new(hers.ContentHash()), Type: assertion.Refines, AgentID: signer}, "whole"},
		record{&assertion.Supersession{Superseded: other.ContentHash(), Type: assertion.Refines, Reason: "Zelda Quimby knows", AgentID: signer}, "whole"},
		record{&assertion.Supersession{Superseded: other.ContentHash(), Type: assertion.Refines, Reason: "vague", AgentID: signer}, ""},
		record{source("letter", "https://example.org/1", "Letter by Zelda Quimby"), "Letter by Zelda Quimby"},

		// What she did as an administrator.
		record{by("zelda.quimby@example.org", label("Ida", "age", "40")), "first authority"},
		record{by("zelda.quimby@example.org", signed), "first authority; first the registrar"},
		record{by("ida@example.org", decision("Ida", "age", "41", "counted")), ""},
		record{act("1", assertion.ActAlias, "patient-4711", "Zelda Quimby:home", operator), "patient-4711, Zelda Quimby:home"},
		record{act("2", assertion.ActAlias, "Ida", "Ida Berg", operator), ""},
		record{act("3", assertion.ActBackup, "", "", assertion.Actor{Type: assertion.ActorPerson, ID: "zelda.quimby@example.org", Name: "Z."}), "Z., zelda.quimby@example.org"},
		record{act("4", assertion.ActBackup, "", "", assertion.Actor{Type: assertion.ActorPerson, ID: "zq@example.org", Name: "Zelda Quimby"}), "Zelda Quimby"},
		record{act("5", assertion.ActBackup, "", "", assertion.Actor{Type: assertion.ActorPerson, ID: "ida@example.org", Name: "Ida"}), ""},
	)
	p := s.planner(erasure.Request{Subjects: []string{"Zelda Quimby"}})
	plan := s.next(p)
	s.summary(p, "{Claims:10 Mentions:4 Entries:map[act:3 alias:2 epoch:1 label:4 predicate:2 settlement:6 source:1 supersession:2 truth:1] "+
		"Subjects:[Zelda Quimby Zelda Quimby/car Zelda Quimby:home case-0815 patient-4711 zelda_quimby] Affected:[Ida Olof] Kept:[Zelda Quimby Smith zq@example.org]}")
	if want := []assertion.NameHash{assertion.HashName("Zelda Quimby"), assertion.HashName("patient-4711"), assertion.HashName("case-0815")}; !slices.Equal(plan.Names, want) {
		t.Errorf("the names are %v, want %v", plan.Names, want)
	}
	if !slices.Contains(plan.Words, assertion.HashWords("Zelda Quimby")[1]) || !p.Mentions("ask Zelda Quimby Smith") || p.Mentions("ask Zelda") {
		t.Errorf("the words are %v, or a mention is misjudged", plan.Words)
	}

	// A later plan has only what has come since.
	s.add(record{claim("Zelda Quimby", "age", "31"), "claim"}, record{claim("Ida", "age", "41"), ""})
	if plan := s.next(p); len(plan.Names)+len(plan.Words) > 0 {
		t.Errorf("the second plan has names again: %+v", plan)
	}
}

func TestABareNameCountsOnlyInThePersonsOwnSources(t *testing.T) {
	s := newStore(t,
		record{claim("person:jane_doe", "town", "Oban", citing("hers")), "claim"},
		record{claim("Ida", "reads", "Jane Doe", citing("novel")), ""},
		record{source("hers", "https://example.org/1", "Notes on Jane Doe"), "Notes on Jane Doe"},
		record{source("novel", "https://example.org/2", "The life of Jane Doe"), ""},
	)
	p := s.planner(erasure.Request{Subjects: []string{"person:jane_doe"}})
	if plan := s.next(p); !slices.Contains(plan.Words, assertion.HashName("jane_doe")) {
		t.Errorf("the words %v lack the bare name", plan.Words)
	}
	s.summary(p, "{Claims:1 Mentions:0 Entries:map[source:1] Subjects:[person:jane_doe] Affected:[] Kept:[jane_doe]}")
}

func TestAURLIsNotBelowItsScheme(t *testing.T) {
	s := newStore(t, record{claim("quimby://host", "port", "1"), ""}, record{claim("quimby:host", "port", "1"), "claim"})
	s.next(s.planner(erasure.Request{Subjects: []string{"quimby"}}))
}

func TestErasingByTheHashesOfNames(t *testing.T) {
	s := newStore(t)
	for i := range 70 { // more than one page of subjects and of records
		s.add(record{claim(fmt.Sprint("Ida ", i), "town", "Wick"), ""})
	}
	s.add(record{claim("Ida", "reads", "Zelda Quimby Smith"), ""}, record{claim("Zelda Quimby Smith", "town", "Leith"), ""},
		record{claim("zelda quimby", "town", "Oban"), "claim"}, record{claim("Zelda Quimby/car", "colour", "red"), "claim"})
	plan, err := erasure.ByNames(t.Context(), s.view(), []assertion.NameHash{assertion.HashName("Zelda Quimby")})
	s.must(err)
	s.check(plan)
}

func TestErasingClaimsAndSources(t *testing.T) {
	parent, repeated := claim("Ida", "illness", "gout"), claim("Ida", "town", "Wick")
	child := moved(parent, assertion.UnderReview)
	grandchild := moved(child, assertion.Deprecated)
	s := newStore(t,
		record{parent, "claim"}, record{child, "claim"}, record{grandchild, "claim"}, record{repeated, "claim"},
		record{claim("Ida", "illness", "flu"), ""},
		record{claim("Ida", "town", "Wick", citing("register")), ""},
		// A value goes if only erased claims have stated it.
		record{label("Ida", "illness", "gout"), "gout"},
		record{decision("Ida", "illness", "gout", "tested"), "gout, tested"},
		record{label("Ida", "town", "Wick"), ""},
		record{label("Olof", "illness", "gout"), ""},
		record{source("chart", "https://example.org/1", "Chart"), "https://example.org/1, Chart"},
		record{source("register", "https://example.org/2", "Register"), ""},
		record{imported(1, "chart", "chart.csv"), "chart.csv"},
		record{imported(2, "chart", ""), ""},
		record{imported(3, "register", "register.csv"), ""},
	)
	request := erasure.Request{Claims: []assertion.Hash{child.ContentHash(), repeated.ContentHash()}, Sources: []assertion.Hash{hashOf("chart")}}
	p := s.planner(request)
	plan := s.next(p)
	s.summary(p, "{Claims:4 Mentions:0 Entries:map[import_step:1 label:1 settlement:1 source:1] Subjects:[] Affected:[Ida] Kept:[]}")
	if want := []assertion.Hash{repeated.ContentHash(), grandchild.ContentHash(), child.ContentHash(), parent.ContentHash()}; !slices.Equal(plan.Claims, want) {
		t.Errorf("transitions must go before their parents: got %v, want %v", plan.Claims, want)
	}
	s.add(record{moved(repeated, assertion.Deprecated), "claim"})
	late := s.next(p)

	// Once both plans are applied, the same request finds nothing.
	for _, part := range append(plan.Parts("1", "asked", 0), late.Parts("1", "asked", 9)...) {
		s.add(record{part, ""})
	}
	if again, err := s.planner(request).Next(t.Context(), s.view()); err != nil || len(again.Parts("2", "asked", 0)) > 0 {
		t.Errorf("a second erasure finds %+v (%v)", again, err)
	}
}

func TestAPlanFailsForAnUnknownClaimAndAnEndedContext(t *testing.T) {
	s := newStore(t, record{claim("Ida", "town", "Wick"), ""})
	if _, err := s.planner(erasure.Request{Claims: []assertion.Hash{{1}}}).Next(t.Context(), s.view()); !errors.Is(err, cluster.ErrNotFound) {
		t.Errorf("an unknown claim gives %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, early := erasure.NewPlanner(ctx, s.view(), erasure.Request{Subjects: []string{"Ida"}})
	_, late := s.planner(erasure.Request{Subjects: []string{"Ida"}}).Next(ctx, s.view())
	if !errors.Is(early, context.Canceled) || !errors.Is(late, context.Canceled) {
		t.Errorf("an ended context gives %v and %v", early, late)
	}
}

func TestErasingPrefixes(t *testing.T) {
	epoch := func(name string, older *assertion.Epoch) *assertion.Epoch {
		e := &assertion.Epoch{Name: name, AgentID: signer}
		if older != nil {
			e.Supersedes, e.SupersessionType = new(older.Hash()), assertion.Refines
		}
		return e
	}
	in := func(e *assertion.Epoch) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.Epoch = new(e.Hash()) }
	}
	status := func(source string) assertion.Entry {
		return &assertion.SourceStatus{Source: hashOf(source), Retracted: true, Reason: "forged"}
	}
	own, shared := epoch("own", nil), epoch("shared", nil)
	inside, outside := claim("a/1", "size", "1", citing("private"), in(own)), claim("b/1", "size", "1", citing("theirs"), in(shared))
	s := newStore(t,
		record{own, "first whole"}, record{shared, ""}, record{epoch("after own", own), "first whole"}, record{epoch("after shared", shared), ""}, record{epoch("unused", nil), ""},
		record{inside, "claim"}, record{outside, ""},
		record{claim("a/2", "size", "1", citing("common"), in(shared)), "claim"},
		record{claim("c/1", "size", "1", citing("theirs")), "claim"},
		record{claim("b/2", "knows", "→a/1", citing("common")), ""},
		record{source("private", "https://example.org/1", "private"), "first https://example.org/1, private"},
		record{source("common", "https://example.org/2", "common"), "first https://example.org/2"},
		record{source("theirs", "https://example.org/3", "theirs"), ""},
		record{status("private"), "first forged"}, record{status("theirs"), ""},
		record{imported(1, "private", "a.csv", inside), "first a.csv"}, record{imported(2, "theirs", "b.csv", outside), ""},
		record{&assertion.Alias{Name: "b/1", Canonical: "a/1"}, "whole"},
		record{decision("a/1", "size", "1", "measured"), "whole"},
		record{act("1", assertion.ActDecision, "a/1", "", operator), "a/1"},
		record{act("2", assertion.ActAPIKey, "a/", "", operator), ""},
	)
	p := s.planner(erasure.Request{Prefixes: []string{"a/", "c/"}})
	s.next(p)
	s.summary(p, "{Claims:3 Mentions:0 Entries:map[act:1 alias:1 epoch:2 import_step:1 settlement:1 source:2 source_status:1] Subjects:[a/1 a/2 c/1] Affected:[] Kept:[]}")
}

func TestAPlanIsSplitIntoPartsInOrder(t *testing.T) {
	const most = assertion.MaxErased
	plan := erasure.Plan{
		Names: make([]assertion.NameHash, 1), Words: make([]assertion.NameHash, 2), Claims: make([]assertion.Hash, most+3),
		Redactions: make([]assertion.Redaction, most+4), First: make([]assertion.Redaction, most+5),
	}
	var got [][5]int
	for _, part := range plan.Parts("id", "asked", 7) {
		if part.ID != "id" || part.Reason != "asked" {
			t.Errorf("a part has the id %q and the reason %q", part.ID, part.Reason)
		}
		got = append(got, [5]int{int(part.Part), len(part.Names), len(part.Words), len(part.Claims), len(part.Redactions)})
	}
	if want := [][5]int{{7, 0, 0, 0, most}, {8, 0, 0, 0, 5}, {9, 1, 2, most, 0}, {10, 0, 0, 3, most}, {11, 0, 0, 0, 4}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for _, plan := range []erasure.Plan{{Names: plan.Names}, {Words: plan.Words}, {Claims: plan.Claims[:1]}, {Redactions: plan.First[:1]}, {First: plan.First[:1]}} {
		if parts := plan.Parts("id", "asked", 0); len(parts) != 1 {
			t.Errorf("%+v has %d parts", plan, len(parts))
		}
	}
}

func TestTheListsOfASummaryAreBounded(t *testing.T) {
	s := newStore(t)
	for i := range erasure.MaxListed + 1 {
		s.add(record{claim(fmt.Sprint("a/", i), "size", "1"), "claim"})
	}
	p := s.planner(erasure.Request{Prefixes: []string{"a/"}})
	s.next(p)
	if got := p.Summary; got.Claims != erasure.MaxListed+1 || len(got.Subjects) != erasure.MaxListed || !slices.IsSorted(got.Subjects) {
		t.Errorf("%+v", got)
	}
}
