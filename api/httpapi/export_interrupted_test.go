package httpapi_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/importer/exports"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

// importUntil imports a whole export, and is killed in place of a request, counted from 0. It reports whether it came that far.
func importUntil(t *testing.T, from, to *fixture, o exports.SignedOptions, request int) (killed bool) {
	ctx, kill := context.WithCancel(t.Context())
	defer kill()

	node := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request--
		if request >= 0 {
			to.server.ServeHTTP(w, r)
			return
		}
		kill()
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	db, err := client.New([]string{"http://localhost"}, client.WithHTTPClient(inprocess.Client(node, nil)), client.WithAPIKey(rootSecret), client.WithAttempts(1))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	o.Confirm = func(exports.Removals) error { return nil }
	_, err = exports.Signed(ctx, strings.NewReader(from.wholeExport()), db, o)
	if err != nil && ctx.Err() == nil {
		t.Fatal(err)
	}
	return ctx.Err() != nil
}

func unitOf(unit string) *assertion.Schema {
	return &assertion.Schema{Name: expirytest.Update("", 0, 1).Predicate, Type: assertion.TypeNumber, Unit: unit, Values: assertion.ValuesOne}
}

func TestAnInterruptedImportLeavesNoAmountInAnotherUnit(t *testing.T) {
	partner := namedOrigin(t)
	partner.record(unitOf("g"), expirytest.Update("whisk", 150, partner.store.Clock))

	for request, killed := 0, true; killed; request++ {
		shop := waryNode(t, true)
		shop.record(unitOf("kg"))

		killed = importUntil(t, partner, shop, exports.SignedOptions{}, request)
		if file := shop.wholeExport(); strings.Contains(file, "whisk") && strings.Contains(file, `"unit":"kg"`) {
			t.Errorf("killed at request %d, the whisk weighs 150 kg", request)
		}

		importAll(t, t, partner, shop, "", 500)
	}
}

func TestAnInterruptedMirrorErasesAllWhenItIsRepeated(t *testing.T) {
	for request, killed := 0, true; killed; request++ {
		origin, mirror := namedOrigin(t), waryNode(t, true)
		origin.record(expirytest.Update("Mara Quist", 1, origin.store.Clock), &assertion.Alias{Name: "Quist M", Canonical: "Mara Quist"})
		importAll(t, t, origin, mirror, "", 500)
		origin.eraseSubject("Mara Quist")
		origin.record(expirytest.Update("pump", 1, origin.store.Clock))

		killed = importUntil(t, origin, mirror, exports.SignedOptions{Mirror: true}, request)
		err := importWith(t, origin, mirror, "", exports.SignedOptions{Mirror: true})
		if file := mirror.wholeExport(); err != nil || strings.Contains(file, "Quist") || !strings.Contains(file, "pump") {
			t.Errorf("killed at request %d: %v\n%s", request, err, file)
		}
	}
}

func TestAFirstFileOfChangesTurnsNoOwnAmountIntoAnother(t *testing.T) {
	partner, shop := namedOrigin(t), waryNode(t, true)
	partner.record(expirytest.Update("whisk", 150, partner.store.Clock))
	since := fmt.Sprint("?since=", partner.store.Entries)
	partner.record(unitOf("g"))
	shop.record(unitOf("kg"), expirytest.Update("pan", 1.2, shop.store.Clock))

	if err := importWith(t, partner, shop, since, exports.SignedOptions{}); !errors.Is(err, schemacheck.ErrChangesValues) {
		t.Error(err)
	}
}
