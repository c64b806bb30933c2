package servers

import (
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestTheSameSeedGivesTheSamePlan(t *testing.T) {
	different := map[string]bool{}
	for seed := range uint64(100) {
		first := drawPlan(seed).String()
		if again := drawPlan(seed).String(); again != first {
			t.Fatalf("got\n%s\nand then\n%s", first, again)
		}
		_, withoutSeed, _ := strings.Cut(first, ":")
		different[withoutSeed] = true
	}
	if len(different) < 100 {
		t.Errorf("100 seeds give only %d plans", len(different))
	}
}

func TestTheSeedsOfCIDrawEverything(t *testing.T) {
	var plans string
	for seed := range uint64(enoughSeeds) {
		plans += drawPlan(1 + seed).String()
	}

	wanted := []string{"3 nodes", "5 nodes", "UDP blocked: true", "UDP blocked: false", "expiry: true", "expiry: false", "=wal", "=boltdb"}
	for _, f := range faults {
		wanted = append(wanted, `"`+f.name+`"`)
	}
	for _, a := range slices.Concat(optionalActions...) {
		wanted = append(wanted, `"`+a.name+`"`)
	}
	for _, text := range wanted {
		if !strings.Contains(plans, text) {
			t.Errorf("no plan has %s", text)
		}
	}
}

func TestAWatchMustHaveTheEventsOfTheFeed(t *testing.T) {
	feed := []v1.Event{{Position: "1"}, {Position: "3"}, {Position: "5", Erasure: &v1.ErasureEvent{Positions: []string{"2"}}}}
	for positions, right := range map[string]bool{
		"1 3 5": true, "1 2 3 5": true,
		"": false, "1 3": false, "1 5": false, "3 1 5": false, "1 3 3 5": false, "1 2 2 3 5": false, "1 3 4 5": false, "1 3 5 6": false,
	} {
		var watched []v1.Event
		for position := range strings.FieldsSeq(positions) {
			watched = append(watched, v1.Event{Position: position})
		}
		if err := compareEvents(watched, feed); (err == nil) != right {
			t.Errorf("%q: %v", positions, err)
		}
	}
}

func TestOnlyTheFieldsOfANodeMayDiffer(t *testing.T) {
	if err := difference(`{"node":"n1","value":1}`, `{"node":"n2","value":1}`, nodeFields); err != nil {
		t.Error(err)
	}
	if err := difference(`{"node":"n1","value":1}`, `{"node":"n2","value":2}`, nodeFields); err == nil {
		t.Error("another value is no difference")
	}
}
