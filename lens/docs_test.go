package lens_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// The examples in docs/reference/answers.md are what the default lens makes of them.
func TestAnswersPage(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/answers.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile("(?m)^\\| ?`?([^|`]*)`? \\| `([^|]+)` \\| ([^|]+) \\| ([a-z_]+) \\|$").FindAllStringSubmatch(string(page), -1)
	if len(rows) < 12 {
		t.Errorf("only %d rows were found", len(rows))
	}
	for _, row := range rows {
		var lines []string
		for i, value := range strings.Split(row[2], "`, `") {
			lines = append(lines, fmt.Sprintf("source%d: %s", i, value))
		}
		rules := described(t, strings.TrimSpace(row[1]))
		j := judged(t, "skeptic", told(t, lines...), rules).Judgement
		if got := rules.Text(j, 10); got != row[3] || string(j.Verdict) != row[4] {
			t.Errorf("%s gives %s, %s", row[0], got, j.Verdict)
		}
	}
}
