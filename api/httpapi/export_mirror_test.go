package httpapi_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

func (f *fixture) eraseSubject(name string) {
	f.t.Helper()
	read[v1.EraseResponse](f.t, f.do(http.MethodPost, "/v1/erasures", fmt.Sprintf(`{"subjects":[%q],"reason":"ticket 8"}`, name), jsonType, asRoot), http.StatusOK)
}

func (f *fixture) wholeExport() string {
	return f.do(http.MethodGet, "/v1/export", "", asRoot).Body.String()
}

// namedOrigin has a cluster id, under which an import of its exports is recorded.
func namedOrigin(t *testing.T) *fixture {
	origin := waryNode(t, true)
	batch, err := origin.store.DB.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(batch.SetClusterID("origin"), batch.Commit(), batch.Close()); err != nil {
		t.Fatal(err)
	}
	return origin
}

func TestAWholeExportErasesAPersonOnlyInAMirror(t *testing.T) {
	origin, mirror := waryNode(t, true), waryNode(t, true)
	date := origin.store.Clock
	origin.record(expirytest.Update("Mara Quist", 1, date), expirytest.Update("Nils Aho", 1, date), expirytest.Update("tank", 1, date))
	origin.record(&assertion.Alias{Name: "Quist M", Canonical: "Mara Quist"}, new(settlingOn("Mara Quist", 3, "examined")))
	importAll(t, t, origin, mirror, "", 500)
	mirror.record(expirytest.Update("Nils Aho", 77, date))

	origin.eraseSubject("Mara Quist")
	origin.eraseSubject("Nils Aho")
	origin.record(expirytest.Update("pump", 1, date))
	before := mirror.wholeExport()
	if err := importWith(t, origin, mirror, "", exports.SignedOptions{}); !errors.Is(err, exports.ErrMissesErasures) || mirror.wholeExport() != before {
		t.Errorf("a plain import: %v", err)
	}

	for range 2 {
		if err := importWith(t, origin, mirror, "", exports.SignedOptions{Mirror: true}); err != nil {
			t.Fatal(err)
		}
	}
	file := mirror.wholeExport()
	for word, want := range map[string]int{"Quist": 0, `"subject":"Nils Aho"`: 1, `"subject":"tank"`: 1, `"subject":"pump"`: 1} {
		if strings.Count(file, word) != want {
			t.Errorf("the mirror should have %s %d times:\n%s", word, want, file)
		}
	}
}

func TestAWholeExportFailsWhereItCannotEraseExpiredClaims(t *testing.T) {
	origin, mirror := namedOrigin(t), waryNode(t, true)
	for i := range 40 {
		origin.store.Clock += 10
		origin.record(expirytest.Update("Mara Quist", float64(i), origin.store.Clock), expirytest.Update("tank", float64(i), origin.store.Clock))
	}
	origin.store.Clock += 100
	origin.now, mirror.now, mirror.store.Clock = origin.store.Clock, origin.store.Clock, origin.store.Clock
	since := fmt.Sprint(origin.store.Entries)
	importAll(t, t, origin, mirror, "", 500)

	expirytest.Set(t, origin.store.Log, 10)
	expirytest.Sweep(t, origin.store.Log)
	origin.eraseSubject("Mara Quist")
	for _, asMirror := range []bool{true, false} {
		err := importWith(t, origin, mirror, "", exports.SignedOptions{Mirror: asMirror})
		if !errors.Is(err, exports.ErrMissesErasures) || !strings.Contains(err.Error(), "--since "+since) {
			t.Errorf("as a mirror: %t: %v", asMirror, err)
		}
	}

	importAll(t, t, origin, mirror, "?since="+since, 500)
	if file := mirror.wholeExport(); strings.Contains(file, "Quist") {
		t.Errorf("the mirror has:\n%s", file)
	}
}

func TestAMirrorErasesTheAliasesAndDecisionsOfAnErasedPrefix(t *testing.T) {
	for _, usedAgain := range []bool{false, true} {
		origin, mirror := namedOrigin(t), waryNode(t, true)
		date := origin.store.Clock
		origin.record(expirytest.Update("ward/Quist", 1, date), expirytest.Update("yard/tank", 1, date))
		origin.record(&assertion.Alias{Name: "ward/Quist M", Canonical: "ward/Quist"}, &assertion.Alias{Name: "yard/vat", Canonical: "yard/tank"},
			new(settlingOn("ward/Quist", 3, "examined")))
		since := fmt.Sprint(origin.store.Entries)
		importAll(t, t, origin, mirror, "", 500)

		origin.eraseSubject("ward/*")
		want := map[string]int{"Quist": 0, "examined": 0, "yard/vat": 1}
		if usedAgain {
			origin.record(expirytest.Update("ward/Aho", 1, date), &assertion.Alias{Name: "ward/Aho N", Canonical: "ward/Aho"})
			want["ward/Aho N"] = 1
		}

		// The first import brings the new records, and erases nothing.
		if err := importWith(t, origin, mirror, "", exports.SignedOptions{KeepErased: true}); err != nil {
			t.Fatal(err)
		}
		err := importWith(t, origin, mirror, "", exports.SignedOptions{Mirror: true})
		if usedAgain && errors.Is(err, exports.ErrMissesErasures) && strings.Contains(err.Error(), "--since "+since) {
			importAll(t, t, origin, mirror, "?since="+since, 500)
			err = importWith(t, origin, mirror, "", exports.SignedOptions{Mirror: true})
		}
		if err != nil {
			t.Fatal(err)
		}

		file := mirror.wholeExport()
		for word, count := range want {
			if strings.Count(file, word) != count {
				t.Errorf("used again: %t: the mirror should have %s %d times:\n%s", usedAgain, word, count, file)
			}
		}
	}
}

func TestARepeatedSelectionFailsOnlyAfterAnErasureInIt(t *testing.T) {
	const selection = "?subject=ward*"
	origin, copied := namedOrigin(t), waryNode(t, true)
	date := origin.store.Clock
	origin.record(expirytest.Update("crm 7", 1, date), expirytest.Update("Nils Aho", 1, date), &assertion.Alias{Name: "crm 7", Canonical: "ward/Quist"})
	copied.record(expirytest.Update("ward/own", 1, date))
	since := fmt.Sprint(origin.store.Entries)
	importAll(t, t, origin, copied, selection, 500)

	origin.eraseSubject("Nils Aho")
	origin.record(expirytest.Update("ward/bed", 1, date))
	importAll(t, t, origin, copied, selection, 500)

	origin.eraseSubject("ward/Quist")
	err := importWith(t, origin, copied, selection, exports.SignedOptions{})
	if !errors.Is(err, exports.ErrMissesErasures) || !strings.Contains(err.Error(), "--since "+since) {
		t.Fatal(err)
	}

	importAll(t, t, origin, copied, selection+"&since="+since, 500)
	if file := copied.wholeExport(); strings.Contains(file, "Quist") || strings.Contains(file, "crm 7") {
		t.Errorf("the copy has:\n%s", file)
	}
}

func TestAWriteKeyImportsChangesAndNoticesASkippedFile(t *testing.T) {
	for _, key := range []v1.KeyRequest{{Name: "nightly", Role: assertion.RoleWrite}, {Name: "ward", Role: assertion.RoleWrite, SubjectPrefix: "ward/"}} {
		origin, mirror := namedOrigin(t), waryNode(t, true)
		secret := mirror.newKey(key).Secret
		aDayPasses := func(subject string) (changes string) {
			changes = fmt.Sprint("?since=", origin.store.Entries)
			origin.record(expirytest.Update(subject, 1, origin.store.Clock))
			return changes
		}

		aDayPasses("ward/first")
		importAll(t, t, origin, mirror, "", 500)
		if err := importAs(t, secret, origin, mirror, aDayPasses("ward/second"), exports.SignedOptions{}); err != nil {
			t.Fatal(err)
		}

		skipped := aDayPasses("ward/third")
		err := importAs(t, secret, origin, mirror, aDayPasses("ward/fourth"), exports.SignedOptions{})
		if !errors.Is(err, exports.ErrMissesErasures) || !strings.HasSuffix(err.Error(), "--since "+strings.TrimPrefix(skipped, "?since=")) {
			t.Fatalf("%s: %v", key.Name, err)
		}

		err = importAs(t, secret, origin, mirror, skipped, exports.SignedOptions{})
		if file := mirror.wholeExport(); err != nil || !strings.Contains(file, "ward/third") {
			t.Errorf("%s: %v; the mirror has:\n%s", key.Name, err, file)
		}
	}
}
