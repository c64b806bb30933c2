package shell

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestAListPassesThroughTheConverter(t *testing.T) {
	for format, want := range map[string]string{"json": "[\n  0,\n  1\n]\n", "ndjson": "[0,1]\n"} {
		var out strings.Builder
		cmd := &cobra.Command{}
		cmd.SetOut(&out)
		a := &App{Output: "json", format: format}

		err := a.redirect(cmd, func() error {
			return a.ShowJSONList(cmd, 2, func(i int) (any, error) { return i, nil })
		})
		if err != nil || out.String() != want {
			t.Errorf("%s: got %q, want %q: %v", format, out.String(), want, err)
		}
	}
}
