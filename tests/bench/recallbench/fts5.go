package recallbench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// stopWords are what a careful user of FTS5 would leave out of a question, since it has no such list.
var stopWords = strings.Fields(`a about an and any are as at be been by can could did do does for from had has have he her him his
	how i if in into is it its many me much my of on or our s she should so than that the their them there these they this
	those to was we were what when where which who whom whose why will with would you your`)

var wordPattern = regexp.MustCompile(`[\pL\pN]+`)

// fts5 has one row for each observation, stems by Porter, and ranks the rows with any word by BM25.
func fts5(ignored []string) searcher {
	quote := func(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
	return func(ctx context.Context, l layout, c conversation) ([][]string, error) {
		var script strings.Builder
		script.WriteString("CREATE VIRTUAL TABLE notes USING fts5(subject, text, tokenize = 'porter unicode61');\n")
		for i, o := range c.observations {
			var subject string
			if l.entity != nil {
				subject = l.entity(i, o)
			}
			fmt.Fprintf(&script, "INSERT INTO notes (rowid, subject, text) VALUES (%d, %s, %s);\n", i, quote(subject), quote(o.text))
		}
		for _, q := range c.questions {
			words := slices.DeleteFunc(wordPattern.FindAllString(strings.ToLower(q.text), -1), func(w string) bool { return slices.Contains(ignored, w) })
			fmt.Fprintf(&script, "SELECT group_concat(rowid, ' ') FROM (SELECT rowid FROM notes WHERE notes MATCH %s ORDER BY rank LIMIT %d);\n",
				quote(`"`+strings.Join(words, `" OR "`)+`"`), results)
		}
		sqlite := exec.CommandContext(ctx, "sqlite3", "-init", os.DevNull, "-batch", "-bail", ":memory:")
		sqlite.Stdin, sqlite.Stderr = strings.NewReader(script.String()), os.Stderr
		output, err := sqlite.Output()
		if err != nil {
			return nil, fmt.Errorf("run sqlite3: %w", err)
		}
		var found [][]string
		for line := range strings.Lines(string(output)) {
			var texts []string
			for field := range strings.FieldsSeq(line) {
				row, err := strconv.Atoi(field)
				if err != nil {
					return nil, fmt.Errorf("read the output of sqlite3: %w", err)
				}
				texts = append(texts, c.observations[row].text)
			}
			found = append(found, texts)
		}
		return found, nil
	}
}
