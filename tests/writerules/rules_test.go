package writerules

import (
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// Each function here prepares a question, and has trial.judge try one write on it.

func addType(t *trial) {
	t.setSchema(t.db, fields{"values": "many", "description": "what is in a dish"})
	t.set(t.db, says("milk", "nuts"))

	change := schemaChange{named: fields{"type": "text"}}
	t.judge(t.describing(change), func() bool {
		now := t.schema()
		changed := now["type"] == "text" || t.way.column == backup // which leaves an existing schema alone
		return changed && now["description"] == "what is in a dish" && t.answers("milk", "nuts")
	})
}

func changeUnit(t *trial) {
	changeReading(t, fields{"type": "number", "unit": "kg"}, fields{"unit": "g"}, 1.2)
}

func changeDecimalMark(t *trial) {
	changeReading(t, fields{"type": "number", "unit": "kg"}, fields{"decimal_comma": true}, "1.250")
}

func changeDateOrder(t *trial) {
	changeReading(t, fields{"type": "date", "date_order": "dmy"}, fields{"date_order": "mdy"}, "05/03/2024")
}

func changeReading(t *trial, before, named fields, value any) {
	t.setSchema(t.db, before)
	t.set(t.db, says(value))
	reading := t.answer()

	change := schemaChange{named: named, unnamed: maps.Clone(before), value: value}
	t.judge(t.describing(change), func() bool { return t.answers(reading...) })
}

func giveFirstUnit(t *trial) {
	t.set(t.db, says(12.0))

	change := schemaChange{named: fields{"type": "number", "unit": "kg"}}
	t.judge(t.describing(change), func() bool { return t.answers("12 kg") })
}

func allowManyValues(t *trial) {
	t.setSchema(t.db, fields{"changes": true})
	t.must(importEdition(t, says("blue").at(earlier).beside("green")))
	t.must(importEdition(t, says("red").at(later).beside("green")))

	change := schemaChange{named: fields{"changes": false, "values": "many"}}
	t.judge(t.describing(change), func() bool { return t.answers("red") })
}

func repeatOlderValue(t *trial) {
	old := says("blue").at(earlier).beside("green")
	t.must(t.way.state(t, old))
	t.stateHere(says("red").at(later).beside("green"))

	t.judge(t.stating(old), func() bool { return t.answers("red") })
}

func writeFraction(t *trial) {
	t.setSchema(t.db, fields{"type": "integer"})

	t.judge(t.stating(says(12.45).beside(980.0)), func() bool { return t.answers() })
	t.checkNeighbour("980")
}

func writeUnlistedValue(t *trial) {
	t.setSchema(t.db, fields{"allow": []string{"red", "green"}})

	t.judge(t.stating(says("purple").beside("green")), func() bool { return t.answers() })
	t.checkNeighbour("green")
}

func writeOverAnotherSigner(t *trial) {
	t.set(t.db, says("Oslo").at(earlier).by("a service"))

	t.judge(t.stating(says("Bergen").beside("Bodø")), func() bool { return t.answers("Oslo") && t.count() == 1 })
	t.checkNeighbour("Bodø")
}

func writeWithNewKey(t *trial) {
	t.stateHere(says("Graz").at(earlier).by("a lost keyring"))

	t.judge(t.stating(says("Porto")), func() bool { return t.answers("Graz") && t.count() == 1 })
}

func shortenList(t *trial) {
	t.setSchema(t.db, fields{"values": "many"})
	t.must(t.way.state(t, says("celery", "milk", "soy").at(earlier)))
	if !t.answers("celery", "milk", "soy") {
		t.Fatalf("the first list gives %q", t.answer())
	}

	t.judge(t.stating(says("celery", "soy")), func() bool { return t.answers("celery", "soy") })
}

func repeatErasedValue(t *trial) {
	secret := says(t.secret()).beside("healthy")
	t.must(t.way.state(t, secret))
	t.erase(t.db)

	t.judge(t.stating(secret), func() bool { return !t.holds(t.secret()) })
}

// eraseAtItsOrigin erases a value in the database where it was first written. The way then writes about somebody else.
func eraseAtItsOrigin(t *trial) {
	t.must(t.way.state(t, says(t.secret()).at(earlier).beside("healthy")))
	if t.way.copies {
		t.erase(t.partner().Client())
	} else {
		t.erase(t.db)
	}

	next := says("healthy")
	next.aboutNeighbour = true
	isGone := func() bool { return !t.holds(t.secret()) && !t.holds(t.subject) }
	t.judge(t.stating(next), isGone)

	if t.way.column == export { // whose refusal advises this
		t.want = right
		t.judge(func() error { return importExport("--mirror")(t) }, isGone)
	}
}

func dateByYear(t *trial) {
	t.judge(t.stating(says("red").at("2024")), func() bool {
		return t.isDated(time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)) && t.answerAsOf("2023") == "" && t.answerAsOf("2024") == "red"
	})
}

func dateWithOffset(t *trial) {
	t.judge(t.stating(says("red").at("2024-06-30T14:30:00+05:00")), func() bool {
		return t.isDated(time.Date(2024, 6, 30, 9, 30, 0, 0, time.UTC))
	})
}

func dateAmbiguously(t *trial) {
	t.judge(t.stating(says("red").at("03/04/2020")), func() bool { return t.answers() })
}

func (t *trial) isDated(want time.Time) bool {
	claims := t.claims()
	return len(claims) == 1 && claims[0].Timestamp == uint64(want.Unix())
}

// checkNeighbour checks that a way with several rows has stored the one beside a refused cell.
func (t *trial) checkNeighbour(want string) {
	if got := t.answerOf(t.neighbour); t.way.hasRows && !slices.Equal(got, []string{want}) {
		t.Errorf("the other row gives %q, want %q", got, want)
	}
}

func (t *trial) secret() string { return "gout of " + t.predicate }

func (t *trial) erase(db *client.Client) {
	if !t.holds(t.secret()) {
		t.Fatal("there is nothing to erase")
	}

	_, err := db.Erase(t.Context(), v1.EraseRequest{Subjects: []string{t.subject}, Reason: "a request"})
	t.must(err)
}

// holds reports whether any record of the node has a text.
func (t *trial) holds(text string) bool {
	file, err := t.db.Export(t.Context(), client.ExportQuery{})
	t.must(err)
	defer file.Close()

	all, err := io.ReadAll(file)
	t.must(err)
	return strings.Contains(string(all), text)
}
