package client_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAPlanMayChangeOnlyWhatTheCorrectionLeavesOpen(t *testing.T) {
	right, wrong := claimtest.Claim(1), claimtest.Claim(2)
	for name, change := range map[string]func(*v1.CorrectResponse){
		"":                 func(p *v1.CorrectResponse) { p.Claims[0].Marks = map[string]any{assertion.MetaValidUntil: "2030"} },
		"a given date":     func(p *v1.CorrectResponse) { p.Claims[0].Timestamp-- },
		"the class":        func(p *v1.CorrectResponse) { p.Claims[0].SourceClass = (right.SourceClass + 1) % assertion.NumTiers },
		"the confidence":   func(p *v1.CorrectResponse) { p.Claims[0].Confidence /= 2 },
		"the source":       func(p *v1.CorrectResponse) { p.Claims[0].SourceHash = assertion.Hash{1} },
		"a denial":         func(p *v1.CorrectResponse) { p.Claims[0].Marks = map[string]any{assertion.MetaDenies: true} },
		"no claim":         func(p *v1.CorrectResponse) { p.Claims = nil },
		"a further claim":  func(p *v1.CorrectResponse) { p.Claims = append(p.Claims, v1.PlannedClaim{Of: 1}) },
		"a further target": func(p *v1.CorrectResponse) { p.Withdrawn[0].Hash = assertion.Hash{1} },
		"another content":  func(p *v1.CorrectResponse) { p.Withdrawn[0].Claim = right },
	} {
		plan := v1.CorrectResponse{
			Claims:    []v1.PlannedClaim{{Timestamp: right.Timestamp, SourceClass: right.SourceClass, Confidence: right.Confidence, SourceHash: right.SourceHash}},
			Withdrawn: []v1.CorrectedClaim{{Hash: wrong.ContentHash()}},
		}
		change(&plan)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", v1.MediaJSON)
			_ = json.NewEncoder(w).Encode(plan)
		}))
		db, err := client.New([]string{node.URL})
		if err != nil {
			t.Fatal(err)
		}

		_, err = db.PlanCorrection(t.Context(), v1.CorrectRequest{Claims: []assertion.Assertion{*right}, Corrects: []assertion.Hash{wrong.ContentHash()}, Dated: new(true)})
		if name == "" && err != nil || name != "" && !errors.Is(err, client.ErrFaultyCorrection) {
			t.Errorf("a plan with %q: %v", name, err)
		}
		db.Close()
		node.Close()
	}
}
