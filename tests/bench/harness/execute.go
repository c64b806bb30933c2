package harness

import (
	"context"
	"errors"
	"flag"
	"fmt"

	"github.com/stemedb/stemedb/internal/process/cli"
)

// Execute parses the command line of a benchmark and runs it. It returns the exit code: 1 if the benchmark fails, and
// 2 if the command line is wrong.
func Execute(ctx context.Context, flags *flag.FlagSet, measure Run, args []string, takesArguments bool) int {
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	case !takesArguments && flags.NArg() > 0:
		fmt.Fprintf(flags.Output(), "%s: unexpected argument %q: separate the items of a list with commas\n", flags.Name(), flags.Arg(0))
		return 2
	}

	err := measure(ctx)
	if err == nil {
		return 0
	}
	fmt.Fprintf(flags.Output(), "%s: %v\n", flags.Name(), err)
	if errors.As(err, new(cli.UsageError)) {
		return 2
	}
	return 1
}
