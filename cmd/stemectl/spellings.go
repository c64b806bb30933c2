package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/spelling"
)

const adoptUsage = "use the spelling of a subject, predicate or source that is already in use, instead of warning"

// adoptSpellings replaces names by those in use, and prints what the cluster has to say of them.
func (a *app) adoptSpellings(cmd *cobra.Command, how client.Spelling, names *client.Names) error {
	c, err := a.client()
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
func (a *app) sourceInUse(cmd *cobra.Command, source string) (string, error) {
	if _, doi := spelling.DOI(source); !doi {
		return source, nil
	}
	names := client.Names{Source: source}
	err := a.adoptSpellings(cmd, client.Spelling{Exact: true}, &names)
	return names.Source, err
}

// sourceFlag marks the flag --source of a command as the name of a stored source.
func sourceFlag(cmd *cobra.Command) {
	if err := cmd.Flags().SetAnnotation("source", sourceName, []string{"true"}); err != nil {
		panic(err) // the command has no such flag
	}
}

const sourceName = "stemectl-source-name"

// respellSource applies sourceInUse to a flag that sourceFlag has marked.
func (a *app) respellSource(cmd *cobra.Command) error {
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
