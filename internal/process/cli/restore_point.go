package cli

import (
	"fmt"

	"github.com/spf13/pflag"
)

// CheckRestorePoint refuses --to-time and --to-index without a value, as from a variable that is not set. The restore
// would take them for absent, and bring back what it was meant to undo.
func CheckRestorePoint(flags *pflag.FlagSet) error {
	for _, name := range []string{"to-time", "to-index"} {
		if flag := flags.Lookup(name); flag.Changed && flag.Value.String() == flag.DefValue {
			return fmt.Errorf("--%s is %q, which names no point: give one, or leave the flag out to restore the whole backup", name, flag.DefValue)
		}
	}
	return nil
}
