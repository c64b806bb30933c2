package main

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/cmd/stemedb/logqueue"
	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// asProcess is set in the environment of a test that runs as a process of its own.
const asProcess = "STEMEDB_TEST_PROCESS"

// replaced makes a process that starts over: its new self is this test again.
func replaced(t *testing.T) *process {
	t.Helper()
	queue := logqueue.New(os.Stdout, func(uint64) {})
	t.Cleanup(func() { queue.Flush(logPatience) })
	p := &process{settings: new(settings.Server), log: slog.New(slog.NewTextHandler(queue, nil)), logQueue: queue, signals: make(chan os.Signal, 2), again: errors.New("it is a test")}
	signal.Notify(p.signals, syscall.SIGINT, syscall.SIGTERM)
	t.Cleanup(func() { signal.Stop(p.signals) })
	return p
}

func TestANodeStartsOverInItsProcess(t *testing.T) {
	if os.Getenv(asProcess) == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "--", "an argument")
		cmd.Env = append(os.Environ(), asProcess+"="+filepath.Join(t.TempDir(), "open"))
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		for _, want := range []string{"run 0 ", "run 1 ", "run 2 "} {
			want += fmt.Sprintf("as %d with an argument, open files left: 0\n", cmd.Process.Pid)
			if !strings.Contains(string(out), want) {
				t.Errorf("no %q in\n%s", want, out)
			}
		}
		return
	}
	times := startedOver(os.Getenv(startedOverEnv), 0)
	fmt.Printf("run %d as %d with %s, open files left: %d\n", times, os.Getpid(), os.Args[len(os.Args)-1], opened(t, os.Getenv(asProcess)))
	if times == 2 {
		return
	}
	if _, err := os.Create(os.Getenv(asProcess)); err != nil { // and not closed
		t.Fatal(err)
	}
	t.Fatal(replaced(t).startOver(0))
}

// opened is how many of this process's descriptors are of a file.
func opened(t *testing.T, path string) (count int) {
	t.Helper()
	descriptors, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		suite.Missing(t, "this test needs /proc: "+err.Error())
	}
	for _, d := range descriptors {
		if to, err := os.Readlink("/proc/self/fd/" + d.Name()); err == nil && to == path {
			count++
		}
	}
	return count
}

// A signal ends a node that waits before it starts over once more.
func TestASignalEndsTheWaitOfANodeThatStartsOver(t *testing.T) {
	t.Setenv(startedOverEnv, "100")
	p := replaced(t)
	p.signals <- syscall.SIGTERM
	if err := p.startOver(time.Second); err != nil {
		t.Error(err)
	}
}

func TestTheWaitBeforeAStartGrows(t *testing.T) {
	var pauses []string
	for times := range 12 {
		pauses = append(pauses, pauseBefore(times).String())
	}
	if got, want := strings.Join(pauses, " "), "0s 0s 0s 0s 1s 2s 4s 8s 16s 32s 1m0s 1m0s"; got != want {
		t.Errorf("the pauses are %s, want %s", got, want)
	}
	for value, want := range map[string]int{"": 0, "x": 0, "-1": 0, "7": 7} {
		if got := startedOver(value, time.Minute); got != want {
			t.Errorf("%q after a minute: %d times, want %d", value, got, want)
		}
	}
	if got := startedOver("7", startOverResetAfter); got != 0 {
		t.Errorf("a node that ran for long counts %d starts", got)
	}
	if env := withStartedOver([]string{"A=1", startedOverEnv + "=3"}, 4); strings.Join(env, " ") != "A=1 "+startedOverEnv+"="+strconv.Itoa(4) {
		t.Errorf("the environment is %v", env)
	}
}

func TestANodeStartsOverWithoutARootKeyThatWasRemoved(t *testing.T) {
	dir := t.TempDir()
	for path, want := range map[string]int{dir: 2, "": 2, dir + "/root.key": 1} {
		if env := withoutRemovedRootKey([]string{"A=" + path, "STEMEDB_ROOT_API_KEY_FILE=" + path}); len(env) != want {
			t.Errorf("with the file %q, the environment is %v", path, env)
		}
	}
}
