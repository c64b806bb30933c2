package lens_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// The examples in docs/use/answers.md are what Read makes of them.
func TestAnswersPage(t *testing.T) {
	page, err := os.ReadFile("../docs/use/answers.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	for line := range strings.Lines(string(page)) {
		cells := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), " | ")
		if len(cells) != 4 || !strings.Contains(cells[1], "`[") {
			continue
		}
		rows++
		for i := range cells {
			cells[i] = strings.Trim(strings.TrimSpace(cells[i]), "`")
		}
		var rules lens.Rules
		if cells[0] != "" {
			text := `{"name":"nausea_rate",` + cells[0][1:]
			if rules.Description, err = assertion.DecodePredicateJSON([]byte(text)); err == nil {
				err = rules.Description.Validate()
			}
			if err != nil {
				t.Fatalf("%s: %v", line, err)
			}
		}
		var raw []json.RawMessage
		want := map[string]uint64{}
		if err := json.Unmarshal([]byte(cells[1]), &raw); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		if err := json.Unmarshal([]byte(cells[2]), &want); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		r := ask(t, "skeptic", written(t, raw), lens.Grouping{}, rules)
		got := map[string]uint64{}
		for _, c := range append([]lens.Candidate{*r.Winner}, r.RunnersUp...) {
			got[c.Object.String()] = c.Voices
		}
		if diff := cmp.Diff(want, got); diff != "" || string(r.Conflict.Status) != cells[3] {
			t.Errorf("%s: %s (-want +got)\n%s", strings.TrimSpace(line), r.Conflict.Status, diff)
		}
	}
	if rows < 15 {
		t.Errorf("only %d rows were found", rows)
	}
}

// written makes claims of the values of a row.
func written(t *testing.T, raw []json.RawMessage) []*assertion.Claim {
	t.Helper()
	var values []any
	for _, one := range raw {
		var v any
		if err := json.Unmarshal(one, &v); err != nil {
			t.Fatal(err)
		}
		qualified, ok := v.(map[string]any)
		if !ok {
			values = append(values, v)
			continue
		}
		if name, ok := qualified["reference"].(string); ok {
			values = append(values, assertion.Reference(name))
			continue
		}
		value := qualified["value"]
		delete(qualified, "value")
		metadata, err := json.Marshal(qualified)
		if err != nil {
			t.Fatal(err)
		}
		values = append(values, fmt.Sprintf("%s|%s", value, metadata))
	}
	return voices(values...)
}
