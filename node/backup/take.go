package backup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// ErrCutOff is for a Source whose backup began and then broke off, as a log backup does when the
// log is truncated while it is read.
var ErrCutOff = errors.New("the backup was cut off")

// errNoBase refuses a log backup that no restore could use.
var errNoBase = errors.New("there is no full backup of this cluster to continue, and the log no longer begins with entry 1")

// Request says which backup a Source is to write.
type Request struct {
	Kind Kind
	// After and AfterTerm are the entry that a log backup follows. 0 asks for all that the log holds.
	After, AfterTerm uint64
	// AfterCommittedAt and AfterDigest are that entry's commit time, and the digest after it. Zero is not compared.
	AfterCommittedAt uint64
	AfterDigest      assertion.Hash
	// Until, if set, is a full backup with whose last entry the log backup ends. Only ExtendChain asks for that.
	Until *Metadata
}

// Continuation returns the request for the log after a backup.
func (m *Metadata) Continuation() Request {
	return Request{Kind: Log, After: m.Index, AfterTerm: m.Term, AfterCommittedAt: m.CommittedAt, AfterDigest: m.Digest}
}

// Source writes one backup of a node into a sink.
//
// Errors: for a log backup, cluster.ErrLogGap, cluster.ErrLogUnchanged and ErrCutOff.
type Source func(Request, Sink) (*Metadata, error)

// Taken is a new backup.
type Taken struct {
	Path string `json:"path"`
	*Metadata
	// Fallback says why this is a full backup although a log backup was asked for.
	Fallback string `json:"fallback,omitempty"`
}

// TakeFull adds a full backup to a store.
func TakeFull(store Store, source Source) (Taken, error) {
	return add(store, source, Request{Kind: Full})
}

// TakeLog adds the log since a cluster's last backup to a store. If the log cannot continue the
// backups there, so that a restore could not use it, it adds a full backup instead. say is told
// which it is, and why.
//
// Errors: cluster.ErrLogUnchanged if there is nothing to add.
func TakeLog(ctx context.Context, store Store, clusterID string, source Source, say func(string)) (Taken, error) {
	all, err := List(ctx, store)
	if err != nil {
		return Taken{}, err
	}
	taken, err := continueChain(ctx, store, chain(all, clusterID), source, say)
	if ctx.Err() != nil || !NeedsFull(err) {
		return taken, err
	}
	reason := err.Error()
	if errors.Is(err, errNoBase) { // without the name of the file that was refused
		reason = errNoBase.Error()
	}
	say("taking a full backup instead of a log backup: " + reason)
	taken, err = TakeFull(store, source)
	taken.Fallback = reason
	return taken, err
}

// NeedsFull reports whether a log backup has failed because the log cannot continue the backups in the store.
func NeedsFull(err error) bool {
	return errors.Is(err, cluster.ErrLogGap) || errors.Is(err, ErrCutOff) || errors.Is(err, ErrGap) || errors.Is(err, errNoBase)
}

// continueChain adds a log backup to the backups that a restore would apply before it.
func continueChain(ctx context.Context, store Store, before []Found, source Source, say func(string)) (Taken, error) {
	request := Request{Kind: Log}
	for _, f := range before {
		// The sizes of encrypted files cannot be judged without recipients.
		if err := f.Complete(); errors.Is(err, ErrDamaged) {
			return Taken{}, fmt.Errorf("%w: %s cannot be continued: %w", ErrGap, f.Name, err)
		} else if err != nil && !errors.Is(err, ErrEncrypted) {
			return Taken{}, fmt.Errorf("%s: %w", f.Path, err)
		}
		request = f.Metadata.Continuation()
	}
	if len(before) == 0 {
		say("no full backup of this cluster is there: taking everything that its log still holds")
	} else {
		say(fmt.Sprintf("continuing %s, which ends with log index %d", before[len(before)-1].Name, request.After))
	}
	taken, err := add(store, source, request)
	if errors.Is(err, ErrCutOff) && ctx.Err() == nil { // if only the connection broke, the log still has the entries
		return add(store, source, request)
	}
	return taken, err
}

func add(store Store, source Source, r Request) (taken Taken, err error) {
	sink := &lazySink{store: store, began: time.Now(), standsAlone: r.Kind == Log && r.After == 0}
	taken.Metadata, err = source(r, sink)
	if sink.Destination != nil {
		taken.Path = sink.Path()
		err = errors.Join(err, sink.Close())
	}
	return taken, err
}

// lazySink is a Sink that touches its store only when the first file comes.
type lazySink struct {
	Destination
	store Store
	began time.Time
	// standsAlone says that this log backup continues no other. Only its manifest tells where it begins.
	standsAlone bool
}

// Put implements Sink.
func (a *lazySink) Put(ctx context.Context, name string, content []byte) error {
	if a.standsAlone && name == MetadataName {
		if m, err := DecodeMetadata(content); err != nil {
			return err
		} else if m.FirstIndex != 1 {
			return errNoBase
		}
	}
	if a.Destination == nil {
		destination, err := a.store.Create(ctx, a.began)
		if err != nil {
			return err
		}
		a.Destination = destination
	}
	return a.Destination.Put(ctx, name, content)
}
