package read

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

func FeedCommand(a *shell.App) *cobra.Command {
	var f shell.ReadFlags
	var after, since string
	var limit int
	cmd := &cobra.Command{
		Use: "feed", Short: "Read the change feed, in commit order", SuggestFor: []string{"log", "history"},
		Example: "  stemectl claim feed --since 8h --limit 20",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.FeedResponse, error) {
				start, err := shell.StartOfFeed(ctx, c, after, since)
				if err != nil {
					return nil, err
				}

				var got *v1.FeedResponse
				if a.WantsAll(cmd) {
					got, err = wholeFeed(ctx, c, start, f.Consistency())
				} else {
					got, err = c.Feed(ctx, start, limit, f.Consistency())
				}
				if err == nil && isBefore(start, got.CompleteFrom) {
					cmd.PrintErrln(expiredEventsNote(got.CompleteFrom))
				}
				return got, err
			}, printFeed)
		},
	}
	f.Add(cmd)
	cmd.Flags().StringVar(&after, "after", "", "position to continue after (default: the beginning)")
	cmd.Flags().StringVar(&since, "since", "", "time to start at: "+shell.TimeForms)
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number of changes (1 to 1000)")
	return cmd
}

// wholeFeed reads all changes after a position. Unlike other lists, the feed has a cursor at its end too.
func wholeFeed(ctx context.Context, c *client.Client, after string, want client.Consistency) (*v1.FeedResponse, error) {
	events := []v1.Event{}
	for {
		page, err := c.Feed(ctx, after, v1.MaxLimit, want)
		if err != nil {
			return nil, err
		}
		events = append(events, page.Events...)
		if !page.More {
			page.Events = events
			return page, nil
		}
		after = page.Next
	}
}

func printFeed(w io.Writer, got *v1.FeedResponse) {
	next := "--after " + got.Next
	if got.ClusterID != "" && shell.Detailed(w) {
		next += " --cluster-id " + got.ClusterID
	}
	if shell.OnScreen(w) {
		showFeed(w, got, next)
		return
	}
	shell.Row(w, "POSITION", "COMMITTED", "KIND", "WHAT")
	for i := range got.Events {
		e := &got.Events[i]
		shell.Row(w, e.Position, shell.Day(e.CommittedAt), e.Kind, eventText(e))
	}
	shell.Row(w, "next: "+next)
	if got.More {
		shell.Row(w, "the page is full: more changes may follow")
	}
}

// showFeed prints the feed for a person. next has the flags that continue it.
func showFeed(w io.Writer, got *v1.FeedResponse, next string) {
	shell.Headings(w, shell.Detail("POSITION"), "TIME", "EVENT", shell.Text("WHAT"))
	hidden := 0
	for i := range got.Events {
		e := &got.Events[i]
		if isBookkeeping(e) && !shell.Detailed(w) {
			hidden++
			continue
		}
		verb, what := eventtext.Describe(e)
		shell.Row(w, e.Position, shell.Moment(e.CommittedAt), verb, what)
	}
	if hidden > 0 {
		shell.Say(w, "Not listed: %s, which --verbose shows.", table.Count(hidden, "internal record"))
	}
	switch {
	case got.More:
		shell.Say(w, "More changes may follow. To continue, give %s", next)
	case len(got.Events) == 0:
		shell.Say(w, "There are no changes.")
	}
	if !got.More && shell.Detailed(w) {
		shell.Say(w, "To see later changes, give %s", next)
	}
}

func eventText(e *v1.Event) string {
	switch {
	case e.Assertion != nil:
		return shell.Shorten(fmt.Sprintf("%s %s %s", e.Assertion.Subject, e.Assertion.Predicate, e.Assertion.Object), 60)
	case e.Settlement != nil && e.Settlement.Value == nil:
		return strings.TrimSpace(fmt.Sprintf("%s %s reopened %s", e.Settlement.Subject, e.Settlement.Predicate, v1.Attribution(e.Settlement.By, e.Authority)))
	case e.Settlement != nil:
		settled := strings.TrimSpace("settled " + v1.Attribution(e.Settlement.By, e.Authority))
		values := series.Decided(e.Settlement.Named(), func(v assertion.ObjectValue) string { return shell.Shorten(v.String(), 60) })
		return fmt.Sprintf("%s %s %s: %s", e.Settlement.Subject, e.Settlement.Predicate, settled, values+unixtime.Until(e.Settlement.ValidUntil))
	case e.Predicate != nil && e.Predicate.Removed:
		return strings.TrimSpace(e.Predicate.Name + " description removed " + v1.Attribution("", e.Authority))
	case e.Predicate != nil:
		return strings.TrimSpace(e.Predicate.Name + " " + v1.Attribution("", e.Authority))
	case e.Vote != nil:
		return fmt.Sprintf("%g on %s", e.Vote.Weight, e.Vote.AssertionHash.Short())
	case e.Restoration != nil:
		return fmt.Sprintf("%s %s", e.Restoration.Type, e.Restoration.Superseded.Short())
	case e.Supersession != nil:
		return fmt.Sprintf("%s %s", e.Supersession.Type, e.Supersession.Superseded.Short())
	case e.ImportStep != nil:
		return fmt.Sprintf("%s by the import %s", e.ImportStep.Action, e.ImportStep.Import.Short())
	case e.Succession != nil:
		return fmt.Sprintf("%s succeeds %s", e.Succession.Successor.Short(), e.Succession.AgentID.Short())
	case e.Revocation != nil:
		return "of the key " + e.Revocation.AgentID.Short()
	case e.SourceStatus != nil:
		return fmt.Sprintf("%s, retracted: %t", e.SourceStatus.Source.Short(), e.SourceStatus.Retracted)
	case e.Erasure != nil:
		return fmt.Sprintf("%s, claims: %d", e.Erasure.ID, len(e.Erasure.Claims))
	case e.Tombstone != nil:
		return fmt.Sprintf("erased %s %s", e.Tombstone.Of, e.Tombstone.Hash.Short())
	case e.Alias != nil:
		return eventtext.Alias(e.Alias)
	}
	return ""
}
