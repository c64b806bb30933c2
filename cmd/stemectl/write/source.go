package write

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens/literal"
)

func SourceCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "source", Short: "Compare and retract sources, and list or undo their imports",
		Long: `Compare, register, inspect, retract and reinstate sources. SOURCE is the name or URL that claims give as
their source, or its full or short hash.`,
		Example: `  stemectl source list
  stemectl source show "Ozempic label"
  stemectl source impact "Ozempic label"`,
	}
	cmd.AddCommand(sourceListCommand(a), sourceRegisterCommand(a), sourceShowCommand(a), sourceImpactCommand(a), sourceStatusCommand(a, true), sourceStatusCommand(a, false))
	return cmd
}

func sourceRegisterCommand(a *shell.App) *cobra.Command {
	var hash, uri, title, class, file string
	cmd := &cobra.Command{
		Use: "register [SOURCE]", Short: "Register a source's title, URI, class and text",
		Long: `Register a source's title, URI, class and text. This replaces what was registered before.

The class is only a note, and changes no answer. Each claim weighs by the class that it was signed with.`,
		Example: `  stemectl source register "Ozempic label" --uri https://example.com/label --class regulatory
  stemectl source register --file label.txt --title "Prescribing information" --uri fda://label/215256`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			s := &assertion.Source{URI: uri, Title: title, SourceClass: assertion.Anecdotal}
			if len(args) == 1 {
				if err := shell.Required(args[0] != "" && hash == "", "give either the name of the source or --source-hash"); err != nil {
					return err
				}
				s.Hash, s.Title = client.SourceHash(args[0]), cmp.Or(title, args[0])
			} else if err := shell.Required(hash != "" || file != "", "name the source, or give --source-hash, --file or both"); err != nil {
				return err
			}
			if hash != "" {
				s.Hash = shell.Hash(hash)
			}
			if byScheme, ok := assertion.SchemeClass(uri); ok {
				s.SourceClass = byScheme
			}
			if class != "" {
				if s.SourceClass, err = literal.Class(class); err != nil {
					return shell.Usage(fmt.Errorf("--class: %w", err))
				}
			}
			if file != "" {
				content, err := os.ReadFile(file)
				if err != nil {
					return err
				}
				s.Content = string(content)
			}

			register := func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				if len(args) == 0 {
					return c.RegisterSource(ctx, s)
				}
				return registerNamed(ctx, c, s, args[0], cmd.ErrOrStderr())
			}
			if err := store(a, cmd, register, registrationSummary(s)); err != nil {
				return err
			}
			if class != "" {
				shell.Say(cmd.ErrOrStderr(), "note: The class is only a note, and changes no answer. %s", weighsAsSigned)
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&hash, "source-hash", "", "the source_hash that claims use (default: the hash of --file)")
	shell.HashFlag(cmd, v1.HashOfSource, "source-hash")
	flags.StringVar(&uri, "uri", "", "URI of the source")
	flags.StringVar(&title, "title", "", "title of the source")
	flags.StringVar(&class, "class", "", "source class, which is only a note (default: that of the URI's scheme)")
	flags.StringVar(&file, "file", "", "file with the source's text")
	return cmd
}

// isStorable reports whether a node would take a description, which it does not if a name is unfit for a title.
func isStorable(s *assertion.Source) bool { return s.Validate() == nil }

// registerNamed registers a source, and sees to it that the database knows the name that a title hides. Claims bring the
// name of their source only while nothing is registered, so answers could otherwise cite nothing but its hash.
//
// The name is stored as an earlier description. The wanted one is still written first, because a limited API key may
// describe a source only once.
func registerNamed(ctx context.Context, c *client.Client, s *assertion.Source, name string, notes io.Writer) (*v1.AssertResponse, error) {
	bare := &assertion.Source{Hash: s.Hash, Title: name, SourceClass: s.SourceClass}
	stored, err := c.RegisterSource(ctx, s)
	if errors.Is(err, client.Code(v1.CodeOutOfScope)) && isStorable(bare) { // a key with a prefix has to give the name first
		if _, refused := c.RegisterSource(ctx, bare); refused == nil {
			return c.RegisterSource(ctx, s)
		}
	}
	if err != nil {
		return nil, err
	}
	if stored.Status == v1.StatusExists || s.HashedName() != "" || !isStorable(bare) {
		return stored, nil
	}

	known, err := c.Source(ctx, s.Hash, client.Query{})
	if err != nil {
		return nil, err
	}
	if known.Cited != "" {
		return stored, nil
	}

	_, err = c.RegisterSource(ctx, bare)
	if errors.Is(err, client.Code(v1.CodeOutOfScope)) {
		shell.Say(notes, "note: The API key may describe this source only once, so the name %s is not stored, and answers cite its hash. "+
			"An administrator can register it without a title, and then with one.", series.Quote(name))
		return stored, nil
	}
	if err != nil {
		return nil, err
	}
	return c.RegisterSource(ctx, s)
}

func sourceStatusCommand(a *shell.App, retract bool) *cobra.Command {
	var reason string
	use, short := "reinstate", "Undo the retraction of a source"
	if retract {
		use, short = "retract", "Retract a source, which takes its claims out of all answers"
	}
	cmd := &cobra.Command{
		Use: use + " SOURCE", Short: short,
		Long: short + `.

A SOURCE that ends in *, such as 'forum/*', covers all sources that have such a name so far, and lists them.`,
		Example: "  stemectl source " + use + ` "Ozempic label" --reason "notice from the publisher"`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var h assertion.Hash
			isPrefix := strings.HasSuffix(args[0], "*")
			if !isPrefix {
				h, err = a.SourceArg(cmd, args[0])
			}
			if err != nil {
				return err
			}
			if err := shell.NeedReason(cmd, &reason, "--reason is missing: "+cmd.CommandPath()+" SOURCE --reason TEXT"); err != nil {
				return err
			}
			if isPrefix {
				return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
					return c.SetStatusUnder(ctx, args[0], retract, reason)
				}, func(w io.Writer, stored *v1.AssertResponse) { printCovered(w, stored.Sources, retract) })
			}

			s := &assertion.SourceStatus{Source: h, Retracted: retract, Reason: reason}
			summary := &statusSummary{given: args[0], retract: retract, where: a.Where()}
			return storeAndPrint(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				if a.ForPeople(cmd) {
					before, err := c.Source(ctx, h, client.Query{})
					summary.wasSo = err == nil && (before.Status == "retracted") == retract
				}
				return c.SetSourceStatus(ctx, s)
			}, summary.say, printStatus)
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, which is recorded with the change (required)")
	return cmd
}

func printCovered(w io.Writer, sources []v1.CoveredSource, retract bool) {
	status, done := v1.SourceActive, "Reinstated"
	if retract {
		status, done = v1.SourceRetracted, "Retracted"
	}

	changed := 0
	shell.Row(w, "SOURCE", "WAS", "IS")
	for _, source := range sources {
		shell.Row(w, source.Name, source.Was, status)
		if source.Was != status {
			changed++
		}
	}
	shell.Remark(w, "", fmt.Sprintf("%s %d of %s. A source that gets such a name later is not covered.", done, changed, table.Count(len(sources), "source")))
}

func printStatus(w io.Writer, answer *v1.AssertResponse) {
	shell.PrintStored(w, answer)
	switch {
	case answer.MoreScopes:
		shell.Row(w, "affects", fmt.Sprintf("at least %d of the scopes; the source has too many claims to count them all", answer.Scopes))
	case answer.Scopes == 1:
		shell.Row(w, "affects", "1 scope")
	case answer.Scopes > 1:
		shell.Row(w, "affects", fmt.Sprintf("%d scopes", answer.Scopes))
	}
}

func sourceShowCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "show SOURCE", Short: "Show what is known about a source",
		Example: `  stemectl source show "Ozempic label"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.SourceArg(cmd, args[0])
			if err != nil {
				return err
			}
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SourceResponse, error) {
				return c.Source(ctx, h, client.Query{})
			}, func(w io.Writer, answer *v1.SourceResponse) { saySource(w, answer, args[0]) }, func(w io.Writer, answer *v1.SourceResponse) {
				shell.Row(w, "hash", answer.Hash)
				shell.Row(w, "title", answer.Title)
				shell.Row(w, "uri", answer.URI)
				shell.Row(w, "status", answer.Status)
				for _, change := range answer.Changes {
					shell.Row(w, change.Status, shell.Day(change.CommittedAt)+" "+change.Reason)
				}
			})
		},
	}
}

func sourceImpactCommand(a *shell.App) *cobra.Command {
	var q client.Query
	cmd := &cobra.Command{
		Use: "impact SOURCE", Short: "Show which claims and answers depend on a source",
		Example: `  stemectl source impact "Ozempic label"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.SourceArg(cmd, args[0])
			if err != nil {
				return err
			}
			pages := shell.PagesOf(func(p *v1.ImpactResponse) (*[]v1.QuestionImpact, *string) { return &p.Questions, &p.NextCursor })
			return pages.Call(a, cmd, func(c *client.Client, ctx context.Context, page client.Query) (*v1.ImpactResponse, error) {
				return c.Impact(ctx, h, page)
			}, q, func(w io.Writer, answer *v1.ImpactResponse) {
				if a.ForPeople(cmd) {
					sayImpact(w, answer)
				} else {
					printImpact(w, answer)
				}
				if len(answer.Questions) > 0 || !a.ForPeople(cmd) {
					printAffected(w, answer)
				}
				read.PrintConclusions(w, answer.Conclusions, answer.ConclusionsTruncated)
			})
		},
	}
	cmd.Flags().StringVar(&q.Lens, "lens", "", shell.LensUsage)
	cmd.Flags().IntVar(&q.Limit, "limit", 0, "maximum number of answers to list, those that would change first (1 to 1000)")
	shell.AddCursor(cmd, &q.Cursor)
	return cmd
}

func printImpact(w io.Writer, answer *v1.ImpactResponse) {
	shell.Row(w, "claims", fmt.Sprintf("%d by %d agents; %d derived from them elsewhere", answer.Claims, answer.Agents, answer.Derived))
	if answer.Scopes > 1 {
		shell.Row(w, "scopes", answer.Scopes)
	}
	shell.Row(w, "answers", fmt.Sprintf("%s%d of %d depend on it", atLeast(answer), answer.Changed, answer.Compared))
	if answer.Truncated {
		shell.Row(w, "truncated", "there are more claims than were read, so the counts are lower bounds")
	}
}

func atLeast(got *v1.ImpactResponse) string {
	if got.Truncated {
		return "at least "
	}
	return ""
}

func printAffected(w io.Writer, answer *v1.ImpactResponse) {
	shell.Row(w)
	shell.Row(w, "SUBJECT", "PREDICATE", "WITH", "WITHOUT")
	for _, q := range answer.Questions {
		shell.Row(w, q.Subject, q.Predicate, cmp.Or(shell.Shorten(q.WithText, shell.CellWidth), shell.ValueFor(w, q.With)), cmp.Or(shell.Shorten(q.WithoutText, shell.CellWidth), shell.ValueFor(w, q.Without)))
	}
	shell.More(w, answer.NextCursor)
}
