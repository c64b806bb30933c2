package recovery

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// stoppedNode is the open data directory of a node that does not run.
type stoppedNode struct {
	Config

	lock  io.Closer
	who   *identity.File
	state *fsm.FSM
	logs  *raftlog.Store
}

// open opens the data directory of a node that does not run. A raft log that is
// lost is an empty one, as when the node is started.
//
// Errors: datadir.ErrInUse while a server uses the directory.
func open(cfg Config) (*stoppedNode, error) {
	s, err := openWithoutLog(cfg)
	if err != nil {
		return nil, err
	}
	if s.who.Get().Recovery != (identity.Recovery{}) {
		err = fmt.Errorf("%w: start the node, which finishes it", ErrUnfinished)
	} else if s.logs, err = cfg.openLog(); err == nil {
		return s, nil
	}
	return nil, datadir.ExplainDenied(cfg.DataDir, errors.Join(err, s.Close()))
}

func openWithoutLog(cfg Config) (s *stoppedNode, err error) {
	if _, err := os.Stat(filepath.Join(cfg.DataDir, identity.FileName)); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s holds no node's data: give the data directory of a node", cfg.DataDir)
	}
	s = &stoppedNode{Config: cfg}
	defer func() {
		if err != nil {
			err = datadir.ExplainDenied(cfg.DataDir, errors.Join(err, s.Close()))
		}
	}()
	if s.lock, err = datadir.LockStopped(cfg.DataDir); err != nil {
		return s, err
	}
	if Interrupted(cfg.DataDir) {
		return s, fmt.Errorf("%w: run it again", ErrInterrupted)
	}
	datadir.WarnOfForeign(cfg.DataDir, cfg.Logger)
	if s.who, err = identity.Open(cfg.DataDir, cfg.NodeID, cfg.Logger); err != nil {
		return s, err
	}
	if s.state, err = cfg.openState(); errors.Is(err, index.ErrCorrupt) {
		return s, fmt.Errorf("%w; start the node, which builds it anew", err)
	}
	return s, err
}

// Close closes what was opened and unlocks the directory.
func (s *stoppedNode) Close() error {
	var errs []error
	if s.logs != nil {
		errs = append(errs, s.logs.Close())
	}
	if s.state != nil {
		errs = append(errs, s.state.Close())
	}
	if s.lock != nil {
		errs = append(errs, s.lock.Close())
	}
	return errors.Join(errs...)
}

// stateCopy is a copy of a state to work on. It is removed when it is closed.
type stateCopy struct {
	*fsm.FSM
	dir string
}

// withLog makes a copy of the node's state that has everything in its log.
func (s *stoppedNode) withLog() (*stateCopy, error) {
	full, err := s.state.Copy(0)
	if err != nil {
		return nil, err
	}
	f := &stateCopy{dir: filepath.Join(s.statePath(), forkName)}
	f.FSM, err = full.Fork(f.dir, s.State)
	err = errors.Join(err, full.Close())
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(f.dir))
	}
	r, err := newReplay(f.FSM, backup.Target{})
	if err == nil {
		err = r.addAll(s.logs)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Read hands a view of everything that the data directory of a stopped node has to read:
// its state with the entries in its log, whether they were committed or not. If the log
// has another history than the state, it is the state alone.
//
// Errors: datadir.ErrInUse while a server uses the directory.
func Read(cfg Config, read func(*index.View) error) error { return readAs(cfg, nil, read) }

// Export is Read for an export, which the node records as an act when it runs again.
func Export(cfg Config, write func(*index.View) error) error {
	return readAs(cfg, &assertion.AuditEvent{Topic: assertion.ActExport, Action: "create", Detail: "of the stopped node"}, write)
}

func readAs(cfg Config, act *assertion.AuditEvent, read func(*index.View) error) (err error) {
	data, err := open(cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, data.Close()) }()
	state := data.state
	full, err := data.withLog()
	switch {
	case err == nil:
		defer func() { err = errors.Join(err, full.Close()) }()
		state = full.FSM
	case !errors.Is(err, cluster.ErrLogGap):
		return err
	}
	view, err := state.View()
	if err != nil {
		return err
	}
	if err = errors.Join(read(view), view.Close()); err == nil && act != nil {
		data.leave(*act)
	}
	return err
}

// leave records an act for the node's next start. Data must be rescued even from a full disk, so
// failing to do so is only reported.
func (s *stoppedNode) leave(act assertion.AuditEvent) {
	if err := acts.Leave(s.DataDir, s.who.Get().NodeID, act); err != nil {
		s.Logger.Error("this command was not recorded as an administrative act", "kind", act.Topic, "error", err)
	}
}

// forkName is one that the FSM removes when it opens its folder, should the
// process be killed.
const forkName = "checkpoint-fork"

// Close closes and removes the copy.
func (f *stateCopy) Close() error { return errors.Join(f.FSM.Close(), os.RemoveAll(f.dir)) }
