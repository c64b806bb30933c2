package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// fastClock is a node that refuses the last line of a write unless it is dated winsAt. It keeps the claims of each request.
func fastClock(t *testing.T, winsAt uint64) (_ *Writer, requests *[][]assertion.Assertion) {
	requests = new([][]assertion.Assertion)
	node, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
		if got := r.URL.RawQuery; got != "cluster_id=c1&standing=true&unchanged_since=0" {
			t.Errorf("the query is %s", got)
		}

		var claims []assertion.Assertion
		for lines := json.NewDecoder(r.Body); lines.More(); {
			var line json.RawMessage
			_ = lines.Decode(&line)
			claim, err := assertion.DecodeJSON(line)
			if err != nil {
				t.Error(err)
				return
			}
			claims = append(claims, *claim)
		}
		*requests = append(*requests, claims)

		if claims[len(claims)-1].Timestamp == winsAt {
			_ = json.NewEncoder(w).Encode(v1.BatchResponse{Results: slices.Repeat([]v1.BatchResult{{Status: v1.StatusCreated}}, len(claims))})
			return
		}
		w.Header().Set("Content-Type", v1.MediaProblem)
		w.WriteHeader(http.StatusUnprocessableEntity)
		_ = json.NewEncoder(w).Encode(v1.Problem{Status: http.StatusUnprocessableEntity, Code: v1.CodeWouldNotCount,
			Lines: []v1.UncountedLine{{Line: len(claims), WhyNot: v1.WhyNot{Reason: v1.ReasonSlowerClock, WinsAt: winsAt}}}})
	})

	shop, err := newClient(t, []string{node.URL}).Writer("shop", assertion.Expert, claimtest.Key("shop"))
	if err != nil {
		t.Fatal(err)
	}
	return shop.UnchangedSince(0).InCluster("c1"), requests
}

func TestAConditionalWriteGetsPastAFasterClockAsAWhole(t *testing.T) {
	winsAt := uint64(time.Now().Unix()) + 200
	shop, requests := fastClock(t, winsAt)
	dated := Row{Subject: "kettle", Predicate: "colours", Value: []string{"red", "blue"}, Timestamp: time.Unix(1000, 0)}

	written, err := shop.SetMany(t.Context(), []Row{dated, {Subject: "kettle", Predicate: "price", Value: 20}})
	if err != nil || len(*requests) != 2 {
		t.Fatalf("got %v after %d requests", err, len(*requests))
	}
	second := (*requests)[1]
	if len(second) != 3 || second[0].Timestamp != 1000 || second[0].Event() == "" {
		t.Errorf("the second request has %+v", second)
	}
	if !written[1].Counts || !slices.Equal(written[1].Hashes, []assertion.Hash{second[2].ContentHash()}) {
		t.Errorf("got %+v", written[1])
	}
}

func TestAConditionalWriteKeepsTheDateOfARow(t *testing.T) {
	shop, requests := fastClock(t, 2000)
	_, err := shop.Set(t.Context(), "kettle", "price", 20, Dated(time.Unix(1000, 0)))
	if !errors.Is(err, Code(v1.CodeWouldNotCount)) || !strings.Contains(err.Error(), `row 0 ("kettle", "price")`) || len(*requests) != 1 {
		t.Errorf("got %v after %d requests", err, len(*requests))
	}
}

func TestAConditionalWriteIsNeverSplit(t *testing.T) {
	shop, requests := fastClock(t, 0)
	for _, rows := range [][]Row{
		slices.Repeat([]Row{{Subject: "s", Predicate: "p", Value: 1}}, v1.MaxConditionalClaims+1),
		slices.Repeat([]Row{{Subject: "s", Predicate: "p", Value: strings.Repeat("x", 50_000)}}, 21),
	} {
		_, err := shop.SetMany(t.Context(), rows)
		if invalid, ok := errors.AsType[*assertion.Error](err); !ok || invalid.Code != assertion.CodeTooLarge || len(*requests) > 0 {
			t.Errorf("%d rows: got %v", len(rows), err)
		}
	}
}
