package erasure_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func (s *store) put(entries ...assertion.Entry) *store {
	s.Helper()
	for _, e := range entries {
		s.add(record{entry: e})
	}
	return s
}

func (s *store) plan(r erasure.Request) *erasure.Plan {
	s.Helper()
	plan, err := s.planner(r).Next(s.Context(), s.view())
	s.must(err)
	return plan
}

// erase carries out a request as is done at a given cluster version, and returns the erasure's id.
func (s *store) erase(format uint16, r erasure.Request) string {
	s.Helper()
	id := fmt.Sprint("e", len(s.records))
	for _, part := range s.plan(r).Parts(id, "asked", 0) {
		part.KeepTo(format)
		s.put(part)
	}
	return id
}

func (s *store) blocks() *erasure.Blocks {
	parts, err := s.view().Erasures()
	s.must(err)
	return erasure.NewBlocks(parts)
}

func (s *store) lift(erasures, subjects, prefixes []string) {
	s.put(&assertion.Erasure{ID: fmt.Sprint("e", len(s.records)), Reason: "asked", Lifts: s.blocks().Lifting(erasures, subjects, prefixes)})
}

// why says why an edition must leave a claim out, or "" if it need not.
func (s *store) why(prefix string, a *assertion.Assertion) string {
	s.Helper()
	got, err := s.blocks().Check(s.view(), prefix, v1.BlockCheckRequest{Source: a.SourceHash, Agent: &a.Signatures[0].AgentID,
		Claims: []v1.CheckedClaim{{Subject: a.Subject, Predicate: a.Predicate, Object: &a.Object, Hash: new(a.ContentHash())}}})
	s.must(err)
	if len(got.Blocked) == 0 {
		return ""
	}
	return got.Blocked[0].Why
}

func (s *store) expect(prefix, want string, claims ...*assertion.Assertion) {
	s.Helper()
	for _, a := range claims {
		if got := s.why(prefix, a); got != want {
			s.Errorf("%s, %s, %s for the prefix %q: got %q, want %q", a.Subject, a.Predicate, a.Object, prefix, got, want)
		}
	}
}

// again states a claim as a later edition might.
func again(a *assertion.Assertion) {
	a.Timestamp, a.Confidence, a.SourceClass = a.Timestamp+1, 0.25, assertion.Regulatory
}

func valued(v assertion.ObjectValue) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.Object = v }
}

func signedBy(agent string, a *assertion.Assertion) *assertion.Assertion {
	a.Signatures = nil
	a.Sign(claimtest.Key(agent), a.Timestamp)
	return a
}

func quarantined(a *assertion.Assertion) assertion.Entry {
	return &assertion.Admitted{Entry: a, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "junk"}}}}
}

func review(a *assertion.Assertion, approved bool) *assertion.QuarantineReview {
	return &assertion.QuarantineReview{Claim: a.ContentHash(), Approved: approved, Reviewer: "ops", Reason: "read"}
}

func TestErasingASubjectBlocksAllItsNamesAndMentions(t *testing.T) {
	for _, format := range []uint16{assertion.ErasedWordsFormat, assertion.BlockFormat} {
		s := newStore(t).put(claim("Jane Doe", "age", "41"), claim("Jane Doe-Smith", "age", "7"), &assertion.Alias{Name: "patient:77", Canonical: "Jane Doe"})
		id := s.erase(format, erasure.Request{Subjects: []string{"Jane Doe"}})
		blocked := []*assertion.Assertion{
			claim("Jane Doe", "height", "170"), claim("jane_doe", "age", "42", citing("other")), claim("Jane Doe/home", "floor", "2"), claim("patient:77:bed", "ward", "B"),
			claim("Bob", "note", "call Jane Doe today"), claim("Bob", "owes Jane Doe", "5"), claim("Bob", "knows", "", valued(assertion.Reference("patient:77"))),
		}
		s.expect("", v1.BlockedErased, blocked...)
		s.expect("", "", claim("Jane Doerr", "age", "41"), claim("patient:771", "age", "41"), claim("Jane Doe-Smith", "mail", "jane.doe-smith@example.org"),
			claim("Bob", "knows", "Jane Doe-Smith"))

		s.lift(nil, []string{"jane doe"}, nil)
		s.expect("", "", blocked[0], blocked[4])
		s.expect("", v1.BlockedErased, blocked[3])
		s.lift([]string{id}, nil, nil)
		s.expect("", "", blocked...)
		s.erase(format, erasure.Request{Subjects: []string{"Jane Doe"}})
		s.lift([]string{id}, nil, nil) // again, which must leave the later erasure alone
		s.expect("", v1.BlockedErased, blocked[0])
	}
}

func TestABlockDrawsTheSameLineAsItsErasure(t *testing.T) {
	s := newStore(t).put(claim("C++", "age", "41"), claim("legal/a", "age", "1"))
	s.erase(assertion.BlockFormat, erasure.Request{Subjects: []string{"C++"}, Prefixes: []string{"legal/"}})
	s.expect("", v1.BlockedErased, claim("c++", "age", "42"), claim("legal/b", "age", "2"), claim("legal/", "age", "2"))
	s.expect("", "", claim("C", "age", "41"), claim("legal", "age", "1"), claim("Legal/a", "age", "1"), claim("Bob", "reads", "legal/a"))
	s.lift(nil, []string{"C"}, []string{"legal/"})
	s.expect("", "", claim("legal/b", "age", "2"))
	s.expect("", v1.BlockedErased, claim("c++", "age", "42"))
}

func TestErasingOrRejectingAClaimBlocksItsValue(t *testing.T) {
	for _, why := range []string{v1.BlockedErased, v1.BlockedRejected} {
		secret := claim("North Quay", "door_code", "12000000")
		s := newStore(t).put(quarantined(secret), &assertion.Alias{Name: "Old Wharf", Canonical: "North Quay"},
			&assertion.Schema{Name: "door_code", Description: "d", Values: assertion.ValuesOne, Aliases: []string{"pin"}})
		var id string
		if why == v1.BlockedErased {
			id = s.erase(assertion.BlockFormat, erasure.Request{Claims: []assertion.Hash{secret.ContentHash()}})
			s.expect("", why, claim("north_quay", "Door code", "12000000"))
		} else {
			s.put(review(secret, false))
		}
		same := []*assertion.Assertion{signedBy("successor", claim("North Quay", "door_code", "12000000", again)),
			claim("North Quay", "door_code", "", valued(assertion.Number(12e6))), claim("Old Wharf", "pin", "12000000")}
		s.expect("", why, same...)
		s.expect("", "", claim("North Quay", "door_code", "12"), claim("North Quay", "visitors", "12000000"), claim("South Quay", "door_code", "12000000"),
			claim("North Quay", "door_code", "12000000", citing("other")))
		if why == v1.BlockedErased {
			s.lift([]string{id}, nil, nil)
			s.expect("", why, secret) // which the cluster would refuse
		} else {
			s.put(review(secret, true))
		}
		s.expect("", "", same...)
	}
}

func TestOnlyTheSignersOwnStandingClaimIsPending(t *testing.T) {
	waiting := signedBy("loader", claim("Bob", "note", "xxxx"))
	s := newStore(t).put(quarantined(waiting))
	s.expect("", v1.BlockedPending, signedBy("loader", claim("Bob", "note", "xxxx", again)))
	s.expect("", "", signedBy("stranger", claim("Bob", "note", "xxxx", again)), signedBy("loader", claim("Bob", "note", "yyyy")))
	withdrawal := &assertion.Supersession{Superseded: waiting.ContentHash(), Type: assertion.Retracts, Reason: "undone", Timestamp: now}
	withdrawal.Sign(claimtest.Key("loader"))
	s.put(withdrawal).expect("", "", signedBy("loader", claim("Bob", "note", "xxxx", again)))
}

func TestARestrictedKeyLearnsOnlyOfItsOwnBlocks(t *testing.T) {
	if got, err := newStore(t).blocks().Check(newStore(t).view(), "ann/", v1.BlockCheckRequest{}); err != nil || got.None {
		t.Errorf("it is told that nobody has erased anything: %+v, %v", got, err)
	}
	rejected, alias := claim("anna/Bob", "note", "xxxx"), &assertion.Alias{Name: "anna/jd", Canonical: "anna/Jane Doe"}
	s := newStore(t).put(claim("anna/Jane Doe", "age", "41"), claim("ann/Eve", "age", "9"), claim("ann/Bob", "knows", "anna/Jane Doe"), alias,
		quarantined(rejected), review(rejected, false), &assertion.Alias{Name: "ann/Bob", Canonical: "anna/Bob"})
	s.erase(assertion.BlockFormat, erasure.Request{Subjects: []string{"anna/Jane Doe", "ann/Eve"}})
	others := []*assertion.Assertion{claim("anna/Jane Doe", "age", "42"), rejected, claim("ann/Bob", "note", "xxxx"), claim("ann/Bob", "met", "anna/Jane Doe"),
		claim("ann/Bob", "met", "", valued(assertion.Reference("anna/Jane Doe")))}
	s.expect("ann/", "", append(others, claim("ann/a/Jane Doe", "age", "41"))...)
	s.expect("ann/", v1.BlockedErased, claim("ann/Eve", "age", "10"), claim("ann/Bob", "knows", "anna/Jane Doe", again),
		claim("ann/Bob", "met", "", valued(assertion.Reference("ann/Eve"))))
	for _, a := range others {
		if s.why("", a) == "" {
			t.Errorf("%s, %s is not blocked for a key without a scope", a.Subject, a.Predicate)
		}
	}
	hash, _ := assertion.EntryHash(alias)
	if got, err := s.blocks().Check(s.view(), "ann/", v1.BlockCheckRequest{Claims: []v1.CheckedClaim{{Subject: "ann/x", Hash: &hash}}}); err != nil || len(got.Blocked) > 0 {
		t.Errorf("it can confirm another team's alias: %+v, %v", got, err)
	}
}

func TestCopiesOfBlocksWorkElsewhereAndOverruleNothing(t *testing.T) {
	junk, secret := claim("Bob", "note", "xxxx"), claim("Bob", "password", "hunter2")
	s := newStore(t).put(claim("Jane Doe", "age", "41"), secret, quarantined(junk), review(junk, false))
	id := s.erase(assertion.BlockFormat, erasure.Request{Subjects: []string{"Jane Doe"}, Claims: []assertion.Hash{secret.ContentHash()}})
	origins, err := s.blocks().InForce(s.view())
	if err != nil || len(origins) != 2 || origins[0].Rejected != junk.ContentHash() || origins[0].Reason != "read" || origins[1].Erasure != id {
		t.Fatalf("%+v, %v", origins, err)
	}
	other := newStore(t).put(claim("Jane Doe", "age", "41"))
	var all []assertion.Block
	for _, o := range origins {
		record, _ := o.Copy().MarshalBinary()
		if text := strings.ToLower(string(record)); !o.Copy().Copied() || strings.Contains(text, "jane") || strings.Contains(text, "hunter2") {
			t.Errorf("the copy is %q", record)
		}
		other.put(o.Copy())
		all = append(all, o.Blocks...)
	}
	other.expect("", v1.BlockedErased, junk, secret, claim("Jane Doe", "age", "42"), claim("Bob", "knows", "Jane Doe"))
	if purge, err := other.view().PurgeIndex(); err != nil || purge != 0 || other.view().Count() != 1 {
		t.Errorf("the copies have erased something: %d, %v", purge, err)
	}

	s.lift([]string{id}, nil, nil)
	s.put(review(junk, true))
	undecided, err := s.blocks().Undecided(s.view())
	fresh := assertion.Block{Of: assertion.BlockValue, Hash: assertion.Hash{1}}
	if got := undecided(append(all, fresh, fresh)); err != nil || !slices.Equal(got, []assertion.Block{fresh}) {
		t.Errorf("undecided are %v, %v", got, err)
	}
	if origins, err = s.blocks().InForce(s.view()); err != nil || len(origins) > 0 {
		t.Errorf("still in force: %+v, %v", origins, err)
	}
}

func TestNoClaimIsErasedBeforeItIsBlocked(t *testing.T) {
	const most = assertion.MaxErased
	plan := erasure.Plan{Blocks: make([]assertion.Block, most+1), Claims: make([]assertion.Hash, most+1), Redactions: make([]assertion.Redaction, 1)}
	var got [][3]int
	for _, part := range plan.Parts("id", "asked", 0) {
		got = append(got, [3]int{len(part.Blocks), len(part.Claims), len(part.Redactions)})
	}
	if want := [][3]int{{most, 0, 0}, {1, most, 0}, {0, 1, 1}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Blocks are stored, so another hash would silently end them.
func TestTheHashesOfBlocksNeverChange(t *testing.T) {
	secret := claim("North Quay", "door_code", "12")
	s := newStore(t).put(secret)
	var got []string
	for _, b := range s.plan(erasure.Request{Subjects: []string{"José Müller"}, Prefixes: []string{"a/"}, Claims: []assertion.Hash{secret.ContentHash()}}).Blocks {
		got = append(got, string(b.Of)+" "+b.Hash.Short())
	}
	if want := "subject 262626a923d0, prefix a2cf16e1782f, value 0670a799e967"; strings.Join(got, ", ") != want {
		t.Errorf("got %s", strings.Join(got, ", "))
	}
}
