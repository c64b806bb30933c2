package mcp

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

func TestFollowingMoreShowsEveryRowOnceWithinTheBudget(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all, seen []string
		for i, length := range rapid.SliceOfN(rapid.IntRange(0, 100), 1, 80).Draw(t, "rows") {
			all = append(all, fmt.Sprintf("row %d%s", i, strings.Repeat(".", length)))
		}
		for next := "{}"; next != ""; {
			args, err := decodeArguments(paged(), json.RawMessage(next))
			if err != nil {
				t.Fatal(err)
			}
			args["max_tokens"] = rapid.IntRange(minTokens, 600).Draw(t, "budget")
			c := &call{tool: "list", args: args}
			if c.layout, err = newLayout(args); err != nil {
				t.Fatal(err)
			}
			p := page{head: []string{"head"}}
			start, _ := strconv.Atoi(c.from.page)
			end := min(start+c.from.size, len(all))
			for _, text := range all[start:end] {
				p.add("%s", text)
			}
			if end < len(all) {
				p.next = strconv.Itoa(end)
			}
			text := c.render(p)
			if len(text) > c.budget {
				t.Fatalf("%d bytes for a budget of %d", len(text), c.budget)
			}
			seen = append(seen, slices.DeleteFunc(strings.Split(text, "\n"), func(l string) bool { return !strings.HasPrefix(l, "row") })...)
			next = mcptest.After(text, "More: list ")
		}
		if !slices.Equal(seen, all) {
			t.Fatalf("saw %q of %q", seen, all)
		}
	})
}

func TestStoredTextCannotForgeStructure(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text, width := rapid.String().Draw(t, "text"), rapid.IntRange(10, 60).Draw(t, "width")
		shown, cut := strings.CutSuffix(excerpt(text, width), "…")
		read, err := strconv.Unquote(shown)
		if shown[0] != '"' && !strings.ContainsAny(shown, separators) {
			read, err = shown, nil
		}
		if err != nil || !strings.HasPrefix(text, read) || cut == (read == text) || len(shown) > width+2 || strings.ContainsFunc(shown, unprintable) {
			t.Fatalf("%q is shown as %s", text, shown)
		}
	})
}
