package write

import (
	"cmp"
	"fmt"
	"io"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// sourceText names a source as the command line has given it, but with a hash in its short form.
func sourceText(given string) string {
	if hash, err := assertion.ParseHash(given); err == nil {
		return hash.Short()
	}
	return series.Quote(given)
}

// weighsAsSigned explains why the registered class of a source is only a note.
const weighsAsSigned = "Each claim weighs by the class that it was signed with."

func registrationSummary(s *assertion.Source) summaryFunc {
	return func(w io.Writer, stored *v1.AssertResponse) {
		source := "the source " + stored.Hash.Short()
		if name := cmp.Or(s.Title, s.URI); name != "" {
			source = fmt.Sprintf("the source %s (%s)", series.Quote(name), stored.Hash.Short())
		}
		either(fmt.Sprintf("Registered %s with the class %s.", source, s.SourceClass), source+" is registered like this already")(w, stored)
	}
}

// statusSummary tells a person what retracting or reinstating a source has done.
type statusSummary struct {
	// given is the source on the command line.
	given   string
	retract bool
	// wasSo says that the source had the wanted status before.
	wasSo bool
	where string
}

func (s *statusSummary) say(w io.Writer, stored *v1.AssertResponse) {
	source := sourceText(s.given)
	switch unchanged := s.wasSo || stored.Status == v1.StatusExists; {
	case unchanged && s.retract:
		shell.Say(w, "The source %s was retracted already, so no answer changes.", source)
		return
	case unchanged:
		shell.Say(w, "The source %s was not retracted, so no answer changes.", source)
		return
	case s.retract:
		shell.Say(w, "Retracted the source %s, so answers leave out its claims.", source)
		shell.Say(w, "To undo that, run: stemectl source reinstate %s --reason TEXT%s", shell.Argument(s.given), s.where)
	default:
		shell.Say(w, "Reinstated the source %s, so its claims count again.", source)
	}
	if stored.MoreScopes {
		shell.Say(w, "This affects at least %s. The source has too many claims to count them all.", table.Count(stored.Scopes, "scope"))
	} else if stored.Scopes > 1 {
		shell.Say(w, "This affects %d scopes.", stored.Scopes)
	}
}

func saySource(w io.Writer, s *v1.SourceResponse, given string) {
	shell.Say(w, "The source %s is %s.", sourceText(cmp.Or(s.Title, given)), s.Status)
	sayRegistration(w, &s.Source)
	if len(s.Changes) > 0 {
		shell.Row(w, "DATE", "STATUS", "REASON")
	}
	for _, change := range s.Changes {
		shell.Row(w, shell.Day(change.CommittedAt), change.Status, change.Reason)
	}
}

func sayRegistration(w io.Writer, s *v1.Source) {
	if !s.Registered {
		shell.Say(w, "Nothing is registered about it.")
		return
	}

	if s.Cited != "" {
		shell.Say(w, "Claims cite it as %s.", series.Quote(s.Cited))
	}
	if s.URI != "" {
		shell.Say(w, "Its URI is %s", s.URI)
	}
	if s.ContentBytes > 0 {
		shell.Say(w, "Its text of %s is stored, and --json prints it.", table.Count(s.ContentBytes, "byte"))
	}
	if s.Registration != nil {
		shell.Say(w, "It was registered on %s.", shell.Day(s.Registration.CommittedAt))
	}
	if s.SourceClass != nil {
		shell.Say(w, "Its registered class is %s, which is only a note. %s", *s.SourceClass, weighsAsSigned)
	}
}

func sayImpact(w io.Writer, got *v1.ImpactResponse) {
	shell.Say(w, "The source has %s%s by %s. Without it, %s%d of %s would change.",
		atLeast(got), table.Count(got.Claims, "claim"), table.Count(got.Agents, "agent"), atLeast(got), got.Changed, table.Count(got.Compared, "answer"))
	if got.Derived > 0 {
		shell.Say(w, "Other sources have derived %s from it.", table.Count(got.Derived, "claim"))
	}
	if got.Scopes > 1 {
		shell.Say(w, "Its claims are in %d scopes.", got.Scopes)
	}
	if got.Truncated {
		shell.Say(w, "It has too many claims to compare all answers, so the real numbers may be higher.")
	}
}
