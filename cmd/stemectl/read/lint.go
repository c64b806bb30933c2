package read

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// lintReport is the result of a whole run.
type lintReport struct {
	// Findings are those that remain.
	Findings []v1.LintFinding `json:"findings"`
	// Unlisted counts the findings beyond --limit.
	Unlisted int              `json:"unlisted,omitempty"`
	Joined   []v1.LintFinding `json:"joined,omitempty"`
}

type lintFlags struct {
	shell.ReadFlags
	subject string
	kinds   []string
	limit   int
	join    bool
}

func LintCommand(a *shell.App) *cobra.Command {
	var f lintFlags
	cmd := &cobra.Command{
		Use: "lint", Short: "Report similar names, misfit values, and stale or orphaned claims",
		Example: "  stemectl names lint\n  stemectl names lint --join",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.Required(f.limit > 0, "--limit must be at least 1"); err != nil {
				return err
			}
			if a.WantsAll(cmd) {
				f.limit = math.MaxInt
			}
			return shell.Fetch(a, cmd, f.run, lintTable)
		},
	}
	f.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.subject, "subject", "", "only subjects with this prefix")
	flags.StringSliceVar(&f.kinds, "kind", nil, "near_subjects, near_predicates, near_sources, misfit, stale, orphaned (default: all)")
	flags.IntVar(&f.limit, "limit", 100, "maximum number of findings to list of each kind; the rest are counted")
	flags.BoolVar(&f.join, "join", false, "join names that differ only in case, spaces or _ (needs a reviewer or admin API key)")
	return cmd
}

// run checks again after joining, since a description then applies to more claims.
func (f *lintFlags) run(ctx context.Context, c *client.Client) (*lintReport, error) {
	before, err := f.check(ctx, c, f.join)
	if err != nil || len(before.Joined) == 0 {
		return before, err
	}
	if err := joinAll(ctx, c, before.Joined); err != nil {
		return nil, err
	}
	after, err := f.check(ctx, c, false)
	if err != nil {
		return nil, fmt.Errorf("the names are joined, but checking again failed: %w", err)
	}
	after.Joined = before.Joined
	return after, nil
}

// check reads every page. With join it sets the joinable findings aside in Joined.
func (f *lintFlags) check(ctx context.Context, c *client.Client, join bool) (*lintReport, error) {
	report, listed := &lintReport{Findings: []v1.LintFinding{}}, map[string]int{}
	q := client.Query{Subject: f.subject, Limit: v1.MaxLimit, Consistency: f.Consistency()}
	for done := false; !done; done = q.Cursor == "" {
		page, err := c.Lint(ctx, q, f.kinds...)
		if err != nil {
			return nil, err
		}
		for _, finding := range page.Findings {
			switch {
			case join && finding.Joinable:
				report.Joined = append(report.Joined, finding)
			case listed[finding.Kind] < f.limit:
				listed[finding.Kind]++
				report.Findings = append(report.Findings, finding)
			default:
				report.Unlisted++
			}
		}
		q.Cursor = page.NextCursor
	}
	return report, nil
}

func joinAll(ctx context.Context, c *client.Client, findings []v1.LintFinding) error {
	// Two findings may extend the same description, and the second must keep what the first added.
	aliases := map[string][]string{}
	for i, finding := range findings {
		if d := finding.Description; d != nil {
			d.Aliases = slices.Compact(slices.Sorted(slices.Values(slices.Concat(d.Aliases, aliases[d.Name]))))
			aliases[d.Name] = d.Aliases
		}
		if err := c.JoinNames(ctx, finding); err != nil {
			return fmt.Errorf("after joining %d of %d groups of names: %w", i, len(findings), err)
		}
	}
	return nil
}

func lintTable(w io.Writer, report *lintReport) {
	for _, finding := range report.Joined {
		for _, name := range finding.Names[1:] {
			shell.Remark(w, fmt.Sprintf("joined %q to %q", name, finding.Names[0]), fmt.Sprintf("Joined %q to %q.", name, finding.Names[0]))
		}
	}
	var headings []string
	lines := map[string][]string{}
	for _, finding := range report.Findings {
		heading, line := fmt.Sprintf("%s (%s)", finding.Kind, finding.Fix), finding.Message
		if lines[heading] == nil {
			headings = append(headings, heading)
		}
		if finding.Claim != nil {
			line = finding.Claim.Short() + " " + line
		}
		lines[heading] = append(lines[heading], line)
	}
	for _, heading := range headings {
		shell.Row(w, heading)
		for _, line := range lines[heading] {
			shell.Row(w, "  "+line)
		}
	}
	if len(headings) == 0 {
		shell.Remark(w, "no findings", "No problems were found.")
	}
	if report.Unlisted > 0 {
		shell.Remark(w, fmt.Sprintf("%d more: raise --limit to list them", report.Unlisted), fmt.Sprintf("Raise --limit to list %d more.", report.Unlisted))
	}
}
