package recovery

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
)

// erasuresFile lists a node's erasures in its data directory, where a restore can read them
// even if the state is damaged or in use.
const erasuresFile = "erasures.json"

// copiedReason stands for the reason of an erasure outside its cluster.
const copiedReason = "erased in the cluster that this data comes from"

// Erasures are parts of erasures, in the order in which they were made.
type Erasures []*assertion.Erasure

// ErasuresOf returns the erasures of a state from a log index on.
func ErasuresOf(view *index.View, from uint64) (Erasures, error) {
	recorded, err := view.Erasures()
	return copyErasures(recorded, from), err
}

// copyErasures leaves out the reasons, which a later erasure could not reach in a copy.
func copyErasures(recorded []assertion.Recorded[*assertion.Erasure], from uint64) (all Erasures) {
	for _, r := range recorded {
		if r.Commit.Index >= from {
			e := *r.Entry
			e.Reason = copiedReason
			all = append(all, &e)
		}
	}
	return all
}

func (all Erasures) records() (records [][]byte) {
	for _, e := range all {
		record, _ := e.MarshalBinary() // never fails
		records = append(records, record)
	}
	return records
}

func decodeErasures(records [][]byte) (Erasures, error) {
	all := make(Erasures, len(records))
	for i, record := range records {
		all[i] = new(assertion.Erasure)
		if err := all[i].UnmarshalBinary(record); err != nil {
			return nil, fmt.Errorf("erasure %d: %w", i, err)
		}
	}
	return all, nil
}

// Version is a short text that differs for different lists.
func (all Erasures) Version() string {
	sum := blake3.Sum256(slices.Concat(all.records()...))
	return fmt.Sprintf("%x", sum[:8])
}

// without returns each erasure that is not among the known ones, once.
func (all Erasures) without(known Erasures) (rest Erasures) {
	type part struct {
		id     string
		number uint32
	}
	seen := map[part]bool{}
	for i, e := range slices.Concat(known, all) {
		if i >= len(known) && !seen[part{e.ID, e.Part}] {
			rest = append(rest, e)
		}
		seen[part{e.ID, e.Part}] = true
	}
	return rest
}

// Save writes the list into a data directory, for FindErasures.
func (all Erasures) Save(dir string) error {
	content, err := json.Marshal(all.records())
	if err != nil {
		return err
	}
	return datadir.WriteFile(filepath.Join(dir, erasuresFile), content)
}

// savedErasures returns what Save has written, nothing if it never has.
func savedErasures(dir string) (Erasures, error) {
	path := filepath.Join(dir, erasuresFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var records [][]byte
	if err == nil {
		err = json.Unmarshal(content, &records)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return decodeErasures(records)
}

func erasuresIn(f backup.Found) (Erasures, error) {
	records, err := f.Erasures()
	if err != nil {
		return nil, err
	}
	return decodeErasures(records)
}

func (all Erasures) missingIn(state *fsm.FSM) (Erasures, error) {
	view, err := state.View()
	if err != nil {
		return nil, err
	}
	known, err := ErasuresOf(view, 0)
	return all.without(known), errors.Join(err, view.Close())
}

// applyTo appends the erasures to the history of a state that no log will continue.
func (all Erasures) applyTo(ctx context.Context, state *fsm.FSM) error {
	log, err := newOfflineWriter(state)
	if err != nil || len(all) == 0 {
		return err
	}
	format := uint16(assertion.ErasureFormat)
	if i := slices.IndexFunc(all, describesExpired); i >= 0 { // the restored cluster must go on refusing such claims
		format = assertion.FormatOf(all[i])
	}
	if err := errors.Join(log.raiseFormat(format), log.endStages(ctx)); err != nil {
		return err
	}
	for _, e := range all {
		entry := *e
		entry.KeepTo(state.Format())
		if entry.Erases() != e.Erases() { // it had nothing but blocks
			continue
		}
		if _, err := log.write(&entry); err != nil {
			return fmt.Errorf("apply the erasure %q: %w", e.ID, err)
		}
	}
	return nil
}

// applyByName erases what mentions the erased names. Retired data may have claims that the
// cluster never saw, and so never listed.
func (all Erasures) applyByName(ctx context.Context, state *fsm.FSM) error {
	var names []assertion.NameHash
	var blocks []assertion.Block
	for _, e := range all {
		names, blocks = append(names, e.Names...), append(blocks, e.Blocks...)
	}
	if len(names) == 0 {
		return nil
	}
	log, err := newOfflineWriter(state)
	if err == nil {
		err = log.endStages(ctx)
	}
	if err != nil {
		return err
	}
	view, err := state.View()
	if err != nil {
		return err
	}
	plan, err := erasure.ByNames(ctx, view, names, blocks...)
	err = errors.Join(err, view.Close())
	if err != nil {
		return err
	}
	return Erasures(plan.Parts(rand.Text(), copiedReason, 0)).applyTo(ctx, state)
}
