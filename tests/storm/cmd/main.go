// Command cmd runs storms of faults on clusters of its own, one for each number of nodes
// and each log store. It exits 0 only if nothing was lost, stale, doubled, out of order or diverged.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	"github.com/stemedb/stemedb/tests/storm"
)

func main() {
	seed := flag.Uint64("seed", 0, "chooses the schedule; 0 draws a new one")
	faults := flag.Int("faults", 30, "how many faults each storm has")
	sizes := flag.String("nodes", "3,5", "how many nodes found the cluster, 3 to 5; one storm for each number")
	keyClaims := flag.Int("key-claims", 0, "how many claims a signing key has when it is changed; 0 is a few thousand")
	binary := flag.String("binary", "", "the server program to run; empty builds that of this checkout")
	stores := flag.String("store", "boltdb,wal", "log stores, one storm with each")
	kinds := flag.String("kinds", "", "kinds of faults to draw from, of "+strings.Join(storm.Kinds(), ", ")+"; empty: all")
	dir := flag.String("dir", "", "folder for the nodes' data, and for what a failure leaves; empty: that for temporary files")
	keep := flag.Bool("keep", false, "leave that too if all goes well")
	flag.Parse()
	if *seed == 0 {
		*seed = uint64(rand.Uint32())
	}
	o := storm.Options{Seed: *seed, Faults: *faults, KeyClaims: *keyClaims, Binary: *binary, Dir: *dir, Keep: *keep, Log: os.Stdout}
	if *kinds != "" {
		o.Kinds = strings.Split(*kinds, ",")
	}
	if err := run(o, *sizes, *stores); err != nil {
		fmt.Fprintln(os.Stderr, "storm: FAILED:", err)
		os.Exit(1)
	}
}

// run runs one storm after the other, until one fails.
func run(o storm.Options, sizes, stores string) error {
	var counts []int
	for size := range strings.SplitSeq(sizes, ",") {
		count, err := strconv.Atoi(size)
		if err != nil {
			return fmt.Errorf("-nodes %s: give numbers with commas between them, such as 3,5", sizes)
		}
		counts = append(counts, count)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	for _, o.Nodes = range counts {
		for o.LogStore = range strings.SplitSeq(stores, ",") {
			if err := storm.Run(ctx, o); err != nil {
				return err
			}
		}
	}
	return nil
}
