package imports

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

func printUnderstood(w io.Writer, lines []string) {
	fmt.Fprintln(w, "understood:")
	for _, line := range lines {
		fmt.Fprintln(w, " ", line)
	}
}

// previewColumns is the dry run of a file for which there is no mapping yet.
func previewColumns(a *shell.App, cmd *cobra.Command, file *table.File, o table.Options) error {
	t, err := table.Open(cmd.Context(), file, o, nil)
	if err != nil {
		return err
	}
	understood := []string{t.Layout(), "columns: " + table.List(t.Columns)}
	return a.Show(cmd, map[string][]string{"understood": understood, "columns": t.Columns}, func(w io.Writer) {
		printUnderstood(w, understood)
		shell.Row(w, "to see claims, add --subject-column, --value-columns, and --source-column or --source")
	})
}

// previewLimits counts the claims that the API key may not store among the refused ones. A dry run goes on without a node.
func (f *importFlags) previewLimits(ctx context.Context, a *shell.App, plan *mapping.Plan) error {
	if a.APIKey == "" || a.DataDir != "" {
		return nil
	}
	c, err := a.Client()
	if err != nil {
		return err
	}

	briefly, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	rights, err := importer.ReadRights(briefly, c)
	if err != nil {
		fmt.Fprintln(f.meter, "note: the limits of the API key cannot be read, so the import may refuse more than is shown here")
		return ctx.Err()
	}
	if rights == nil || rights.Sources == nil && rights.MaxClass == nil {
		return nil
	}

	keys, err := client.OpenKeyring(f.keyring)
	if err != nil {
		return err
	}
	return importer.PreviewLimits(ctx, plan, keys, rights, importer.Options{Node: c, Speller: c, Adopt: f.adopt})
}

// previewPlan is the dry run of a table. It ends as the import would.
func previewPlan(a *shell.App, cmd *cobra.Command, plan *mapping.Plan) error {
	err := a.Show(cmd, plan, func(w io.Writer) {
		printUnderstood(w, plan.Understood)
		shell.Row(w)
		printFirstClaims(w, plan)
		claims, nulls := table.Count(plan.Claims, "claim"), table.Count(plan.Nulls, "empty value")
		shell.Remark(w, fmt.Sprintf("dry run, nothing was stored: %s, %s, %d refused", claims, nulls, plan.Refused),
			fmt.Sprintf("This was a dry run, so nothing was stored. The file has %s and %s, and %d would be refused.", claims, nulls, plan.Refused))
	})
	if err != nil {
		return err
	}
	return a.ImportEnding(cmd, plan.Refused, 0)
}

func printFirstClaims(w io.Writer, plan *mapping.Plan) {
	shell.Headings(w, "LINE", shell.Text("SUBJECT"), "PREDICATE", shell.Text("VALUE"), "TYPE", shell.Text("SOURCE"), "TIME")
	for _, u := range plan.FirstClaims {
		c := u.Claim
		shell.Row(w, u.Line, table.Name(c.Subject), table.Name(c.Predicate), table.Name(u.Value()), c.Object.Kind(),
			table.Name(u.Source), shell.Moment(c.Timestamp))
	}
	shell.Row(w)
	for _, refusal := range plan.FirstRefusals {
		shell.Row(w, refusal)
	}
}
