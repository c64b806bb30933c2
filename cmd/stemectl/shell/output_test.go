package shell

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"
)

func TestOnlyACompleteOutputReplacesTheFile(t *testing.T) {
	for failure, want := range map[error]string{nil: "new", ErrPartial: "new", ErrUnhealthy: "new", errors.New("connection lost"): "old"} {
		a, cmd := &App{file: filepath.Join(t.TempDir(), "out.txt"), format: "table"}, &cobra.Command{}
		if err := os.WriteFile(a.file, []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
		err := a.redirect(cmd, func() error {
			fmt.Fprint(cmd.OutOrStdout(), "new")
			return failure
		})
		if got, _ := os.ReadFile(a.file); string(got) != want || !errors.Is(err, failure) {
			t.Errorf("after %v, the file has %q and the error is %v", failure, got, err)
		}
	}
}
