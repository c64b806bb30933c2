package shell

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestAPromptEndsItsLineIfTheInputEnds(t *testing.T) {
	for typed, want := range map[string]string{"": "Why? \n", "because\n": "Why? "} {
		var screen strings.Builder
		var cmd cobra.Command
		cmd.SetContext(t.Context())
		cmd.SetIn(strings.NewReader(typed))
		cmd.SetErr(&screen)
		if answer, err := Prompt(&cmd, "Why?"); err != nil || answer != strings.TrimSpace(typed) || screen.String() != want {
			t.Errorf("after %q: got %q, %v and the screen %q", typed, answer, err, screen.String())
		}
	}
}
