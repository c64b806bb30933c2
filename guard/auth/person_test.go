package auth

import (
	"errors"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func noor() Person { return Person{Address: "Noor@example.com", Role: assertion.RoleAdmin} }

func noon() time.Time { return time.Unix(1_800_000_000, 0) }

func TestAPersonsSessionEndsWithTheSettingsThatItBeganUnder(t *testing.T) {
	session := Company{Settings: "a"}.SignIn(noor(), 0, noon())
	for starts, valid := range map[string]bool{"a": true, "a a a": true, "b": false, "off": false, "b a": false, "off a": false, "b off a a": false} {
		company, now := Company{Settings: "a"}, noon()
		for settings := range strings.FieldsSeq(starts) {
			company, now = company.With(strings.TrimPrefix(settings, "off"), now), now.Add(time.Millisecond)
		}
		if err := company.Check(session, now); valid && err != nil || !valid && !errors.Is(err, ErrNoSession) {
			t.Errorf("after starts with %s: %v", starts, err)
		}
		if err := company.Check(company.SignIn(noor(), 0, now), now); (err == nil) != (starts != "off") {
			t.Errorf("a new session after starts with %s: %v", starts, err)
		}
	}
}

func TestCheckingAPersonsSession(t *testing.T) {
	a := Company{Settings: "a"}
	fresh, of03 := a.SignIn(noor(), 0, noon()), &Session{Identity: noor().Address, Ref: newSessionRef(1 << 40)}
	for name, tc := range map[string]struct {
		company Company
		session *Session
		age     time.Duration
		valid   bool
	}{
		"at the end of its lifetime":                {a, fresh, SessionLifetime - time.Millisecond, true},
		"beyond it":                                 {a, fresh, SessionLifetime, false},
		"beyond it, after a far mark":               {a, a.SignIn(noor(), 1<<40, noon()), SessionLifetime, false},
		"of version 0.3":                            {a, of03, 0, false},
		"of version 0.3, without a provider":        {Company{}, of03, 0, false},
		"on a node that gets these settings later":  {Company{Settings: "b"}.With("a", noon().Add(time.Minute)), fresh, time.Hour, true},
		"after a start with a clock that was ahead": {a.With("b", noon().AddDate(1, 0, 0)).With("a", noon().Add(-time.Second)), fresh, 0, true},
	} {
		if err := tc.company.Check(tc.session, noon().Add(tc.age)); tc.valid && err != nil || !tc.valid && !errors.Is(err, ErrNoSession) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// signOuts is what the state holds, by identity.
type signOuts map[string]assertion.SignOut

func (s signOuts) store(entries []assertion.Entry) {
	for _, e := range entries {
		ended := e.(*assertion.SignOut)
		held := s[ended.Identity]
		s[ended.Identity] = *held.Merge(ended, 0)
	}
}

func (s signOuts) ends(identity string, session assertion.SessionRef) (bool, error) {
	held := s[identity]
	return held.Ends(session), nil
}

func TestSigningOutEverywhereEndsExactlyTheEarlierSessionsWhateverTheClocksSay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		state, ended := signOuts{}, map[*Session]bool{}
		for range rapid.IntRange(1, 20).Draw(t, "steps") {
			address := rapid.SampledFrom([]string{"noor@example.com", "Noor@Example.com", "ravi@example.com"}).Draw(t, "address")
			now := noon().Add(rapid.SampledFrom([]time.Duration{0, time.Second, -time.Hour, 24 * time.Hour}).Draw(t, "clock"))
			mark := state[Everywhere(address)].Through
			if rapid.Bool().Draw(t, "signs in") {
				ended[Company{Settings: "a"}.SignIn(Person{Address: address}, mark, now)] = false
				continue
			}
			state.store(SignOutEverywhere(address, mark, now))
			for session := range ended {
				ended[session] = ended[session] || strings.EqualFold(session.Identity, address)
			}
		}
		for session, want := range ended {
			if got, err := session.SignedOut(state.ends); got != want || err != nil {
				t.Fatalf("%+v is signed out: %v, %v", session, got, err)
			}
		}
	})
}

// A node of version 0.3 looks only at what is stored under SignsOutAs.
func TestSigningOutEverywhereHoldsOnNodesOfVersion03(t *testing.T) {
	state, company := signOuts{}, Company{Settings: "a"}
	for round := range 3 { // all in one second
		mark := state[Everywhere(noor().Address)].Through
		session := company.SignIn(noor(), mark, noon())
		before, _ := state.ends(session.SignsOutAs(), session.Ref)
		state.store(SignOutEverywhere(noor().Address, mark, noon()))
		if after, _ := state.ends(session.SignsOutAs(), session.Ref); before || !after {
			t.Errorf("round %d: ended before the sign-out: %v, and after it: %v", round, before, after)
		}
	}
	for identity := range state {
		if strings.Contains(identity, "example") {
			t.Errorf("%s holds the address, which no erasure would reach there", identity)
		}
	}
}
