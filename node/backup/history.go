package backup

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// After its disks were rolled back, a cluster writes new entries with the indexes and terms of those that
// it has lost. A store can then hold backups of both histories, which differ in their commit times.

// previousName is the file that holds a log backup's Previous.
const previousName = ".previous.json"

const maxPreviousBytes = 1 << 10

// Previous describes the entry before the first one of a log backup.
type Previous struct {
	CommittedAt uint64 `json:"committed_at"`
	// Digest is that of the state after it, or zero. It tells apart two entries of the same second.
	Digest assertion.Hash `json:"digest"`
}

// encode returns the content of previousName, with a checksum that ties it to a manifest.
func (p *Previous) encode(m *Metadata) []byte {
	seal := blake3.Sum256(fmt.Appendf(nil, "%x\n%d\n%x\n", m.Seal[:], p.CommittedAt, p.Digest[:]))
	return fmt.Appendf(nil, `{"committed_at": %d, "digest": "%x", "blake3": "%x"}`+"\n", p.CommittedAt, p.Digest[:], seal[:])
}

func decodePrevious(raw []byte, m *Metadata) (*Previous, error) {
	p := new(Previous)
	if json.Unmarshal(raw, p) != nil || !bytes.Equal(raw, p.encode(m)) {
		return nil, fmt.Errorf("%w: %s does not match its own checksum: delete that file, since a restore can do without it", ErrDamaged, previousName)
	}
	return p, nil
}

// readPrevious returns nil for a backup that does not say what it continues.
func readPrevious(backup fs.FS, m *Metadata) (*Previous, error) {
	if m.Kind != Log {
		return nil, nil
	}

	raw, err := readFile(backup, previousName, maxPreviousBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return decodePrevious(raw, m)
}

// Compare orders backups by their ends. Within one history that is the order of the log. An abandoned
// history comes before the one that replaced it, even if it reached a higher index.
func (m *Metadata) Compare(other *Metadata) int {
	return cmp.Or(cmp.Compare(m.CommittedAt, other.CommittedAt), cmp.Compare(m.Index, other.Index))
}

// knownEntry is what a backup says about one log entry. A field that it does not know is zero.
type knownEntry struct {
	index, term, committedAt uint64
	digest                   assertion.Hash
}

// knownEntries returns the last entry of a backup, and for a log backup the one before its first.
func (m *Metadata) knownEntries() (entries [2]knownEntry) {
	entries[0] = knownEntry{m.Index, m.Term, m.CommittedAt, m.Digest}
	if m.Kind == Log {
		entries[1] = knownEntry{index: m.FirstIndex - 1, term: m.PreviousTerm}
	}
	if m.Previous != nil {
		entries[1].committedAt = m.Previous.CommittedAt
		entries[1].digest = m.Previous.Digest
	}
	return entries
}

// contradicts reports whether two entries cannot be in the same log, in which commit times never fall.
func (e knownEntry) contradicts(other knownEntry) bool {
	if e.index == other.index {
		return differ(e.term, other.term) || differ(e.committedAt, other.committedAt) || differ(e.digest, other.digest)
	}
	return differ(e.committedAt, other.committedAt) && (e.index < other.index) != (e.committedAt < other.committedAt)
}

// differ reports whether two values are both known, and are not the same.
func differ[T comparable](a, b T) bool {
	var unknown T
	return a != unknown && b != unknown && a != b
}

// Contradicts reports whether two backups of one cluster are known to be of different histories.
func (m *Metadata) Contradicts(other *Metadata) bool {
	for _, own := range m.knownEntries() {
		for _, others := range other.knownEntries() {
			if own.contradicts(others) {
				return true
			}
		}
	}
	return false
}

// adjoins reports whether a log backup holds the index that comes after the end of another backup.
func (m *Metadata) adjoins(before *Metadata) bool {
	return m.Kind == Log && m.FirstIndex <= before.Index+1 && m.Index > before.Index && m.ClusterID == before.ClusterID
}

// follows reports whether a log backup continues the history of another backup without a gap.
func (m *Metadata) follows(before *Metadata) bool {
	return m.adjoins(before) && !m.Contradicts(before)
}

// CheckHistory returns ErrGap if a log backup seems to continue some of the backups in its store,
// but all of those are of another history.
func CheckHistory(m *Metadata, all []Found) (err error) {
	if m.FirstIndex <= 1 {
		return nil
	}

	for _, before := range all {
		if before.Metadata == nil || !m.adjoins(before.Metadata) {
			continue
		}
		if m.follows(before.Metadata) {
			return nil
		}
		err = fmt.Errorf("%w: it does not continue %s, which is of another history, as after a disk was rolled back: take a full backup", ErrGap, before.Name)
	}
	return err
}
