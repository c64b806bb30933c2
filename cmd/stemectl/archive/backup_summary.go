package archive

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/bytesize"
	"github.com/stemedb/stemedb/node/backup"
)

func sayBackup(w io.Writer, done backup.Taken) {
	size := bytesize.Text(done.TotalBytes)
	if done.Kind == backup.Log {
		shell.Say(w, "Backed up the new entries of the log to %s (%s).", done.Path, size)
		return
	}
	shell.Say(w, "Backed up %s to %s (%s).", table.Count(int(done.AssertionCount), "claim"), done.Path, size)
	if done.Fallback != "" {
		shell.Say(w, "This is a full backup, although you gave --log-only: %s.", done.Fallback)
	}
}

// sayBackups lists backups. It names their clusters only if there are several.
func sayBackups(w io.Writer, all []listed) {
	clusters := map[string]bool{}
	for _, f := range all {
		if f.Metadata != nil {
			clusters[f.Metadata.ClusterID] = true
		}
	}
	columns := 5
	if len(clusters) > 1 {
		columns++
	}
	shell.Row(w, []any{"BACKUP", "KIND", "STATE OF", "CLAIMS", "SIZE", "CLUSTER"}[:columns]...)
	for _, f := range all {
		if m := f.Metadata; m != nil {
			shell.Row(w, []any{path.Base(f.Path), f.kind(true), shell.Moment(m.CommittedAt), m.AssertionCount, bytesize.Text(m.TotalBytes), shell.Shorten(m.ClusterID, 12)}[:columns]...)
		}
	}
	for _, f := range all {
		if f.Metadata == nil {
			shell.Say(w, "%s is unusable: %s", path.Base(f.Path), f.Error)
		}
	}
}

func listSummary(dir string) func(io.Writer, []listed) {
	return func(w io.Writer, all []listed) {
		if len(all) == 0 {
			shell.Say(w, "There is no backup in %s.", dir)
			return
		}
		sayBackups(w, all)
	}
}

func pruneSummary(dir string, dryRun bool) func(io.Writer, []listed) {
	return func(w io.Writer, gone []listed) {
		switch {
		case len(gone) == 0:
			shell.Say(w, "There is no backup to remove in %s.", dir)
			return
		case dryRun:
			shell.Say(w, "Without --dry-run, this would remove %s from %s:", table.Count(len(gone), "backup"), dir)
		default:
			shell.Say(w, "Removed %s from %s:", table.Count(len(gone), "backup"), dir)
		}
		sayBackups(w, gone)
	}
}

func sayVerified(w io.Writer, checked []listed, unsound int) {
	for _, c := range checked {
		if c.Error != "" {
			shell.Say(w, "The backup %s is NOT sound: %s", c.Path, c.Error)
		}
	}
	switch sound := len(checked) - unsound; {
	case sound == 0:
	case len(checked) == 1:
		shell.Say(w, "The backup %s is sound.", checked[0].Path)
	case unsound == 0:
		shell.Say(w, "All %d backups are sound.", sound)
	case sound == 1:
		shell.Say(w, "The other backup is sound.")
	default:
		shell.Say(w, "The other %d backups are sound.", sound)
	}
}

// routineSteps begin the messages with which reading a backup only shows its progress.
var routineSteps = []string{"checking ", "restoring ", "replaying ", "reading "}

// briefProgress shows routine steps in the meter's line that changes, and keeps all other messages on the screen.
func briefProgress(meter *shell.Meter) func(string) {
	return func(what string) {
		if slices.ContainsFunc(routineSteps, func(step string) bool { return strings.HasPrefix(what, step) }) {
			meter.Detail("%s", what)
			return
		}
		fmt.Fprintln(meter, what)
	}
}

func (d restored) say(w io.Writer) {
	if d.Added == 0 {
		shell.Say(w, "Nothing was added. The cluster had %s of the backup already.", table.Count(d.Existing-d.Diverged, "record"))
	} else {
		shell.Say(w, "Added %s from the backup. The cluster had %d already.", table.Count(d.Added, "record"), d.Existing-d.Diverged)
	}
	shell.Say(w, "Records are the claims and all that is stored with them, such as sources and decisions.")
	if d.Diverged > 0 {
		shell.Say(w, "Left out %s of decisions and aliases, because the cluster keeps its own.", table.Count(d.Diverged, "record"))
	}
	if d.LeftOut > 0 {
		shell.Say(w, "Left out %s of API keys, which --with-keys adds.", table.Count(d.LeftOut, "record"))
	}
	if d.Refused > 0 {
		shell.Say(w, "The cluster has refused %s:", table.Count(d.Refused, "record"))
	}
	for _, refusal := range d.Refusals {
		shell.Row(w, "  "+refusal.Code, refusal.Detail)
	}
	if more := d.Refused - len(d.Refusals); more > 0 {
		shell.Say(w, "  and %d more", more)
	}
}
