package mcp

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestAContextIsCutToItsBudget(t *testing.T) {
	var facts []v1.ContextLine
	for i := range 100 {
		facts = append(facts, v1.ContextLine{Text: fmt.Sprint("shelf holds = ", i)})
	}
	c := &v1.Context{Sections: []v1.ContextSection{
		{Name: "facts", Heading: "Facts:", Share: 0.6, Lines: facts, Total: 2000},
		{Name: "quotations", Heading: "Said:", Share: 1, Lines: []v1.ContextLine{{Text: strings.Repeat("long ", 500)}, {Text: "short"}}, Total: 2},
	}}
	for _, budget := range []int{200, 700, 1500} {
		text := cutToBudget(c, budget, pagingAdvice)
		if len(text) > budget || len(text) < budget-30 || !strings.Contains(text, "Said:\nshort\nLeft out: ") || !strings.HasPrefix(text, "Facts:\nshelf holds = 0\n") {
			t.Errorf("%d bytes give %d:\n%s", budget, len(text), text)
		}
	}
}

func TestBudgetConformance(t *testing.T) {
	var cases []struct {
		Name    string
		Context v1.Context
		Budget  int
		Block   []string
	}
	text, err := os.ReadFile("../../sdk/conformance/client/budgets.json")
	if err == nil {
		err = json.Unmarshal(text, &cases)
	}
	if len(cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, c := range cases {
		if got, want := cutToBudget(&c.Context, c.Budget, ""), strings.Join(c.Block, "\n"); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.Name, got, want)
		}
	}
}

func TestAContextRefusesFiltersInTheWordsOfTheTool(t *testing.T) {
	c := &call{}
	for _, s := range []client.Search{{Predicate: "depth"}, {Status: []string{"Contested"}}, {Cursor: "next"}} {
		_, err := c.giveContext(t.Context(), s)
		if err == nil || !strings.Contains(err.Error(), `"context":false`) {
			t.Errorf("%+v: %v", s, err)
		}
	}
}
