package shell

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// RefuseEmpty refuses an empty value of the named flags, whose absence means everything. A script passes one when
// its variable is not set.
func RefuseEmpty(cmd *cobra.Command, names ...string) error {
	for _, name := range names {
		flag := cmd.Flags().Lookup(name)
		if flag == nil || !flag.Changed {
			continue
		}

		values := []string{flag.Value.String()}
		if list, repeats := flag.Value.(pflag.SliceValue); repeats {
			values = list.GetSlice()
		}
		if slices.Contains(values, "") {
			return Usage(fmt.Errorf("--%s is empty: give a value, or leave the flag out for no such restriction", name))
		}
	}
	return nil
}

// RefuseEmptySelection is RefuseEmpty for the flags that select what a command exports.
func RefuseEmptySelection(cmd *cobra.Command) error {
	return RefuseEmpty(cmd, "subject", "predicate", "source", "source-hash", "agent", "class", "epoch", "lifecycle",
		"contains", "where", "show", "since", "as-of", "known-at")
}
