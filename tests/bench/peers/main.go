// Command peers is what `make bench-peers` runs: package peerbench with etcd's gRPC client. It is a module of its
// own, which keeps that client out of the product's dependencies. Run it from the root of the checkout.
package main

import (
	"context"
	"flag"
	"os"
	"os/signal"
	"syscall"

	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/bench/peerbench"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	flags := flag.NewFlagSet("bench peers", flag.ContinueOnError)
	code := harness.Execute(ctx, flags, peerbench.CommandWithEtcd(flags, dial), os.Args[1:], false)
	stop()
	os.Exit(code)
}
