package answers

import (
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// withUpdates makes histories in which claims can expire, and sources go back on decisions.
func withUpdates(p kindtest.Profile) kindtest.Profile {
	p.Repeats, p.Weights = 8, maps.Clone(p.Weights)
	maps.Copy(p.Weights, map[string]int{"claim": 40, "schema": 8, "set": 80, "denial": 5, "many updates": 20, "relapse": 40, "create if absent": 20})
	return p
}

// The node sweeps by itself, so answers are compared only after it has caught up and expiry is off again.
func TestEveryWayOfAskingAgreesAfterExpiry(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	n := startNode(t)

	answers := map[*history]*v1.Answer{}
	var histories []*history
	for _, seed := range kindtest.Seeds(t, 20) {
		histories = append(histories, newHistory(n, seed, withUpdates))
	}
	for _, h := range histories {
		answers[h] = h.answer(h.question())
	}
	n.expireAll()

	relapses := 0
	for _, h := range histories {
		before, after := answers[h], h.checkPresent()
		if after.Verdict != before.Verdict || after.Value != before.Value {
			t.Fatalf("expiry has turned %q (%s) into %q (%s):\n%s", before.Text, before.Verdict, after.Text, after.Verdict, h.told)
		}
		if strings.Contains(after.Reason, "has agreed with the decision") {
			relapses++
		}
		answers[h] = after
	}
	n.checkConflicts(answers)
	n.checkExport(answers)
	t.Logf("%d decisions were challenged by a source that went back", relapses)
	if relapses == 0 {
		t.Error("the histories try too little")
	}

	for _, h := range histories { // they go on, on top of what is left
		h.told.Exclude("it would change answers while they are compared", "expiry")
		h.told.Steps(3)
		h.joinNames()
		h.must(nil, h.api.AwaitRecount(h.Context(), nil))
		h.checkCreation()
		h.checkPresent()
	}
	for _, h := range histories {
		answers[h] = h.answer(h.question())
	}
	n.checkConflicts(answers)
	n.checkExport(answers)
}

// expireAll lets everything expire that can, and turns expiry off.
func (n *node) expireAll() {
	written := uint64(time.Now().Unix())
	n.must(n.api.SetExpiry(n.Context(), v1.ExpiryRequest{Seconds: new(uint64(expiry.MinSeconds))}))

	var state *v1.ExpiryResponse
	wait.For(n.T, "all that can expire to be gone", func() bool {
		var err error
		state, err = n.api.Expiry(n.Context(), v1.ExpiryRequest{}, "")
		n.must(nil, err)
		return state.Old.Horizon > written && state.Old.Expiring == 0
	})
	n.must(n.api.SetExpiry(n.Context(), v1.ExpiryRequest{Seconds: new(uint64(0))}))

	n.Logf("%d claims have expired", state.Expired)
	if state.Expired == 0 {
		n.Fatal("the histories try too little")
	}
}

// checkPresent asks in every way, and returns the answer.
func (h *history) checkPresent() *v1.Answer {
	want := h.answer(h.question())
	h.checkRoutes(want)
	h.checkChanges(want)
	h.checkFrontEnds(want)
	h.checkSDKs(want)
	if h.Failed() {
		h.Fatalf("the history was:\n%s", h.told)
	}
	return want
}

// checkCreation lets a new signer write twice on the condition that it has said nothing. Whatever has happened to the
// question and the source, only the second write conflicts, unless another signer keeps the value or it does not fit the schema.
func (h *history) checkCreation() {
	source := pick(h, h.told.Profile.Sources...)
	writer, err := h.api.Writer(source, assertion.Expert, claimtest.Key("newcomer to "+source))
	h.must(nil, err)
	h.told.Note("a new signer sets a value for %s twice, if it has said nothing there", source)

	create := func() (code string) {
		q := h.question()
		_, err := writer.UnchangedSince(0).Set(h.Context(), q.Subject, q.Predicate, "10 mg")
		if failed, ok := errors.AsType[*client.WriteError](err); ok && len(failed.Stored) > 0 { // beside a plain claim of another signer
			return ""
		}
		if refusal, ok := errors.AsType[*client.Error](err); ok {
			return refusal.Code
		}
		h.must(nil, err)
		return ""
	}

	first, second := create(), create()
	bothRefused := (first == v1.CodeWouldNotCount || first == v1.CodeOtherSigner || first == assertion.CodeObjectInvalid) && second == first
	if !bothRefused && (first != "" || second != v1.CodeChangedSince) {
		h.Errorf("the two writes got the codes %q and %q", first, second)
	}
}
