package archive

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

type eraseFlags struct {
	request      v1.EraseRequest
	sources      []string
	yes, list    bool
	blocks, lift bool
	files        eraseStatus
	texts        eraseTexts
	// command begins the command that erases the rows which stay, and listCommand the one that lists claims.
	command, listCommand string
}

func EraseCommand(a *shell.App) *cobra.Command {
	var f eraseFlags
	cmd := &cobra.Command{
		Use: "erase [HASH...]", Short: "Erase claims, or all data about a person, permanently", SuggestFor: []string{"delete"},
		Long: `Erase claims, or all data about a person, permanently from every node. This command needs an admin
API key.

It shows what will be erased and asks for confirmation. Hashes, signatures and times remain, so
anyone who guesses the content can confirm the guess. Later imports leave out what was erased, until
you lift that block. With --texts, it erases the passages that were stored long ago and the claims
that were extracted from them. The full procedure is in docs/runbooks/erasure.md.`,
		Example: `  stemectl claim erase --subject "Jane Doe" --dry-run
  stemectl claim erase --subject "Jane Doe" --reason "GDPR Art. 17, ticket 4711"
  stemectl claim erase --subject "Jane Doe" --prefix legal/ --dry-run
  stemectl claim erase --subject 'legal/*' --dry-run
  stemectl claim erase 40b0e8ce4901 --reason "a password was stored by mistake"
  stemectl claim erase --texts --older-than 90d --prefix support/
  stemectl claim erase --status
  stemectl claim erase --blocks
  stemectl claim erase --lift --subject "Jane Doe" --reason "new consent, ticket 4712"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := shell.RefuseEmpty(cmd, "prefix", "subject", "source"); err != nil {
				return err
			}

			named := len(args)+len(f.sources)+len(f.request.Subjects) > 0
			if err := f.texts.addTo(cmd, &f.request, named); err != nil {
				return err
			}
			if f.blocks {
				if err := shell.Required(!named, "--blocks lists all blocks: use it without HASH, --subject and --source"); err != nil {
					return err
				}
				return listBlocks(a, cmd)
			}
			if f.lift {
				return liftBlocks(a, cmd, v1.LiftRequest{Erasures: args, Subjects: f.request.Subjects, Reason: f.request.Reason})
			}
			if f.files.wanted() {
				if err := shell.Required(!named && !f.list && !f.request.DryRun, "--status and --rewrite cover all erasures: use them without HASH, --subject, --source, --list and --dry-run"); err != nil {
					return err
				}
				return f.files.run(a, cmd)
			}
			if err := shell.Required((named || f.texts.wanted) != f.list, "name what to erase with HASH, --subject, --source or --texts, or use --list or --status alone"); err != nil {
				return err
			}
			if f.list {
				return listErasures(a, cmd)
			}
			if err := f.files.beforeErasure(cmd.Context()); err != nil {
				return err
			}
			if err := f.erase(a, cmd, args); err != nil || f.request.DryRun {
				return err
			}
			return f.files.afterErasure(a, cmd)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&f.request.Subjects, "subject", nil, "name to erase, with its aliases and whatever mentions it, or PREFIX/* for all that belongs to a prefix; may be repeated")
	flags.StringArrayVar(&f.sources, "source", nil, "source whose URI, title and text to erase, by hash or name; may be repeated")
	flags.StringVar(&f.request.Reason, "reason", "", "legal ground or ticket number; it is kept, so leave the name out")
	flags.BoolVar(&f.request.DryRun, "dry-run", false, "only show what would be erased")
	flags.BoolVar(&f.yes, "yes", false, "do not ask for confirmation")
	flags.BoolVar(&f.list, "list", false, "list past erasures")
	flags.BoolVar(&f.blocks, "blocks", false, "list the erasures and rejections that keep rows out of imports")
	flags.BoolVar(&f.lift, "lift", false, "erase nothing, but lift the blocks of the erasures with the given ids, or of --subject")
	f.files.addFlags(cmd)
	f.texts.addFlags(cmd)
	for _, other := range []string{"list", "source", "dry-run", "status", "rewrite", "wait"} {
		cmd.MarkFlagsMutuallyExclusive("blocks", "lift", other)
	}
	return cmd
}

func (f *eraseFlags) needReason(cmd *cobra.Command) error {
	if f.request.DryRun {
		return nil
	}
	return shell.NeedReason(cmd, &f.request.Reason, "give the legal ground or a ticket number with --reason")
}

func (f *eraseFlags) erase(a *shell.App, cmd *cobra.Command, hashes []string) error {
	if !shell.OnTerminal(cmd) { // a person is asked for it only once the hashes are known to be right
		if err := f.needReason(cmd); err != nil {
			return err
		}
	}
	for _, text := range hashes {
		hash, err := a.ExpandHash(cmd, v1.HashOfClaim, text)
		if err != nil {
			return err
		}
		f.request.Hashes = append(f.request.Hashes, hash)
	}
	if err := f.needReason(cmd); err != nil {
		return err
	}
	for _, text := range f.sources {
		hash, err := a.SourceArg(cmd, text)
		if err != nil {
			return err
		}
		f.request.Sources = append(f.request.Sources, hash)
	}
	path, where := cmd.CommandPath(), a.WhereForPrograms()
	preview, details := f.print, f.print
	if a.ForPeople(cmd) {
		where = a.Where()
		preview, details = f.say, f.printCounts // the summary has the names
	}
	f.command, f.listCommand = path+where, cmd.Root().Name()+" claim list"+where
	return shell.FetchAndTell(a, cmd, func(ctx context.Context, c *client.Client) (*v1.EraseResponse, error) {
		f.warnOfReplies(cmd, c)
		var err error
		switch {
		case f.request.DryRun:
		case f.yes:
			err = f.warnOfRows(cmd, c)
		default:
			err = f.confirm(cmd, c, preview)
		}
		if err != nil {
			return nil, err
		}
		erased, err := c.Erase(ctx, f.request)
		f.files.recorded = err == nil && (erased.ID != "" || erased.Earlier != nil)
		if err == nil && !a.ForPeople(cmd) && f.previewsClaims(erased) { // a person has it in the summary
			cmd.PrintErrln("note:", forGoodNote)
		}
		return erased, err
	}, f.say, details)
}

func (f *eraseFlags) confirm(cmd *cobra.Command, c *client.Client, show func(io.Writer, *v1.EraseResponse)) error {
	request := f.request
	request.DryRun = true
	preview, err := c.Erase(cmd.Context(), request)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(cmd.ErrOrStderr(), 0, 0, 2, ' ', 0)
	show(table, preview)
	if err := table.Flush(); err != nil {
		return err
	}
	return confirm(cmd, "Erase this for good?")
}

func (f *eraseFlags) print(w io.Writer, e *v1.EraseResponse) {
	switch {
	case e.Claims == 0 && f.texts.wanted:
		shell.Row(w, "No text was stored that long ago.")
	case e.Earlier != nil:
		shell.Row(w, erasedEarlier(e.Earlier))
	case e.Claims+e.Unknown == 0 && len(e.Entries) == 0 && e.ExpiredUntil > 0:
		shell.Row(w, "No stored record matches, but expired claims may. Erasing the name keeps backups from bringing those back.")
	case e.Claims+e.Unknown == 0 && len(e.Entries) == 0:
		shell.Row(w, "No stored record matches: it is erased already, or spelled differently.")
	case e.DryRun:
		shell.Row(w, "This would be erased:")
	}
	f.printCounts(w, e)
	f.printNames(w, e)
}

func (f *eraseFlags) printCounts(w io.Writer, e *v1.EraseResponse) {
	if e.ID != "" {
		shell.Row(w, "erasure", e.ID)
		shell.Row(w, "index", e.Index)
	}
	switch {
	case f.texts.wanted:
		shell.Row(w, "passages", e.Passages)
		shell.Row(w, "extracted claims", e.Claims-e.Passages)
	case e.Earlier != nil:
		shell.Row(w, "claims", fmt.Sprintf("%d, erased earlier", e.Earlier.Claims))
	case e.Mentions > 0:
		shell.Row(w, "claims", fmt.Sprintf("%d, including %d on other subjects", e.Claims, e.Mentions))
	default:
		shell.Row(w, "claims", e.Claims)
	}
	if e.Unknown > 0 {
		shell.Row(w, "unknown hashes", fmt.Sprintf("%d, whose claims may have expired", e.Unknown))
	}
	if e.ExpiredUntil > 0 {
		shell.Row(w, "expired claims", "covered, but not listed")
	}
	for _, kind := range slices.Sorted(maps.Keys(e.Entries)) {
		shell.Row(w, kind+" entries", e.Entries[kind])
	}
}

const samePersonHint = "If one of these names means the same person, add it with --subject."

// similarNames returns the names that an erasure keeps, without the keys of the matched rows, which come first.
func similarNames(e *v1.EraseResponse) []string { return e.Kept[min(len(e.Rows), len(e.Kept)):] }

// withoutStars returns the names that end in a star without it, if mentions go. A mention ignores punctuation, so
// these spellings go too, although a subject of that name stays.
func (f *eraseFlags) withoutStars(e *v1.EraseResponse) (names []string) {
	for _, name := range f.request.Subjects {
		plain := strings.TrimRight(name, "*")
		if plain != name && !strings.HasSuffix(name, "/*") && e.Mentions > 0 {
			names = append(names, plain)
		}
	}
	return names
}

// printNames lists for a program the subjects that lose claims, and the names and rows that stay.
func (f *eraseFlags) printNames(w io.Writer, e *v1.EraseResponse) {
	column := func(title string, names []string) {
		for _, name := range names {
			shell.Row(w, title, name)
			title = ""
		}
	}
	column("everything on", e.Subjects)
	column("some claims on", e.Affected)
	column("also mentions of", f.withoutStars(e))
	names := similarNames(e)
	column("NOT erased", names)
	if len(names) > 0 {
		shell.Row(w, samePersonHint)
	}
	f.printRows(w, e)
}

func listErasures(a *shell.App, cmd *cobra.Command) error {
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.ErasuresResponse, error) {
		return c.Erasures(ctx)
	}, func(w io.Writer, got *v1.ErasuresResponse) {
		if len(got.Erasures) == 0 && a.ForPeople(cmd) {
			shell.Say(w, "Nothing has been erased in this cluster.")
			return
		}
		shell.Row(w, "ID", "COMMITTED", "BY", "CLAIMS", "ENTRIES", "REASON")
		for _, e := range got.Erasures {
			shell.Row(w, e.ID, shell.Day(e.CommittedAt), e.By, e.Claims, e.Entries, e.Reason)
		}
	})
}
