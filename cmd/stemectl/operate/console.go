package operate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func ConsoleCommand(a *shell.App) *cobra.Command {
	var noBrowser bool
	cmd := &cobra.Command{
		Use: "console [FOLDER]", Short: "Open the console in a browser, signed in",
		Long: `Open the console of a folder, or else of the node at --url, and print its link. The link signs
you in once, within five minutes, and does not hold your API key. Run the command again for another.

For a folder, the command keeps the node running until you press Ctrl-C. Agents can use the folder
meanwhile. The variable BROWSER names another program to open the link with.`,
		Example: `  stemectl console ./memory
  stemectl console --url https://stemedb.example.com --no-browser`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				if a.DataDir != "" || args[0] == "" {
					return shell.Usage(errors.New("give one folder, either as FOLDER or with --data-dir"))
				}
				a.DataDir = args[0]
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			link, err := c.ConsoleLink(cmd.Context())
			if err != nil {
				return err
			}
			if a.ForPeople(cmd) {
				shell.Say(cmd.OutOrStdout(), "This link signs you in to the console once, within five minutes:")
			}
			if a.Output == "json" {
				err = json.NewEncoder(cmd.OutOrStdout()).Encode(map[string]string{"url": link})
			} else {
				_, err = fmt.Fprintln(cmd.OutOrStdout(), link)
			}
			if err != nil {
				return err
			}
			if !noBrowser {
				if err := browse(cmd.Context(), link); err != nil {
					cmd.PrintErrf("Open the link yourself, because no browser could be started: %v.\n", err)
				}
			}
			if a.DataDir != "" {
				cmd.PrintErrln("The link works once. Press Ctrl-C to close the console.")
				<-cmd.Context().Done()
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "only print the link")
	return cmd
}

// browse starts a browser, which outlives the command.
func browse(ctx context.Context, link string) error {
	program, args := os.Getenv("BROWSER"), []string{link}
	switch {
	case program != "":
	case runtime.GOOS == "darwin":
		program = "open"
	case runtime.GOOS == "windows":
		program, args = "rundll32", []string{"url.dll,FileProtocolHandler", link}
	case os.Getenv("DISPLAY")+os.Getenv("WAYLAND_DISPLAY") == "": // a text browser would use the link up unseen
		return errors.New("there is no display")
	default:
		program = "xdg-open"
	}
	browser := exec.CommandContext(context.WithoutCancel(ctx), program, args...)
	if err := browser.Start(); err != nil {
		return err
	}
	return browser.Process.Release()
}
