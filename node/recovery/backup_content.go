package recovery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
)

// Content is what a backup holds, ready to be written. Close it.
type Content struct {
	// Head is the manifest as far as the content says it. Who takes the backup adds the
	// node, the version and the time.
	Head backup.Metadata

	size  int64
	write func(io.Writer) error
	close func() error
}

// OfState is a full backup of a state.
func OfState(state *fsm.Copy) *Content {
	return &Content{
		Head: backup.Metadata{
			Kind: backup.Full, ClusterID: state.ClusterID, Digest: state.Digest, AssertionCount: state.Count,
			Index: state.Applied.Index, Term: state.Applied.Term, CommittedAt: state.Applied.CommittedAt,
			Erasures: copyErasures(state.Erasures, 0).records(), PurgedIndex: state.PurgedIndex,
		},
		size: state.Size(), write: state.Stream, close: state.Close,
	}
}

// head is what a state says of itself.
func head(v *index.View) backup.Metadata {
	at := v.Applied()
	return backup.Metadata{ClusterID: v.ClusterID(), Digest: v.Digest(), AssertionCount: v.Count(), Index: at.Index, Term: at.Term, CommittedAt: at.CommittedAt}
}

// headOf is what a state says of itself now.
func headOf(state *fsm.FSM) (backup.Metadata, error) {
	view, err := state.View()
	if err != nil {
		return backup.Metadata{}, err
	}
	return head(view), view.Close()
}

// OfLog is a backup of the log up to a state. It begins after the last entry of the backup
// that it continues, provided that this node has the same entry.
//
// Errors: ErrLogGap, ErrLogUnchanged.
func OfLog(logs raft.LogStore, state *index.View, digests RecentDigests, r backup.Request) (*Content, error) {
	after, term := r.After, r.AfterTerm
	head := head(state)
	erasures, err := ErasuresOf(state, after+1)
	if err != nil {
		return nil, err
	}
	head.Erasures = erasures.records()
	first, err := logs.FirstIndex()
	if err != nil {
		return nil, fmt.Errorf("read the raft log: %w", err)
	}
	head.Kind, head.FirstIndex = backup.Log, after+1
	if after == 0 {
		head.FirstIndex = max(first, 1)
	}
	switch {
	case after > head.Index:
		return nil, fmt.Errorf("%w: this node has applied the log up to index %d only, the backup before ends with %d: it is of another cluster or history, or this node is behind", cluster.ErrLogGap, head.Index, after)
	case after == head.Index && term != 0 && term != head.Term:
		return nil, otherHistory(after, head.Term, term)
	case after == head.Index:
		if err := checkSameEntry(logs, state, digests, r); err != nil {
			return nil, err
		}
		return nil, fmt.Errorf("%w: the backup before ends with log index %d, as the log does", cluster.ErrLogUnchanged, after)
	case first == 0 || after+1 < first && after != 0:
		return nil, fmt.Errorf("%w: it begins with entry %d, and the backup before ends with %d: the log is kept from the first log backup on, until an erasure, a low disk or log-bytes cuts it", cluster.ErrLogGap, first, after)
	}
	if after != 0 {
		if head.PreviousTerm, err = termAt(logs, state, after); err != nil {
			return nil, err
		}
		if term != 0 && head.PreviousTerm != term {
			return nil, otherHistory(after, head.PreviousTerm, term)
		}
		if err := checkSameEntry(logs, state, digests, r); err != nil {
			return nil, err
		}
		if r.AfterCommittedAt != 0 {
			head.Previous = &backup.Previous{CommittedAt: r.AfterCommittedAt, Digest: r.AfterDigest}
		}
	}
	if after != 0 && onlyBackups(logs, after+1, head.Index) {
		return nil, fmt.Errorf("%w: since log index %d, with which the backup before ends, only backups were recorded", cluster.ErrLogUnchanged, after)
	}

	if r.Until != nil {
		if err := endWith(&head, r.Until, logs, state, digests); err != nil {
			return nil, err
		}
	}

	write := func(w io.Writer) error { return writeEntries(w, logs, head.FirstIndex, head.Index) }
	return &Content{Head: head, write: write}, nil
}

// endWith shortens the manifest of a log backup, so that it ends where a full backup does.
func endWith(head, full *backup.Metadata, logs raft.LogStore, state *index.View, digests RecentDigests) error {
	// Only a backup of this node's history can be continued.
	rest, err := OfLog(logs, state, digests, full.Continuation())
	if err != nil && !errors.Is(err, cluster.ErrLogUnchanged) {
		return err
	}
	if rest != nil {
		head.Erasures = head.Erasures[:len(head.Erasures)-len(rest.Head.Erasures)]
	}

	head.Index = full.Index
	head.Term = full.Term
	head.CommittedAt = full.CommittedAt
	head.Digest = full.Digest
	head.AssertionCount = full.AssertionCount
	return nil
}

func otherHistory(entry, here, there uint64) error {
	return fmt.Errorf("%w: entry %d is of term %d here, and of term %d in the backup before: that one is of another history", cluster.ErrLogGap, entry, here, there)
}

// onlyBackups reports whether some entries hold nothing but the acts of backups. Otherwise each
// backup of an idle cluster would be the reason for the next.
func onlyBackups(logs raft.LogStore, from, to uint64) bool {
	for at := from; at <= to; at++ {
		var entry raft.Log
		if logs.GetLog(at, &entry) != nil || entry.Type != raft.LogCommand || !fsm.OnlyRecordsBackups(entry.Data) {
			return false
		}
	}
	return true
}

// termAt is the term of an applied entry. The state knows it if the log begins right after
// it, as it does after an erasure.
func termAt(logs raft.LogStore, state *index.View, at uint64) (uint64, error) {
	var entry raft.Log
	if err := logs.GetLog(at, &entry); err == nil {
		return entry.Term, nil
	} else if !errors.Is(err, raft.ErrLogNotFound) && !errors.Is(err, raftlog.ErrDamaged) {
		return 0, fmt.Errorf("read entry %d of the raft log: %w", at, err)
	}
	lowest, highest, err := state.TermsAt(at)
	if err == nil && lowest != highest {
		err = fmt.Errorf("%w: entry %d, with which the backup before ends, is no longer there to be compared", cluster.ErrLogGap, at)
	}
	return lowest, err
}

func writeEntries(w io.Writer, logs raft.LogStore, from, to uint64) error {
	var buf []byte
	for at := from; at <= to; at++ {
		var entry raft.Log
		if err := logs.GetLog(at, &entry); err != nil {
			return fmt.Errorf("%w: entry %d cannot be read any more: %w", cluster.ErrLogGap, at, err)
		}
		buf = backup.AppendEntry(buf[:0], backup.Entry{Index: entry.Index, Term: entry.Term, Type: uint8(entry.Type), Data: entry.Data})
		if _, err := w.Write(buf); err != nil {
			return err
		}
	}
	return nil
}

// Index is the log index that the backup is of.
func (c *Content) Index() uint64 { return c.Head.Index }

// Size is how much content there is before compression, in bytes; 0 if that is not known
// beforehand.
func (c *Content) Size() int64 { return c.size }

// WriteTo writes the backup into a sink.
func (c *Content) WriteTo(ctx context.Context, sink backup.Sink, o backup.Options) (*backup.Metadata, error) {
	return backup.Write(ctx, sink, c.Head, c.write, o)
}

// Close lets go of the state.
func (c *Content) Close() error {
	if c.close == nil {
		return nil
	}
	return c.close()
}

// Backup takes a backup of the node of a data directory that no server uses, into a store.
// It holds every entry in the node's log, also those that may not have been committed: the
// node cannot know. With logOnly it is what backup.TakeLog makes. The data directory stays as
// it is but for what opening it does, and the act that waits there for the log.
//
// Errors: datadir.ErrInUse while a server uses the directory; ErrLogUnchanged.
func Backup(ctx context.Context, cfg Config, store backup.Store, logOnly bool) (taken backup.Taken, err error) {
	began := time.Now().UTC().Truncate(time.Second)
	data, err := open(cfg)
	if err != nil {
		return taken, err
	}
	defer func() { err = errors.Join(err, data.Close()) }()
	full, err := data.withLog()
	if err != nil {
		return taken, err
	}
	defer func() { err = errors.Join(err, full.Close()) }()
	at, err := headOf(full.FSM)
	if err != nil {
		return taken, err
	}
	node := data.who.Get().NodeID
	if at.ClusterID == "" {
		return taken, fmt.Errorf("node %s has never been part of a cluster: there is nothing to back up", node)
	}

	source := func(r backup.Request, sink backup.Sink) (*backup.Metadata, error) {
		content, err := full.content(ctx, data.logs, r)
		if err != nil {
			return nil, err
		}
		content.Head.Node, content.Head.SoftwareVersion, content.Head.Timestamp = node, cfg.Version, began
		m, err := content.WriteTo(ctx, sink, backup.Options{})
		return m, errors.Join(err, content.Close())
	}
	if logOnly {
		taken, err = backup.TakeLog(ctx, store, at.ClusterID, source, func(string) {})
	} else {
		taken, err = backup.TakeFull(store, source)
	}
	if err == nil {
		data.leave(assertion.AuditEvent{Topic: assertion.ActBackup, Action: string(taken.Kind), Detail: fmt.Sprintf("at log index %d, of the stopped node", taken.Index)})
	}
	return taken, err
}

// content is what is to be backed up: the whole state, or a part of the log.
func (f *stateCopy) content(ctx context.Context, logs raft.LogStore, r backup.Request) (*Content, error) {
	if r.Kind == backup.Full {
		if err := f.Rewrite(ctx); err != nil {
			return nil, fmt.Errorf("purge erased content: %w", err)
		}
		state, err := f.Copy(0)
		if err != nil {
			return nil, err
		}
		return OfState(state), nil
	}
	view, err := f.View()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	return OfLog(logs, view, f.DigestAt, r)
}
