package effects

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestEveryKindOfRecordHasItsAspects(t *testing.T) {
	for _, k := range assertion.RecordKinds() {
		if _, ok := aspects[k]; !ok {
			t.Errorf("nothing says what a %s changes: see \"Add a kind of record\" in CONTRIBUTING.md", k)
		}
	}
}

type futureEntry struct{ assertion.Clock }

func (*futureEntry) Kind() assertion.Kind { return 200 }

func TestAnUnknownKindChangesEverything(t *testing.T) {
	for wanted := Claims; wanted <= Dated; wanted <<= 1 {
		c := Changes{Wanted: wanted}
		if err := c.Add(nil, &assertion.Event{Entry: new(futureEntry)}); err != nil || !c.Everything {
			t.Errorf("in the aspect %b it changes %+v (%v)", wanted, c, err)
		}
	}
}

func TestAnAspectNamesTheKindsToRead(t *testing.T) {
	for wanted, want := range map[Aspect][]string{
		Claims:       {"assertion", "supersession", "cosignature", "decision", "tombstone"},
		Sources:      {"source_status", "import_step"},
		Editions:     {"import_step"},
		Names | Keys: {"alias", "predicate", "succession", "revocation"},
		Decisions:    {"settlement"},
		Opinions:     {"vote", "epoch", "tombstone"},
		Titles:       {"source"},
		Trust:        {"endorsement", "label", "seeds", "trust", "truth"},
		Erasures:     {"erasure"},
		Dated:        {"vote", "epoch", "supersession", "settlement", "tombstone", "import_step"},
	} {
		var got []string
		for _, k := range wanted.Kinds() {
			got = append(got, k.String())
		}
		if !slices.Equal(got, want) {
			t.Errorf("the aspect %b has the kinds %q, want %q", wanted, got, want)
		}
	}
}

func TestOnlyADecisionIsDatedByItsCommit(t *testing.T) {
	const committed = kindtest.Start + 1_000_000
	for _, e := range kindtest.Examples() {
		date := Date(&assertion.Event{Entry: e.Entry, Commit: assertion.Commit{At: committed}})
		if aspects[e.Kind]&Dated != 0 && (date < kindtest.Start || (date == committed) != (e.Kind == assertion.KindSettlement)) {
			t.Errorf("%s has the date %d", e.Name, date)
		}
	}
}
