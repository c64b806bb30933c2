package ingest_test

import (
	"encoding/json"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestOnlyASetOrACellIsRefusedForAMisfit(t *testing.T) {
	schema := &assertion.Schema{Name: "hue", Aliases: []string{"colour"}, Values: assertion.ValuesMany, Allow: []string{"red", "green"}}
	set := func(subject string, values ...string) (claims []*assertion.Assertion) {
		for _, value := range values {
			claims = append(claims, says("ann", subject, value))
		}
		if err := assertion.MarkComplete("event", claims...); err != nil {
			t.Fatal(err)
		}
		for _, claim := range claims {
			claim.Signatures = nil
			claim.Sign(claimtest.Key("ann"), claim.Timestamp)
		}
		return claims
	}
	earlier := set("flag", "blue")

	for name, c := range map[string]struct {
		claims  []*assertion.Assertion
		request ingest.Request
		refused int
	}{
		"a value that fits": {claims: set("door", "Red")},
		"an unset":          {claims: set("door", "unknown")},
		"a misfit":          {claims: set("door", "blue"), refused: 1},
		"a list":            {claims: append(set("door", "red", "blue"), set("gate", "red", "green")...), refused: 2},
		"a plain claim":     {claims: []*assertion.Assertion{says("ann", "door", "blue")}},
		"an imported cell":  {claims: []*assertion.Assertion{says("ann", "door", "blue"), says("ann", "gate", "red")}, request: ingest.Request{Import: assertion.NewStageID().String(), Cells: true}, refused: 1},
		"a retry":           {claims: earlier},
		"an export":         {claims: set("door", "blue"), request: ingest.Request{NoHints: true}},
	} {
		f := newFixture(t).holds(earlier[0], schema)
		var lines []ingest.Line
		for i, claim := range c.claims {
			text, err := json.Marshal(claim)
			f.must(err)
			lines = append(lines, ingest.Line{Number: i + 1, Text: text})
		}

		if c.refused > 0 && c.request.Import == "" {
			_, err := f.AssertBatch(t.Context(), ingest.Request{UnchangedSince: new(uint64(0))}, lines)
			if refusal(err) != "object_invalid object" || len(f.sent) > 0 {
				t.Errorf("%s, with a condition: got %v", name, err)
			}
			_, err = f.Assert(t.Context(), c.request, lines[c.refused-1].Text)
			if refusal(err) != "object_invalid object" {
				t.Errorf("%s, by itself: got %v", name, err)
			}
		}

		answer, err := f.AssertBatch(t.Context(), c.request, lines)
		f.must(err)
		for i, result := range answer.Results {
			if (result.Status == v1.StatusRefused) != (i < c.refused) {
				t.Errorf("%s: got %+v", name, result)
			}
		}
	}
}

func TestACorrectionOfASetIsRefusedForAMisfit(t *testing.T) {
	schema := &assertion.Schema{Name: "colour", Values: assertion.ValuesOne, Allow: []string{"red", "green"}}
	for name, c := range map[string]struct {
		wrong          *assertion.Assertion
		value, refusal string
	}{
		"a misfit for a set":         {sets("ann", "door", "red"), "blue", "object_invalid object"},
		"a fitting value for a set":  {sets("ann", "door", "red"), "green", ""},
		"a misfit for a plain claim": {says("ann", "door", "red"), "blue", ""},
	} {
		f, right := newFixture(t).holds(schema, c.wrong), says("ann", "door", c.value)
		replaced := &assertion.Supersession{Superseded: c.wrong.ContentHash(), Type: assertion.Replaces, By: new(right.ContentHash()), Timestamp: now}
		replaced.Sign(claimtest.Key("ann"))
		body, err := json.Marshal(struct {
			*assertion.Assertion
			Supersessions []*assertion.Supersession `json:"supersessions"`
		}{right, []*assertion.Supersession{replaced}})
		f.must(err)

		_, err = f.Assert(t.Context(), ingest.Request{}, body)
		if refusal(err) != c.refusal || f.has(right) != (err == nil) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
