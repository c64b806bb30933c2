package raftlog

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// Committed is the record of how far the log is committed, a file beside it: raft does not
// store that, and does not know it after a start. The file is written before an entry
// takes effect, but not synced: a killed process loses none of it, a power failure may
// lose the newest writes. It therefore names the boot during which it was written, and is
// trusted after another boot only if the node was stopped, which syncs it.
type Committed struct {
	file *os.File
	logs *Store
	boot bootID // the current one

	mu sync.Mutex
	// index is the last entry that this process knows to be committed.
	index uint64
	// holds says that no entry after index has ever taken effect. Until then the file
	// keeps what an earlier process wrote.
	holds bool
}

// committedRecord is the content of the file; a checksum follows it.
type committedRecord struct {
	boot  bootID
	index uint64
}

// committedBytes is the size of the file, less than a sector, so that it is written whole.
const committedBytes = len(bootID{}) + 8 + crc32.Size

// bootID identifies a boot of the machine.
type bootID [16]byte

// anyBoot stands in the file of a node that was stopped.
var anyBoot bootID

// thisBoot is the current boot on Linux. Elsewhere every process gets an ID of its own.
func thisBoot() (id bootID) {
	text, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err == nil {
		var raw []byte
		if raw, err = hex.DecodeString(strings.ReplaceAll(strings.TrimSpace(string(text)), "-", "")); err == nil && len(raw) == len(id) {
			return bootID(raw)
		}
	}
	_, _ = rand.Read(id[:]) // never fails
	return id
}

// committedPath is the file's place in a data directory.
func committedPath(dir string) string { return filepath.Join(dir, "committed") }

// readCommitted reads the file. says is false if it is missing or damaged.
func readCommitted(dir string) (was committedRecord, says bool, err error) {
	raw, err := os.ReadFile(committedPath(dir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return was, false, fmt.Errorf("read the record of what is committed: %w", err)
	}
	if len(raw) < committedBytes { // new, or cut short by a power failure
		return was, false, nil
	}
	said, sum := raw[:committedBytes-crc32.Size], raw[committedBytes-crc32.Size:]
	was = committedRecord{bootID(said[:len(was.boot)]), binary.BigEndian.Uint64(said[len(was.boot):])}
	return was, crc32.Checksum(said, castagnoli) == binary.BigEndian.Uint32(sum), nil
}

// LastCommitted returns the index in the record of a data directory, or 0 if that cannot be read.
func LastCommitted(dir string) uint64 {
	was, says, _ := readCommitted(dir) // says is false after an error
	if !says {
		return 0
	}
	return was.index
}

// OpenCommitted opens or creates the record beside the log.
func (s *Store) OpenCommitted() (*Committed, error) { return s.openCommitted(thisBoot()) }

func (s *Store) openCommitted(boot bootID) (*Committed, error) {
	c := &Committed{logs: s, boot: boot}
	was, says, err := readCommitted(s.dir)
	if err != nil {
		return nil, err
	}
	if says {
		c.index, c.holds = was.index, was.boot == boot || was.boot == anyBoot
	}
	if c.holds { // unless an earlier version, which does not write the file, has run since
		without, err := s.lacksSum(c.index + 1)
		if err != nil {
			return nil, fmt.Errorf("look at the raft log: %w", err)
		}
		c.holds = !without
	}
	if c.file, err = os.OpenFile(committedPath(s.dir), os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
		return nil, fmt.Errorf("open the record of what is committed: %w", err)
	}
	return c, nil
}

// Holds reports whether Last can be relied on: if so, no entry after it has ever taken
// effect. If not, any entry in the log may have.
func (c *Committed) Holds() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.holds
}

// Last is the last entry known to be committed, 0 if none is.
func (c *Committed) Last() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.index
}

// Note records that the log is committed up to index. A write can fail only while the node
// stops and its disk refuses writes; nobody reads from the node then.
func (c *Committed) Note(index uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if index <= c.index {
		return
	}
	c.index = index
	if c.holds {
		_ = c.write(c.boot)
	}
}

// MakeReliable makes the record reliable from now on, even after a power failure. The caller
// knows that no entry after index has taken effect.
func (c *Committed) MakeReliable(index uint64) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.index, c.holds = max(c.index, index), true
	return c.sync(c.boot)
}

// Close syncs the record, so that it also holds after the next boot.
func (c *Committed) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var err error
	if c.holds {
		err = c.sync(anyBoot)
	}
	return errors.Join(err, c.file.Close())
}

func (c *Committed) sync(boot bootID) error {
	if err := c.write(boot); err != nil {
		return err
	}
	return c.logs.write(committedWrite, c.file.Sync)
}

func (c *Committed) write(boot bootID) error {
	raw := binary.BigEndian.AppendUint64(boot[:], c.index)
	raw = binary.BigEndian.AppendUint32(raw, crc32.Checksum(raw, castagnoli))
	return c.logs.write(committedWrite, func() error {
		_, err := c.file.WriteAt(raw, 0)
		return err
	})
}

// committedWrite names these writes for people.
const committedWrite = "a write of what is committed"
