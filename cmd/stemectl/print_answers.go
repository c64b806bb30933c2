package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// answerFlags are the flags of commands that resolve many questions at once.
type answerFlags struct {
	selectFlags
	lens, cursor string
}

func (f *answerFlags) add(cmd *cobra.Command) {
	var all cobra.Command
	f.selectFlags.add(&all)
	flags := cmd.Flags()
	all.Flags().VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"predicate", "receipt", "explain"}, flag.Name) {
			flags.AddFlag(flag)
		}
	})
	flags.Lookup("subject").Usage = "only subjects with this prefix"
	flags.Lookup("limit").Usage = "most entries in a list (1 to 1000)"
	flags.StringVar(&f.lens, "lens", "", "resolve by this lens (default: consensus)")
	flags.StringVar(&f.cursor, "cursor", "", "continue where another page ended")
}

func (f *answerFlags) query() (client.Query, error) {
	q, err := f.selectFlags.query()
	q.Lens, q.Cursor = f.lens, f.cursor
	return q, err
}

// answerText is an answer in one table cell, with a decision first.
func answerText(a v1.Answer) string {
	text := valueList(a.Unit, append([]assertion.ObjectValue{a.Value}, a.Also...)...)
	if a.Denied {
		text = "not " + text
	}
	if a.Settled != nil {
		text = fmt.Sprintf("%s, settled; claims say %s", valueList(a.Unit, a.Settled.Value), text)
	}
	if len(a.Findings) > 0 {
		text += " [" + findingList(a.Findings) + "]"
	}
	return text
}

func valueList(unit string, values ...assertion.ObjectValue) string {
	const most = 8
	var texts []string
	for _, v := range values[:min(len(values), most)] {
		text := value(&v)
		if _, isNumber := v.Number(); isNumber && unit != "" {
			text += " " + unit
		}
		texts = append(texts, text)
	}
	if len(values) > most {
		texts = append(texts, "…")
	}
	return strings.Join(texts, ", ")
}

// didYouMean quotes the names, since they may differ only in spaces.
func didYouMean(w io.Writer, suggestions []v1.Suggestion) {
	for _, s := range suggestions {
		row(w, fmt.Sprintf("did you mean %q?", s))
	}
}
