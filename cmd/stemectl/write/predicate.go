package write

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/lens/descriptions"
)

func PredicateCommand(a *shell.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "predicate", Short: "List the predicates, or set their schemas",
		Example: `  stemectl names predicate list
  stemectl names predicate set nausea_rate --type number --unit %`,
	}
	cmd.AddCommand(predicateListCommand(a), predicateSetCommand(a), predicateImportCommand(a))
	return cmd
}

func predicateListCommand(a *shell.App) *cobra.Command {
	var after string
	var limit int
	cmd := &cobra.Command{
		Use: "list", Short: "List the predicates with their schemas and the types in use",
		Example: "  stemectl names predicate list",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.PredicatesResponse, error) {
				pages := shell.PagesOf(func(p *v1.PredicatesResponse) (*[]v1.Predicate, *string) { return &p.Predicates, &p.Next })
				return pages.Read(ctx, a.WantsAll(cmd), client.Query{Cursor: after, Limit: limit}, func(ctx context.Context, page client.Query) (*v1.PredicatesResponse, error) {
					return c.Predicates(ctx, page.Cursor, page.Limit)
				})
			}, func(w io.Writer, answer *v1.PredicatesResponse) {
				if len(answer.Predicates) == 0 && answer.Next == "" && a.ForPeople(cmd) {
					shell.Say(w, "No predicates were found.")
					return
				}
				shell.Row(w, "PREDICATE", "VALUES", "TYPE", "SUBJECTS", "SEEN", "DO NOT FIT", "DESCRIBED BY KEY")
				sampled := 0
				for i := range answer.Predicates {
					p := &answer.Predicates[i]
					values, kind := assertion.ValuesOne, ""
					if d := p.Description; d != nil {
						values, kind = d.Values, strings.TrimSpace(string(d.Type)+" "+d.Unit)
						if d.Changes {
							values += ", changes"
						}
						if d.LooseText {
							values += ", loose text"
						}
						if d.RivalsWithin != "" {
							values += ", rivals within " + d.RivalsWithin
						}
						if len(d.Allow) > 0 {
							values += ", allow " + shell.Shorten(strings.Join(d.Allow, ","), shell.CellWidth)
						}
						if d.Ordered {
							values += ", ordered"
						}
						if len(d.Prefer) > 0 {
							values += ", prefer " + shell.Shorten(strings.Join(d.Prefer, " then "), shell.CellWidth)
						}
						if d.Lens != "" {
							values += ", lens " + d.Lens
						}
					}
					var misfits []string
					for _, v := range p.Misfits {
						misfits = append(misfits, shell.Shorten(shell.WholeValue(w, v), 20))
					}
					if len(misfits) == v1.MaxMisfits {
						misfits = append(misfits, "…")
					}
					subjects := fmt.Sprint(p.Subjects)
					if p.More {
						subjects, sampled = subjects+"+", p.Claims
					}
					shell.Row(w, shell.Shorten(p.Name, 40), values, kind, subjects, strings.Join(slices.Sorted(maps.Keys(p.Types)), " "), strings.Join(misfits, "; "), p.Authority)
				}
				if sampled > 0 {
					shell.Say(w, "+ only the newest %d claims were looked at; %s", sampled,
						"stemectl answer describe counts all subjects, and stemectl names lint checks all values")
				}
				if answer.Next != "" {
					shell.Row(w, "more: --after "+answer.Next)
				}
			})
		},
	}
	cmd.Flags().StringVar(&after, "after", "", "list the predicates after this name")
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number of predicates (1 to 1000)")
	return cmd
}

func predicateSetCommand(a *shell.App) *cobra.Command {
	var p assertion.Schema
	var kind string
	var many, remove bool
	cmd := &cobra.Command{
		Use: "set NAME", Short: "Set a predicate's schema: type, unit, tolerance, ageing and rules",
		Long: `Set the parts of a predicate's schema that you give. The others stay. An empty flag clears its
part, as in --unit '' or --many=false, and a new type drops what cannot go with it.`,
		Example: `  stemectl names predicate set nausea_rate --type number --unit % --alias "nausea incidence"
  stemectl names predicate set nausea_rate --allow "0 to 100"
  stemectl names predicate set severity --allow LOW,MEDIUM,HIGH,CRITICAL --ordered
  stemectl names predicate set treats --many --type entity
  stemectl names predicate set price --changes --rivals-within 1h
  stemectl names predicate set currency --prefer codes,geonames`,
		RunE: func(cmd *cobra.Command, args []string) error {
			p.Name, p.Type, p.Removed = args[0], assertion.ValueType(kind), remove
			if !remove {
				p.Name = strings.TrimSpace(p.Name)
			}
			if many {
				p.Values = assertion.ValuesMany
			}
			if cmd.Flags().Changed("lens") {
				p.Lens = cmp.Or(p.Lens, assertion.DefaultLens)
			}
			for i, name := range p.Prefer {
				// A name that matches no source is stored as it is, and the node warns of it.
				if hash, err := a.SourceArg(cmd, name); err == nil && hash != assertion.SourceNamed(name) {
					p.Prefer[i] = hash.String()
				}
			}

			return changeSchema(a, cmd, &p)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&p.Description, "description", "", "what it means, in a sentence")
	flags.StringSliceVar(&p.Aliases, "alias", nil, "the other names of the predicate; may be repeated")
	flags.StringVar(&kind, "type", "", "type of its values: text, number, integer, boolean, entity, date, code")
	flags.StringVar(&p.Unit, "unit", "", "unit of its numbers, a UCUM code such as mg, %, h, or a currency such as USD")
	flags.StringSliceVar(&p.Allow, "allow", nil, "the possible values or ranges, as in red,green or '0 to 100' or '>=0'; set and editions refuse others")
	flags.BoolVar(&p.Ordered, "ordered", false, "the allowed values go from the lowest to the highest, which conditions and sorting follow")
	flags.BoolVar(&many, "many", false, "a subject can have several values that do not contradict each other")
	flags.BoolVar(&p.Changes, "changes", false, "the value changes over time, so the newest one holds; cannot be combined with --many")
	flags.StringVar(&p.RivalsWithin, "rivals-within", "", "with --changes, statements within this time are rivals: 0s, 30m, 1h (default: a day)")
	flags.StringSliceVar(&p.Prefer, "prefer", nil, "sources, by name or hash, of which the first that answers gives the value")
	flags.StringVar(&p.Lens, "lens", "", "lens that ranks its values unless a request names one")
	flags.BoolVar(&p.LooseText, "loose-text", false, "texts that differ only in accents and punctuation count as the same value, and so do codes with and without gaps")
	flags.StringVar(&p.Tolerance, "tolerance", "", "numbers within this distance count as the same value: 0.5 or 1%")
	flags.StringVar(&p.Decay, "ageing", "", "how its evidence ages: class, none, or a half-life as in 180d")
	flags.BoolVar(&p.DecimalComma, "decimal-comma", false, "treat a comma in a number as the decimal mark")
	flags.StringVar(&p.DateOrder, "date-order", "", "order of day and month in 05/03/2024, where its source shows none: dmy or mdy")
	flags.BoolVar(&remove, "remove", false, "remove the schema")
	return cmd
}

// changeSchema sends the fields of p whose flags were given, and tells a person what the schema has become.
func changeSchema(a *shell.App, cmd *cobra.Command, p *assertion.Schema) error {
	given, fields := descriptions.FieldsOf(p), descriptions.Fields{}
	onlyRules := p.Prefer != nil || p.Lens != ""
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			field := cli.SchemaField(f.Name)
			fields[field] = given[field]
			onlyRules = onlyRules && (field == "prefer" || field == "lens")
		}
	})

	shown := *p
	return store(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) {
		stored, err := c.ChangePredicate(ctx, p.Name, fields)
		if err != nil || p.Removed || !a.ForPeople(cmd) {
			return stored, err
		}

		// The change is stored, so if this read fails, the summary has only what was given.
		known, err := c.Predicate(ctx, p.Name, client.Consistency{})
		if err == nil && known.Description != nil {
			shown = *known.Description
			shown.Prefer, shown.Lens = p.Prefer, p.Lens
		}
		return stored, nil
	}, func(w io.Writer, stored *v1.AssertResponse) { predicateSummary(&shown, onlyRules)(w, stored) })
}

func predicateImportCommand(a *shell.App) *cobra.Command {
	return &cobra.Command{
		Use: "import FILE", Short: "Import the schemas of several predicates from a file",
		Long: `Import the schemas of several predicates from a file with one JSON object per line. FILE may be - for
standard input. A field that a line leaves out stays, and null clears it.`,
		Example: `  echo '{"name":"treats","values":"many"}' | stemectl names predicate import -`,
		RunE: func(cmd *cobra.Command, args []string) error {
			raw, err := shell.ReadInput(cmd, args[0], assertion.MaxJSONBytes+1)
			if err != nil {
				return fmt.Errorf("read the schemas: %w", err)
			}
			type change struct {
				name   string
				fields descriptions.Fields
			}
			var all []change
			line := 0
			for text := range strings.Lines(string(raw)) {
				line++
				if strings.TrimSpace(text) == "" {
					continue
				}
				name, fields, err := descriptions.DecodeChange([]byte(text))
				if err == nil {
					err = descriptions.CheckChange(name, fields)
				}
				if err != nil {
					return fmt.Errorf("line %d: %w; no schema was set", line, err)
				}
				all = append(all, change{name, fields})
			}
			unchanged, warnings := 0, []v1.NameWarning(nil)
			return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*json.RawMessage, error) {
				for i, p := range all {
					stored, err := c.ChangePredicate(ctx, p.name, p.fields)
					if err != nil {
						return nil, fmt.Errorf("%s, after %d others: %w", p.name, i, err)
					}
					warnings = append(warnings, stored.Warnings...)
					if stored.Status == v1.StatusExists {
						unchanged++
					}
				}
				answer := json.RawMessage(fmt.Sprintf(`{"described": %d}`, len(all)))
				return &answer, nil
			}, func(w io.Writer, _ *json.RawMessage) {
				sayDescribed(w, len(all)-unchanged, unchanged)
				sayWarnings(w, warnings)
			}, func(w io.Writer, _ *json.RawMessage) {
				shell.Row(w, "described", len(all))
				if !a.ForPeople(cmd) {
					sayWarnings(cmd.ErrOrStderr(), warnings)
				}
			})
		},
	}
}
