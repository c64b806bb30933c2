package localcluster

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// supervision is a Supervisor of three scripts, which are always ready. They fail at their start
// while the file "broken" exists beside them, and are not ready then.
type supervision struct {
	t      *testing.T
	broken string
	said   chan string
	pids   map[string]int
	// stop ends the supervision as Ctrl-C does.
	stop func() error
}

func supervise(t *testing.T, pause time.Duration) *supervision {
	t.Helper()
	program := script(t, `[ ! -e "$(dirname "$0")/broken" ] || exit 7; exec sleep 600`)
	s := &supervision{t: t, broken: filepath.Join(filepath.Dir(program), "broken"), said: make(chan string), pids: map[string]int{}}
	probes := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if _, err := os.Stat(s.broken); err == nil {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(probes.Close)
	c, _ := newCluster(t, program, 3)
	for _, n := range c.Nodes {
		n.URL = probes.URL
	}
	ctx, cancel := context.WithCancel(t.Context())
	say := func(sentence string) {
		select {
		case s.said <- sentence:
		case <-ctx.Done():
		}
	}
	supervisor := &Supervisor{Cluster: c, Pause: pause, MaxPause: 4 * pause, Say: say, Ready: func() { say("all are ready") }}
	ended := make(chan error, 1)
	go func() { ended <- supervisor.Run(ctx) }()
	s.stop = func() error {
		cancel()
		return errors.Join(<-ended, supervisor.Stop(time.Minute), c.Close())
	}
	s.expect("all are ready")
	return s
}

// expect reads what the supervisor says until a sentence contains the text.
func (s *supervision) expect(text string) {
	s.t.Helper()
	timeout := time.After(time.Minute)
	for {
		select {
		case sentence := <-s.said:
			s.t.Log(sentence)
			if name, pid, ok := strings.Cut(strings.TrimSuffix(sentence, "."), " runs as process "); ok {
				s.pids[name], _ = strconv.Atoi(pid)
			}
			if strings.Contains(sentence, text) {
				return
			}
		case <-timeout:
			s.t.Fatalf("the supervisor did not say %q", text)
		}
	}
}

func (s *supervision) kill(name string) {
	s.t.Helper()
	process, err := os.FindProcess(s.pids[name])
	if err == nil {
		err = process.Signal(syscall.SIGKILL)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func TestASupervisorSaysWhatIsLeftAndStopsWithoutWaitingForRestarts(t *testing.T) {
	s := supervise(t, time.Hour)
	s.kill("node2")
	s.expect("node2 has ended (signal: killed). With 2 of 3 nodes running, the cluster carries on. node2 starts again in 1h0m0s.")
	s.kill("node1")
	s.expect("With 1 of 3 nodes running, the cluster takes no writes")
	s.kill("node3")
	s.expect("With 0 of 3 nodes running")
	if err := s.stop(); err != nil {
		t.Error(err)
	}
}

func TestANodeThatFailsAtItsStartIsTriedLessOftenUntilItWorks(t *testing.T) {
	s := supervise(t, time.Millisecond)
	if err := os.WriteFile(s.broken, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.kill("node3")
	for _, pause := range []string{"1ms", "2ms", "4ms", "4ms"} {
		s.expect("node3 starts again in " + pause)
	}
	if err := os.Remove(s.broken); err != nil {
		t.Fatal(err)
	}
	s.expect("node3 is ready again")
	s.kill("node3")
	s.expect("node3 starts again in 1ms")
	// The scripts do not handle the signal, which is an error for those that were ready.
	if err := s.stop(); err == nil || !strings.Contains(err.Error(), "stop node1") {
		t.Errorf("the stop ended with %v", err)
	}
}
