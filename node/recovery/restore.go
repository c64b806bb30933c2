package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

var (
	// ErrNotEmpty means that a restore would have to replace data.
	ErrNotEmpty = errors.New("the data directory is not empty")
	// ErrInterrupted means that Restore or SetAside did not
	// come to its end, so that what is there must not be served.
	ErrInterrupted = errors.New("a restore or set-aside in this data directory was interrupted")
)

// RestoreRequest says what to restore.
type RestoreRequest struct {
	// Path is the folder of a backup, or s3://BUCKET/PREFIX/NAME, or a store with only one; see backup.Choose.
	Path string
	// Keys open an encrypted backup.
	Keys backup.Keys
	// Target is the point of the log to restore to; see backup.Plan.
	Target backup.Target
	// Replace sets aside what the data directory holds, instead of refusing it.
	Replace bool
	// ErasuresFrom are data directories and stores of backups in which to look for later erasures too.
	ErasuresFrom []string
	// AcceptErasures are other clusters whose erasures apply. SkipErasures are other clusters and unreadable lists
	// to do without, by the names that ErrDoubtfulErasures gives, or stagingChoice.
	AcceptErasures, SkipErasures []string
	// SkipKeyChanges leaves out the later revocations and successions of signing keys that the
	// cluster's other backups know.
	SkipKeyChanges bool
	// ApplyAPIKeyChanges says whether the later changes of API keys apply. If it is nil, those that take access away
	// do, and the restore stops where CheckAPIKeyChanges does.
	ApplyAPIKeyChanges *bool
	// Progress, if not nil, is told what is being done.
	Progress func(what string)
}

// Restored is what a restore has made.
type Restored struct {
	NodeID, Address, ClusterID string
	// Backups are the folders that were applied, in order.
	Backups []string
	// From is the cluster that the backup is of, and CommittedAt the time of the commit at Later.Point, in
	// unix seconds. The new cluster's writes follow Continues.
	From        string
	Continues   uint64
	CommittedAt uint64
	Assertions  uint64
	Digest      assertion.Hash
	// Keys are the API keys that are valid in the restored cluster.
	Keys []*assertion.APIKey
	// Replaced is where the data is that was there before, "" if there was none.
	Replaced string
	// Erasures counts the later erasures that were applied; Assertions and Digest
	// include their effect.
	Erasures int
	// Expired counts the claims that those erasures cover without listing them, because they had expired before.
	Expired int
	// ExpiryPaused says that the backup has a setting of expiry, which does not run in the new cluster.
	ExpiryPaused bool
	// Digest also includes the effect of the later changes of keys that were applied.
	Later

	formerAPIKeys []*assertion.APIKey // before those changes
}

// Restore makes the data directory of one node of a backup: a new cluster of
// that node alone, with a new name, that others join. The node must not run. A
// data directory that may not be replaced is refused first. Then all backups are
// read and checked, before anything is written, and the data directory holds either
// what it held before or the whole restored node: a restore that was interrupted is
// recognised, never served, and can be repeated. One that has come to its end and is
// repeated before the node was started changes nothing.
//
// Errors: datadir.ErrInUse, ErrNotEmpty, ErrDoubtfulErasures, ErrDoubtfulAPIKeys, ErrDoubtfulTime, and those of backup.Plan and
// backup.Verify.
func Restore(ctx context.Context, cfg Config, r RestoreRequest) (out Restored, err error) {
	if out.Address, err = cfg.soleAddress("restore"); err != nil {
		return out, err
	}
	defer func() { err = datadir.ExplainDenied(cfg.DataDir, err) }()
	if r.Progress == nil {
		r.Progress = func(string) {}
	}
	lock, err := lockOccupied(cfg.DataDir)
	defer func() {
		if lock != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	if err != nil {
		return out, err
	}
	var made, reached string
	if lock != nil {
		made, reached, _ = strings.Cut(madeBy(&cfg), "\n")
		if made == "" {
			if _, err := replaces(cfg.DataDir, r.Replace); err != nil {
				return out, err
			}
		}
	}
	b, err := r.findBackups(ctx)
	if err != nil {
		return out, err
	}
	plan := b.plan
	for _, f := range plan {
		out.Backups = append(out.Backups, f.Path)
	}
	if made != "" && made == r.mark(&cfg, plan) {
		r.Progress("this restore is done already, and the node was not started since")
		return out, out.read(&cfg, plan, reached)
	}
	if lock == nil {
		if lock, err = datadir.LockStopped(cfg.DataDir); err != nil {
			return out, err
		}
	}
	target, err := chooseTarget(cfg.DataDir, r.Replace)
	if err != nil {
		return out, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, discardUnfinished(cfg.DataDir))
		}
	}()
	if err := target.build(ctx, &cfg, b, r, &out); err != nil {
		return out, err
	}
	out.Replaced, err = target.commit()
	return out, err
}

// lockOccupied locks a data directory that holds something. One that is empty, or not
// there, is in nobody's use: it is left as it is, and the lock is nil.
//
// Errors: datadir.ErrInUse.
func lockOccupied(dir string) (io.Closer, error) {
	there, err := os.ReadDir(dir)
	if len(there) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look at the data directory: %w", err)
	}
	return datadir.LockStopped(dir)
}

// build makes the node in the staging folder.
func (p *restoreTarget) build(ctx context.Context, cfg *Config, b *backups, r RestoreRequest, out *Restored) (err error) {
	staged := *cfg
	staged.DataDir = p.staging
	former, err := p.formerNodes()
	if err != nil {
		return err
	}
	if err := r.checkIsCopy(b.clusterID(), former); err != nil {
		return err
	}

	for _, n := range former {
		_, kind := n.log()
		staged.Log.Kind = cmp.Or(staged.Log.Kind, kind) // the service's settings may name it
	}
	staged.Log.Kind = cmp.Or(staged.Log.Kind, raftlog.NewKind(p.dataDir))

	state, point, err := r.restoreWithLater(ctx, &staged, b, former, out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close()) }()

	if r.ApplyAPIKeyChanges == nil {
		after, err := apiKeysOf(state)
		if err != nil {
			return err
		}
		if err := CheckAPIKeyChanges(out.formerAPIKeys, after, out.APIKeys); err != nil {
			return err
		}
	}

	if err := state.Rewrite(ctx); err != nil {
		return fmt.Errorf("purge erased content: %w", err)
	}
	at, err := headOf(state)
	if err != nil {
		return err
	}
	if out.Keys, err = validAPIKeys(state); err != nil {
		return err
	}
	out.describe(at, point, b.plan)
	who := identity.Identity{ClusterID: r.newClusterID()}
	if who.NodeID, err = restoredName(cfg, former); err != nil {
		return err
	}
	out.NodeID, out.ClusterID = who.NodeID, who.ClusterID
	r.Progress("making cluster " + who.ClusterID)
	// A new cluster begins with the newest cluster version.
	member := identity.NewMember(who.NodeID)
	if err := state.RenameCluster(who.ClusterID, fsm.FormatVersion, sole(member, out.Address)); err != nil {
		return fmt.Errorf("rename the cluster: %w", err)
	}
	if out.ExpiryPaused, err = hasPausedExpiry(state); err != nil {
		return err
	}
	mark := r.mark(cfg, b.plan) + "\n" + fmt.Sprintf(reachedFormat, point.Index, point.CommittedAt)
	if err := found(&staged, state, at.Term, member, mark); err != nil {
		return err
	}
	act := assertion.AuditEvent{Topic: assertion.ActRestore, Action: "new_cluster", Target: who.ClusterID, Detail: fmt.Sprintf("from a backup of cluster %s at log index %d", out.From, point.Index)}
	if out.Erasures > 0 {
		act.Detail += fmt.Sprintf("; later erasures applied: %d", out.Erasures)
	}
	if len(out.KeyChanges) > 0 {
		act.Detail += fmt.Sprintf("; later changes of signing keys applied: %d", len(out.KeyChanges))
	}
	if out.ExpiryPaused {
		act.Detail += "; expiry paused"
	}
	if r.SkipKeyChanges {
		act.Detail += "; later changes of signing keys skipped"
	}
	if len(r.AcceptErasures) > 0 {
		act.Detail += "; erasures of other clusters accepted"
	}
	if len(r.SkipErasures) > 0 {
		act.Detail += "; some later erasures skipped"
	}
	if slices.ContainsFunc(out.APIKeys, func(c APIKeyChange) bool { return c.Applied }) {
		act.Detail += "; later changes of API keys applied"
	}
	if err := acts.Leave(staged.DataDir, who.NodeID, act); err != nil {
		return err
	}
	_, err = identity.Create(staged.DataDir, who)
	return err
}

// restoreWithLater builds the state of the backups, and returns it with the point that they have reached. After a gap,
// it adds the later erasures and changes of keys, and tells of them in out.
func (r *RestoreRequest) restoreWithLater(ctx context.Context, cfg *Config, b *backups, former []formerNode, out *Restored) (_ *fsm.FSM, point backup.Metadata, err error) {
	keys, err := r.laterKeys(ctx, cfg, b, former)
	if err != nil {
		return nil, point, err
	}
	state, err := restoreState(ctx, cfg, b.plan, *r)
	if err != nil {
		return nil, point, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, state.Close())
		}
	}()

	point, err = headOf(state)
	if err != nil {
		return nil, point, err
	}
	if err := skipIndexes(state, point.ClusterID, usedIndexes(b, former)...); err != nil {
		return nil, point, err
	}

	out.Point = point.Index
	out.KeyChanges, err = r.applyKeyChanges(ctx, state, point.Index, keys.signing)
	if err != nil {
		return nil, point, err
	}
	out.Erasures, out.Expired, err = r.applyErasures(ctx, state, b, former)
	if err != nil {
		return nil, point, err
	}
	out.formerAPIKeys, err = apiKeysOf(state)
	if err != nil {
		return nil, point, err
	}
	if keys.lacking && r.ApplyAPIKeyChanges == nil && len(out.formerAPIKeys) > 0 {
		return nil, point, fmt.Errorf("%w, because later backups are missing or cannot be read, as the warnings say, so nothing was restored: "+
			"correct that, or give --apply-api-key-changes to apply the changes that are known, and check the keys afterwards", ErrDoubtfulAPIKeys)
	}

	out.APIKeys, err = r.applyAPIKeyChanges(state, keys.api, out.Erasures > 0)
	return state, point, err
}

// usedIndexes are the log indexes that the backups and the former data have reached, in whatever cluster.
func usedIndexes(b *backups, former []formerNode) (indexes []uint64) {
	for _, f := range b.beside {
		if f.Metadata != nil {
			indexes = append(indexes, f.Metadata.Index)
		}
	}
	for _, n := range former {
		indexes = append(indexes, n.lastCommitted())
	}
	return indexes
}

// matches compares a state that a whole backup has led to with its manifest.
func matches(state *fsm.FSM, m *backup.Metadata) error {
	got, err := headOf(state)
	if err != nil {
		return err
	}
	if got.ClusterID != m.ClusterID {
		return fmt.Errorf("%w: the state is of cluster %s, the manifest says %s", backup.ErrDamaged, got.ClusterID, m.ClusterID)
	}
	if got.Digest != m.Digest || got.AssertionCount != m.AssertionCount || got.Index != m.Index {
		return fmt.Errorf("%w: the state at log index %d holds %d assertions with digest %s, the manifest says %d assertions with digest %s at index %d", backup.ErrDamaged,
			got.Index, got.AssertionCount, got.Digest, m.AssertionCount, m.Digest, m.Index)
	}
	return nil
}

// restoreState builds the state of the backups of a plan.
func restoreState(ctx context.Context, staged *Config, plan []backup.Found, r RestoreRequest) (*fsm.FSM, error) {
	if err := checkLastLink(ctx, staged, plan, r); err != nil {
		return nil, err
	}
	return applyPlan(ctx, staged, plan, r)
}

// checkLastLink is for a restore that stops within a log backup which does not say what it continues,
// as none of version 0.6 does. Only the digest at its end shows whether it is of the same history.
func checkLastLink(ctx context.Context, staged *Config, plan []backup.Found, r RestoreRequest) error {
	last := plan[len(plan)-1]
	if len(plan) == 1 || last.Metadata.Previous != nil || r.Target == (backup.Target{}) {
		return nil
	}

	r.Progress("checking that " + last.Path + " continues the backups before it")
	state, err := applyPlan(ctx, staged, plan, RestoreRequest{Progress: func(string) {}})
	if errors.Is(err, backup.ErrDamaged) {
		return fmt.Errorf("%w; the backups may be of two histories, as after a disk was rolled back", err)
	}
	if err != nil { // the cause may lie after the target, and be the very reason for the restore
		r.Progress(fmt.Sprintf("warning: that could not be checked: %v", err))
		return os.RemoveAll(staged.statePath())
	}
	return errors.Join(state.Close(), os.RemoveAll(staged.statePath()))
}

// applyPlan applies the backups of a plan up to the target. After each that was
// applied to its end, the state must be the one that its manifest describes.
func applyPlan(ctx context.Context, staged *Config, plan []backup.Found, r RestoreRequest) (state *fsm.FSM, err error) {
	defer func() {
		if err != nil && state != nil {
			err = errors.Join(err, state.Close())
			state = nil
		}
	}()
	if base := plan[0]; base.Metadata.Kind == backup.Full {
		r.Progress("restoring " + base.Path)
		state, err = fsm.Import(staged.statePath(), staged.State, &contextReader{ctx, backup.NewReader(base.FS(), base.Metadata)})
		if err == nil {
			err = matches(state, base.Metadata)
		}
		plan = plan[1:]
	} else {
		state, err = fsm.Open(staged.statePath(), staged.State)
	}
	if err != nil {
		return state, fmt.Errorf("restore the state: %w", err)
	}
	log, err := newReplay(state, r.Target)
	if err != nil {
		return state, err
	}
	for _, f := range plan {
		r.Progress("replaying " + f.Path)
		err := backup.Entries(f.FS(), f.Metadata, func(e backup.Entry) error {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return log.add(&raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogType(e.Type), Data: e.Data})
		})
		if err == nil {
			err = log.flush()
		}
		if err == nil && !log.ended {
			err = matches(state, f.Metadata)
		}
		if err != nil {
			return state, fmt.Errorf("%s: %w", f.Path, err)
		}
	}
	at, err := headOf(state)
	if err == nil && at.ClusterID == "" {
		err = fmt.Errorf("at log index %d the cluster had no name yet: restore to a later point", at.Index)
	}
	return state, err
}

// BackupState builds the state of a backup, up to a point, in a folder that does
// not exist yet, to be read; the caller closes it and removes the folder. It has the
// later erasures, and the later changes of keys, which it returns. It tells those of signing keys to r.Progress.
func BackupState(ctx context.Context, dir string, r RestoreRequest) (_ *fsm.FSM, none Later, _ error) {
	if r.Progress == nil {
		r.Progress = func(string) {}
	}
	b, err := r.findBackups(ctx)
	if err != nil {
		return nil, none, err
	}

	// Other clusters are none of its business: what it has may go on into a running cluster, which has its own erasures.
	b.beside = slices.DeleteFunc(b.beside, func(f backup.Found) bool { return f.Metadata != nil && f.Metadata.ClusterID != b.clusterID() })

	var out Restored
	cfg := &Config{DataDir: dir, State: fsm.Options{Logger: slog.New(slog.DiscardHandler)}}
	state, _, err := r.restoreWithLater(ctx, cfg, b, nil, &out)
	if err != nil {
		return nil, none, err
	}

	for _, change := range out.KeyChanges {
		r.Progress("a later backup adds that the signing key " + change.String())
	}
	return state, out.Later, nil
}

// contextReader is a reader that ends with its context.
type contextReader struct {
	ctx context.Context
	io.Reader
}

// Read implements io.Reader.
func (r *contextReader) Read(p []byte) (int, error) {
	if r.ctx.Err() != nil {
		return 0, context.Cause(r.ctx)
	}
	return r.Reader.Read(p)
}

// restoredName is that of the node: the one that the setting gives, or the one in its former data, or a new one.
func restoredName(cfg *Config, former []formerNode) (string, error) {
	newest := slices.IndexFunc(former, func(n formerNode) bool { return n.folderWith(identity.FileName) != "" })
	if cfg.NodeID != "" || newest < 0 {
		return cmp.Or(cfg.NodeID, identity.NewNode()), nil
	}
	who, err := identity.Open(former[newest].folderWith(identity.FileName), "", cfg.Logger)
	if err != nil {
		return "", err
	}
	return who.Get().NodeID, nil
}

// found makes a state the snapshot of a new raft cluster, and of its only member's log the
// empty one that follows. mark is that of the restore.
func found(staged *Config, state *fsm.FSM, term uint64, member, mark string) error {
	if err := state.StoreSnapshot(); err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	logs, err := staged.openLog()
	if err != nil {
		return err
	}
	// Terms go on from that of the state: a log must not go back in them.
	return errors.Join(logs.SetUint64([]byte(raftlog.KeyTerm), term), logs.Set([]byte(raftlog.KeyMember), []byte(member)), logs.Set([]byte(raftlog.KeyRestoredBy), []byte(mark)), logs.Close())
}
