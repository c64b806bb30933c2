package backupdrill

import (
	"context"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/stemedb/stemedb/tests/bench/harness"
)

// Command declares the flags of `bench backup-drill`. The drill passes only if nothing was lost, nothing
// is there that must not be, writers did not have to wait more than allowed, and the last claims did
// not cost much more than the first.
func Command(flags *flag.FlagSet) harness.Run {
	c := Config{Log: os.Stderr}
	flags.IntVar(&c.Claims, "claims", 500_000, "claims that are there before the load begins")
	flags.IntVar(&c.Compared, "compare", 50_000, "so many of the last of them may cost the nodes twice the processor time of the first; 0: no comparison")
	flags.IntVar(&c.Writers, "writers", 4, "writers during the backups")
	flags.IntVar(&c.Rounds, "rounds", 5, "backups, each after as long a time without one")
	flags.IntVar(&c.Samples, "samples", 500, "random claims and questions that are compared")
	flags.StringVar(&c.BackupRate, "backup-rate", "", "the nodes' setting of that name")
	flags.DurationVar(&c.Quiet, "quiet", 3*time.Second, "shortest time without a backup")
	ratio := flags.Float64("max-ratio", 0, "fail if the p99 of writes during backups is more than so many times that without; 0: only report it")
	c.AddFlags(flags)
	return func(ctx context.Context) error {
		r, err := Run(ctx, c)
		if err != nil {
			return err
		}
		fmt.Print(r)
		if *ratio > 0 && r.Ratio() > *ratio {
			return fmt.Errorf("a backup makes the p99 of writes %.2f times as long, more than %.2f times", r.Ratio(), *ratio)
		}
		fmt.Println("the restored cluster holds every claim up to the backup's index, none after it, and answers as the old one did")
		if r.Growth.Missed() {
			return fmt.Errorf("the last %d claims cost the nodes more than %g times the processor time of the first", r.Growth.Claims, growthLimit)
		}
		return nil
	}
}
