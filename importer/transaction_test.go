package importer

import (
	"context"
	"errors"
	"fmt"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// compareIn compares the rows of a source within a transaction.
func (u *user) compareIn(t *Transaction, source, rows string) *Edition {
	u.mapping.Source = source
	return must(t.Compare(u.Context(), u.plan(rows), u.options))
}

func TestSeveralFilesCountTogether(t *testing.T) {
	u := newUser(t)
	tx := Begin(u.client, u.keyring)
	tx.Job = assertion.Hash{7}
	editions := []*Edition{u.compareIn(tx, "atlas", "a,1"), u.compareIn(tx, "guide", "b,2")}
	for _, e := range editions {
		if got := must(tx.Stage(t.Context(), e, u.options)); *got.Import != tx.ID {
			t.Errorf("got %+v", got)
		}
	}
	u.expectClaims("")
	if made, err := tx.RepeatEdition(t.Context()); !made || err != nil || !tx.Compared(client.SourceHash("guide")) || tx.Compared(client.SourceHash("other")) {
		t.Errorf("the transaction has no edition (%v), or other sources", err)
	}
	if err := tx.Publish(t.Context()); err != nil {
		t.Fatal(err)
	}
	u.expectWrites("staged claims a=1", "staged steps added:1 settings edition:0", "staged claims b=2", "staged steps added:1 settings edition:0!", "publish on 2 for a job")
	u.expectClaims("a=1 b=2")
}

func TestARefusedEditionIsNotBlamedOnTheNextFile(t *testing.T) {
	u := newUser(t)
	tx := Begin(u.client, u.keyring)
	must(tx.Stage(t.Context(), u.compareIn(tx, "atlas", "a,1"), u.options))
	u.refuse = map[string]string{"edition": v1.CodeNotOwner}
	_, err := tx.Stage(t.Context(), u.compareIn(tx, "guide", "b,2"), u.options)
	u.expectError(err, client.Code(v1.CodeNotOwner), `the source "atlas"`)
}

func TestAComparisonWithoutItsConsentIsNotStaged(t *testing.T) {
	u := newUser(t)
	u.run("a,1")
	tx := Begin(u.client, u.keyring)
	e, _ := tx.Compare(t.Context(), u.plan("b,1"), u.options)
	_, err := tx.Stage(t.Context(), e, u.options)
	u.expectError(err, ErrNoEdition, "--allow-removals")
	u.expectWrites()
}

func TestATransactionIsOvertakenByAnotherEdition(t *testing.T) {
	for name, pinned := range map[string]bool{"after its comparison": false, "after it was pinned": true} {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			u.run("a,1")
			tx := Begin(u.client, u.keyring)
			e := u.compareIn(tx, "atlas", "a,2")
			if !must(tx.Holds(t.Context(), e, u.options)) {
				t.Error("the comparison does not hold although nothing has changed")
			}
			pin := func() {
				if pinned {
					if err := tx.Pin(t.Context(), "atlas"); err != nil {
						t.Fatal(err)
					}
				}
			}
			pin()
			u.run("a,3")
			if must(tx.Holds(t.Context(), e, u.options)) {
				t.Error("the comparison holds after another edition")
			}
			if pinned {
				pin()
				e = u.compareIn(tx, "atlas", "a,2")
			}
			must(tx.Stage(t.Context(), e, u.options))
			u.expectError(tx.Publish(t.Context()), ErrAborted, `the source "atlas" has got another edition`)
			u.expectClaims("a=3")
		})
	}
}

func TestATransactionWithoutChangedSourcesRepeatsAnEdition(t *testing.T) {
	u := newUser(t)
	u.options.Edition.Position = 3
	u.run("a,1")
	u.mapping.Source = "guide"
	u.run("b,1")
	before := u.steps[2]

	tx := Begin(u.client, u.keyring)
	u.compareIn(tx, "new", "c,")
	if made, err := tx.RepeatEdition(t.Context()); made || err != nil || tx.Publish(t.Context()) != nil {
		t.Errorf("without an earlier edition: %v, %v", made, err)
	}
	u.expectWrites()

	u.mapping.Source = "atlas"
	must(tx.Recall(t.Context(), u.plan("a,1"), u.options))
	u.compareIn(tx, "guide", "b,1")
	if made, err := tx.RepeatEdition(t.Context()); !made || err != nil || tx.Publish(t.Context()) != nil {
		t.Fatal(made, err)
	}
	u.expectWrites("staged steps added:0 settings edition:0!", "publish on 3")
	got := u.steps[len(u.steps)-1]
	if got.Source != before.Source || got.Timestamp != before.Timestamp || got.Position != 3 || got.File != "rows.csv" || got.Import != tx.ID {
		t.Errorf("the edition is %+v, after %+v", got, before)
	}
}

func TestTheRepeatedEditionIsThatOfTheLastComparison(t *testing.T) {
	u := newUser(t)
	u.run("a,1")
	u.mapping.Timestamp = "2021-01-01"
	tx := Begin(u.client, u.keyring)
	u.compareIn(tx, "atlas", "a,2")
	u.run("a,2") // another run gets there first, so the second comparison finds nothing to change
	newest := u.steps[len(u.steps)-1]
	must(tx.Stage(t.Context(), u.compareIn(tx, "atlas", "a,2"), u.options))
	if made, err := tx.RepeatEdition(t.Context()); !made || err != nil || tx.Publish(t.Context()) != nil {
		t.Fatal(made, err)
	}
	if got := u.steps[len(u.steps)-1]; got.Import != tx.ID || got.Timestamp != newest.Timestamp {
		t.Errorf("the repeated edition has the date %d, want %d", got.Timestamp, newest.Timestamp)
	}
}

func TestAStageThatMayNotBeOpenedHasChangedNothing(t *testing.T) {
	u := newUser(t)
	u.refuse = map[string]string{"note": v1.CodeForbidden, "discard": v1.CodeForbidden}
	tx := Begin(u.client, u.keyring)
	u.expectError(tx.Abandon(t.Context(), tx.Open(t.Context())), ErrAborted, v1.CodeForbidden)
	u.expectWrites("note")
}

func TestWhatPublishingEndsWith(t *testing.T) {
	for want, tc := range map[string]struct {
		outcome   v1.StageResponse
		unchanged bool
	}{
		"was revoked meanwhile":  {v1.StageResponse{State: v1.StageKeyRevoked}, true},
		"has been discarded":     {v1.StageResponse{State: v1.StageDiscarded}, true},
		"has kept a part of it ": {v1.StageResponse{State: v1.StagePublished, Refused: 1}, false},
	} {
		u, progress := newUser(t), ""
		u.options.Publishing = func(stored, records uint64) { progress += fmt.Sprint(stored, "/", records) }
		u.outcomes = []v1.StageResponse{{State: v1.ImportPublishing, Stored: 1, Records: 3}, tc.outcome}
		_, err := u.try("a,1")
		u.expectError(err, nil, want)
		if errors.Is(err, ErrAborted) != tc.unchanged || progress != "1/3" {
			t.Errorf("got %v after the progress %q", err, progress)
		}
	}
}

func TestAbandonSaysWhatHasBecomeOfTheStage(t *testing.T) {
	cause := errors.New("the cause")
	for name, tc := range map[string]struct {
		state, refusal, want string
		unchanged            bool
	}{
		"discarded":   {unchanged: true},
		"unknown":     {refusal: v1.CodeNotFound, unchanged: true},
		"unreachable": {refusal: "broken", want: "either all of it counts or none"},
		"publishing":  {state: v1.ImportPublishing, want: "the cluster finishes it"},
		"published":   {state: v1.StagePublished, want: "the cluster finishes it"},
	} {
		u := newUser(t)
		tx := Begin(u.client, u.keyring)
		u.expectError(tx.Abandon(t.Context(), cause), ErrAborted, "the cause")
		if err := tx.Open(t.Context()); err != nil {
			t.Fatal(err)
		}
		u.refuse = map[string]string{"discard": tc.refusal}
		if tc.state != "" {
			u.outcomes = []v1.StageResponse{{State: tc.state}}
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		err := tx.Abandon(ended, cause)
		u.expectWrites("note", "discard")
		u.expectError(err, cause, tc.want)
		if errors.Is(err, ErrAborted) != tc.unchanged {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWithdrawEmptiesASource(t *testing.T) {
	u := newUser(t)
	u.mapping.Source = "guide"
	u.run("z,9")
	u.mapping.Source = "atlas"
	u.run("a,1")
	older := len(u.steps) - 1
	u.run("a,1 b,2")
	kept, future := len(u.steps)-1, uint64(1)<<33
	undone := u.run("a,1 b,2 c,3")
	u.steps[older].Timestamp, u.steps[kept].Timestamp, u.steps[len(u.steps)-1].Timestamp = future+1, future, future+1
	must(Undo(t.Context(), u.client, *undone.Import, u.keyring, false))
	source := v1.ImportSource{SourceHash: client.SourceHash("atlas"), Name: "atlas", AgentID: u.agent()}

	stranger := u.newUser()
	u.expectError(Begin(u.client, stranger.keyring).Withdraw(t.Context(), source), ErrKeyMissing, source.AgentID.String()[:12])

	tx := Begin(u.client, u.keyring)
	must(tx.Stage(t.Context(), u.compareIn(tx, "guide", "z,8"), u.options))
	if err := errors.Join(tx.Withdraw(t.Context(), source), tx.Publish(t.Context())); err != nil {
		t.Fatal(err)
	}
	u.expectWrites("staged claims z=8", "staged steps added:1 gone:1 settings edition:1", "staged steps gone:2", "staged steps edition:1!", "publish on 2")
	u.expectClaims("z=8")
	if last := u.steps[len(u.steps)-1]; last.Removed != 2 || last.Timestamp != future {
		t.Errorf("the empty edition is %+v", last)
	}
}
