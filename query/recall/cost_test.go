package recall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// defaultLimit is how many facts the SDKs ask for at their default budget.
const defaultLimit = 166

func TestCostOfAContextDoesNotGrowWithOtherScopes(t *testing.T) {
	m := newMemory(t, "s5/")
	m.Write("for 1..100: notes: s5/thing{i%10} property{i} value{i}")
	m.chat(1, "user: Which colour has thing3?", "assistant: Its colour is value3.")
	work := func() costs.Work {
		return costs.Measure(&m.keys, func() {
			if facts := sectionOf(m.context("Which colour has thing3?", defaultLimit), "facts"); len(facts.Lines) != 100 {
				t.Fatalf("there are %d facts", len(facts.Lines))
			}
		})
	}
	m.Write("for 1..200: notes: s{i%20}x/thing3 colour{i} value{i}")
	few := work()
	for part := range 2 {
		m.Write(fmt.Sprintf("for 1..900: notes: s{i%%90}y%d/thing3 colour{i} value{i}", part))
	}
	costs.CheckGrowth(t, "a context of 100 facts, among 20 and 200 other scopes", few, work())
}

func TestCostOfAContextDoesNotGrowWithPassagesThatDoNotMatch(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Write("notes: ann/user city Porto\nnotes: ann/zoo opens 9")
	work := func(messages int) costs.Work {
		var texts []string
		for i := range messages {
			texts = append(texts, fmt.Sprint("user: This is message ", i))
		}
		m.chat(1, texts...)
		return costs.Measure(&m.keys, func() { checkLines(t, m.context("city", defaultLimit), "facts", "user city", "zoo opens") })
	}
	costs.CheckGrowth(t, "a context beside 50 and 500 passages", work(50), work(450))
}

func TestCostOfAContextAmong2000Facts(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Write("for 1..1000: notes: ann/user property{i} value{i}")
	m.Write("for 1..999: notes: ann/thing{i} colour red\nnotes: ann/user shoe_size 39 at=-9000000")
	work := costs.Measure(&m.keys, func() {
		facts := sectionOf(m.context("What is the user's shoe size?", defaultLimit), "facts")
		if !strings.HasPrefix(facts.Lines[0].Text, "user shoe_size = 39") || len(facts.Lines) != defaultLimit || facts.Total != 2000 {
			t.Fatalf("there are %d lines of %d, and the first is %s", len(facts.Lines), facts.Total, facts.Lines[0].Text)
		}
	})
	costs.Check(t, "a context in a scope of 2,000 facts", costs.KeysRead, work[costs.KeysRead])
}
