package archive

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/node/backup"
)

// showWindows adds the times that can be restored to a list of backups. Scripts take each line of
// that list for a backup, so only a terminal gets the times on standard output.
func showWindows(a *shell.App, cmd *cobra.Command, windows []backup.Window) error {
	if a.Output == "json" {
		return nil
	}
	if !a.ForPeople(cmd) {
		sayWindows(cmd.ErrOrStderr(), windows)
		return nil
	}

	screen := a.Screen(cmd)
	sayWindows(screen, windows)
	return screen.Flush()
}

// sayWindows names the clusters only if there are several.
func sayWindows(w io.Writer, windows []backup.Window) {
	clusterOf := func(i int) string { return windows[i].Last.Metadata.ClusterID }
	for i, window := range windows {
		switch {
		case i == 0 && clusterOf(0) == clusterOf(len(windows)-1):
			fmt.Fprint(w, "\nYou can restore to these times:\n")
		case i == 0 || clusterOf(i) != clusterOf(i-1):
			fmt.Fprintf(w, "\nYou can restore cluster %s to these times:\n", shell.Shorten(clusterOf(i), 12))
		case window.From > windows[i-1].To:
			shell.Say(w, "  gap of %v", time.Duration(window.From-windows[i-1].To)*time.Second)
		}

		times := shell.Moment(window.From)
		if window.To > window.From {
			times += " to " + shell.Moment(window.To)
		}
		shell.Say(w, "  %s with %s", times, window.Last.Name)
	}
}
