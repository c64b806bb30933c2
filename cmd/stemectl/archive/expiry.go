package archive

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// ExpiryCommand sets and shows the expiry of replaced claims.
func ExpiryCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "expiry", Short: "Let replaced claims expire, so that updates do not fill the disks", SuggestFor: []string{"retention", "ttl", "compact"},
		Long: `Let claims expire that a later set or unset has replaced. That changes no current answer, and it cannot be undone.

Expiry is no erasure: current values and some old ones stay. To remove a person or a claim, use stemectl claim erase.`,
		Example: `  stemectl cluster expiry set 90d --subjects 'device/*' --dry-run
  stemectl cluster expiry show`,
	}
	cmd.AddCommand(setExpiryCommand(a), showExpiryCommand(a), endExpiryCommand(a))
	return cmd
}

func setExpiryCommand(a *shell.App) *cobra.Command {
	var request v1.ExpiryRequest
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use: "set DURATION", Short: "Keep replaced claims only for a time, after a preview",
		Long: `Keep replaced claims only for a time, of ten seconds or more. This replaces the earlier setting, and resumes an expiry that a restore has paused.
It shows what would expire, and asks for confirmation.

Expiry is no erasure: current values and some old ones stay. To remove a person or a claim, use stemectl claim erase.`,
		Example: "  stemectl cluster expiry set 90d --subjects 'device/*' --dry-run",
		RunE: func(cmd *cobra.Command, args []string) error {
			kept, err := unixtime.ParseLength(args[0], time.Now())
			if err != nil {
				return shell.Usage(fmt.Errorf("%w; to keep all claims, run stemectl cluster expiry off", err))
			}
			if kept < 10*time.Second {
				return shell.Usage(fmt.Errorf("%q is less than ten seconds; to keep all claims, run stemectl cluster expiry off", args[0]))
			}
			request.Seconds = new(uint64(kept / time.Second))

			if dryRun {
				return previewExpiry(a, cmd, request)
			}
			return setExpiry(a, cmd, request, yes)
		},
	}

	flags := cmd.Flags()
	flags.StringArrayVar(&request.Subjects, "subjects", nil, "only for subjects with this prefix, as in 'device/*'; may be repeated (default: all subjects)")
	flags.BoolVar(&dryRun, "dry-run", false, "only show what would expire")
	flags.BoolVar(&yes, "yes", false, "do not show a preview or ask for confirmation")
	return cmd
}

func previewExpiry(a *shell.App, cmd *cobra.Command, request v1.ExpiryRequest) error {
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ExpiryResponse, error) {
		return countOldClaims(ctx, cmd, c, request)
	}, func(w io.Writer, preview *v1.ExpiryResponse) {
		printPreview(w, request, preview)
		shell.Row(w)
		shell.Row(w, "Nothing was changed.")
	})
}

func setExpiry(a *shell.App, cmd *cobra.Command, request v1.ExpiryRequest, confirmed bool) error {
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.Expiry, error) {
		if !confirmed {
			if err := confirmExpiry(ctx, cmd, c, request); err != nil {
				return nil, err
			}
		}
		return c.SetExpiry(ctx, request)
	}, func(w io.Writer, set *v1.Expiry) {
		shell.Say(w, "%s now expire after %s. stemectl cluster expiry show says how far that has come.", replacedClaimsOf(set.Subjects), lengthOf(set.Seconds))
		printWideHolds(w, set)
	})
}

func confirmExpiry(ctx context.Context, cmd *cobra.Command, c *client.Client, request v1.ExpiryRequest) error {
	preview, err := countOldClaims(ctx, cmd, c, request)
	if err != nil {
		return err
	}

	if err := shell.Align(cmd.ErrOrStderr(), func(w io.Writer) { printPreview(w, request, preview) }); err != nil {
		return err
	}
	return confirm(cmd, "\nWhat expires does not come back. Set this?")
}

func showExpiryCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "show", Short: "Show how far expiry has come, and why old claims are held", Aliases: []string{"status"},
		Example: "  stemectl cluster expiry show",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ExpiryResponse, error) {
				return countOldClaims(ctx, cmd, c, v1.ExpiryRequest{})
			}, printExpiry)
		},
	}
}

func endExpiryCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "off", Short: "Keep all claims from now on",
		Example: "  stemectl cluster expiry off",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Call(a, cmd, (*client.Client).SetExpiry, v1.ExpiryRequest{Seconds: new(uint64)}, func(w io.Writer, e *v1.Expiry) {
				printExpiry(w, &v1.ExpiryResponse{Expiry: *e})
			})
		},
	}
}

// countOldClaims adds up all pages of the report.
func countOldClaims(ctx context.Context, cmd *cobra.Command, c *client.Client, preview v1.ExpiryRequest) (*v1.ExpiryResponse, error) {
	all, err := c.Expiry(ctx, preview, "")
	if err != nil {
		return nil, err
	}

	meter := shell.NewMeter(cmd.ErrOrStderr())
	defer meter.EndLine()
	for all.NextCursor != "" {
		meter.Show("counting the old claims: %d so far", all.Old.Expiring+totalHeld(all.Old))
		page, err := c.Expiry(ctx, preview, all.NextCursor)
		if err != nil {
			return nil, err
		}
		if page.Old == nil { // expiry was turned off meanwhile
			return page, nil
		}

		all.NextCursor = page.NextCursor
		addOldClaims(all.Old, page.Old)
	}
	return all, nil
}

func addOldClaims(sum, page *v1.OldClaims) {
	sum.Expiring += page.Expiring
	sum.Questions += page.Questions

	for _, held := range page.Held {
		at := slices.IndexFunc(sum.Held, func(h v1.HeldClaims) bool { return h.Reason == held.Reason })
		if at < 0 {
			sum.Held = append(sum.Held, held)
			continue
		}
		sum.Held[at].Claims += held.Claims
	}
}

func totalHeld(old *v1.OldClaims) (total uint64) {
	for _, held := range old.Held {
		total += held.Claims
	}
	return total
}

func printPreview(w io.Writer, request v1.ExpiryRequest, preview *v1.ExpiryResponse) {
	shell.Say(w, "%s would expire after %s.", replacedClaimsOf(request.Subjects), lengthOf(*request.Seconds))
	if preview.State != v1.ExpiryOff {
		shell.Say(w, "That replaces the setting of %s for %s.", lengthOf(preview.Seconds), subjectsOf(preview.Subjects))
	}

	printWideHolds(w, &preview.Expiry)

	old := preview.Old
	shell.Say(w, "At once, %s on %s would expire. The horizon would be %s.", amount(old.Expiring, "claim"), amount(old.Questions, "question"), shell.Moment(old.Horizon))
	if len(old.Held) == 0 {
		shell.Row(w, "These subjects have no claim that is so old. If you expected some, check the spelling, and give each prefix its own --subjects.")
	}
	printHeld(w, old)
}

func printExpiry(w io.Writer, e *v1.ExpiryResponse) {
	switch e.State {
	case v1.ExpiryOff:
		shell.Row(w, "Expiry is off, so all claims are kept.")
		if e.Expired > 0 {
			shell.Say(w, "While it was on, %s from before %s expired.", amount(e.Expired, "claim"), shell.Moment(e.ThinnedUntil+1))
		}
		return
	case v1.ExpiryPaused:
		shell.Say(w, "Expiry is paused, because this cluster was restored. To resume it, run: stemectl cluster expiry set %s", settingArguments(&e.Expiry))
		shell.Row(w, "That first shows what would expire, which includes all that has become old meanwhile.")
		printWideHolds(w, &e.Expiry)
		return
	default:
		shell.Say(w, "%s expire after %s.", replacedClaimsOf(e.Subjects), lengthOf(e.Seconds))
	}

	progress := "is up to date"
	if e.LagSeconds > 0 {
		progress = "is behind by " + (time.Duration(e.LagSeconds) * time.Second).String()
	}
	shell.Say(w, "The horizon is %s, and expiry %s.", shell.Moment(e.Horizon), progress)
	if e.ThinnedUntil > e.Horizon {
		shell.Say(w, "An earlier setting has thinned the history up to %s.", shell.Moment(e.ThinnedUntil))
	}
	shell.Say(w, "Expired so far: %s. Waiting to expire: %s.", amount(e.Expired, "claim"), amount(e.Old.Expiring, "claim"))
	printWideHolds(w, &e.Expiry)
	printHeld(w, e.Old)
}

func printWideHolds(w io.Writer, e *v1.Expiry) {
	if e.WideHolds {
		shell.Say(w, "The setting keeps the old holds of version 0.8: any import holds all claims of its source, and any alias all questions with its names.")
		shell.Say(w, "Narrower holds let more claims expire. To get them, run stemectl cluster expiry off, and then set it again.")
	}
}

func printHeld(w io.Writer, old *v1.OldClaims) {
	if len(old.Held) == 0 {
		return
	}

	shell.Row(w)
	shell.Row(w, "OLD CLAIMS HELD", "REASON", "BECAUSE")
	for _, held := range old.Held {
		shell.Row(w, held.Claims, held.Reason, held.Detail)
	}
}

// settingArguments are those of the command that makes a setting again.
func settingArguments(e *v1.Expiry) string {
	arguments := shell.Argument(lengthOf(e.Seconds))
	for _, subject := range e.Subjects {
		arguments += " --subjects " + shell.Argument(subject)
	}
	return arguments
}

func replacedClaimsOf(subjects []string) string { return "Replaced claims of " + subjectsOf(subjects) }

func subjectsOf(subjects []string) string {
	if len(subjects) == 0 {
		return "all subjects"
	}
	return strings.Join(subjects, ", ")
}

// lengthOf words a length of time in the largest unit that measures it exactly.
func lengthOf(seconds uint64) string {
	const minute, hour, day = 60, 60 * 60, 24 * 60 * 60
	switch {
	case seconds%day == 0:
		return amount(seconds/day, "day")
	case seconds > 99_999: // more digits than unixtime.ParseLength reads before a word
		return (time.Duration(seconds) * time.Second).String()
	case seconds%hour == 0:
		return amount(seconds/hour, "hour")
	case seconds%minute == 0:
		return amount(seconds/minute, "minute")
	}
	return amount(seconds, "second")
}

func amount(n uint64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
