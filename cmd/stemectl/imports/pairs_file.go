package imports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

// shownRecord is a record with what it states.
type shownRecord struct {
	rows.Record
	Values map[string][]string `json:"values"`
	// Label is that of its row. Only the two records of a pair have it.
	Label string `json:"label,omitempty"`
}

func show(ctx context.Context, c *client.Client, r rows.Record) (shownRecord, error) {
	values, err := rows.Values(ctx, c, r.Name)
	return shownRecord{Record: r, Values: values}, err
}

func (r shownRecord) value(predicate string) string { return series.Cell(r.Values[predicate]) }

func (r shownRecord) text() string {
	var parts []string
	for _, predicate := range slices.Sorted(maps.Keys(r.Values)) {
		parts = append(parts, predicate+"="+shell.Shorten(r.value(predicate), 60))
	}
	return strings.Join(parts, ", ")
}

type shownPair struct {
	A          shownRecord `json:"a"`
	B          shownRecord `json:"b"`
	Similarity float64     `json:"similarity"`
	Reason     string      `json:"reason"`
	// Rivals are other records that fit A or B just as well.
	Rivals []shownRecord `json:"rivals,omitempty"`
}

func withValues(ctx context.Context, c *client.Client, pairs []rows.Pair) ([]shownPair, error) {
	shown := []shownPair{}
	for _, p := range pairs {
		first, err := show(ctx, c, p.A)
		second, unread := show(ctx, c, p.B)
		err = cmp.Or(err, unread)
		if err != nil {
			return nil, err
		}
		pair := shownPair{A: first, B: second, Similarity: p.Similarity, Reason: p.Reason}
		for _, r := range p.Rivals {
			rival, err := show(ctx, c, r)
			if err != nil {
				return nil, err
			}
			pair.Rivals = append(pair.Rivals, rival)
		}
		shown = append(shown, pair)
	}
	return shown, addLabels(ctx, c, shown)
}

func addLabels(ctx context.Context, c *client.Client, pairs []shownPair) error {
	var keys []string
	for _, p := range pairs {
		keys = append(keys, p.A.Key, p.B.Key)
	}
	labels, err := rowlabel.Of(ctx, c, keys)
	for i, p := range pairs {
		pairs[i].A.Label, pairs[i].B.Label = labels[p.A.Key], labels[p.B.Key]
	}
	return err
}

// label has the labels of both rows, or one if they are the same.
func (p shownPair) label() string {
	if p.A.Label == p.B.Label || p.A.Label == "" || p.B.Label == "" {
		return cmp.Or(p.A.Label, p.B.Label)
	}
	return p.A.Label + " / " + p.B.Label
}

// rivalTexts has a line for each rival, with its name and its values.
func (p shownPair) rivalTexts() (texts []string) {
	for _, r := range p.Rivals {
		texts = append(texts, fmt.Sprintf("%s (%s)", r.Name, r.text()))
	}
	return texts
}

type pairList struct {
	Pairs []shownPair `json:"pairs"`
	Total int         `json:"total"`
	// More counts the pairs that later loads propose.
	More int `json:"more"`
}

func (l pairList) print(w io.Writer) {
	for _, p := range l.Pairs {
		switch {
		case !shell.Detailed(w): // an answer names the records, and their values include the labels
		case p.A.Key == p.B.Key: // a record is compared with what it was before
			shell.Row(w, "row", rowlabel.Text(p.A.Key, p.A.Label))
		default:
			shell.Row(w, "rows", rowlabel.Text(p.A.Key, p.A.Label)+" and "+rowlabel.Text(p.B.Key, p.B.Label))
		}
		shell.Paragraph(w, p.A.Name, p.A.text())
		shell.Paragraph(w, p.B.Name, p.B.text())
		shell.Paragraph(w, "", p.Reason)
		for _, rival := range p.rivalTexts() {
			shell.Paragraph(w, "", "Fits just as well: "+rival)
		}
		shell.Row(w)
	}
	shell.Remark(w, fmt.Sprintf("pairs that wait for a person: %d", l.Total), l.advice(w))
	if len(l.Pairs) < l.Total {
		shell.Remark(w, "--limit 0 or --csv FILE gives all", fmt.Sprintf("Showing the first %d. To get them all, add --limit 0 or --csv FILE.", len(l.Pairs)))
	}
	printStillToCome(w, l.More)
}

// advice tells a person how many pairs wait, and how to answer them.
func (l pairList) advice(w io.Writer) string {
	if l.Total == 0 {
		return "No pairs wait for an answer."
	}
	return fmt.Sprintf("Found %s. To answer one: %s", table.Count(l.Total, "doubtful pair"), shell.Command(w, "names pairs same|different RECORD RECORD"))
}

// writePairs puts the two values of each predicate side by side, after an empty column for the answer.
func writePairs(cmd *cobra.Command, to read.Output, pairs []shownPair) error {
	stated := map[string][]string{}
	for _, p := range pairs {
		maps.Copy(stated, p.A.Values)
		maps.Copy(stated, p.B.Values)
	}
	predicates, names := slices.Sorted(maps.Keys(stated)), []string{"answer", "a", "b"}
	for _, predicate := range predicates {
		names = append(names, "a."+predicate, "b."+predicate)
	}
	return to.Write(cmd, sheet.Texts(append(names, "similarity", "reason", "rivals", "label")...), func(out *read.RowOutput) error {
		for _, p := range pairs {
			cells := []any{nil, p.A.Name, p.B.Name}
			for _, predicate := range predicates {
				cells = append(cells, p.A.value(predicate), p.B.value(predicate))
			}
			if err := out.Row(append(cells, p.Similarity, p.Reason, strings.Join(p.rivalTexts(), "; "), p.label())...); err != nil {
				return err
			}
		}
		return nil
	})
}

func answerFile(ctx context.Context, c *client.Client, args []string, by rows.Author) (*rows.Changes, error) {
	answers, err := readAnswerFile(ctx, args[0])
	if err == nil && len(answers) == 0 {
		err = errors.New(`its column "answer" is empty: write same or different there`)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", rows.ErrRefused, args[0], err)
	}
	return rows.Decide(ctx, c, answers, by)
}

// readAnswerFile reads a file of pairs in any form that a spreadsheet may have saved it in.
func readAnswerFile(ctx context.Context, path string) (answers []rows.Answer, _ error) {
	in, err := mapping.OpenPath(ctx, path, "", table.Resources{})
	if err != nil {
		return nil, err
	}
	defer in.Close()
	wanted := []string{"answer", "a", "b"}
	t, err := table.Open(ctx, in.File, table.Options{}, wanted)
	if err != nil {
		return nil, err
	}
	err = t.Each(ctx, func(row table.Row) error {
		var texts [3]string
		for i, name := range wanted {
			column, _ := t.Index(name) // Open has found it
			texts[i] = row.Cell(column).Trimmed()
			if len(texts[i]) > 1 && texts[i][0] == '\'' && strings.ContainsAny(texts[i][1:2], "=+-@") {
				texts[i] = texts[i][1:] // the guard against formulas
			}
		}
		same, known := map[string]bool{"same": true, "s": true, "yes": true, "y": true, "different": false, "d": false, "no": false, "n": false}[strings.ToLower(texts[0])]
		switch {
		case row.Problem != "":
			return fmt.Errorf("line %d: %s", row.Line, row.Problem)
		case known:
			answers = append(answers, rows.Answer{A: texts[1], B: texts[2], Same: same})
		case texts[0] != "":
			return fmt.Errorf("line %d: the answer is %s: write same or different, or leave it empty", row.Line, table.Quote(texts[0]))
		}
		return nil
	})
	return answers, err
}
