package read

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/internal/process/cli"
)

type searchFlags struct {
	shell.SelectFlags
	since, until, vector string
	status               []string
	minSimilarity        float64
	by                   string
}

func SearchCommand(a *shell.App) *cobra.Command {
	var f searchFlags
	cmd := &cobra.Command{
		Use: "search [WORDS...]", Short: "Find answers by full-text, semantic or vector search",
		Long: `Search for questions by their names, descriptions, values and source titles, and list the best
matches first. Case, separators, accents, word endings and small typing errors do not matter.
Each matching value of a question with many values is a result of its own, and so is each passage.
Without words, list the questions that match the filters.

This is full-text search. A node that has an embedding service combines it with semantic search.`,
		Example: "  stemectl search semaglutide nausea\n  stemectl search --status Contested --since 8h",
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := f.search(cmd, strings.Join(args, " "))
			if err != nil {
				return err
			}
			if err := shell.Required(f.by == "" || f.by == "value" || f.by == "question", "--by: give value or question"); err != nil {
				return err
			}
			s.ByValue = f.by == "value" || f.by == "" && a.Output != "json" // programs count on one hit for each question
			return showSearch(a, cmd, s)
		},
	}
	f.AddQuestions(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.Agent, "agent", "", "only questions with a claim by the agent with this id or name")
	flags.StringVar(&f.Class, "class", "", "only questions with a claim of this source class")
	flags.StringVar(&f.since, "since", "", "only questions with a claim stored at this time or later: "+shell.TimeForms)
	flags.StringVar(&f.until, "until", "", "only questions with a claim stored at this time or earlier; a year, month or date is included")
	flags.StringSliceVar(&f.status, "status", nil, "any of Unanimous, Agreed, Contested and Settled")
	flags.StringVar(&f.vector, "vector", "", "a JSON array of numbers, or a file with one (- is standard input)")
	cli.ShareFlag(flags, &f.minSimilarity, "min-similarity", 0, "minimum cosine similarity of a match in a vector or semantic search")
	flags.StringVar(&f.by, "by", "", "rank by value or by question (default: value, but question with --output json)")
	flags.IntVar(&f.Limit, "limit", 0, "maximum number of hits (1 to 1000, default 20)")
	shell.HashFlag(cmd, v1.HashOfAgent, "agent")
	return cmd
}

func showSearch(a *shell.App, cmd *cobra.Command, s client.Search) error {
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SearchResponse, error) {
		check := nameCheck{a, cmd, c, s.Consistency}
		if err := check.refuseCondition(ctx, s.Text); err != nil {
			return nil, err
		}
		got, err := c.Search(ctx, s)
		if err == nil {
			explainSearch(a, cmd, s.Text, got.Total)
			if a.ForPeople(cmd) {
				readForPeople(cmd, func(ctx context.Context) error { return presentation.RenameHits(ctx, c, got.Hits, s.Consistency) })
			}
			labelIDs(a, cmd, c, got.Hits, func(hit *v1.SearchHit) (string, *string) { return hit.Subject, &hit.Label })
		}
		return got, err
	}, func(w io.Writer, got *v1.SearchResponse) {
		if got.Total > 0 || s.Text == "" || !shell.OnScreen(w) {
			hitTable(w, got)
			return
		}
		shell.Say(w, "Nothing matches %.80q. To see the subjects, run: %s", s.Text, shell.Command(w, "names list"))
		printWarnings(w, got)
	})
}

func printWarnings(w io.Writer, got *v1.SearchResponse) {
	for _, warning := range got.Warnings {
		shell.Row(w, "note: "+warning)
	}
}

func (f *searchFlags) search(cmd *cobra.Command, text string) (s client.Search, err error) {
	q, err := f.Query()
	if err != nil {
		return s, err
	}
	s = client.Search{
		Text: text, Subject: q.Subject, Predicate: q.Predicate, Source: q.Source, Agent: q.Agent, SourceClass: q.SourceClass,
		Status: f.status, Limit: q.Limit, Cursor: q.Cursor, Consistency: q.Consistency,
	}
	if cmd.Flags().Changed("min-similarity") {
		s.MinSimilarity = &f.minSimilarity
	}
	if s.Since, err = timeBound("since", f.since, shell.PastTime); err != nil {
		return s, err
	}
	if s.Until, err = timeBound("until", f.until, shell.AsOf); err != nil {
		return s, err
	}
	if f.vector != "" {
		s.Vector, err = readVector(cmd, f.vector)
	}
	return s, err
}

// timeBound is nil for an empty text.
func timeBound(flag, text string, read func(flag, text string) (uint64, error)) (*uint64, error) {
	if text == "" {
		return nil, nil
	}
	at, err := read(flag, text)
	return &at, err
}

func readVector(cmd *cobra.Command, given string) (vector []float32, err error) {
	data := []byte(given)
	if !strings.HasPrefix(given, "[") {
		if data, err = shell.ReadInput(cmd, given, v1.MaxAssertBytes); err != nil {
			return nil, err
		}
	}
	ok := json.Unmarshal(data, &vector) == nil && len(vector) > 0
	return vector, shell.Required(ok, "--vector: give a JSON array of numbers, such as [0.1, -0.4]")
}

// fromMatch drops the beginning of a long value if a cell would end before the word that matched.
func fromMatch(a *v1.Answer, hit *v1.SearchHit) *v1.Answer {
	i := slices.IndexFunc(hit.Matched, func(m v1.SearchMatch) bool { return m.Field == "value" && len(m.Words) > 0 })
	if i < 0 || hit.Value == nil || hit.Value.Denied || hit.Value.Text != a.Text {
		return a
	}
	before, _, found := strings.Cut(strings.ToLower(a.Text), hit.Matched[i].Words[0])
	text, at := []rune(a.Text), utf8.RuneCountInString(before)
	if !found || len(text) <= shell.CellWidth || at < shell.CellWidth/2 {
		return a
	}
	shifted := *a
	shifted.Text = "…" + string(text[at-shell.CellWidth/4:])
	return &shifted
}

// drawnRows prints the current answers to the claims that were drawn from a passage.
func drawnRows(w io.Writer, drawn []v1.Drawn) {
	for i := range drawn {
		a := &drawn[i].Answer
		shell.Row(w, "  "+drawn[i].Label()+": "+a.Subject, a.Predicate, answerText(a, shell.CellWidth), a.Verdict, a.Voices, "", "", "")
	}
}

// matchedHeading makes the reasons for the hits a detail, unless one of them has matched a value that is not its answer.
func matchedHeading(got *v1.SearchResponse) any {
	for _, hit := range got.Hits {
		if hit.Value != nil && hit.Standing != v1.StandingShown {
			return shell.Text("MATCHED")
		}
	}
	return shell.Detail("MATCHED")
}

func hitTable(w io.Writer, got *v1.SearchResponse) {
	if len(got.Hits) > 0 {
		shell.Headings(w, "SUBJECT", "PREDICATE", shell.Text("ANSWER"), "VERDICT", shell.Detail("VOICES"), matchedHeading(got), shell.Text("SOURCE"), "DATE")
	}
	for _, hit := range got.Hits {
		var reasons []string
		for _, match := range hit.Matched {
			reason := match.Field
			if match.Similarity != nil {
				reason += fmt.Sprintf(" %.2f", *match.Similarity)
			} else if match.Text != hit.Subject && match.Text != hit.Predicate && (hit.Answer == nil || match.Text != hit.Answer.Text) {
				reason += fmt.Sprintf(" %q", shell.Shorten(match.Text, 30))
			}
			if match.Field == "value" && hit.Value != nil && hit.Standing != v1.StandingShown {
				reason += " (" + hit.Standing + ")"
			}
			reasons = append(reasons, reason)
		}
		a, source, date := orEmpty(hit.Answer), shell.Value(nil), shell.Value(nil)
		if values := slices.Concat(a.Shown, a.Previously); len(values) > 0 && len(values[0].Sources) > 0 {
			source = shell.Shorten(values[0].Sources[0].Name, 30)
			if shell.OnScreen(w) {
				source += citedText(values[0].Sources[0].Cited)
			}
		}
		if hit.Newest > 0 {
			date = shell.Day(hit.Newest)
		}
		subject := hit.Subject
		if hit.Label != "" {
			subject = subjectCell(w, cmp.Or(hit.RowKey, hit.Subject), hit.Label)
		}
		shell.Row(w, subject, hit.Predicate, answerText(fromMatch(a, &hit), shell.CellWidth), a.Verdict, hit.Voices, strings.Join(reasons, ", "), source, date)
		drawnRows(w, hit.Drawn)
		for _, reply := range hit.Reply {
			shell.Row(w, "  reply", "", answerText(&reply.Answer, shell.CellWidth), reply.Answer.Verdict, "", "", "", "")
			drawnRows(w, reply.Drawn)
		}
	}
	if len(got.Unmatched) > 0 {
		words := strings.Join(got.Unmatched, ", ")
		shell.Remark(w, "no match for: "+words, "Nothing matches these words: "+words)
	}
	if got.Truncated {
		shell.Remark(w, fmt.Sprintf("at most %d found", got.Total), fmt.Sprintf("Showing %d of at most %d results.", len(got.Hits), got.Total))
	} else {
		shell.Remark(w, fmt.Sprintf("%d found", got.Total), foundText(len(got.Hits), got.Total, "result"))
	}
	printWarnings(w, got)
	shell.More(w, got.NextCursor)
}
