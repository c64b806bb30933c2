package node

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// longLog makes a log of 300 entries, some of them large, in appends of up to seven, with
// a term and a vote, and returns them.
func longLog(t *testing.T, cfg *Config, r *rand.Rand) (model []*raft.Log) {
	t.Helper()
	logs, err := raftlog.Open(cfg.DataDir, cfg.logOptions(cfg.LogStore))
	if err != nil {
		t.Fatal(err)
	}
	model = logtest.MixedEntries(r, 300)
	for at := 0; at < len(model); {
		n := min(1+r.IntN(7), len(model)-at)
		if err := logs.StoreLogs(model[at : at+n]); err != nil {
			t.Fatal(err)
		}
		at += n
	}
	for _, key := range []string{raftlog.KeyTerm, raftlog.KeyVoteTerm} {
		if err := logs.SetUint64([]byte(key), 5); err != nil {
			t.Fatal(err)
		}
	}
	if err := logs.Set([]byte(raftlog.KeyVote), []byte("n3")); err != nil {
		t.Fatal(err)
	}
	if err := logs.Close(); err != nil {
		t.Fatal(err)
	}
	return model
}

// opened is a node whose log and state are open and repaired; its raft has not started.
func opened(t *testing.T, cfg Config) (*Node, error) {
	t.Helper()
	m, err := newMetrics(nil)
	if err != nil {
		t.Fatal(err)
	}
	n := newNode(cfg, m)
	n.id = "n1"
	n.log = cfg.Logger
	n.wireToDirectory()
	err = n.openStores()
	t.Cleanup(func() { _ = n.closeFiles() })
	return n, err
}

func (n *Node) closeFiles() (err error) {
	if n.storage.logs != nil {
		err = n.storage.logs.Close()
	}
	if n.storage.fsm != nil {
		err = errors.Join(err, n.storage.fsm.Close())
	}
	n.storage.logs, n.storage.fsm = nil, nil
	return err
}

func testConfig(t *testing.T, kind string, segment int) Config {
	t.Helper()
	cfg := DefaultConfig()
	cfg.DataDir, cfg.LogStore, cfg.NoFsync, cfg.LogSegmentBytes = t.TempDir(), kind, true, segment
	cfg.CacheBytes, cfg.MemTableBytes = 1<<20, 1<<20
	cfg.Logger = slog.New(slog.NewTextHandler(testLog{t}, nil))
	return cfg
}

// Whatever the disk does to a file of a stopped log, the node never goes on with another
// entry or vote than was written, and never takes a log that was cut for a short one.
func TestADamagedLogIsNeverAShortOne(t *testing.T) {
	suite.System(t, suite.Slow)
	logtest.EachKind(t, func(t *testing.T, kind string) {
		cfg := testConfig(t, kind, 64<<10)
		r := rand.New(rand.NewPCG(3, 4))
		model := longLog(t, &cfg, r)
		kept, cut, lost, torn := 0, 0, 0, 0
		for _, path := range logtest.Files(t, cfg.DataDir) {
			whole, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, damage := range logtest.Damages {
				for i := range 8 {
					content, at := bytes.Clone(whole), r.IntN(len(whole))
					if i < 3 { // where the data begins
						at = r.IntN(min(len(whole), 2*logtest.Block))
					}
					damage.Do(r, content, at)
					damaged := cfg
					damaged.DataDir = t.TempDir()
					if err := os.CopyFS(damaged.DataDir, os.DirFS(cfg.DataDir)); err != nil {
						t.Fatal(err)
					}
					if err := os.WriteFile(filepath.Join(damaged.DataDir, strings.TrimPrefix(path, cfg.DataDir)), content, 0o600); err != nil {
						t.Fatal(err)
					}
					what := fmt.Sprintf("%s at %d of %s", damage.Name, at, filepath.Base(path))
					n, err := opened(t, damaged)
					if part := (*partialDataError)(nil); errors.As(err, &part) {
						lost++
						_ = n.closeFiles()
						continue
					}
					if err != nil {
						t.Fatalf("%s: %v", what, err)
					}
					last, err := n.storage.logs.LastIndex()
					if err != nil {
						t.Fatal(err)
					}
					logtest.MustBe(t, n.storage.logs, model[:last])
					switch short := last < uint64(len(model)); {
					case n.gate.deficit != nil:
						cut++
					case !short:
						kept++
					case kind == raftlog.WAL && last >= uint64(len(model))-30: // the block had all later appends: it looks like one that was interrupted
						torn++
					default:
						t.Errorf("%s: the log ends with entry %d, and nothing is owed", what, last)
					}
					term, err := n.storage.logs.GetUint64([]byte(raftlog.KeyTerm))
					votedIn, err2 := n.storage.logs.GetUint64([]byte(raftlog.KeyVoteTerm))
					vote, err3 := n.storage.logs.Get([]byte(raftlog.KeyVote))
					err = errors.Join(err, err2, err3)
					if err != nil || term < 5 || term == 5 && (votedIn != 5 || string(vote) != "n3") {
						t.Errorf("%s: the term is %d, the vote of %d for %s, %v", what, term, votedIn, vote, err)
					}
					if err := n.closeFiles(); err != nil {
						t.Fatal(err)
					}
				}
			}
		}
		t.Logf("%d times the log was whole, %d times cut, %d times set aside; %d times the last append was taken for an interrupted one", kept, cut, lost, torn)
		if cut == 0 || lost == 0 {
			t.Error("the test shows little")
		}
	})
}

// damageEntry flips a bit of an entry in the files of a log, wherever its text stands.
func damageEntry(t *testing.T, cfg *Config, text string) {
	t.Helper()
	times := 0
	for _, path := range logtest.Files(t, cfg.DataDir) {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for at := 0; ; times++ {
			found := bytes.Index(content[at:], []byte(text))
			if found < 0 {
				break
			}
			at += found + 1
			content[at] ^= 4
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if times == 0 {
		t.Fatalf("no file of the log has %q", text)
	}
}

// A log is repaired so that raft can go on: what was applied needs no entries, and what is
// missing after that is recorded as a deficit.
func TestARepairedLogHasWhatTheStateLacks(t *testing.T) {
	const last = 60
	at := func(address string) raft.Configuration {
		return raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: raft.ServerAddress(address)}, {ID: "n2", Address: "other.example:1"}}}
	}
	members := map[uint64]raft.Configuration{1: at("first.example:1"), 31: at("second.example:1"), 41: at("third.example:1")}
	text := func(i uint64) string {
		if c, ok := members[i]; ok {
			return string(c.Servers[0].Address)
		}
		return fmt.Sprintf("leader-%03d", i)
	}
	for _, c := range []struct {
		name              string
		snapshot, applied uint64
		damaged           []uint64
		first, last       uint64 // of the entries afterwards
		covered           uint64 // by the newest snapshot afterwards
		members           uint64 // its configuration
	}{
		{"nothing", 20, 50, nil, 1, last, 20, 1},
		{"before the snapshot", 20, 20, []uint64{10}, 1, last, 20, 1},
		{"applied", 0, 50, []uint64{5, 10}, 11, last, 50, 41},
		{"applied, after the snapshot", 20, 50, []uint64{30}, 31, last, 50, 41},
		{"the first configuration", 0, 20, []uint64{1}, 2, last, 20, 1},
		{"the last configuration that is applied", 0, 35, []uint64{31}, 32, last, 35, 31},
		{"all that was applied, to the last", 0, last, []uint64{last}, 0, 0, last, 41},
		{"not applied", 20, 30, []uint64{50, 55}, 1, 49, 20, 1},
		{"some applied, some not", 0, 30, []uint64{10, 50}, 11, 49, 30, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			logtest.EachKind(t, func(t *testing.T, kind string) {
				cfg := testConfig(t, kind, logtest.SmallSegment)
				state, err := fsm.Open(cfg.statePath(), cfg.Offline().State)
				if err != nil {
					t.Fatal(err)
				}
				logs, err := raftlog.Open(cfg.DataDir, cfg.logOptions(kind))
				if err != nil {
					t.Fatal(err)
				}
				if err := logs.SetUint64([]byte(raftlog.KeyTerm), 3); err != nil {
					t.Fatal(err)
				}
				var model []*raft.Log
				for i := uint64(1); i <= last; i++ {
					e := &raft.Log{Index: i, Term: 1 + i/25, Data: fsm.EncodeTermStart(1700000000+i, text(i))}
					if m, ok := members[i]; ok {
						e.Type, e.Data = raft.LogConfiguration, raft.EncodeConfiguration(m)
					}
					model = append(model, e)
					if err := logs.StoreLog(e); err != nil {
						t.Fatal(err)
					}
					if i <= c.applied {
						state.ApplyBatch([]*raft.Log{e})
					}
					if i == c.snapshot {
						if err := state.StoreSnapshot(); err != nil {
							t.Fatal(err)
						}
					}
				}
				if err := errors.Join(logs.Close(), state.Close()); err != nil {
					t.Fatal(err)
				}
				for _, i := range c.damaged {
					damageEntry(t, &cfg, text(i))
				}
				n, err := opened(t, cfg)
				if err != nil {
					t.Fatal(err)
				}
				// Where the last append was damaged, it may have had more than was applied.
				doubt := kind == raftlog.WAL && c.covered == last
				if deficit := n.gate.deficit != nil; deficit != (doubt || c.last < last && c.covered < last) {
					t.Errorf("the member owes %+v", n.gate.deficit)
				}
				model = model[max(c.first, 1)-1 : c.last]
				if c.name == "before the snapshot" { // raft does not read it, nor does anybody else
					model = model[10:]
				}
				for _, want := range model {
					var got raft.Log
					if err := n.storage.logs.GetLog(want.Index, &got); err != nil || !logtest.Same(&got, want) {
						t.Errorf("entry %d: %+v, %v", want.Index, got, err)
					}
				}
				if first, end, err := n.storage.logs.Bounds(); err != nil || first != c.first || end != c.last {
					t.Errorf("the log has entries %d to %d, %v; want %d to %d", first, end, err, c.first, c.last)
				}
				taken, err := n.storage.fsm.SnapshotStore().List()
				if c.covered == 0 && len(taken) == 0 {
					return
				}
				if err != nil || len(taken) == 0 || taken[0].Index != c.covered || taken[0].ConfigurationIndex != c.members || taken[0].Configuration.Servers[0] != members[c.members].Servers[0] {
					t.Errorf("the snapshots are %+v, %v; want one of entry %d with the configuration of %d", taken, err, c.covered, c.members)
				}
			})
		})
	}
}

// The only voter has nobody who could send what its log has lost: it does not go on.
func TestTheOnlyVoterDoesNotGoOnWithoutWhatItAcknowledged(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		sim.Run(t, func(t *testing.T) {
			c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.LogStore, cfg.LogSegmentBytes = kind, logtest.SmallSegment })
			write(t, c.leader(), 0, 1)
			if err := c.nodes[0].storage.fsm.FlushAhead(0); err != nil {
				t.Fatal(err)
			}
			// As after a crash: the state has not reached the disk.
			state := t.TempDir()
			if err := os.CopyFS(state, os.DirFS(c.configs[0].statePath())); err != nil {
				t.Fatal(err)
			}
			write(t, c.leader(), 1, 1)
			write(t, c.leader(), 2, 1)
			c.halt(0)
			if err := errors.Join(os.RemoveAll(c.configs[0].statePath()), os.CopyFS(c.configs[0].statePath(), os.DirFS(state))); err != nil {
				t.Fatal(err)
			}
			damageEntry(t, &c.configs[0], "subject-1")
			n, err := Start(t.Context(), c.configs[0])
			if err == nil {
				c.nodes[0] = n
			}
			if !errors.Is(err, raftlog.ErrDamaged) || !strings.Contains(err.Error(), "no other node has") {
				t.Errorf("the node starts: %v", err)
			}
		})
	})
}

// flipAfter flips a bit in what follows each place at which a file has a text.
func flipAfter(text string, bytesOn int) func([]byte) []byte {
	return func(content []byte) []byte {
		for at := 0; ; {
			found := bytes.Index(content[at:], []byte(text))
			if found < 0 || at+found+len(text)+bytesOn >= len(content) {
				return content
			}
			at += found + len(text)
			content[at+bytesOn] ^= 4
		}
	}
}

// A node whose disk has damaged its log while it was down comes back with everything: as
// the member that it was, or as another one if nothing of the log can be read.
func TestANodeWithADamagedLogComesBack(t *testing.T) {
	suite.SlowRace(t)
	logtest.EachKind(t, func(t *testing.T, kind string) {
		sim.Run(t, func(t *testing.T) {
			c := startCluster(t, 3, func(_ int, cfg *Config) { cfg.LogStore, cfg.LogSegmentBytes = kind, logtest.SmallSegment })
			var hashes []assertion.Hash
			for _, damage := range []struct {
				name    string
				another bool // member
				change  func([]byte) []byte
			}{
				{"entries", false, flipAfter("subject-", 0)},
				{"the vote", false, flipAfter("LastVoteCand", 12)},
				{"all files", true, func(content []byte) []byte { clear(content); return content }},
			} {
				i := slices.IndexFunc(c.nodes, func(n *Node) bool { // an election needs the vote of only one follower
					vote, _ := n.storage.logs.Get([]byte("LastVoteCand"))
					return n != c.leader() && len(vote) > 0
				})
				if i < 0 {
					t.Fatalf("%s: no follower has a vote", damage.name)
				}
				for range 20 {
					hashes = append(hashes, write(t, c.leader(), len(hashes), 10)...)
				}
				c.waitEqual()
				member := c.nodes[i].member
				c.halt(i)
				changeFiles(t, logtest.Files(t, c.configs[i].DataDir), damage.change)
				hashes = append(hashes, write(t, c.leader(), len(hashes), 1)...)
				c.start(i)
				c.waitReady()
				c.waitEqual()
				mustHold(t, c.nodes[i], cluster.Consistency{Level: cluster.Linearizable}, hashes)
				if got := c.nodes[i].member; (got != member) != damage.another {
					t.Errorf("%s: the member %s has become %s", damage.name, member, got)
				}
				waitFor(t, func() bool { return c.nodes[i].gate.logDeficit() == nil })
			}
		})
	})
}

// A leader that meets a damaged entry which its snapshot holds sends the snapshot instead.
// For another one it starts over.
func TestADamagedEntryIsNeverSent(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		write(t, c.leader(), 0, 10)
		n := c.nodes[0]
		if err := n.snapshots.takeSnapshot(t.Context()); err != nil {
			t.Fatal(err)
		}
		begins, _, err := n.storage.newestSnapshot()
		if err != nil {
			t.Fatal(err)
		}
		write(t, n, 10, 10)
		changeFiles(t, logtest.Files(t, c.configs[0].DataDir), flipAfter("subject-", 0))
		read := func(index uint64) (err error) {
			done := make(chan struct{})
			go func() { // one of raft's
				defer close(done)
				err = errors.New("the goroutine has ended")
				err = n.raftLog.GetLog(index, new(raft.Log))
			}()
			<-done
			return err
		}
		damaged := func(from, to uint64) uint64 {
			for at := from; at <= to; at++ {
				if errors.Is(n.storage.logs.GetLog(at, new(raft.Log)), raftlog.ErrDamaged) {
					return at
				}
			}
			t.Fatalf("no entry from %d to %d is damaged", from, to)
			return 0
		}
		if err := read(damaged(1, begins)); !errors.Is(err, raft.ErrLogNotFound) || n.Err() != nil {
			t.Errorf("an entry that the snapshot holds: %v, %v", err, n.Err())
		}
		if err := read(damaged(begins+1, n.raft.LastIndex())); err == nil || errors.Is(err, raft.ErrLogNotFound) || !errors.Is(n.Err(), ErrStartOver) {
			t.Errorf("an entry that it does not hold: %v, %v", err, n.Err())
		}
	})
}

// zeroBlocksWith turns each block of a Bolt log in which a text begins into zeros, in place.
func zeroBlocksWith(t *testing.T, cfg *Config, text string) {
	t.Helper()
	changeFiles(t, logtest.Files(t, cfg.DataDir), func(content []byte) []byte {
		for bytes.Contains(content, []byte(text)) {
			block := bytes.Index(content, []byte(text)) / logtest.Block * logtest.Block
			clear(content[block:min(block+logtest.Block, len(content))])
		}
		return content
	})
}

// loneLog is a lone node with a Bolt log, and a snapshot of its first 60 claims. Each claim has an entry of its own.
type loneLog struct {
	*testCluster
	cfg    *Config
	hashes []assertion.Hash
	state  string // a copy of the state as of the snapshot
}

func startLoneLog(t *testing.T, private bool) *loneLog {
	t.Helper()
	c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.Alone, cfg.Join, cfg.LogStore = private, nil, raftlog.Bolt })
	l := &loneLog{testCluster: c, cfg: &c.configs[0], state: t.TempDir()}
	l.writeMore(t, 60)

	if err := errors.Join(c.leader().snapshots.takeSnapshot(t.Context()), os.CopyFS(l.state, os.DirFS(l.cfg.statePath()))); err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *loneLog) writeMore(t *testing.T, claims int) {
	t.Helper()
	for range claims {
		l.hashes = append(l.hashes, write(t, l.leader(), len(l.hashes), 1)...)
	}
}

// crash writes 40 more claims, and stops the node with those only in its log.
func (l *loneLog) crash(t *testing.T) {
	t.Helper()
	l.writeMore(t, 40)
	l.halt(0)
	if err := errors.Join(os.RemoveAll(l.cfg.statePath()), os.CopyFS(l.cfg.statePath(), os.DirFS(l.state))); err != nil {
		t.Fatal(err)
	}
}

func TestABadBlockAmongAppliedEntriesCostsNoClaim(t *testing.T) {
	crashed := func(t *testing.T, l *loneLog) {
		l.crash(t)
		zeroBlocksWith(t, l.cfg, "subject-20")
	}
	for name, c := range map[string]struct {
		private bool
		meet    func(t *testing.T, l *loneLog) // leaves the node stopped
	}{
		"at a start":        {false, crashed},
		"in a private node": {true, crashed},
		"in a recovery": {false, func(t *testing.T, l *loneLog) {
			crashed(t, l)
			if _, err := recovery.Recover(l.cfg.Offline(), true); err != nil {
				t.Fatal(err)
			}
		}},
		"after the snapshot": {false, func(t *testing.T, l *loneLog) {
			l.writeMore(t, 40)
			l.halt(0)
			zeroBlocksWith(t, l.cfg, "subject-75")
		}},
		"in a removal": {false, func(t *testing.T, l *loneLog) {
			n := l.leader()
			l.writeMore(t, 1)
			zeroBlocksWith(t, l.cfg, "subject-20")
			if err := errors.Join(n.timeouts.setTrailingLogs(1), n.snapshots.takeSnapshot(t.Context()), n.Err()); err != nil {
				t.Fatal(err)
			}
			l.writeMore(t, 1)
			l.halt(0)
		}},
		"in an append": {false, func(t *testing.T, l *loneLog) {
			zeroBlocksWith(t, l.cfg, "subject-59")
			l.writeMore(t, 1)
			l.halt(0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				l := startLoneLog(t, c.private)
				c.meet(t, l)

				l.start(0)
				l.waitReady()
				l.writeMore(t, 1)
				mustHold(t, l.leader(), cluster.Consistency{}, l.hashes)
				if kept, _ := recovery.DamagedLogs(l.cfg.DataDir); kept != nil {
					t.Errorf("the log was given up: %v", kept)
				}
			})
		})
	}
}

func TestARecoveryKeepsWhatComesBeforeABadBlockAndSaysWhatIsLost(t *testing.T) {
	for text, keeps := range map[string]int{"subject-85": 65, "subject-96": 80, raftlog.KeyTerm: 60} {
		t.Run(text, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				l := startLoneLog(t, false)
				l.crash(t)
				zeroBlocksWith(t, l.cfg, text)

				if _, err := Start(t.Context(), *l.cfg); !errors.Is(err, raftlog.ErrDamaged) {
					t.Fatalf("the start: %v", err)
				}
				r, err := recovery.Recover(l.cfg.Offline(), true)
				if err != nil || !strings.Contains(r.Warning, "the log once reached") {
					t.Fatalf("%+v, %v", r, err)
				}

				l.start(0)
				l.waitReady()
				mustHold(t, l.leader(), cluster.Consistency{}, l.hashes[:keeps])
			})
		})
	}
}

// The only segment of a log still holds removed entries, and damage to those hides all later ones.
func TestDamageAmongRemovedEntriesLeavesADeficit(t *testing.T) {
	cfg := testConfig(t, raftlog.WAL, 1<<20)
	state, err := fsm.Open(cfg.statePath(), cfg.Offline().State)
	logs, err2 := raftlog.Open(cfg.DataDir, cfg.logOptions(raftlog.WAL))
	err = errors.Join(err, err2)
	if err != nil {
		t.Fatal(err)
	}
	members := raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "one.example:1"}, {ID: "n2", Address: "two.example:1"}}}
	for i := uint64(1); i <= 60; i++ {
		e := &raft.Log{Index: i, Term: 1, Data: fsm.EncodeTermStart(1700000000+i, fmt.Sprintf("leader-%03d", i))}
		if i == 1 {
			e.Type, e.Data = raft.LogConfiguration, raft.EncodeConfiguration(members)
		}
		err = errors.Join(err, logs.StoreLog(e))
		if i <= 40 {
			state.ApplyBatch([]*raft.Log{e})
		}
	}
	err = errors.Join(err, logs.SetUint64([]byte(raftlog.KeyTerm), 1), state.StoreSnapshot(), logs.DeleteRange(1, 30), logs.Close(), state.Close())
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range logtest.Files(t, cfg.DataDir) {
		content, err := os.ReadFile(path)
		if at := bytes.Index(content, []byte("leader-010")); at >= 0 {
			clear(content[at-128 : at+128])
			err = os.WriteFile(path, content, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	n, err := opened(t, cfg)
	if err != nil {
		t.Fatal(err)
	}
	if last, err := n.storage.logs.LastIndex(); last != 0 || err != nil {
		t.Errorf("raft will look for entry %d: %v", last, err)
	}
	if deficit := n.gate.deficit; deficit == nil || deficit.Position.Index != 60 {
		t.Errorf("the member owes %+v", deficit)
	}
}
