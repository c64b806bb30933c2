package erasure_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

// update is what `set` writes.
func update(t *testing.T, subject, predicate string, value assertion.ObjectValue, at uint64) *assertion.Assertion {
	a := claimtest.Claim(0)
	a.Subject, a.Predicate, a.Object, a.Timestamp, a.Signatures = subject, predicate, value, at, nil
	if err := assertion.MarkComplete("", a); err != nil {
		t.Fatal(err)
	}
	a.Sign(claimtest.Key(0), at)
	return a
}

func (s *store) write(e assertion.Entry) cluster.Outcome {
	s.Helper()
	written, err := s.log.Write(s.Context(), cluster.Caller{}, e)
	s.must(err)
	return written.Results[0].Outcome
}

// expire lets all replaced claims expire.
func (s *store) expire() {
	s.log.Clock += 100
	expirytest.Set(s.T, s.log, 10)
	if expirytest.Sweep(s.T, s.log).Expired == 0 {
		s.Fatal("nothing has expired")
	}
}

// eraseNow plans a request, and writes the plan as a node does.
func (s *store) eraseNow(r erasure.Request) (*erasure.Plan, erasure.Summary) {
	s.Helper()
	p := s.planner(r)
	plan, err := p.Next(s.Context(), s.view())
	s.must(err)

	for _, e := range plan.Setting {
		s.write(e)
	}
	for _, part := range plan.Parts(fmt.Sprint("e", s.log.Entries), "reason", 0) {
		s.must(part.Validate())
		s.write(part)
	}
	return plan, p.Summary
}

// A twin without expiry shows what an erasure would have taken. Exactly that must go from a backup. If it is sent
// again, it is refused only for its hash or its subject.
func TestAnErasureCoversWhatItWouldHaveListed(t *testing.T) {
	subjects := []string{"Jane Doe", "jane_doe:home", "Jane Doe-Smith", "case", "legal/case", "legal/Jane Doe/car", "legal/Jane Doe-Smith",
		"hr/case", "jo-king@example.org", "jo_king@example.org"}
	values := []assertion.ObjectValue{assertion.Text("met Jane Doe"), assertion.Text("Jane Doe-Smith"), assertion.Reference("Jane Doe/car"),
		assertion.Text("legal/Jane Doe"), assertion.Text("J. D."), assertion.Text("S-4711"), assertion.Text("to jo-king@example.org"),
		assertion.Text("to jo_king@example.org"), assertion.Text("Jane Doerr")}
	requests := []erasure.Request{
		{Subjects: []string{"Jane Doe"}},
		{Subjects: []string{"Jane Doe"}, Team: "legal/"},
		{Subjects: []string{"jo-king@example.org"}},
		{Prefixes: []string{"legal/"}},
		{Subjects: []string{"Jane Doerr"}, Prefixes: []string{"hr/"}},
	}

	for seed, request := range requests {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		thinned, backup := newStore(t), newStore(t)
		entries := []assertion.Entry{&assertion.Alias{Name: "J. D.", Canonical: "Jane Doe", Predicate: "owner"},
			&assertion.Alias{Name: "S-4711", Canonical: "Jane Doe", Predicate: "owner"}}
		var claims []*assertion.Assertion
		for _, subject := range subjects {
			for _, predicate := range []string{"owner", "call_with_jane_doe", "note"} {
				for i := range 26 { // the last ones stay, and mention nobody
					value := assertion.Number(float64(i))
					if i > 0 && i < 12 {
						value = values[random.IntN(len(values))]
					}
					claims = append(claims, update(t, subject, predicate, value, uint64(now-100+i)))
					entries = append(entries, claims[len(claims)-1])
				}
			}
		}
		for _, s := range []*store{thinned, backup} {
			_, err := s.log.Write(t.Context(), cluster.Caller{}, entries...)
			s.must(err)
		}

		twin := backup.planner(request)
		want, err := twin.Next(t.Context(), backup.view())
		backup.must(err)
		if want.Expired != nil {
			t.Errorf("%+v: a cluster without expiry describes expired claims", request)
		}

		thinned.expire()
		plan, _ := thinned.eraseNow(request)
		if len(plan.Claims) >= len(want.Claims) {
			t.Fatalf("%+v lists %d of %d claims, so none of them had expired", request, len(plan.Claims), len(want.Claims))
		}

		var unlisted *erasure.Unlisted
		found, err := unlisted.With(plan.Parts("e", "reason", 0)...).Plan(t.Context(), backup.view())
		backup.must(err)

		for _, c := range claims {
			goes := slices.Contains(want.Claims, c.ContentHash())
			inBackup := slices.Contains(found.Claims, c.ContentHash())
			refused := thinned.write(c) == cluster.Erased
			barred := slices.Contains(plan.Claims, c.ContentHash()) || slices.Contains(twin.Summary.Subjects, c.Subject)
			if inBackup != goes || refused != barred {
				t.Fatalf("%+v and %s %s = %v: found %t and refused %t, want %t and %t", request, c.Subject, c.Predicate, c.Object, inBackup, refused, goes, barred)
			}
		}
	}
}

// withHistory stores a question whose second claim will expire, and returns that.
func (s *store) withHistory(subject, second string) (expires *assertion.Assertion) {
	for i := range 20 {
		claim := update(s.T, subject, "owner", assertion.Number(float64(i)), uint64(now-100+i))
		if i == 1 {
			claim = update(s.T, subject, "owner", assertion.Text(second), claim.Timestamp)
			expires = claim
		}
		s.write(claim)
	}
	return expires
}

func TestNewClaimsAndLiftedNamesAreAccepted(t *testing.T) {
	s := newStore(t)
	jane, john := s.withHistory("Jane Doe/car", "red"), s.withHistory("John Roe/boat", "blue")
	s.expire()

	s.eraseNow(erasure.Request{Subjects: []string{"Jane Doe", "John Roe"}})
	if got := s.write(update(t, "Jane Doe/car", "owner", assertion.Text("green"), s.log.Clock)); got != cluster.Created {
		t.Errorf("a new claim: %v", got)
	}
	if got := s.write(update(t, "hr/guess", "owner", assertion.Text("Jane Doe"), jane.Timestamp)); got != cluster.Created {
		t.Errorf("an old claim that mentions a name: %v", got)
	}

	parts, err := s.view().Erasures()
	s.must(err)
	s.write(&assertion.Erasure{ID: "lift", Reason: "consent", Lifts: erasure.NewBlocks(parts).Lifting(nil, []string{"Jane Doe"}, nil)})
	if lifted, other := s.write(jane), s.write(john); lifted != cluster.Created || other != cluster.Erased {
		t.Errorf("the lifted name: %v; the other: %v", lifted, other)
	}
}

func TestAnUnknownHashIsErasedOnceClaimsHaveExpired(t *testing.T) {
	s := newStore(t)
	secret := s.withHistory("db", "hunter2")
	if _, err := s.planner(erasure.Request{Claims: []assertion.Hash{{1}}}).Next(t.Context(), s.view()); !errors.Is(err, cluster.ErrNotFound) {
		t.Errorf("before anything has expired: %v", err)
	}
	s.expire()

	request := erasure.Request{Claims: []assertion.Hash{secret.ContentHash()}}
	plan, summary := s.eraseNow(request)
	if !slices.Equal(plan.Claims, request.Claims) || summary.Unknown != 1 || summary.Claims != 0 || s.write(secret) != cluster.Erased {
		t.Errorf("%+v, %+v", plan, summary)
	}
	if plan, summary := s.eraseNow(request); len(plan.Claims)+summary.Unknown > 0 {
		t.Errorf("the second time: %+v, %+v", plan, summary)
	}
}

func TestAClaimThatExpiresBetweenTwoPlansIsDescribed(t *testing.T) {
	s := newStore(t)
	p := s.planner(erasure.Request{Subjects: []string{"Jane Doe"}})
	described := func() bool {
		plan, err := p.Next(t.Context(), s.view())
		s.must(err)
		return plan.Expired != nil
	}

	first := described()
	s.withHistory("car", "Jane Doe")
	s.expire()
	if second, third := described(), described(); first || !second || third {
		t.Errorf("the plans describe expired claims: %t, %t, %t", first, second, third)
	}
}

func TestAnInterruptedErasureSparesLongerNames(t *testing.T) {
	s := newStore(t)
	var others []assertion.Entry
	for i := range 2 * assertion.MaxErased {
		others = append(others, update(t, fmt.Sprint("Acme plant ", i), "open", assertion.Boolean(true), now))
	}
	_, err := s.log.Write(t.Context(), cluster.Caller{}, others...)
	s.must(err)
	spared, taken := s.withHistory("crane", "Acme plant 999"), s.withHistory("truck", "Acme")
	s.expire()

	plan, _ := s.eraseNow(erasure.Request{Subjects: []string{"Acme"}})
	var unlisted *erasure.Unlisted
	for i, part := range plan.Parts("e", "reason", 0) {
		unlisted = unlisted.With(part)
		if unlisted.Has(spared) {
			t.Errorf("after part %d, the longer name is erased", i)
		}
	}
	if !unlisted.Has(taken) {
		t.Error("the name itself is not erased")
	}
}

func TestTheSettingOfExpiryLosesErasedPrefixes(t *testing.T) {
	jane := erasure.Request{Subjects: []string{"Jane Doe"}}
	for name, c := range map[string]struct {
		request    erasure.Request
		set, stays []string
	}{
		"a name":          {jane, []string{"device/", "users/jane_doe/", "Jane Doe:"}, []string{"device/"}},
		"the last prefix": {jane, []string{"jane_doe/"}, nil},
		"somebody else":   {jane, []string{"Jane Doerr/"}, []string{"Jane Doerr/"}},
		"a prefix":        {erasure.Request{Prefixes: []string{"legal/"}}, []string{"legal/roth/", "leg"}, []string{"leg"}},
	} {
		s := newStore(t)
		expirytest.Set(t, s.log, 60, c.set...)
		s.write(&assertion.Expiry{Pause: true})
		s.write(&assertion.AuditEvent{ID: "a", Topic: assertion.ActCluster, Action: "set_expiry", Detail: fmt.Sprintf("prefixes %q", c.set)})
		before := expirytest.State(t, s.log)

		plan, summary := s.eraseNow(c.request)
		after, removed := expirytest.State(t, s.log), len(c.set)-len(c.stays)
		if on := len(c.stays) > 0; !slices.Equal(after.Prefixes, c.stays) || (after.Seconds == 60) != on || after.Paused != on {
			t.Errorf("%s: %+v", name, after)
		}
		if summary.Entries["expiry"] != removed || summary.Entries["act"] != min(removed, 1) {
			t.Errorf("%s: %+v", name, summary)
		}
		if restored := erasure.SettingAfter(before, plan.Parts("e", "reason", 0)); !reflect.DeepEqual(restored, plan.Setting) {
			t.Errorf("%s: a restore would write %+v, not %+v", name, restored, plan.Setting)
		}
	}
}

func TestAnErasureLeavesALaterSettingOfExpiryAlone(t *testing.T) {
	for name, later := range map[string]*assertion.Expiry{
		"off":    {},
		"paused": {Pause: true},
		"longer": {Seconds: 600, Prefixes: []string{"device/", "jane_doe/"}},
	} {
		s := newStore(t)
		expirytest.Set(t, s.log, 60, "device/", "jane_doe/")
		p := s.planner(erasure.Request{Subjects: []string{"Jane Doe"}})
		stale, err := p.Next(t.Context(), s.view())
		s.must(err)

		s.write(later)
		want := expirytest.State(t, s.log)
		if outcome := s.write(stale.Setting[0]); outcome.Stored() || !reflect.DeepEqual(expirytest.State(t, s.log), want) {
			t.Errorf("%s: the stale entry has the outcome %v, and leaves %+v", name, outcome, expirytest.State(t, s.log))
		}

		plan, err := p.Next(t.Context(), s.view())
		s.must(err)
		for _, e := range plan.Setting {
			s.write(e)
		}
		got := expirytest.State(t, s.log)
		if got.Seconds != want.Seconds || got.Paused != want.Paused || slices.Contains(got.Prefixes, "jane_doe/") || p.Summary.Entries["expiry"] != 1 {
			t.Errorf("%s: the next plan leaves %+v, and counts %v", name, got, p.Summary.Entries)
		}
	}
}
