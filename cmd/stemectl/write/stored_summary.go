package write

import (
	"context"
	"io"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// writeFunc sends one record to the cluster.
type writeFunc = func(context.Context, *client.Client) (*v1.AssertResponse, error)

// summaryFunc tells a person what a write has done.
type summaryFunc = func(io.Writer, *v1.AssertResponse)

// store makes a write and shows what became of it.
func store(a *shell.App, cmd *cobra.Command, write writeFunc, summary summaryFunc) error {
	return storeAndPrint(a, cmd, write, summary, shell.PrintStored)
}

// storeEntry is store for a method of the client that takes the record.
func storeEntry[E any](a *shell.App, cmd *cobra.Command, method func(*client.Client, context.Context, E) (*v1.AssertResponse, error), entry E, summary summaryFunc) error {
	return store(a, cmd, func(ctx context.Context, c *client.Client) (*v1.AssertResponse, error) { return method(c, ctx, entry) }, summary)
}

// storeAndPrint is store for a command that prints more for programs. A person gets the node's warnings after the summary.
func storeAndPrint(a *shell.App, cmd *cobra.Command, write writeFunc, summary, forPrograms summaryFunc) error {
	details := forPrograms
	if a.ForPeople(cmd) {
		details = shell.PrintRecord // the summary has said the rest
	}
	return shell.FetchAndTell(a, cmd, write, func(w io.Writer, stored *v1.AssertResponse) {
		summary(w, stored)
		sayWhyNot(w, shell.Unexplained(stored))
		sayWarnings(w, stored.Warnings)
	}, details)
}

// sayWhyNot gives the reason for which a write does not count, if there is one, and the remedy.
func sayWhyNot(w io.Writer, why *v1.WhyNot) {
	if why != nil {
		shell.Say(w, "warning: %s", why.Detail)
		shell.Say(w, "%s", shell.AsSentence(why.Fix))
	}
}

func sayWarnings(w io.Writer, warnings []v1.NameWarning) {
	for _, warning := range warnings {
		shell.Say(w, "warning: %s", warning.Message)
	}
}

// either is the summary of a write that has one sentence if it is new, and another if the cluster had it already.
func either(isNew, wasThere string) summaryFunc {
	return func(w io.Writer, stored *v1.AssertResponse) {
		if stored.Status == v1.StatusExists {
			sayUnchanged(w, wasThere)
			return
		}
		shell.Row(w, isNew)
	}
}

func sayUnchanged(w io.Writer, because string) { shell.Say(w, "Nothing changed: %s.", because) }

// nameText is a name within a sentence. It has quotes if it has several words.
func nameText(name string) string {
	name = shell.Shorten(name, shell.CellWidth)
	if strings.ContainsFunc(name, unicode.IsSpace) {
		return strconv.Quote(name)
	}
	return name
}

func questionText(subject, predicate string) string {
	return nameText(subject) + " " + nameText(predicate)
}

// claimText says what a claim states, as in: Everest height = 8849.
func claimText(claim *assertion.Assertion) string {
	relation := " = "
	if claim.Qualifiers().Denies {
		relation = " ≠ "
	}
	return questionText(claim.Subject, claim.Predicate) + relation + shell.Value(&claim.Object)
}
