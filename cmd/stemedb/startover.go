package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/internal/process/exitcode"
	"github.com/stemedb/stemedb/node"
)

const (
	// startedOverEnv is how often in a row the node has started over. It is no setting,
	// so it does not begin like one.
	startedOverEnv = "_STEMEDB_STARTED_OVER"
	// startOverResetAfter is how long a node must run before its earlier restarts are forgotten.
	startOverResetAfter = 10 * time.Minute
	// startOversAtOnce is how many in a row are not held up: a node that is rebuilt may
	// need more than one.
	startOversAtOnce = 3
	startOverPause   = time.Second // before the next one; each further pause is twice as long
	startOverLongest = time.Minute
)

// run serves until a signal or a failure. A node that has to start over is replaced by
// a new process with the same command line, environment and process id, so that it
// needs no supervisor, and one that watches it sees no end. Its error carries the exit
// code.
func (p *process) run(ctx context.Context) error {
	p.signals = make(chan os.Signal, 2)
	signal.Notify(p.signals, syscall.SIGINT, syscall.SIGTERM)
	defer signal.Stop(p.signals)
	stopReloading := p.reloadOnHangUp()
	began := time.Now()
	err := p.serve(ctx)
	stopReloading()
	if p.again == nil || p.signalled.Load() {
		return err
	}
	if err != nil { // the end of the process closes the rest
		p.log.Warn("the node did not stop in good order before it starts over", "error", err)
	}
	return p.startOver(time.Since(began))
}

// startOver replaces the process by a new one. It returns if a signal ended the wait
// before that, or with an error.
func (p *process) startOver(ran time.Duration) error {
	times := startedOver(os.Getenv(startedOverEnv), ran) + 1
	if pause := pauseBefore(times); pause > 0 {
		p.log.Error("the node has to start over again and again: it waits before it does", "times", times, "wait", pause.String(), "reason", p.again)
		select {
		case sig := <-p.signals:
			p.log.Info("stopping", "signal", sig.String())
			return nil
		case <-time.After(pause):
		}
	}
	// From here on a signal ends the process by itself. One that came before counts.
	signal.Stop(p.signals)
	select {
	case sig := <-p.signals:
		p.log.Info("stopping", "signal", sig.String())
		return nil
	default:
	}
	p.log.Info("starting over", "times", times)
	p.logQueue.Flush(logPatience)
	environ := withoutRemovedRootKey(os.Environ())
	if p.settings.AuthEnabled { // which may have followed from that key alone
		environ = withVariable(environ, "STEMEDB_AUTH_ENABLED", "true")
	}
	program, err := os.Executable()
	if err == nil { // files are closed on the way, but for the standard ones and those that the process was given
		err = syscall.Exec(program, os.Args, withStartedOver(environ, times))
	}
	return &exitcode.Error{Code: exitError, Err: fmt.Errorf("%w; the new process could not be started: %w: start the node again", p.again, err)}
}

// startedOver is how often in a row a process that ran so long and was told value has
// started over.
func startedOver(value string, ran time.Duration) int {
	times, err := strconv.Atoi(value)
	if err != nil || times < 0 || ran >= startOverResetAfter {
		return 0
	}
	return times
}

// pauseBefore is how long the node waits before it starts over for so many times.
func pauseBefore(times int) time.Duration {
	if times <= startOversAtOnce {
		return 0
	}
	pause := startOverPause
	for range times - startOversAtOnce - 1 {
		pause *= 2
		if pause >= startOverLongest {
			return startOverLongest
		}
	}
	return pause
}

func withStartedOver(environ []string, times int) []string {
	return withVariable(environ, startedOverEnv, strconv.Itoa(times))
}

func withVariable(environ []string, name, value string) []string {
	var env []string
	for _, pair := range environ {
		if !strings.HasPrefix(pair, name+"=") {
			env = append(env, pair)
		}
	}
	return append(env, name+"="+value)
}

// withoutRemovedRootKey drops the variable that names the file of the root key, if that file is gone. `stemedb setup`
// removes it from a running node, whose cluster has the key by then, and the new process would fail to read it.
func withoutRemovedRootKey(environ []string) []string {
	return slices.DeleteFunc(environ, func(pair string) bool {
		path, found := strings.CutPrefix(pair, "STEMEDB_ROOT_API_KEY_FILE=")
		if !found || path == "" {
			return false
		}

		_, err := os.Stat(path)
		return errors.Is(err, fs.ErrNotExist)
	})
}

// startsOver notes that an error means to start over, and reports whether it does.
func (p *process) startsOver(err error) bool {
	if !errors.Is(err, node.ErrStartOver) {
		return false
	}
	p.again = err
	return true
}
