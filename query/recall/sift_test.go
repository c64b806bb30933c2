package recall_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// numbered returns messages that match equally well and do not repeat each other.
func numbered(from, to int, speakers ...string) (messages []string) {
	for i := from; i < to; i++ {
		messages = append(messages, fmt.Sprintf("%s: We planted row %d of the garden%s.", speakers[i%len(speakers)], i, strings.Repeat(", and dug on", 10)))
	}
	return messages
}

func TestPagesOfAnySizeHaveTheNewestOfEachRepeatOnce(t *testing.T) {
	spellings := [][]string{
		{"user: The garden has WiFi %d.", "user: the garden has wifi %d!"},
		{"user: garden 花园很大 %d", "user: Garden, 花园很大 %d。"},
		{"assistant: The garden gate is at 2.%d.", "assistant: Your gate is still at 2.%d!"},
		{"assistant: The gate has WiFi 花园 %d.", "assistant: A garden gate has wifi 花园 %d."},
	}
	m, dice := newMemory(t, "ann/"), rand.New(rand.NewPCG(1, 2))
	newest := map[[2]int]string{}
	for daysAgo := uint64(120); daysAgo > 0; daysAgo-- {
		sentence, number := dice.IntN(len(spellings)), dice.IntN(8)
		newest[[2]int{sentence, number}] = m.chat(daysAgo, fmt.Sprintf(spellings[sentence][dice.IntN(2)], number))[0].Subject
	}
	var whole []string
	for _, limit := range []int{100, 1, 7, 10} {
		var got []string
		req := find.SearchRequest{Text: "garden gate", Limit: limit}
		for more := true; more; {
			page := m.read(recall.Recall, req)
			if len(page.Hits) == 0 || page.Total < len(newest) || page.Total > len(newest) && !page.Truncated {
				t.Fatalf("a page has %d hits of %d, and there are %d", len(page.Hits), page.Total, len(newest))
			}
			for _, hit := range page.Hits {
				got = append(got, hit.Subject)
			}
			more = req.From.Continue(page.NextCursor) == nil
		}
		if whole == nil {
			whole = got
		}
		if !slices.Equal(got, whole) || !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(maps.Values(newest))) {
			t.Errorf("pages of %d have %q, one page has %q, and the newest are %v", limit, got, whole, newest)
		}
	}
}

func TestAPersonsWordsAreFoundBehindManyOfTheAssistant(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(1, append(numbered(0, 300, "assistant"), "user: I sold the garden.")...)
	checkLines(t, m.context("garden row", defaultLimit), "quotations", `"user: I sold the garden."`)
}

func TestAFullBudgetStillHasWeakFactsAndTheNewestStatement(t *testing.T) {
	m := newMemory(t, "")
	m.chat(9, numbered(0, 50, "user")...)
	m.chat(1, "user: I sold the garden.")
	m.Write("deed: plot use garden")
	c := m.context("planted garden row", defaultLimit)
	checkLines(t, c, "facts", "plot use = garden")
	people := sectionOf(c, "quotations")
	if !strings.Contains(people.Lines[2].Text, "I sold") || len(people.Lines) > 35 || people.Total != 51 {
		t.Errorf("there are %d lines of %d, and the third is %s", len(people.Lines), people.Total, people.Lines[2].Text)
	}
}

func TestThePassagesFillEveryBudget(t *testing.T) {
	for _, speaker := range []string{"user", "assistant"} {
		m := newMemory(t, "")
		m.chat(1, numbered(0, 250, speaker)...)
		for _, limit := range []int{1, 20, defaultLimit, v1.MaxLimit - 1, v1.MaxLimit} {
			lines, size := m.context("garden", limit).Sections[0].Lines, 0
			for _, line := range lines {
				size += len(line.Text)
			}
			if size < 30*limit || (len(lines) == 250) != (limit == v1.MaxLimit) {
				t.Errorf("with the limit %d, the %s has %d lines of %d bytes", limit, speaker, len(lines), size)
			}
		}
	}
}

func TestCostOfRecallingDoesNotGrowWithPassagesThatMatch(t *testing.T) {
	for _, speakers := range [][]string{{"user"}, {"user", "assistant"}} {
		m := newMemory(t, "ann/")
		work := func(from, to int) costs.Work {
			m.chat(1, numbered(from, to, speakers...)...)
			return costs.Measure(&m.keys, func() {
				m.context("garden", 45)
				m.read(recall.Recall, find.SearchRequest{Text: "garden", Limit: 10})
			})
		}
		few, many := work(0, 90)[costs.KeysRead], work(90, 900)[costs.KeysRead]
		if many > few*3/2 {
			t.Errorf("with the speakers %q, 90 matches cost %v keys, and 900 cost %v", speakers, few, many)
		}
	}
}
