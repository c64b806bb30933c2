package shell

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

const AdoptUsage = "use the spelling of a subject, predicate or source that is already in use, instead of warning"

// AdoptSpellings replaces names by those in use, and prints what the cluster has to say of them.
func (a *App) AdoptSpellings(cmd *cobra.Command, how client.Spelling, names *client.Names) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	notes, err := c.AdoptSpellings(cmd.Context(), how, names)
	for _, note := range notes {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", note)
	}
	return err
}

// sourceInUse returns the form in which a DOI is stored. Any other source stays as it is.
func (a *App) sourceInUse(cmd *cobra.Command, source string) (string, error) {
	if _, doi := spelling.DOI(source); !doi {
		return source, nil
	}
	names := client.Names{Source: source}
	err := a.AdoptSpellings(cmd, client.Spelling{Exact: true}, &names)
	return names.Source, err
}

// SourceFlag marks the flag --source of a command as the name of a stored source.
func SourceFlag(cmd *cobra.Command) {
	if err := cmd.Flags().SetAnnotation("source", sourceName, []string{"true"}); err != nil {
		panic(err) // the command has no such flag
	}
}

const sourceName = "stemectl-source-name"

// respellSource applies sourceInUse to a flag that SourceFlag has marked.
func (a *App) respellSource(cmd *cobra.Command) error {
	flag := cmd.Flags().Lookup("source")
	if flag == nil || flag.Annotations[sourceName] == nil {
		return nil
	}
	source, err := a.sourceInUse(cmd, flag.Value.String())
	if err != nil {
		return err
	}
	return flag.Value.Set(source)
}
