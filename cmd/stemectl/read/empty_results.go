package read

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/process/cli"
)

var (
	// condition leaves out addresses, which are common as subjects and may contain an equals sign.
	condition = regexp.MustCompile(`^[^<>=!~?/]+([<>!]=|[<>=~]) *[^ <>=~][^<>]*$`)
	// likeAName is a condition that may be a name too, such as cn=alice. The group is its predicate.
	likeAName = regexp.MustCompile(`^([^<>=!~]*[^<>=!~ ])[=~]\S`)
	statement = regexp.MustCompile(`(?is)^\s*select\s.*\bfrom\b|^\s*select\s+\*`)
	where     = regexp.MustCompile(`(?is)\swhere\s+([^;]+?)\s*(order\s+by\s.*|limit\s.*)?;?\s*$`)
	and       = regexp.MustCompile(`(?i)\s+and\s+`)
)

// asCondition says what to run for a text that is a condition or SQL. It is empty for any other text.
func asCondition(a *shell.App, text string) string {
	problem, conditions := fmt.Sprintf("%.80q is a condition, and not the name of a subject", text), text
	if statement.MatchString(text) {
		problem, conditions = "stemectl does not read SQL", ""
		if clause := where.FindStringSubmatch(text); clause != nil {
			conditions = strings.ReplaceAll(clause[1], "'", "")
		}
	}
	var asArguments, asFlags string
	for _, one := range and.Split(conditions, -1) {
		if !condition.MatchString(one) {
			asArguments = ""
			break
		}
		asArguments += " " + shell.Argument(one)
		asFlags += " --where " + shell.Argument(one)
	}
	switch {
	case asArguments != "":
		return fmt.Sprintf("%s; run one of these:\n  stemectl answer find%s%s\n  stemectl table%s%[3]s", problem, asArguments, a.Where(), asFlags)
	case statement.MatchString(text):
		return fmt.Sprintf("%s; for all answers, or for a file that SQLite loads, run:\n  stemectl table%s\n  stemectl table -o answers.sql%[2]s", problem, a.Where())
	}
	return ""
}

// mayRefuse reports whether a read may be refused because it was probably meant in another way. A script's must run.
func mayRefuse(a *shell.App, cmd *cobra.Command) bool { return cli.Typed(cmd) && a.ForPeople(cmd) }

// refuseOrNote gives advice on such a read: as an error to a person, and as a note to a script.
func refuseOrNote(a *shell.App, cmd *cobra.Command, advice string) error {
	if mayRefuse(a, cmd) {
		return shell.Usage(errors.New(advice))
	}
	cmd.PrintErrln("note:", advice)
	return nil
}

// nameCheck finds out what the names are with which a read has found nothing.
type nameCheck struct {
	app *shell.App
	cmd *cobra.Command
	c   *client.Client
	// consistency is that of the read, so that a check needs no leader if the read needed none.
	consistency client.Consistency
}

// claimed reports whether any claim, even a retracted or quarantined one, matches a query. It is false if the node does not tell.
func (n nameCheck) claimed(ctx context.Context, q client.Query) bool {
	q.Limit, q.Consistency = 1, n.consistency
	q.Lifecycles, q.IncludeSuperseded, q.IncludeRetracted, q.IncludeQuarantined = assertion.Lifecycles(), true, true, true
	got, err := n.c.Query(ctx, q)
	return err == nil && len(got.Assertions) > 0
}

// asCondition takes a text that may also be a name for a condition only if some claim has its predicate.
func (n nameCheck) asCondition(ctx context.Context, text string) string {
	advice := asCondition(n.app, text)
	if advice == "" || statement.MatchString(text) {
		return advice
	}
	parts := likeAName.FindStringSubmatch(text)
	if parts != nil && !n.claimed(ctx, client.Query{Predicate: parts[1]}) {
		return ""
	}
	return advice
}

// refuseCondition refuses a person's search for a condition on a predicate that is in use, since the words of
// a condition find rows that do not meet it.
func (n nameCheck) refuseCondition(ctx context.Context, words string) error {
	advice, operator := asCondition(n.app, words), strings.IndexAny(words, "<>=!~")
	if advice == "" || operator < 1 || !mayRefuse(n.app, n.cmd) || !n.claimed(ctx, client.Query{Predicate: strings.TrimSpace(words[:operator])}) {
		return nil
	}
	return shell.Usage(errors.New(advice))
}

// explainEmpty is for a read that has found nothing. If its subject or its predicate is unknown, it says on standard
// error what to run instead. It refuses a condition that a person has typed in place of a subject.
func explainEmpty(a *shell.App, cmd *cobra.Command, q client.Query) error {
	if q.Subject+q.Predicate == "" || q.Cursor != "" || !cmd.HasParent() { // a job has no use for advice
		return nil
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, n := cmd.Context(), nameCheck{a, cmd, c, q.Consistency}
	if n.noteQuarantine(ctx, q) {
		return nil
	}

	name := strings.TrimSuffix(q.Subject, "*")
	var note string
	if name == "" || n.claimed(ctx, client.Query{Subject: q.Subject}) {
		note = n.aboutPredicate(ctx, name, q.Predicate)
	} else {
		advice := n.asCondition(ctx, strings.TrimSpace(name+" "+q.Predicate))
		if advice != "" && cmd.Flags().NArg() > 0 {
			return refuseOrNote(a, cmd, advice)
		}
		note = n.aboutSubject(ctx, name, q.Predicate, advice)
	}
	if note != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", note)
	}
	return nil
}

// noteQuarantine says so, and reports true, if a read has found nothing while a claim that it asked for is in
// quarantine. The node shows such claims to every API key that may read their subject, and to no other.
func (n nameCheck) noteQuarantine(ctx context.Context, q client.Query) bool {
	got, err := n.c.Query(ctx, client.Query{
		Subject: q.Subject, Predicate: q.Predicate, Source: q.Source, Agent: q.Agent, SourceClass: q.SourceClass,
		AsOf: q.AsOf, KnownAt: q.KnownAt, NoAliases: q.NoAliases, Consistency: q.Consistency, IncludeQuarantined: true,
	})
	if err != nil {
		return false
	}

	inState := func(state assertion.Review) bool {
		return slices.ContainsFunc(got.Assertions, func(claim v1.Assertion) bool { return claim.Review == state.String() })
	}
	switch {
	case inState(assertion.ReviewPending):
		n.cmd.PrintErrf("note: a claim waits in quarantine, so it is left out; a reviewer finds it with stemectl claim quarantine list%s\n", n.app.Where())
	case inState(assertion.ReviewRejected):
		n.cmd.PrintErrf("note: a claim was rejected in quarantine, so it is left out; a reviewer finds it with stemectl claim quarantine list --state rejected%s\n", n.app.Where())
	default:
		return false
	}
	return true
}

// aboutPredicate is the note for a predicate that no claim has.
func (n nameCheck) aboutPredicate(ctx context.Context, subject, predicate string) string {
	if predicate == "" || n.claimed(ctx, client.Query{Predicate: predicate}) {
		return ""
	}
	listing := "stemectl names predicate list"
	if subject != "" {
		listing = "stemectl ask " + shell.Argument(subject)
	}
	return fmt.Sprintf("no claim has the predicate %.80q; to see those in use, run %s%s", predicate, listing, n.app.Where())
}

// aboutSubject is the note for a subject that no claim has. ifCondition is the note if the name is a condition.
func (n nameCheck) aboutSubject(ctx context.Context, name, predicate, ifCondition string) string {
	quoted, there := shell.Argument(name), n.app.Where()
	path := n.cmd.CommandPath()
	switch {
	case ifCondition != "":
		return ifCondition
	case n.claimed(ctx, client.Query{Predicate: name}):
		if predicate != "" && n.claimed(ctx, client.Query{Subject: predicate}) {
			return fmt.Sprintf("the subject comes first: %s %s %s%s", path, shell.Argument(predicate), quoted, there)
		}
		if n.cmd.Name() == "ask" || n.cmd.Flag("predicate") == nil {
			return fmt.Sprintf("%.80q is a predicate; for its values, run stemectl table --show %s%s", name, quoted, there)
		}
		return fmt.Sprintf("%.80q is a predicate; run %s --predicate %s%s", name, path, quoted, there)
	case n.claimed(ctx, client.Query{Source: new(client.SourceHash(name))}):
		return fmt.Sprintf("%.80q is a source; for what it says, run stemectl history --source %s%s", name, quoted, there)
	}
	return aboutUnknown(n.app, n.cmd, name)
}

// aboutUnknown is the note for a name that the database does not know.
func aboutUnknown(a *shell.App, cmd *cobra.Command, name string) string {
	if note := aboutMisplaced(a, cmd, name); note != "" {
		return note
	}
	if cmd.Name() == "search" || cmd.Name() == "ask" && cmd.Flags().NArg() != 2 {
		return fmt.Sprintf("nothing matches %.80q; to see the subjects, run stemectl names list%s", name, a.Where())
	}
	return fmt.Sprintf("no claim has the subject %.80q; to look for it, run stemectl search %s%s", name, shell.Argument(name), a.Where())
}

// aboutMisplaced is the note for a name that looks like a file or a command. It is empty for any other.
func aboutMisplaced(a *shell.App, cmd *cobra.Command, name string) string {
	quoted, there := shell.Argument(name), a.Where()
	switch {
	case slices.Contains(Formats(), extensionOf(name)):
		return fmt.Sprintf("%.80q is taken as a name; to read that file, run stemectl import %s%s, and to write it, give -o %[2]s", name, quoted, there)
	case cli.IsCommandLike(name) || name == "all":
		return fmt.Sprintf("%q is taken as a name; stemectl table%s shows all answers, and %s --help explains this command", name, there, cmd.CommandPath())
	}
	return ""
}

// explainSearch says what to run if the words of a search are a condition, or if they have found nothing.
func explainSearch(a *shell.App, cmd *cobra.Command, words string, found int) {
	note := asCondition(a, words)
	switch {
	case note != "" || found > 0 || words == "":
	case a.ForPeople(cmd): // whose result says that nothing matches
		note = aboutMisplaced(a, cmd, words)
	default:
		note = aboutUnknown(a, cmd, words)
	}
	if note != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", note)
	}
}

// CheckFileName is for the argument FILE of a command that writes all answers or claims. Without an extension or a
// format, it may be meant to select some of them. A person's is refused if it is a condition, a subject or a predicate.
func CheckFileName(a *shell.App, cmd *cobra.Command, name string) error {
	if _, err := os.Lstat(name); err == nil || name == "" || name == "-" || cmd.Flags().Changed("format") {
		return nil
	}
	isPath := filepath.Ext(name) != "" || filepath.Base(name) != name
	if slices.Contains(Formats(), extensionOf(name)) || isPath && asCondition(a, name) == "" {
		return nil
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	n := nameCheck{app: a, cmd: cmd, c: c}
	n.consistency.Level = "local" // which is enough for advice
	if advice := n.asCondition(cmd.Context(), name); advice != "" {
		return refuseOrNote(a, cmd, advice)
	}
	if isPath {
		return nil
	}
	quoted := shell.Argument(name)
	const advice = "the argument is the file to write, but %.80q is a %s; for its answers, run\n  stemectl table %s %s%s\nFor a file of that name, write ./%[4]s"
	switch {
	case n.claimed(cmd.Context(), client.Query{Subject: name}):
		return refuseOrNote(a, cmd, fmt.Sprintf(advice, name, "subject", "--subject", quoted, a.Where()))
	case n.claimed(cmd.Context(), client.Query{Predicate: name}):
		return refuseOrNote(a, cmd, fmt.Sprintf(advice, name, "predicate", "--show", quoted, a.Where()))
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "note: %.80q is taken as the file to write; to select subjects, run stemectl table --contains %s%s\n", name, quoted, a.Where())
	return nil
}
