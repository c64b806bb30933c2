package main

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func sourceCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{Use: "source", Short: "Describe sources, retract and reinstate them, and see what rests on them",
		Long: "Describe sources, retract and reinstate them, and see what rests on them.\nSOURCE is the name or URL that claims give as their source, or its hash, full or short."}
	cmd.AddCommand(sourceRegisterCommand(a), sourceStatusCommand(a, true), sourceStatusCommand(a, false), sourceShowCommand(a), sourceImpactCommand(a))
	return cmd
}

func sourceRegisterCommand(a *app) *cobra.Command {
	var hash, uri, title, class, file string
	cmd := &cobra.Command{
		Use: "register", Short: "Describe a source", Args: cobra.NoArgs,
		Example: `  stemectl source register --file label.txt --title "Prescribing information" --uri fda://label/215256`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s := &assertion.Source{URI: uri, Title: title, SourceClass: assertion.Anecdotal}
			if err := required(hash != "" || file != "", "give --source-hash, --file or both"); err != nil {
				return err
			}
			h, err := optionalHash("source-hash", hash)
			if err != nil {
				return err
			}
			if h != nil {
				s.Hash = *h
			}
			if byScheme, ok := assertion.SchemeClass(uri); ok {
				s.SourceClass = byScheme
			}
			if class != "" {
				if s.SourceClass, err = assertion.ParseSourceClass(class); err != nil {
					return &usageError{fmt.Errorf("--class: %w", err)}
				}
			}
			if file != "" {
				content, err := os.ReadFile(file)
				if err != nil {
					return err
				}
				s.Content = string(content)
			}
			return a.store(cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				return c.RegisterSource(ctx, s)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&hash, "source-hash", "", "source_hash of the claims (default: that of the content)")
	hashFlag(cmd, v1.HashOfSource, "source-hash")
	flags.StringVar(&uri, "uri", "", "where the source is")
	flags.StringVar(&title, "title", "", "title")
	flags.StringVar(&class, "class", "", "source class (default: that of the URI's scheme)")
	flags.StringVar(&file, "file", "", "file with the source's text")
	return cmd
}

func sourceStatusCommand(a *app, retract bool) *cobra.Command {
	var reason string
	use, short := "reinstate SOURCE", "Take back the retraction of a source"
	if retract {
		use, short = "retract SOURCE", "Retract a source: every claim on it leaves the answers"
	}
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.sourceArg(cmd, args[0])
			if err != nil {
				return err
			}
			s := &assertion.SourceStatus{Source: h, Retracted: retract, Reason: reason}
			return a.store(cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
				return c.SetSourceStatus(ctx, s)
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why, for people")
	return cmd
}

func sourceShowCommand(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show SOURCE", Short: "Print what is known of a source", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.sourceArg(cmd, args[0])
			if err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.SourceResponse, error) {
				return c.Source(ctx, h, client.Query{})
			}, func(w io.Writer, answer *v1.SourceResponse) {
				row(w, "hash", answer.Hash)
				row(w, "title", answer.Title)
				row(w, "uri", answer.URI)
				row(w, "status", answer.Status)
				for _, change := range answer.Changes {
					row(w, change.Status, day(change.CommittedAt)+" "+change.Reason)
				}
			})
		},
	}
}

func sourceImpactCommand(a *app) *cobra.Command {
	var lens string
	cmd := &cobra.Command{
		Use: "impact SOURCE", Short: "Show what rests on a source, and which answers depend on it", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			h, err := a.sourceArg(cmd, args[0])
			if err != nil {
				return err
			}
			return fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ImpactResponse, error) {
				return c.Impact(ctx, h, client.Query{Lens: lens})
			}, func(w io.Writer, answer *v1.ImpactResponse) {
				row(w, "claims", fmt.Sprintf("%d by %d agents; %d derived from them elsewhere", answer.Claims, answer.Agents, answer.Derived))
				row(w, "answers", fmt.Sprintf("%d of %d depend on it", answer.Changed, len(answer.Questions)))
				row(w)
				row(w, "SUBJECT", "PREDICATE", "WITH", "WITHOUT")
				for _, q := range answer.Questions {
					row(w, q.Subject, q.Predicate, value(q.With), value(q.Without))
				}
			})
		},
	}
	cmd.Flags().StringVar(&lens, "lens", "", "the lens that resolves (default consensus)")
	return cmd
}
