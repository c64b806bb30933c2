package client

import (
	"encoding/json"
	"errors"
	"io"
	"math"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// These tests are about what is particular to Go. tests/writers checks what all SDKs share.

func TestTheValuesOfARow(t *testing.T) {
	type status string
	for _, c := range []struct {
		value any
		want  assertion.ObjectValue // zero if it is refused
	}{
		{status("open"), assertion.Text("open")},
		{[]bool{true}, assertion.Boolean(true)},
		{uint8(7), assertion.Number(7)},
		{float32(19.99), assertion.Number(19.99)},
		{json.Number("2e-6"), assertion.Number(0.000002)},
		{int64(1 << 53), assertion.Number(1 << 53)},
		{assertion.Reference("Oslo"), assertion.Reference("Oslo")},
		{time.Date(2024, 3, 1, 2, 0, 0, 0, time.FixedZone("", 7200)), assertion.Text("2024-03-01T00:00:00Z")},
		{[]string(nil), assertion.Reference(unknownValue)},
		{json.Number("6.02E23"), assertion.Number(6.02e23)},
		{json.Number("0.12345678901234567890123"), assertion.Number(0.12345678901234568)},
		{float64(1 << 70), assertion.Number(1 << 70)},
		{time.March, assertion.Number(3)},
		{value: int64(1<<53 + 1)},
		{value: uint64(math.MaxUint64)},
		{value: json.Number("7310554420917760013.00")},
		{value: json.Number("7.310554420917760013e18")},
		{value: big.NewInt(7)},
		{value: []float64{1, math.NaN()}},
		{value: []byte("text")},
		{value: assertion.ObjectValue{}},
		{value: new(7)},
	} {
		var got assertion.ObjectValue
		s, err := new(Writer).statementOf(&Row{Subject: "s", Predicate: "p", Value: c.value}, 1)
		if err == nil {
			got = s.claims[0].Object
		}
		if got != c.want || (err != nil) != c.want.IsZero() {
			t.Errorf("%#v: got %v (%v), want %v", c.value, got, err, c.want)
		}
	}
}

func TestAWriterMakesNoKey(t *testing.T) {
	t.Setenv(SigningKeyVariable, "")
	_, err := new(Client).Writer("shop", assertion.Expert, nil)
	if err == nil || !strings.Contains(err.Error(), SigningKeyVariable) {
		t.Errorf("without a key: %v", err)
	}
}

func TestAFailedRequestNamesTheRowsBeforeIt(t *testing.T) {
	text := strings.Repeat("x", 50_000) // 20 of these fit into a request
	node, _ := server(t, func(n int32, w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if n > 1 || r.Header.Get(v1.HeaderPrefer) != "" {
			problem(w, http.StatusForbidden, v1.CodeForbidden)
			return
		}
		named := strings.Count(string(body), `"source":"shop"`)
		_ = json.NewEncoder(w).Encode(v1.BatchResponse{Results: slices.Repeat([]v1.BatchResult{{Status: v1.StatusCreated}}, named)})
	})
	t.Setenv(SigningKeyVariable, strings.Repeat("07", 32))
	shop, err := newClient(t, []string{node.URL}).Writer("shop", assertion.Expert, nil)
	if err != nil {
		t.Fatal(err)
	}

	rows := slices.Repeat([]Row{{Subject: "s", Predicate: "p", Value: []string{text + "a", text + "b", text + "c"}}}, 7)
	_, err = shop.SetMany(WithoutHints(t.Context()), rows)
	failed, ok := errors.AsType[*WriteError](err)
	if !ok || !errors.Is(err, Code(v1.CodeForbidden)) || !slices.Equal(failed.Stored, []int{0, 1, 2, 3, 4, 5}) {
		t.Errorf("got %v", err)
	}
}

func TestAnUncheckedRowGoesToTheNextNode(t *testing.T) {
	behind, _ := server(t, func(_ int32, w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"results":[{"status":"created","counts":false,"why_not":{"reason":"unchecked"}}]}`)
	})
	current, asked := server(t, func(_ int32, w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"results":[{"status":"exists","counts":true}]}`)
	})
	t.Setenv(SigningKeyVariable, strings.Repeat("07", 32))
	shop, err := newClient(t, []string{behind.URL, current.URL}).Writer("shop", assertion.Expert, nil)
	if err != nil {
		t.Fatal(err)
	}

	written, err := shop.SetMany(t.Context(), []Row{{Subject: "kettle", Predicate: "price", Value: 20}})
	if err != nil || !written[0].Counts || asked.Load() != 1 {
		t.Errorf("got %+v, %v, after %d requests to the second node", written, err, asked.Load())
	}
}
