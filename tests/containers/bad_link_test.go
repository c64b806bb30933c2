package containers

import (
	"context"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// avoidedWithin is how soon HAProxy must have stopped using a follower with a bad link. The node
// notices within ten seconds, and the rest is for the checks.
const avoidedWithin = 15 * time.Second

// cutLink drops everything between a node and the others.
func cutLink(s *stack, n *node, container string) (repair func()) {
	hear := oneWay("INPUT", "-s")(s, n, container)
	speak := oneWay("OUTPUT", "-d")(s, n, container)
	return func() {
		hear()
		speak()
	}
}

// slowLink lets the other nodes send a node far less than the clients write.
func slowLink(s *stack, n *node, _ string) (repair func()) {
	address := s.address(n)
	onOthers := func(command string) {
		for _, other := range s.others(n) {
			container := s.container(other)
			// A container that was connected to its network again has an interface with a new name.
			s.inNetworkOf(container, "sh", "-ec", `link=$(ip -o route get `+address+` | cut -d' ' -f3); `+command)
		}
	}
	onOthers(`tc qdisc add dev $link root handle 1: htb
		tc class add dev $link parent 1: classid 1:1 htb rate 16kbit quantum 1500
		tc filter add dev $link parent 1: protocol ip u32 match ip dst ` + address + ` flowid 1:1`)
	return func() { onOthers(`tc qdisc del dev $link root`) }
}

// inUse reports whether HAProxy sends a node ordinary requests.
func (s *stack) inUse(n *node) bool {
	s.t.Helper()
	response, err := http.Get(os.Getenv(statsEnv) + "/;csv")
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	table, err := io.ReadAll(response.Body)
	if err != nil {
		s.t.Fatal(err)
	}
	for row := range strings.Lines(string(table)) {
		if strings.HasPrefix(row, "nodes,"+n.name+",") {
			return strings.Contains(row, ",UP")
		}
	}
	s.t.Fatalf("HAProxy's statistics lack %s:\n%s", n.name, table)
	return false
}

// HAProxy's own way to the follower stays open, so only the follower's /readyz can tell it.
func TestNoReadFailsBecauseOfAFollowerWithABadLink(t *testing.T) {
	s := open(t)
	for _, f := range []fault{{name: "cut", cause: cutLink}, {name: "slow", cause: slowLink}} {
		t.Run(f.name, func(t *testing.T) {
			s.t = t
			follower := s.others(s.leader())[0]
			l := s.start("link-" + f.name)
			defer l.stop()
			s.acknowledged(l, time.Time{}, 40)
			func() {
				repair := f.cause(s, follower, s.container(follower))
				defer repair()
				if err := timing.Sleep(t.Context(), avoidedWithin); err != nil {
					t.Fatal(err)
				}
				if s.inUse(follower) {
					t.Errorf("HAProxy still uses %s after %v", follower.name, avoidedWithin)
				}
				s.readWithoutRetries(l, 60)
			}()
			s.answering(l, follower)
			l.stop()
			s.converge()
			s.judge(l)
		})
	}
}

// readWithoutRetries fails the test unless each of some default reads through HAProxy succeeds at its first attempt.
func (s *stack) readWithoutRetries(l *load, count int) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), bound)
	defer cancel()
	for i := range count {
		if _, err := shown(ctx, s.once, l.recent(), client.Consistency{}); err != nil {
			s.t.Fatalf("read %d of %d through HAProxy: %v", i+1, count, err)
		}
	}
}
