package history

import (
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

func TestOnlyRecordsUnderTheSameNamesShareAHistory(t *testing.T) {
	keys := map[Key]int{}
	for _, e := range []assertion.Entry{
		&assertion.Settlement{Subject: "a", Predicate: "b", Reason: "first"},
		&assertion.Settlement{Subject: "a", Predicate: "b", Reason: "second"},
		&assertion.Settlement{Subject: "b", Predicate: "a"},
		&assertion.Alias{Name: "a", Canonical: "b"},
		&assertion.Alias{Name: "a", Canonical: "b", Removed: true},
		&assertion.Alias{Name: "a", Canonical: "c"},
	} {
		key, ok := KeyOf(e)
		if !ok {
			t.Errorf("%+v belongs to no history", e)
		}
		keys[key]++
	}
	if len(keys) != 4 {
		t.Errorf("the histories are %v, want four", keys)
	}
	if _, ok := KeyOf(&assertion.Label{Subject: "a", Predicate: "b"}); ok {
		t.Error("a label belongs to a history")
	}
}

func TestTheDigestIsTheOneThatTheReferenceDefines(t *testing.T) {
	previous, alias := assertion.Hash{7}, &assertion.Alias{Name: "a", Canonical: "b"}
	record, err := assertion.AppendEntry(nil, alias)
	if err != nil {
		t.Fatal(err)
	}
	hash := blake3.Sum256(record)
	got, err := Extend(previous, alias)
	if want := blake3.Sum256(append(previous[:], hash[:]...)); err != nil || got != want {
		t.Errorf("the digest is %s, want %x: %v", got, want, err)
	}
}
