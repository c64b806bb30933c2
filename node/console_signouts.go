package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
)

// A sign-out reaches the other nodes through the log, which takes a leader.
// Until there is one, the node that took it keeps it in a file, and honours it by itself.

const (
	signOutsFile = "sign-outs.json"
	// signOutPatience is how long a person who signs out waits for the log.
	signOutPatience = 2 * time.Second
)

// signOuts ends console sessions, and remembers those that have ended here until the log has them.
type signOuts struct {
	*nodeInfo
	fsm *fsm.FSM

	consensus *consensusState
	reader    interface {
		WaitApplied(ctx context.Context, index uint64) error
	}
	writer interface {
		Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	}

	// Its own state.
	path       string
	files      *disk.Files
	saving     sync.Mutex    // held while the file is written
	publishing chan struct{} // holds one while they are written to the log

	mu      sync.Mutex
	pending map[string]*assertion.SignOut // by identity; a value is replaced, never changed
}

// loadSignOuts reads what earlier processes could not write to the log.
func (s *signOuts) loadSignOuts() error {
	s.path = filepath.Join(s.cfg.DataDir, signOutsFile)
	s.publishing = make(chan struct{}, 1)
	s.pending = map[string]*assertion.SignOut{}
	raw, err := os.ReadFile(s.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the sign-outs that wait for the log: %w", err)
	}
	var stored []assertion.SignOut
	if err := json.Unmarshal(raw, &stored); err != nil {
		s.log.Error("the disk has damaged the sign-outs that wait for the log: copies of their cookies are valid until they expire, unless you rotate the API keys",
			"kept", s.path+identity.DamagedSuffix, "error", err)
		return os.Rename(s.path, s.path+identity.DamagedSuffix)
	}
	for i := range stored {
		s.add(&stored[i], s.cfg.Now())
	}
	return nil
}

func (s *signOuts) add(e *assertion.SignOut, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.pending[e.Identity]
	if held == nil {
		held = new(assertion.SignOut)
	}
	s.pending[e.Identity] = held.Merge(e, uint64(max(now.Unix(), 0)))
}

func (s *signOuts) ends(who string, session assertion.SessionRef) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.pending[who]
	return held != nil && held.Ends(session)
}

func (s *signOuts) all() []*assertion.SignOut {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.pending))
}

// forget drops sign-outs that the state holds now, unless more were merged into them meanwhile.
func (s *signOuts) forget(published []*assertion.SignOut) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range published {
		if s.pending[e.Identity] == e {
			delete(s.pending, e.Identity)
		}
	}
}

// save makes the file say what is pending.
func (s *signOuts) save() error {
	s.saving.Lock()
	defer s.saving.Unlock()
	if err := s.files.Check(); err != nil {
		return err
	}
	raw, err := json.Marshal(s.all())
	if err != nil {
		return fmt.Errorf("encode the sign-outs: %w", err)
	}
	return datadir.WriteFile(s.path, append(raw, '\n'))
}

// SignOut ends a console session: on this node at once and durably, and on the others as soon
// as the log can take it, which is normally before SignOut returns. After an error the
// session has ended only until this node restarts.
func (s *signOuts) SignOut(ctx context.Context, who string, session assertion.SessionRef) error {
	if replicated, err := s.signedOutInLog(who, session); err == nil && replicated {
		return nil
	}
	s.add(&assertion.SignOut{Identity: who, Sessions: []assertion.SessionRef{session}}, s.cfg.Now())
	unsaved := s.save()
	ctx, cancel := context.WithTimeout(ctx, signOutPatience)
	defer cancel()
	if err := s.publishSignOuts(ctx); err != nil {
		s.log.InfoContext(ctx, "a sign-out holds on this node only, until the log can take it", "identity", who, "reason", err)
		return unsaved
	}
	return nil
}

// SignedOut reports whether a console session has ended, as far as this node knows.
// Errors: ErrFailed if the state is damaged.
func (s *signOuts) SignedOut(who string, session assertion.SessionRef) (bool, error) {
	if s.ends(who, session) { // first, because a sign-out moves from here to the state
		return true, nil
	}
	return s.signedOutInLog(who, session)
}

func (s *signOuts) signedOutInLog(who string, session assertion.SessionRef) (bool, error) {
	view, err := s.fsm.View()
	if err != nil {
		return false, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	ended, err := view.SignedOut(who, session)
	return ended, errors.Join(err, view.Close())
}

// publishSignOuts writes the pending sign-outs to the log. Those who sign out while it does
// so share the next write.
func (s *signOuts) publishSignOuts(ctx context.Context) error {
	select {
	case s.publishing <- struct{}{}:
		defer func() { <-s.publishing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	pending := s.all()
	if len(pending) == 0 {
		return nil
	}
	if s.consensus.knownLeader() == "" {
		return cluster.ErrNoLeader
	}
	entries := make([]assertion.Entry, len(pending))
	for i, e := range pending {
		entries[i] = e
	}
	result, err := s.writer.Write(ctx, cluster.Caller{}, entries...)
	if err == nil {
		err = s.reader.WaitApplied(ctx, result.Index)
	}
	if err != nil {
		return err
	}
	s.forget(pending)
	if err := s.save(); err != nil {
		s.log.Warn("sign-outs that are in the log stay in their file too; the next start writes them again", "error", err)
	}
	return nil
}

// keepPublishingSignOuts tries again what SignOut could not write to the log.
func (s *signOuts) keepPublishingSignOuts() {
	for range timing.Ticks(s.ctx, s.cfg.SyncInterval) {
		if err := s.publishSignOuts(s.ctx); err != nil && s.ctx.Err() == nil {
			s.log.Debug("sign-outs still wait for the log", "reason", err)
		}
		s.idle.wait(s.ctx)
	}
}
