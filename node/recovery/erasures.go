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

// storedErasures returns the erasures that the backups in a store list, of one cluster
// or, for "", of all. With an error it still returns those that could be read.
func storedErasures(ctx context.Context, store backup.Store, clusterID string) (all Erasures, err error) {
	found, err := backup.List(ctx, store)
	for _, f := range found {
		f = f.ForErasures()
		if f.Err == nil && (clusterID == "" || f.Metadata.ClusterID == clusterID) {
			var listed Erasures
			listed, f.Err = erasuresIn(f)
			all = append(all, listed.without(all)...)
		}
		if f.Err != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", f.Path, f.Err))
		}
	}
	return all, err
}

func erasuresIn(f backup.Found) (Erasures, error) {
	records, err := f.Erasures()
	if err != nil {
		return nil, err
	}
	return decodeErasures(records)
}

// FindErasures reads the erasures in data directories and stores of backups. A location
// without any is an error.
func FindErasures(ctx context.Context, locations []string) (all Erasures, err error) {
	for _, location := range locations {
		store, err := backup.OpenStore(location, backup.Keys{})
		if err != nil {
			return nil, err
		}
		saved, savedErr := savedErasures(location)
		stored, storedErr := storedErasures(ctx, store, "")
		if err := errors.Join(savedErr, storedErr); err != nil {
			return nil, err
		}
		if len(saved)+len(stored) == 0 {
			return nil, fmt.Errorf("%s lists no erasure: name a node's data directory, or a folder or bucket with a backup from after the erasure", location)
		}
		all = slices.Concat(all, saved, stored)
	}
	return all, nil
}

// applyErasures erases from a restored state what the request, the backups beside the
// restored one and the given data directories know to be erased. It returns the number of erasures that were
// new, and of the claims that they had not listed. Damage in those places must not prevent a restore.
func (r *RestoreRequest) applyErasures(ctx context.Context, state *fsm.FSM, clusterID string, dataDirs []string) (erasures, expired int, _ error) {
	store, _, err := backup.Locate(r.Path, r.Keys)
	if err != nil {
		return 0, 0, err
	}
	all, err := storedErasures(ctx, store, clusterID)
	for _, dataDir := range dataDirs {
		saved, savedErr := savedErasures(dataDir)
		all, err = append(all, saved...), errors.Join(err, savedErr)
	}
	if err != nil {
		r.Progress(fmt.Sprintf("warning: later erasures may be missing, so check them afterwards: %v", err))
	}
	related, unrelated, err := all.byHistory(state)
	if err != nil {
		return 0, 0, err
	}
	missing, err := append(related, r.Erasures...).missingIn(state)
	if err != nil {
		return 0, 0, err
	}
	ids := map[string]bool{}
	for _, e := range missing {
		ids[e.ID] = true
	}

	expired, err = missing.applyWithExpired(ctx, state)
	if err != nil {
		return 0, 0, err
	}
	return len(ids), expired, errors.Join(r.warnOfUnrelated(ctx, state, unrelated), ctx.Err())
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
