package main

import (
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemedb/logdedup"
	"github.com/stemedb/stemedb/cmd/stemedb/logqueue"
)

const (
	// logPatience is how long a process that ends waits for the reader of its log, and
	// shortLogPatience how long one does that is to end at once.
	logPatience      = 5 * time.Second
	shortLogPatience = time.Second
)

// loggedError is a reason for an exit that is in the log already, so main does not print it.
type loggedError struct{ error }

func (e loggedError) Unwrap() error { return e.error }

// logAndRun is run, with the log on the command's standard error.
func (p *process) logAndRun(cmd *cobra.Command) error {
	// Without this, Go ends the process when it writes to a standard output or error that nobody
	// reads any more. signal.Ignore would be inherited by child processes.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	p.logQueue = logqueue.New(cmd.ErrOrStderr(), func(dropped uint64) {
		p.log.Warn("lines of this log were dropped, because its reader was too slow or failed", "lines", dropped)
	})
	defer p.logQueue.Flush(logPatience)
	handler := logdedup.New(p.settings.Logger(p.logQueue).Handler())
	p.log = slog.New(handler)
	slog.SetDefault(p.log)

	err := p.run(cmd.Context())
	handler.Flush()
	if err != nil {
		printError(p.logQueue, err)
		return loggedError{err}
	}
	return nil
}

// exit ends the process without stopping the node, which can be killed at any point without loss.
func (p *process) exit() {
	p.logQueue.Flush(shortLogPatience)
	os.Exit(exitError)
}

func (p *process) countDroppedLines(registry prometheus.Registerer) {
	registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "stemedb_stderr_lines_dropped_total", Help: "Log lines that were not written, because the reader of the standard error was too slow or failed.",
	}, func() float64 { return float64(p.logQueue.Dropped()) }))
}
