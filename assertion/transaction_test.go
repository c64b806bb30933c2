package assertion

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestATransactionRoundTrips(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := &Transaction{Checked: rapid.Uint64().Draw(t, "checked"), Scope: rapid.SampledFrom([]string{"", "team/"}).Draw(t, "scope")}
		for i := range rapid.IntRange(1, 3).Draw(t, "claims") {
			claim := &Assertion{Subject: "s", Predicate: "p", Object: Number(float64(i)), Confidence: 1, Signatures: []Signature{{Version: SignatureV2}}}
			want.Claims = append(want.Claims, claim)
			want.Admissions = append(want.Admissions, genAdmission().Draw(t, "admission"))
		}
		record, err := want.MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}

		got, err := DecodeEntry(KindTransaction, record)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(Entry(want), got); diff != "" || FormatOf(got) != 9 {
			t.Fatalf("format %d: %s", FormatOf(got), diff)
		}
		if _, err := DecodeEntry(KindTransaction, record[:rapid.IntRange(0, len(record)-1).Draw(t, "cut")]); err == nil {
			t.Fatal("a part of the record decodes")
		}
	})
}
