package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestMetricsOfEveryPartAreExposed(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{})
	c.Write(0, 10)
	text, err := c.Client(c.Leader()).Document(t.Context(), 0, "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"\nraft_commitTime_count ", "\nraft_apply ", "\nmemberlist_", "\ngo_goroutines ", "\nprocess_open_fds ",
		"\nstemedb_build_info{", "\nstemedb_assertions_total 10\n", "\nstemedb_log_store_sync_seconds_count ",
		"\nstemedb_cluster_is_leader 1\n", "\nstemedb_http_requests_total{", "\nstemedb_sync_converged ",
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no metric %q", strings.TrimSpace(want))
		}
	}
}

func TestASecondSignalDoesNotWait(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{})
	n := c.Followers()[0]
	for _, other := range c.Nodes {
		if other != n {
			c.Kill(other)
		}
	}
	// A write that cannot succeed holds the graceful stop up.
	before := established(t, n)
	db := c.Client(n)
	written := make(chan struct{})
	go func() {
		defer close(written)
		_, _ = db.Assert(t.Context(), claimtest.Claim(1)) // its outcome does not matter
	}()
	c.WaitFor("the write is under way", func() bool { return established(t, n) > before })
	if err := n.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	c.WaitLog(n, 0, `"msg":"stopping"`)
	if err := n.Signal(syscall.SIGHUP); err != nil { // which is no second signal
		t.Fatal(err)
	}
	c.WaitLog(n, 0, "SIGHUP changes nothing")
	if !n.Running() {
		t.Fatal("the node did not wait for the write")
	}
	if err := n.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	_ = n.Wait(t.Context())
	if n.ExitCode() != exitError {
		t.Errorf("exit code %d, want %d", n.ExitCode(), exitError)
	}
	c.WaitLog(n, 0, "second signal")
	db.Close()
}

// established counts the connections to a node's HTTP port.
func established(t *testing.T, n *clustertest.Node) (count int) {
	t.Helper()
	connections, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/tcp", n.PID()))
	if err != nil {
		suite.Missing(t, "this test needs /proc: "+err.Error())
	}
	_, port, _ := strings.Cut(n.HTTPAddr, ":")
	number, err := strconv.Atoi(port)
	if err != nil {
		t.Fatal(err)
	}
	local := fmt.Sprintf("0100007F:%04X", number)
	for line := range strings.Lines(string(connections)) {
		if f := strings.Fields(line); len(f) > 3 && f[1] == local && f[3] == "01" {
			count++
		}
	}
	return count
}

func TestAPortInUseIsExplained(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Nodes: 1})
	out, err := exec.CommandContext(t.Context(), clustertest.Binary(t, "stemedb"), "serve", "--data-dir="+t.TempDir(), "--http-addr="+c.Nodes[0].HTTPAddr).CombinedOutput()
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != exitError || !strings.Contains(string(out), "--http-addr") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestDevRunsAClusterAndLeavesNothing(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	for _, end := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		t.Run(end.String(), func(t *testing.T) {
			blocks, err := localcluster.ReserveBlocks(3)
			if err != nil {
				t.Fatal(err)
			}
			base := 0
			for _, b := range blocks {
				defer b.Release()
				base = max(base, b.Port)
			}
			if base != blocks[0].Port+2*localcluster.PortStep {
				t.Skip("no three neighbouring blocks of ports are free")
			}
			dev(t, blocks[0].Port, end)
		})
	}
}

func TestDevGreetsAPerson(t *testing.T) {
	blocks, err := localcluster.ReserveBlocks(1)
	if err != nil {
		t.Fatal(err)
	}
	block := blocks[0]
	defer block.Release()

	screen, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer screen.Close()

	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, clustertest.Binary(t, "stemedb"), "dev", "--nodes=1", "--base-port="+strconv.Itoa(block.Port))
	cmd.Env = append(localcluster.CleanEnv(), "TMPDIR="+t.TempDir())
	cmd.Stdout, cmd.Stderr = terminal, terminal
	if err := errors.Join(cmd.Start(), terminal.Close()); err != nil {
		t.Fatal(err)
	}

	var shown strings.Builder
	for lines := bufio.NewScanner(screen); lines.Scan(); {
		fmt.Fprintln(&shown, lines.Text())
		if strings.HasPrefix(lines.Text(), "Ctrl-C stops it") {
			_ = cmd.Process.Signal(syscall.SIGINT)
		}
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("dev ended with %v", err)
	}

	if want := fmt.Sprintf("Console  http://localhost:%d/console", block.Port); !strings.Contains(shown.String(), want) {
		t.Errorf("the screen lacks %q:\n%s", want, &shown)
	}
	for _, noise := range []string{"level=INFO", "/readyz", "runs as process", "To see a node fail"} {
		if strings.Contains(shown.String(), noise) {
			t.Errorf("the screen has %q:\n%s", noise, &shown)
		}
	}
}

// killProcess kills a node by the id that dev has printed at the end of a sentence.
func killProcess(t *testing.T, printed string) {
	t.Helper()
	pid, err := strconv.Atoi(strings.TrimSuffix(printed, "."))
	if err == nil {
		err = syscall.Kill(pid, syscall.SIGKILL)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// dev runs `stemedb dev` until it is ready and ends it with a signal.
func dev(t *testing.T, base int, end syscall.Signal) {
	t.Helper()
	if end == syscall.SIGKILL && runtime.GOOS != "linux" {
		suite.Missing(t, "only Linux ends the children of a process that is killed")
	}

	tmp := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, clustertest.Binary(t, "stemedb"), "dev", "--base-port="+strconv.Itoa(base))
	cmd.Env = append(localcluster.CleanEnv(), "TMPDIR="+tmp, "STEMEDB_JOIN=of-no-use")
	output, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill() }()
	var lines []string
	scanner := bufio.NewScanner(output)
	// after reads on until a line begins with the prefix, and returns the rest of that line.
	after := func(prefix string) string {
		t.Helper()
		for scanner.Scan() {
			lines = append(lines, scanner.Text())
			if rest, ok := strings.CutPrefix(scanner.Text(), prefix); ok {
				return rest
			}
		}
		t.Fatalf("dev ended without the line %q\n%s", prefix, strings.Join(lines, "\n"))
		return ""
	}
	// Node 3 is killed, starts again, and is killed once more, so that dev is stopped while it is down.
	const third = "dev | node3 runs as process "
	pid := after(third)
	if ids := after("dev | To see a node fail"); !strings.Contains(ids, strings.TrimSuffix(pid, ".")+" (node3)") {
		t.Errorf("beside the line that says it is ready, dev names the processes as %q", ids)
	}
	want := fmt.Sprintf("http://127.0.0.1:%d http://127.0.0.1:%d http://127.0.0.1:%d", base, base+10, base+20)
	if ready := after("ready | "); ready != want {
		t.Fatalf("ready at %q, want %q", ready, want)
	}
	if end == syscall.SIGTERM {
		killProcess(t, pid)
		if rest := after("dev | node3 has ended"); !strings.Contains(rest, "the cluster carries on") {
			t.Errorf("dev says %q", rest)
		}
		pid = after(third)
		after("dev | node3 is ready again")
		killProcess(t, pid)
		after("dev | node3 has ended")
	}
	if err := cmd.Process.Signal(end); err != nil {
		t.Fatal(err)
	}
	for scanner.Scan() {
		lines = append(lines, scanner.Text())
	}
	err = cmd.Wait()
	if end == syscall.SIGTERM {
		if err != nil {
			t.Errorf("dev ended with %v\n%s", err, strings.Join(lines, "\n"))
		}
		if left, _ := os.ReadDir(tmp); len(left) > 0 {
			t.Errorf("dev left %v behind", left)
		}
	}
	for i := range 3 {
		wait.For(t, fmt.Sprintf("node %d ends with the cluster's process: its ports are free", i+1), func() bool { return localcluster.PortsFree(base+10*i) == nil })
	}
}

// While load balancers notice that a node stops, it serves on, also what arrives
// over new connections.
func TestANodeServesOnUntilItsStopIsNoticed(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Settings: map[string]string{"shutdown-delay": "1m"}})
	leader := c.Leader()
	if err := leader.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	ready := func() bool {
		answer, err := c.Client(leader).Ready(t.Context(), 0)
		return err == nil && answer.Ready
	}
	c.WaitFor("the node is not ready", func() bool { return !ready() })
	c.WaitLog(leader, 0, "leadership handed over")
	c.MustHold(leader, client.Consistency{}, c.Write(0, 3, leader))
	if err := leader.Signal(syscall.SIGTERM); err != nil { // a second signal does not wait
		t.Fatal(err)
	}
	_ = leader.Wait(t.Context())
}
