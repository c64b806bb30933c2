package recovery

import (
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// mark tells restores from each other: by what they restore, to which point, as which
// node.
func (r *RestoreRequest) mark(cfg *Config, plan []backup.Found) string {
	mark := fmt.Sprintf("node %q at %s %s, log %s, to %d %d, of", cfg.NodeID, cfg.ClusterAddr, cfg.AdvertiseHost, cfg.Log.Kind, r.Target.Index, r.Target.Time)
	for _, f := range plan {
		mark += " " + f.Metadata.Seal.String()
	}
	if len(r.Erasures) > 0 {
		mark += " without " + r.Erasures.Version()
	}
	if r.SkipKeyChanges {
		mark += " without later key changes"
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
func (r *Restored) read(cfg *Config, plan []backup.Found) (err error) {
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
	r.describe(at, plan)
	r.Keys, err = validAPIKeys(state)
	return err
}

// describe fills in what a state is, and the cluster that the backups are of.
func (r *Restored) describe(at backup.Metadata, plan []backup.Found) {
	r.From, r.Index, r.CommittedAt, r.Assertions, r.Digest = plan[0].Metadata.ClusterID, at.Index, at.CommittedAt, at.AssertionCount, at.Digest
}
