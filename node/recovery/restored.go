package recovery

import (
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// reachedFormat is the second line of a stored mark: the last index that came from the backups, and its
// commit time. The state has moved on from both.
const reachedFormat = "reached %d at %d"

// mark tells restores from each other: by what they restore, to which point, as which
// node.
func (r *RestoreRequest) mark(cfg *Config, plan []backup.Found) string {
	mark := fmt.Sprintf("node %q at %s %s, log %s, to %d %d, of", cfg.NodeID, cfg.ClusterAddr, cfg.AdvertiseHost, cfg.Log.Kind, r.Target.Index, r.Target.Time)
	for _, f := range plan {
		mark += " " + f.Metadata.Seal.String()
	}
	if len(r.ErasuresFrom)+len(r.AcceptErasures)+len(r.SkipErasures) > 0 {
		mark += fmt.Sprintf(" with erasures from %q of %q but not %q", r.ErasuresFrom, r.AcceptErasures, r.SkipErasures)
	}
	if r.SkipKeyChanges {
		mark += " without later key changes"
	}
	if r.ApplyAPIKeyChanges != nil {
		mark += fmt.Sprintf(" with later changes of API keys: %v", *r.ApplyAPIKeyChanges)
	}
	return mark
}

// madeBy is the mark of the restore that has made the node of a data directory, which
// is locked. It is empty if the node was started since, or is none that was restored;
// so it is where the directory cannot be read.
func madeBy(cfg *Config) string {
	if kind, err := raftlog.KindOf(cfg.DataDir); kind == "" || err != nil || Interrupted(cfg.DataDir) {
		return ""
	}
	logs, err := cfg.openLog()
	if err != nil {
		return ""
	}
	starts, err := logs.GetUint64([]byte(raftlog.KeyStarts))
	mark, err2 := logs.Get([]byte(raftlog.KeyRestoredBy))
	if errors.Join(err, err2, logs.Close()) != nil || starts > 0 {
		return ""
	}
	return string(mark)
}

// read fills in what the restore that has made a data directory, which is locked, has
// told.
func (r *Restored) read(cfg *Config, plan []backup.Found, reached string) (err error) {
	file, err := identity.Open(cfg.DataDir, cfg.NodeID, cfg.Logger)
	if err != nil {
		return err
	}
	who := file.Get()
	r.NodeID, r.ClusterID = who.NodeID, who.ClusterID
	state, err := cfg.openState()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close()) }()
	at, err := headOf(state)
	if err != nil {
		return err
	}

	point := at
	if reached != "" { // version 0.6 stored none
		if _, err := fmt.Sscanf(reached, reachedFormat, &point.Index, &point.CommittedAt); err != nil {
			return fmt.Errorf("read the point that the restore reached: %w", err)
		}
	}
	r.describe(at, point, plan)
	if r.ExpiryPaused, err = hasPausedExpiry(state); err != nil {
		return err
	}
	r.Keys, err = validAPIKeys(state)
	return err
}

// describe fills in what a state is, the point that it was restored to, and the cluster that the backups are of.
func (r *Restored) describe(at, point backup.Metadata, plan []backup.Found) {
	r.From, r.Continues, r.Assertions, r.Digest = plan[0].Metadata.ClusterID, at.Index, at.AssertionCount, at.Digest
	r.Point, r.CommittedAt = point.Index, point.CommittedAt
}
