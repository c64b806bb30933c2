package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestValuesOfFlags(t *testing.T) {
	for arg, want := range map[string]string{
		"--share=0.8":                  "0.8",
		"--share=80%":                  "0.8",
		"--share=0.7 %":                "0.007",
		"--share=80":                   `--share cannot be "80": it is a share from 0 to 1, so write 80% or 0.8`,
		"--share=120%":                 `--share cannot be "120%": give ` + shareForms,
		"--share=high":                 `--share cannot be "high": give ` + shareForms,
		"--count=ten":                  `--count cannot be "ten": give a whole number, such as 10`,
		"--count=99999999999999999999": `--count cannot be "99999999999999999999": that is out of range; give a whole number, such as 10`,
		"--index=-1":                   `--index cannot be "-1": give a whole number that is not negative, such as 10`,
		"--rate=fast":                  `--rate cannot be "fast": give a number, such as 2.5`,
		"--yes=sure":                   `--yes cannot be "sure": give true or false`,
		"--wait=5":                     `--wait cannot be "5": give a time such as 30s, 5m or 2h`,
	} {
		var value float64
		root := &cobra.Command{Use: "program", Run: func(*cobra.Command, []string) {}}
		ShareFlag(root.Flags(), &value, "share", 1, "")
		root.Flags().Int("count", 0, "")
		root.Flags().Uint64("index", 0, "")
		root.Flags().Float64("rate", 0, "")
		root.Flags().Bool("yes", false, "")
		root.Flags().Duration("wait", 0, "")
		root.SetArgs([]string{arg})
		err := Execute(t.Context(), root)
		got := fmt.Sprint(value)
		if err != nil {
			got, _, _ = strings.Cut(err.Error(), "\n")
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", arg, got, want)
		}
	}
}
