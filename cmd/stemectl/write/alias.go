package write

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

func AliasCommand(a *shell.App) *cobra.Command {
	var remove bool
	var predicate string
	cmd := &cobra.Command{
		Use: "alias NAME CANONICAL", Short: "Join two names of the same subject or value, or separate them again",
		Long: `Join two names, or separate them again. Without --predicate, the alias joins the subjects with these
names and makes the two values equal in every predicate. With --predicate, it only makes two values
of that predicate equal, and CANONICAL is the one that is shown.`,
		Example: `  stemectl names alias Ozempic Semaglutide
  stemectl names alias Ozempic Semaglutide --remove
  stemectl names alias CA Canada --predicate country`,
		RunE: func(cmd *cobra.Command, args []string) error {
			alias := &assertion.Alias{Name: args[0], Canonical: args[1], Predicate: strings.TrimSpace(predicate), Removed: remove}
			if cmd.Flags().Changed("predicate") && alias.Predicate == "" {
				return errors.New("--predicate is empty: name a predicate, or leave the flag out for an alias that holds everywhere")
			}
			// The spaces may be the very difference that the alias bridges.
			if name, canonical := strings.TrimSpace(args[0]), strings.TrimSpace(args[1]); !remove && spelling.Key(name) != spelling.Key(canonical) {
				alias.Name, alias.Canonical = name, canonical
			}
			return setAlias(a, cmd, alias)
		},
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "separate the names again")
	cmd.Flags().StringVar(&predicate, "predicate", "", "make the two values equal for this predicate only")
	return cmd
}

func setAlias(a *shell.App, cmd *cobra.Command, alias *assertion.Alias) error {
	summary := &aliasSummary{alias: alias, undo: undoCommand(a, alias)}
	return store(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
		summary.wereApart = alias.Removed && a.ForPeople(cmd) && areApart(ctx, c, *alias)
		stored, err := c.SetAlias(ctx, alias)
		if err != nil || alias.Removed {
			return stored, err
		}
		summary.shown = shownName(ctx, c, alias)
		if !a.ForPeople(cmd) {
			noteAlias(cmd, summary)
		}
		return stored, nil
	}, summary.say)
}

// undoCommand is the command line that removes an alias.
func undoCommand(a *shell.App, alias *assertion.Alias) string {
	command := "stemectl names alias " + shell.Argument(alias.Name) + " " + shell.Argument(alias.Canonical)
	if alias.Predicate != "" {
		command += " --predicate " + shell.Argument(alias.Predicate)
	}
	return command + " --remove" + a.Where()
}

// shownName is the name under which an alias appears. Its canonical name may be an alias itself.
func shownName(ctx context.Context, c *client.Client, alias *assertion.Alias) string {
	if alias.Predicate != "" {
		return alias.Canonical
	}
	concept, err := c.Concept(ctx, alias.Canonical, client.Query{})
	if err != nil { // the write has succeeded, so this is no failure of the command
		return alias.Canonical
	}
	return concept.Canonical
}

// noteAlias says what an alias has done and how to take that back, when the standard output goes to a program.
func noteAlias(cmd *cobra.Command, s *aliasSummary) {
	if s.alias.Predicate != "" {
		shell.Say(cmd.ErrOrStderr(), "note: %q now counts as %q for the predicate %q only; to undo that, run %s", s.alias.Name, s.shown, s.alias.Predicate, s.undo)
		return
	}
	shell.Say(cmd.ErrOrStderr(), "note: %q is now shown as %q; to undo that, run %s", s.alias.Name, s.shown, s.undo)
}
