package tutorials

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// Every row of the table in docs/reference/find.md gives its answer by stemectl, HTTP and the SDK.
func TestSevenQuestions(t *testing.T) {
	suite.Essential(t, suite.Slow)
	page, err := os.ReadFile(root + findPage)
	if err != nil {
		t.Fatal(err)
	}
	introduction, _, _ := strings.Cut(string(page), "\n## ") // which loads the data
	nodes, err := localcluster.Temporary(t.Context(), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer nodes.Close()
	dir, node := checkout(t), nodes.URLs()[0]
	run(t, parse(introduction), dir, node)

	reference, err := os.ReadFile(root + "docs/reference/find.md")
	if err != nil {
		t.Fatal(err)
	}

	var rows [][]string
	for line := range strings.Lines(strings.ReplaceAll(string(reference), "`", "")) {
		if strings.HasPrefix(line, "| Wh") {
			rows = append(rows, strings.Split(strings.Trim(line, "| \n"), " | "))
		}
	}
	bySDK := askBySDK(t, node)
	if len(rows) != len(bySDK) {
		t.Fatalf("the table has %d questions, want %d", len(rows), len(bySDK))
	}
	for i, row := range rows {
		question, command, target, want := row[0], row[1], row[2], row[4]
		got := run(t, []step{{command: "bin/stemectl -o json " + command}, {command: "curl -fsS '" + node + target + "'"}}, dir, node)
		for way, body := range map[string]string{"stemectl": got[0], "HTTP": got[1], "the SDK": bySDK[i]} {
			if answer := gist(t, body); answer != want {
				t.Errorf("%s %s answers %q, the page %q", question, way, answer, want)
			}
		}
	}
}

// askBySDK returns the responses to the questions of the table, as JSON.
func askBySDK(t *testing.T, node string) []string {
	c, err := client.New([]string{node})
	if err != nil {
		t.Fatal(err)
	}
	july := time.Date(2025, time.July, 1, 0, 0, 0, 0, time.UTC)
	startOfJuly, endOfJuly := uint64(july.Unix()), uint64(july.AddDate(0, 1, 0).Unix()-1)
	asJSON := func(response any, failed error) string {
		body, err := json.Marshal(response)
		if err := errors.Join(failed, err); err != nil {
			t.Fatal(err)
		}
		return string(body)
	}
	ctx, obesity := t.Context(), []string{"treats:obesity"}
	return []string{
		asJSON(c.Describe(ctx, "Ozempic", client.Query{})),
		asJSON(c.Find(ctx, client.FindQuery{Where: obesity})),
		asJSON(c.Find(ctx, client.FindQuery{Where: obesity, Sort: "nausea_rate", Query: client.Query{Limit: 1}})),
		asJSON(c.Find(ctx, client.FindQuery{Where: []string{"treats:obesity", "price>200"}})),
		asJSON(c.Find(ctx, client.FindQuery{Where: []string{"price<200"}})),
		asJSON(c.Query(ctx, client.Query{Source: new(client.SourceHash("trial"))})),
		asJSON(c.Diff(ctx, client.Query{}, startOfJuly, endOfJuly, true)),
	}
}

// gist reduces a response to its names and leading values, as the table shows them.
func gist(t *testing.T, body string) string {
	// normalise has replaced the hashes and log indexes, and takes a fraction of twelve digits for one too.
	body = strings.NewReplacer(".<hash>", ".0", "<hash>", assertion.Hash{}.String(), "<n>", "0").Replace(body)
	var response struct {
		Answers               []v1.Answer
		Matches               []v1.FindMatch
		Assertions, Questions []struct {
			Subject, Predicate string
			Object             *assertion.ObjectValue
			After              v1.Outcome
		}
	}
	if err := json.Unmarshal([]byte(body), &response); err != nil {
		t.Fatalf("%v in %s", err, body)
	}
	var parts []string
	for _, answer := range response.Answers {
		parts = append(parts, answer.Predicate+" "+answer.Value.String())
	}
	for _, match := range response.Matches {
		part := match.Subject
		for _, answer := range match.Answers {
			part += " " + answer.Value.String()
		}
		parts = append(parts, part)
	}
	for _, q := range slices.Concat(response.Assertions, response.Questions) {
		parts = append(parts, fmt.Sprintf("%s %s %s", q.Subject, q.Predicate, cmp.Or(q.Object, q.After.Winner)))
	}
	return strings.Join(parts, "; ")
}
