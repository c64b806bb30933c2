package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

// markedLog is a Bolt log of 200 entries with about so many bytes each, and a vote.
func markedLog(t *testing.T, size int) (*Store, []*raft.Log) {
	t.Helper()
	logs, err := Open(t.TempDir(), Options{Kind: Bolt, NoSync: true})
	succeed(t, err)

	model := logtest.Entries(1, 200, 1)
	for _, entry := range model {
		entry.Data = append(mark(entry.Index), bytes.Repeat([]byte{'x'}, size)...)
	}
	succeed(t, logs.StoreLogs(model), logs.SetUint64([]byte(KeyVoteTerm), 1), logs.Set([]byte(KeyVote), []byte("n2")))
	return logs, model
}

func mark(index uint64) []byte { return fmt.Appendf(nil, "<entry %d>", index) }

// damageBlockOf damages the block in which an entry begins. The log may be open.
func damageBlockOf(t *testing.T, dir string, index uint64, damage func(*rand.Rand, []byte, int)) {
	t.Helper()
	content, err := os.ReadFile(boltPath(dir))
	succeed(t, err)
	damage(rand.New(rand.NewPCG(index, 1)), content, bytes.Index(content, mark(index)))

	file, err := os.OpenFile(boltPath(dir), os.O_WRONLY, 0)
	succeed(t, err)
	_, err = file.Write(content)
	succeed(t, err, file.Close())
}

func zeroBlock(_ *rand.Rand, content []byte, at int) {
	clear(content[at-at%logtest.Block:][:logtest.Block])
}

func TestABadBlockAmongCoveredEntriesCostsNoLaterOne(t *testing.T) {
	const covered = 150
	ways := map[string]func(t *testing.T, logs *Store) *Store{
		"at the start": func(t *testing.T, logs *Store) *Store {
			logs = reopened(t, logs)
			if _, damage := logs.Damage(); damage != nil {
				succeed(t, logs.DropDamaged(t.Context(), covered))
			}
			succeed(t, logs.DeleteRange(1, covered))
			return logs
		},
		"in a removal": func(t *testing.T, logs *Store) *Store {
			if first, last, err := logs.Bounds(); first != 1 || last != 200 || err != nil {
				t.Fatalf("the log goes from %d to %d, %v", first, last, err)
			}
			err := logs.DeleteRange(1, covered)
			if errors.Is(err, ErrDamaged) {
				err = errors.Join(logs.DropDamaged(t.Context(), covered), logs.DeleteRange(1, covered))
			}
			succeed(t, err)
			return logs
		},
		"in a purge": func(t *testing.T, logs *Store) *Store {
			succeed(t, logs.Purge(t.Context(), covered))
			return logs
		},
	}

	for way, meet := range ways {
		for _, damage := range logtest.Damages {
			t.Run(way+", "+damage.Name, func(t *testing.T) {
				const step = 64 // entries of the largest size that are removed at once
				for size, indexes := range map[int][]uint64{
					100: {1, 2, 64, 100}, 5000: {1, 2, 64, 100}, largestStepBytes / step: {step, step + 1, step + 2},
				} {
					for _, index := range indexes {
						logs, model := markedLog(t, size)
						damageBlockOf(t, logs.dir, index, damage.Do)
						logs = meet(t, logs)

						next := logtest.Entry(201, 1)
						succeed(t, logs.StoreLog(next))
						logs = reopened(t, logs)
						logtest.MustBe(t, logs, append(model[covered:], next))
						if vote, err := logs.Get([]byte(KeyVote)); err != nil || string(vote) != "n2" {
							t.Errorf("the vote is %q, %v", vote, err)
						}
						succeed(t, logs.Close(), os.RemoveAll(logs.dir))
					}
				}
			})
		}
	}
}

func TestDroppingDamageKeepsEveryEntryThatIsNeeded(t *testing.T) {
	logs, model := markedLog(t, 1500) // two entries to a page
	damageBlockOf(t, logs.dir, 100, zeroBlock)
	logs = reopened(t, logs)

	if err := logs.DropDamaged(t.Context(), 99); !errors.Is(err, ErrDamaged) {
		t.Errorf("an entry that nothing covers was dropped: %v", err)
	}
	succeed(t, logs.GetLog(1, new(raft.Log)), logs.DropDamaged(t.Context(), 150))
	logtest.MustBe(t, logs, model[100:])
}

func TestALogWhoseLastPageIsDamagedIsOnlySalvaged(t *testing.T) {
	logs, _ := markedLog(t, 100)
	succeed(t, logs.Close())
	damageBlockOf(t, logs.dir, 200, zeroBlock)

	if _, err := Open(logs.dir, Options{}); !errors.Is(err, ErrDamaged) {
		t.Fatalf("it is taken for a shorter log: %v", err)
	}
	if _, _, err := Compact(logs.dir); !errors.Is(err, ErrDamaged) {
		t.Errorf("its compaction: %v", err)
	}

	logs, err := Open(logs.dir, Options{Salvage: true})
	succeed(t, err)
	defer logs.Close()
	succeed(t, logs.GetLog(150, new(raft.Log)))
	if err := logs.DropDamaged(t.Context(), 1000); !errors.Is(err, ErrDamaged) {
		t.Errorf("its unknown end was dropped: %v", err)
	}
}
