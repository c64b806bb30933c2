package clustertest

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// historyLengths are the numbers of updates on some questions. Version 0.7 keeps sums and a summary only for the
// longest. The others have as many claims as it lists without sums, or more than later versions do for most questions.
var historyLengths = []int{30, 32, 40}

// addedBy07 is data of the kinds that came with version 0.7: complete values and lists, a code that ignores its
// gaps, a correction that goes back to a retracted claim, and long histories.
type addedBy07 struct{ name string }

func (a addedBy07) store(u ctlUser) {
	u.c.t.Helper()
	u.run("names", "predicate", "set", a.named("ports"), "--many")
	u.run("names", "predicate", "set", a.named("postcode"), "--type", "code", "--loose-text")

	a.set(u, "scanner",
		a.row("gateway", "ports", []any{22, 443, 8080}), a.row("gateway", "ports", []any{22, 443}),
		a.row("printer", "ports", []any{631}), a.row("printer", "ports", []any{}),
		a.row("depot", "postcode", "114 55"))
	a.set(u, "register", a.row("depot", "postcode", "11455"))

	var updates []client.Row
	for _, length := range historyLengths {
		for reading := range length {
			updates = append(updates, a.row(fmt.Sprint("meter-", length), "reading", reading+1))
		}
	}
	a.set(u, "scanner", updates...)

	a.correctShelf(u, "A", "B", "A")
}

func (a addedBy07) named(what string) string { return a.name + "-" + what }

func (a addedBy07) row(subject, predicate string, value any) client.Row {
	return client.Row{Subject: a.named(subject), Predicate: a.named(predicate), Value: value}
}

func (a addedBy07) set(u ctlUser, source string, rows ...client.Row) {
	u.c.t.Helper()
	writer, err := u.client().Writer(a.named(source), assertion.Expert, claimtest.Key(a.named(source)))
	u.c.do(err)

	_, err = writer.SetMany(u.c.t.Context(), rows)
	u.c.do(err)
}

// correctShelf states each value in turn, with the same timestamp, as a correction of the one that counts.
func (a addedBy07) correctShelf(u ctlUser, shelves ...string) {
	u.c.t.Helper()
	ctx, db, source := u.c.t.Context(), u.client(), a.named("stocktaking")
	for _, shelf := range shelves {
		stored, err := db.Query(ctx, client.Query{Subject: a.named("crate"), Predicate: a.named("shelf")})
		u.c.do(err)
		var wrong []assertion.Hash
		for _, claim := range stored.Assertions {
			wrong = append(wrong, claim.Hash)
		}

		claim, err := client.NewClaim(a.named("crate"), a.named("shelf"), assertion.Text(shelf)).Source(source, assertion.Expert).At(1_700_000_000).Build()
		u.c.do(err)
		_, err = db.CorrectClaim(ctx, claimtest.Key(source), claim, source, "counted again", wrong...)
		u.c.do(err)
	}
}

func (a addedBy07) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	a.mustAnswer(where, u, "gateway", "ports", "22, 443")
	a.mustAnswer(where, u, "printer", "ports", "unknown")
	a.mustAnswer(where, u, "crate", "shelf", "A")
	for _, length := range historyLengths {
		a.mustAnswer(where, u, fmt.Sprint("meter-", length), "reading", fmt.Sprint(length))
	}

	postcodes, err := u.client().Skeptic(u.c.t.Context(), client.Query{Subject: a.named("depot"), Predicate: a.named("postcode")})
	u.c.do(err)
	if len(postcodes.Claims) != 1 || postcodes.Voices != 2 {
		u.c.t.Errorf("%s has %d postcodes from %d sources, want one from two", where, len(postcodes.Claims), postcodes.Voices)
	}
}

// mustGoOn replaces the lists, corrects the shelf back again, and adds an update to each history.
func (a addedBy07) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	where += " after further writes"
	a.set(u, "scanner", a.row("gateway", "ports", []any{443, 8443}), a.row("printer", "ports", []any{9100}))
	a.mustAnswer(where, u, "gateway", "ports", "443, 8443")
	a.mustAnswer(where, u, "printer", "ports", "9100")

	a.correctShelf(u, "B")
	a.mustAnswer(where, u, "crate", "shelf", "B")

	for _, length := range historyLengths {
		meter := fmt.Sprint("meter-", length)
		a.set(u, "scanner", a.row(meter, "reading", 99))
		a.mustAnswer(where, u, meter, "reading", "99")
	}
}

func (a addedBy07) mustAnswer(where string, u ctlUser, subject, predicate, want string) {
	u.c.t.Helper()
	got, err := u.client().Answer(u.c.t.Context(), client.Query{Subject: a.named(subject), Predicate: a.named(predicate)})
	u.c.do(err)
	if got.Answer.Text != want {
		u.c.t.Errorf("%s answers %q for the %s of %s, want %q", where, got.Answer.Text, predicate, a.named(subject), want)
	}
}
