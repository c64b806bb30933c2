package imports

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// PairsCommand reviews the matches of jobs.
func PairsCommand(a *shell.App) *cobra.Command {
	var csv read.Output
	var limit int
	cmd := &cobra.Command{
		Use: "pairs", Short: "Review the doubtful matches of entity resolution, or undo a wrong one", SuggestFor: []string{"match", "matches"},
		Long: `List the pairs of records that a job with "match" could not decide, the likeliest first. They are not
joined until you answer. A record is named SOURCE:ID. An answer changes the table at once and outlasts
every later edition. It needs a reviewer or admin API key, but not the job's files or keyring.`,
		Example: `  stemectl names pairs
  stemectl names pairs --csv pairs.csv
  stemectl names pairs answer pairs.csv
  stemectl names pairs part atlas:17`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			queue, err := rows.Waiting(cmd.Context(), c)
			if err != nil {
				return err
			}
			waiting := queue.Pairs
			list := pairList{Total: len(waiting), More: queue.More}
			if limit > 0 && !a.WantsAll(cmd) && (cmd.Flags().Changed("limit") || csv.Path == "") {
				waiting = waiting[:min(len(waiting), limit)]
			}
			if list.Pairs, err = withValues(cmd.Context(), c, waiting); err != nil {
				return err
			}
			csv.Format = "csv"
			if csv.Path != "" {
				printStillToCome(cmd.ErrOrStderr(), list.More)
				return writePairs(cmd, csv, list.Pairs)
			}
			return a.Show(cmd, list, list.print)
		},
	}
	cmd.Flags().StringVar(&csv.Path, "csv", "", "write the pairs to this file, or with - to standard output")
	cmd.Flags().IntVar(&limit, "limit", 20, "maximum number of pairs, or 0 for all; a file has all unless you give it")
	pair := func(same bool) changeRows {
		return func(ctx context.Context, c *client.Client, args []string, by rows.Author) (*rows.Changes, error) {
			return rows.Decide(ctx, c, []rows.Answer{{A: args[0], B: args[1], Same: same}}, by)
		}
	}
	cmd.AddCommand(
		answerCommand(a, "same RECORD RECORD", "Say that two records describe the same thing", "atlas:17 survey:204", pair(true)),
		answerCommand(a, "different RECORD RECORD", "Say that two records describe different things", "atlas:17 survey:205", pair(false)),
		answerCommand(a, "answer FILE", `Store what the column "answer" of a file of pairs says`, "pairs.csv", answerFile),
		answerCommand(a, "part RECORD", "Take a record out of its row, as different from all others there", "atlas:17",
			func(ctx context.Context, c *client.Client, args []string, by rows.Author) (*rows.Changes, error) {
				return rows.Part(ctx, c, args[0], by)
			}),
		rowCommand(a))
	return cmd
}

type changeRows func(ctx context.Context, c *client.Client, args []string, by rows.Author) (*rows.Changes, error)

func answerCommand(a *shell.App, use, short, example string, change changeRows) *cobra.Command {
	var by rows.Author
	cmd := &cobra.Command{
		Use: use, Short: short, Example: "  stemectl names pairs " + strings.Fields(use)[0] + " " + example,
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*rows.Changes, error) {
				changes, err := change(ctx, c, args, by)
				if errors.Is(err, rows.ErrRefused) {
					err = shell.Usage(err)
				}
				return changes, err
			}, func(w io.Writer, changes *rows.Changes) {
				if shell.Detailed(w) {
					printRowChanges(w, changes)
				} else {
					summarizeRowChanges(w, changes)
				}
				if len(changes.Joined)+len(changes.Parted) == 0 {
					shell.Remark(w, "the answers are stored, and the rows stay as they are", "Stored the answers. The rows stay as they are.")
				} else if len(changes.Parted) > 0 {
					shell.Remark(w, "the next load proposes other partners for these records; with --rematch it joins the likely ones",
						"The next load proposes other partners for these records. With --rematch it joins the likely ones.")
				}
			})
		},
	}
	cmd.Flags().StringVar(&by.By, "by", "", "name of the person responsible; the id of the API key is recorded as well")
	cmd.Flags().StringVar(&by.Reason, "reason", "", "reason for your answer, which is recorded with the decision")
	return cmd
}

func rowCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "row NAME", Short: "Show the records of the row that has this key or record", Example: "  stemectl names pairs row atlas:17",
		RunE: func(cmd *cobra.Command, args []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*[]shownRecord, error) {
				records, err := rows.Records(ctx, c, args[0])
				if err == nil && len(records) == 0 {
					return nil, whyNoRow(ctx, c, args[0])
				}
				shown := make([]shownRecord, len(records))
				for i := 0; i < len(records) && err == nil; i++ {
					shown[i], err = show(ctx, c, records[i])
				}
				return &shown, err
			}, func(w io.Writer, records *[]shownRecord) {
				shell.Headings(w, "KEY", "RECORD", shell.Text("VALUES"))
				for _, r := range *records {
					shell.Row(w, r.Key, r.Name, r.text())
				}
			})
		},
	}
}

// whyNoRow is the error for a name that leads to no current record. A retired key names its waiting pair there.
func whyNoRow(ctx context.Context, c *client.Client, name string) error {
	waiting, err := rows.WaitingByKey(ctx, c)
	if err != nil {
		return err
	}
	if p, waits := waiting[name]; waits {
		return fmt.Errorf("the key %s has no record while a pair waits; if the two are one thing, this brings it back: stemectl names pairs same %s %s",
			table.Quote(name), shell.Argument(p.A.Name), shell.Argument(p.B.Name))
	}
	return fmt.Errorf("no row of matched records has the name %s; stemectl table --ids lists keys and ids", table.Quote(name))
}

// printMatches is the part of a load's report about its matches.
func printMatches(w io.Writer, r *rows.Report, where string) {
	if r == nil {
		return
	}
	printFollowed(w, r.Followed)
	printRowChanges(w, r.Changes)
	shell.Row(w, fmt.Sprintf("matched: %s in %s; %d joined, %d parted", table.Count(r.Records, "record"), table.Count(r.Rows, "row"), len(r.Joined), len(r.Parted)))
	if r.Waiting > 0 {
		shell.Say(w, "pairs that wait for a person: %d; %s%s lists them", r.Waiting, "stemectl names pairs", where)
	}
	printStillToCome(w, r.More)
}

func printStillToCome(w io.Writer, more int) {
	if more > 0 {
		shell.Remark(w, fmt.Sprintf("pairs that are still to come: up to %d; load the job again once the waiting ones are answered", more),
			fmt.Sprintf("Once those are answered, load the job again for up to %s.", table.Count(more, "more pair")))
	}
}

// shownChanges is how many changes of one kind a report prints.
const shownChanges = 10

func printFollowed(w io.Writer, followed []rows.Followed) {
	for _, f := range followed[:min(len(followed), shownChanges)] {
		shell.Row(w, fmt.Sprintf("followed: %s is now %s, and keeps %s", f.Was, f.Record, f.Key))
	}
	if len(followed) > shownChanges {
		shell.Row(w, fmt.Sprintf("and %d more followed; -o json lists all", len(followed)-shownChanges))
	}
}

func printRowChanges(w io.Writer, c *rows.Changes) {
	list := func(what string, changes []rows.Change) {
		for _, change := range changes[:min(len(changes), shownChanges)] {
			line := fmt.Sprintf("%s: %s, now %s", what, strings.Join(change.Records, " + "), change.Key)
			if len(change.From) > 0 {
				line += " (before: " + strings.Join(change.From, ", ") + ")"
			}
			shell.Row(w, line)
		}
		if len(changes) > shownChanges {
			shell.Row(w, fmt.Sprintf("and %d more %s; -o json lists all", len(changes)-shownChanges, what))
		}
	}
	list("parted", c.Parted)
	list("joined", c.Joined)
	printDropped(w, c)
}

// summarizeRowChanges tells a person what answers on pairs have done to the rows.
func summarizeRowChanges(w io.Writer, c *rows.Changes) {
	if len(c.Joined)+len(c.Parted) > briefRemarks {
		shell.Say(w, "Joined %s and parted %d.", table.Count(len(c.Joined), "row"), len(c.Parted))
	} else {
		for _, change := range c.Parted {
			shell.Say(w, "Moved %s to the row %s.", series.Join(change.Records, "and"), change.Key)
		}
		for _, change := range c.Joined {
			shell.Say(w, "Joined %s in the row %s.", series.Join(change.Records, "and"), change.Key)
		}
	}
	printDropped(w, c)
}

func printDropped(w io.Writer, c *rows.Changes) {
	if len(c.Dropped) > 0 {
		shell.Row(w, "warning: these earlier names no longer lead to their rows, which have too many: "+table.List(c.Dropped))
	}
}
