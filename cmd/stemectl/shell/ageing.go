package shell

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/ageing"
)

// AdviseOnAgeing tells a person if the default ageing has decided the answer to a query, and gives the commands that
// choose for the predicate. It writes to the standard error, and says nothing if the answer is nil or the node cannot tell.
func (a *App) AdviseOnAgeing(cmd *cobra.Command, q client.Query, answer *v1.Answer) {
	if answer == nil || !a.ForPeople(cmd) {
		return
	}
	c, err := a.Client()
	if err != nil {
		return
	}
	defer c.Close()

	advice, err := ageing.Advise(cmd.Context(), c, q, answer)
	if err != nil || advice == nil {
		return
	}

	w := cmd.ErrOrStderr()
	Row(w)
	Say(w, "note: Ageing decides this answer. Without it, the answer would be %s (%s).", Shorten(advice.Without.Text, CellWidth), advice.Without.Verdict)
	Say(w, "If this fact never changes, so that old claims should keep their weight, run:")
	Say(w, "  %s%s", advice.Lasting, a.Where())
	if advice.Changing != "" {
		Say(w, "If it changes, so that the newest value should hold, run:")
		Say(w, "  %s%s", advice.Changing, a.Where())
	}
}
