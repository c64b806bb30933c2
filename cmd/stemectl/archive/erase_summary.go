package archive

import (
	"fmt"
	"io"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/internal/series"
)

// say tells a person what was erased, or would be, and what stays.
func (f *eraseFlags) say(w io.Writer, e *v1.EraseResponse) {
	switch {
	case e.Claims == 0 && f.texts.wanted:
		shell.Say(w, "Nothing to erase: no text was stored that long ago.")
	case e.Claims == 0 && len(e.Entries) == 0:
		shell.Say(w, "No stored record matches: it is erased already, or spelled differently.")
	case e.DryRun:
		shell.Say(w, "This would erase %s.", f.erasedText(e))
	default:
		shell.Say(w, "Erased %s.", f.erasedText(e))
	}
	if e.ID != "" {
		shell.Say(w, "The erasure is recorded as %s.", e.ID)
	}
	f.printNames(w, e)
}

func (f *eraseFlags) erasedText(e *v1.EraseResponse) string {
	parts := []string{table.Count(e.Claims, "claim")}
	if f.texts.wanted {
		parts = []string{table.Count(e.Passages, "passage"), table.Count(e.Claims-e.Passages, "extracted claim")}
	} else if e.Mentions > 0 {
		parts[0] += fmt.Sprintf(" (%d of them on other subjects)", e.Mentions)
	}
	for _, kind := range slices.Sorted(maps.Keys(e.Entries)) {
		parts = append(parts, table.Count(e.Entries[kind], kind+" record"))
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
	shell.Say(w, "Lifted the blocks on %s. Later editions may store that data again.", series.Join(parts, "and"))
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
