package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemedb/logqueue"
	"github.com/stemedb/stemedb/tests/simulation/servers"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var simulationOptions = servers.Flags(flag.CommandLine)

// make simulate-servers runs this test with other flags.
var _ = suite.Alone(TestSimulatedServers)

// The simulation starts here because no other package can assemble a server.
func TestSimulatedServers(t *testing.T) { servers.Run(t, simulationOptions, serveSimulated) }

// serveSimulated is `stemedb serve` without the operating system's signals and standard error.
func serveSimulated(simulated servers.Process) error {
	cmd := serveCommand()
	if err := cmd.ParseFlags(simulated.Flags); err != nil {
		return err
	}
	_, s, err := readSettings(cmd)
	if err != nil {
		return err
	}
	simulated.Configure(&s.Node)

	p := &process{settings: s, signals: simulated.Signals, log: simulated.Log, logQueue: logqueue.New(io.Discard, nil)}
	err = p.serve(context.Background())
	return errors.Join(err, p.again)
}
