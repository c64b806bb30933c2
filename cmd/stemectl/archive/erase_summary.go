package archive

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// forGoodNote is for those who erase a bad import in order to load it again, and for those who must keep a row out.
const forGoodNote = "Later imports leave these rows out. To take back a wrong import instead, run: stemectl source imports undo IMPORT"

// say tells a person what was erased, or would be, and what stays.
func (f *eraseFlags) say(w io.Writer, e *v1.EraseResponse) {
	switch {
	case e.Earlier != nil:
		shell.Say(w, "%s", erasedEarlier(e.Earlier))
	case e.Claims == 0 && f.texts.wanted:
		shell.Say(w, "Nothing to erase: no text was stored that long ago.")
	case e.Claims == 0 && len(e.Entries) == 0 && e.Unknown > 0:
	case e.Claims == 0 && len(e.Entries) == 0 && e.ExpiredUntil > 0:
		shell.Say(w, "No stored record matches, but expired claims may. Erasing the name keeps backups from bringing those back.")
	case e.Claims == 0 && len(e.Entries) == 0:
		shell.Say(w, "No stored record matches: it is erased already, or spelled differently.")
	case e.DryRun:
		shell.Say(w, "This would erase %s.", f.erasedText(e))
	default:
		shell.Say(w, "Erased %s.", f.erasedText(e))
	}
	if e.Unknown > 0 {
		shell.Say(w, "No stored claim matches %d of the hashes. Such a claim may have expired, and the erasure keeps restores from bringing it back.", e.Unknown)
	}
	if e.ExpiredUntil > 0 {
		shell.Say(w, "The erasure cannot list the claims that had expired.")
	}
	if e.Entries[assertion.KindExpiry.String()] > 0 {
		shell.Say(w, "If expiry has no other prefix, that turns it off. Check it with stemectl cluster expiry show.")
	}
	if e.ID != "" {
		shell.Say(w, "The erasure is recorded as %s.", e.ID)
	}
	if e.Claims > 0 || len(e.Entries) > 0 {
		sayNames(w, "That includes everything on", e.Subjects)
		sayNames(w, "It includes some claims on", e.Affected)
		sayNames(w, "A mention counts without the star too, as in", f.withoutStars(e))
	}
	if similar := similarNames(e); len(similar) > 0 {
		sayNames(w, "Similar names are NOT erased:", similar)
		shell.Say(w, samePersonHint)
	}
	f.printRows(w, e)

	if f.previewsClaims(e) {
		shell.Say(w, "%s", forGoodNote)
	}
}

// previewsClaims reports whether a response shows claims that an import may have stored, and that are not erased yet.
func (f *eraseFlags) previewsClaims(e *v1.EraseResponse) bool {
	return e.DryRun && e.Claims > 0 && !f.texts.wanted
}

// erasedEarlier says why a repeated erasure finds nothing.
func erasedEarlier(e *v1.Erasure) string {
	removed := table.Count(e.Claims, "claim")
	if e.Claims == 0 {
		removed = table.Count(e.Entries, "record")
	}
	return fmt.Sprintf("Nothing is left to erase: the erasure %s of %s, with the same reason, has erased %s already.", e.ID, shell.Moment(e.CommittedAt), removed)
}

// namesInASentence is how many names a sentence takes. More are listed below it.
const namesInASentence = 4

// sayNames ends a sentence with some names, and says nothing if there are none.
func sayNames(w io.Writer, beginning string, names []string) {
	if len(names) > namesInASentence {
		shell.Say(w, "%s:", strings.TrimSuffix(beginning, ":"))
		for _, name := range names {
			shell.Say(w, "  %s", name)
		}
		return
	}
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, strconv.Quote(name))
	}
	if len(quoted) > 0 {
		shell.Say(w, "%s %s.", beginning, series.Join(quoted, "and"))
	}
}

// entryNouns are the manual's words for the kinds of entries, in the singular and the plural.
var entryNouns = map[string][2]string{
	assertion.KindAct.String():          {"audit entry", "audit entries"},
	assertion.KindAlias.String():        {"alias", "aliases"},
	assertion.KindDecision.String():     {"review", "reviews"},
	assertion.KindEpoch.String():        {"epoch", "epochs"},
	assertion.KindExpiry.String():       {"prefix in the setting of expiry", "prefixes in the setting of expiry"},
	assertion.KindLabel.String():        {"gold label", "gold labels"},
	assertion.KindSettlement.String():   {"decision", "decisions"},
	assertion.KindSource.String():       {"description of a source", "descriptions of sources"},
	assertion.KindSupersession.String(): {"retraction or replacement", "retractions or replacements"},
	assertion.KindVote.String():         {"vote", "votes"},
}

func entriesText(kind string, count int) string {
	nouns, known := entryNouns[kind]
	switch {
	case !known:
		return table.Count(count, strings.ReplaceAll(kind, "_", " ")+" record")
	case count == 1:
		return "1 " + nouns[0]
	}
	return fmt.Sprintf("%d %s", count, nouns[1])
}

func (f *eraseFlags) erasedText(e *v1.EraseResponse) string {
	parts := []string{table.Count(e.Claims, "claim")}
	if f.texts.wanted {
		parts = []string{table.Count(e.Passages, "passage"), table.Count(e.Claims-e.Passages, "extracted claim")}
	} else if e.Mentions > 0 {
		parts[0] += fmt.Sprintf(" (%d of them on other subjects)", e.Mentions)
	}
	audit := assertion.KindAct.String()
	for _, kind := range slices.Sorted(maps.Keys(e.Entries)) {
		if kind != audit {
			parts = append(parts, entriesText(kind, e.Entries[kind]))
		}
	}
	if count := e.Entries[audit]; count > 0 { // these entries stay, and are only blanked
		parts = append(parts, "details of "+entriesText(audit, count))
	}
	return series.Join(parts, "and")
}

func sayLifted(w io.Writer, got *v1.LiftResponse, where string) {
	var parts []string
	if got.Subjects > 0 {
		parts = append(parts, table.Count(got.Subjects, "subject"))
	}
	if got.Prefixes == 1 {
		parts = append(parts, "1 prefix")
	} else if got.Prefixes > 1 {
		parts = append(parts, fmt.Sprintf("%d prefixes", got.Prefixes))
	}
	if got.Values > 0 {
		parts = append(parts, table.Count(got.Values, "value"))
	}
	if len(parts) == 0 {
		shell.Say(w, "No block matches, so nothing changed. To list the blocks, run: stemectl claim erase --blocks%s", where)
		shell.Say(w, "To lift the block of a rejection, use stemectl claim quarantine approve.")
		return
	}
	shell.Say(w, "Lifted the blocks on %s. Later imports may store that data again.", series.Join(parts, "and"))
}

// say tells a person where erased content may still be.
func (s *eraseStatus) say(w io.Writer, status *v1.PurgeStatus) {
	if status.Index == 0 {
		shell.Say(w, "Nothing has been erased in this cluster.")
		return
	}
	if status.Done {
		shell.Say(w, "Every node has removed the erased content from its files.")
	} else {
		shell.Say(w, "Not every node is known to have removed the erased content from its files.")
		printNodes(w, status)
	}
	if note := s.backupsNote(status); note != "" {
		shell.Row(w, shell.AsSentence(note))
	}
	printHeldBackups(w, status)
}
