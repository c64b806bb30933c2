package acts

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
)

const (
	// patience is how long Record waits for the log before it leaves an act in the file.
	patience = 2 * time.Second
	// publishStep is how many waiting acts are written to the log at once.
	publishStep = 256
)

// Log is the replicated log, as one node reaches it.
type Log interface {
	// HasLeader reports whether a write has a chance.
	HasLeader() bool
	// Append writes entries as they are.
	Append(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	// View opens what the node has applied, and Read the state with a consistency.
	View() (*index.View, error)
	Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
}

// Config is what a Recorder is made of. Every field must be set.
type Config struct {
	Log Log
	// Node is the node's name, Dir its data directory.
	Node, Dir string
	// Files tells whether that directory is still the node's own.
	Files  *disk.Files
	Now    func() time.Time
	Logger *slog.Logger
}

// Recorder records the acts of one running node. It is safe for concurrent use.
type Recorder struct {
	config Config
	lost   atomic.Uint64

	saving sync.Mutex // held while waiting changes and the file is written
	mu     sync.Mutex
	// waiting is replaced, never changed. Its oldest act comes first.
	waiting []assertion.AuditEvent
	// erased are the names that were erased up to the log index erasedAt; nil if there are none.
	erased   *assertion.NameMatcher
	erasedAt uint64
}

// Open returns a Recorder with the acts that earlier processes have left for the log.
func Open(config Config) (*Recorder, error) {
	waiting, err := load(config.Dir)
	if errors.Is(err, errDamaged) {
		path := filepath.Join(config.Dir, FileName)
		config.Logger.Error("the disk has damaged the administrative acts that wait for the log", "kept", path+identity.DamagedSuffix, "error", err)
		err = os.Rename(path, path+identity.DamagedSuffix)
	}
	return &Recorder{config: config, waiting: waiting}, err
}

// save makes the file say which acts wait.
func (r *Recorder) save(waiting []assertion.AuditEvent) error {
	if err := r.config.Files.Check(); err != nil {
		return err
	}
	return save(r.config.Dir, waiting)
}

// Write writes entries to the log, the administrative ones together with their acts.
func (r *Recorder) Write(ctx context.Context, caller cluster.Caller, entries []assertion.Entry) (cluster.WriteResult, error) {
	if caller.Routine || caller.Act == nil && !slices.ContainsFunc(entries, func(e assertion.Entry) bool { return Of(e) != nil }) {
		return r.config.Log.Append(ctx, caller, entries...)
	}
	acts, err := r.actsOf(caller, entries)
	if err != nil {
		return cluster.WriteResult{}, err
	}
	return r.config.Log.Append(ctx, caller, joined(entries, acts)...)
}

// actsOf returns the act of each entry, nil for those that have none. The index leaves out the act of
// an entry that turns out to be an ordinary write.
func (r *Recorder) actsOf(caller cluster.Caller, entries []assertion.Entry) (acts []*assertion.AuditEvent, err error) {
	view, err := r.config.Log.View()
	if err != nil {
		return nil, errors.Join(cluster.ErrFailed, err)
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	var whole *assertion.AuditEvent
	if caller.Act != nil {
		whole = new(*caller.Act)
		err = r.complete(whole, caller, view)
	}
	acts = make([]*assertion.AuditEvent, len(entries))
	for i := 0; i < len(entries) && err == nil; i++ {
		act := Of(entries[i])
		switch {
		case act == nil, whole != nil && (act.Topic == assertion.ActSource || act.Topic == assertion.ActOverruling):
			acts[i] = whole
			continue
		case whole != nil:
			addDetail(act, "part of a "+whole.Topic)
			act.ID = "" // the id of an erasure is that of the act in which it was first made
		}
		if err = refine(act, entries[i], view); err == nil {
			acts[i], err = act, r.complete(act, caller, view)
		}
	}
	return acts, err
}

// refine corrects the act of an entry by the state before it.
func refine(act *assertion.AuditEvent, e assertion.Entry, view *index.View) error {
	if admitted, ok := e.(*assertion.Admitted); ok {
		e = admitted.Entry
	}
	switch e := e.(type) {
	case *assertion.APIKey:
		before, err := view.APIKey(e.ID)
		if errors.Is(err, cluster.ErrNotFound) {
			return nil
		}
		if err == nil && before.Secret != e.Secret {
			act.Action = "rotate"
		}
		return err
	case *assertion.Source:
		before, err := view.Source(e.Hash)
		if before.Source != nil {
			act.Action = "replace"
		}
		return err
	}
	return nil
}

func addDetail(act *assertion.AuditEvent, more string) {
	act.Detail = either(act.Detail == "", more, act.Detail+", "+more)
}

// joined puts acts into the admissions of their entries.
func joined(entries []assertion.Entry, acts []*assertion.AuditEvent) []assertion.Entry {
	entries = slices.Clone(entries)
	for i, act := range acts {
		if act == nil {
			continue
		}
		with := assertion.Admitted{Entry: entries[i]}
		if admitted, ok := entries[i].(*assertion.Admitted); ok {
			with = *admitted
		}
		with.Admission.Act, entries[i] = act, &with
	}
	return entries
}

// complete says who does an act, where and when, and takes erased names out of it.
func (r *Recorder) complete(act *assertion.AuditEvent, caller cluster.Caller, view *index.View) error {
	act.ID, act.At = cmp.Or(act.ID, rand.Text()), uint64(max(r.config.Now().Unix(), 0))
	act.By = cmp.Or(caller.By, assertion.Actor{Type: assertion.ActorNode, ID: r.config.Node})
	act.Node, act.RequestID = r.config.Node, caller.RequestID
	act.Fit()
	actor := act.By.ID // whoever acts after their erasure must answer for it
	act.By.ID = ""
	err := r.redact(act, view)
	act.By.ID = actor
	return err
}

func (r *Recorder) redact(act *assertion.AuditEvent, view *index.View) error {
	at, err := view.PurgeIndex()
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if at > r.erasedAt {
		recorded, err := view.Erasures()
		if err != nil {
			return err
		}
		erasures := make([]*assertion.Erasure, len(recorded))
		for i := range recorded {
			erasures[i] = recorded[i].Entry
		}
		r.erased, r.erasedAt = erasedNames(erasures), at
	}
	if r.erased != nil {
		redact(act, r.erased)
	}
	return nil
}

// Complete returns an act as the log is to hold it, for a caller that writes it there.
func (r *Recorder) Complete(caller cluster.Caller, act assertion.AuditEvent) (*assertion.AuditEvent, error) {
	view, err := r.config.Log.View()
	if err != nil {
		return nil, errors.Join(cluster.ErrFailed, err)
	}
	return &act, errors.Join(r.complete(&act, caller, view), view.Close())
}

// Record records an act that is no entry of the log. It waits briefly for the log, and otherwise
// keeps the act until the log can take it. A client that goes away does not stop it.
func (r *Recorder) Record(ctx context.Context, caller cluster.Caller, what assertion.AuditEvent) {
	act, err := r.Complete(caller, what)
	if err != nil {
		r.lose(&what, err)
		return
	}
	if r.config.Log.HasLeader() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
		defer cancel()
		if _, err := r.config.Log.Append(ctx, caller, act); err == nil {
			return
		}
	}
	r.Keep(*act)
}

// Keep lets complete acts wait for the log.
func (r *Recorder) Keep(acts ...assertion.AuditEvent) {
	if len(acts) == 0 {
		return
	}
	r.saving.Lock()
	defer r.saving.Unlock()
	waiting := r.Waiting()
	for i := range acts {
		switch act := &acts[i]; {
		case slices.ContainsFunc(waiting, func(other assertion.AuditEvent) bool { return other.ID == act.ID }):
		case len(waiting) >= maxWaiting:
			r.lose(act, errors.New("too many acts wait for the log: restore the quorum"))
		default:
			waiting = append(waiting, *act)
			r.config.Logger.Info("an administrative act waits on this node until the log can take it", describe(act)...)
		}
	}
	r.setWaiting(waiting)
	if err := r.save(waiting); err != nil {
		r.config.Logger.Error("the acts that wait for the log are lost if this node ends before the log takes them", "error", err)
	}
}

func (r *Recorder) lose(act *assertion.AuditEvent, why error) {
	r.lost.Add(1)
	r.config.Logger.Error("an administrative act was not recorded", append(describe(act), "error", why)...)
}

// describe is an act for the node's log, which no erasure reaches, so without subjects and names.
func describe(act *assertion.AuditEvent) []any {
	return []any{"kind", act.Topic, "action", act.Action, "target", act.Target, "by", act.By.ID}
}

func (r *Recorder) setWaiting(waiting []assertion.AuditEvent) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = waiting
}

// Waiting returns a copy of the acts that wait for the log, oldest first.
func (r *Recorder) Waiting() []assertion.AuditEvent {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.waiting)
}

// Counts returns how many acts wait, and how many this process could keep nowhere.
func (r *Recorder) Counts() (waiting int, lost uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.waiting), r.lost.Load()
}

// Purge removes erased names from the acts that wait.
func (r *Recorder) Purge(erasures []*assertion.Erasure) error {
	r.saving.Lock()
	defer r.saving.Unlock()
	waiting := r.Waiting()
	err := purge(r.config.Dir, waiting, erasedNames(erasures))
	r.setWaiting(waiting)
	return err
}

// Publish writes the waiting acts to the log, if that can take them. One goroutine at a time may call it.
func (r *Recorder) Publish(ctx context.Context) error {
	for r.config.Log.HasLeader() {
		waiting := r.Waiting()
		waiting = waiting[:min(len(waiting), publishStep)]
		if len(waiting) == 0 {
			break
		}
		if err := r.publish(ctx, waiting); err != nil {
			return err
		}
	}
	return nil
}

func (r *Recorder) publish(ctx context.Context, oldest []assertion.AuditEvent) error {
	view, err := r.config.Log.Read(ctx, cluster.Consistency{}) // a node that was away may have missed an erasure
	if err != nil {
		return err
	}
	entries := make([]assertion.Entry, len(oldest))
	for i := range oldest {
		entries[i], err = &oldest[i], errors.Join(err, r.redact(&oldest[i], view))
	}
	err = errors.Join(err, view.Close())
	if err != nil {
		return err
	}
	if _, err := r.config.Log.Append(ctx, cluster.Caller{}, entries...); err != nil {
		return err
	}
	r.saving.Lock()
	defer r.saving.Unlock()
	rest := r.Waiting()[len(oldest):]
	r.setWaiting(rest)
	return r.save(rest)
}
