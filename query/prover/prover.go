package prover

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/files/cachefile"
)

// View is the state at one log index.
type View interface {
	Applied() cluster.Applied
	ClusterID() string
	NodeKeys() ([]assertion.Recorded[*assertion.NodeKey], error)
	// TreeSize is the number of leaves, and LeafHashes returns those from one index up to another.
	TreeSize() uint64
	LeafHashes(from, to uint64) ([]assertion.Hash, error)
	// LeafAt returns the leaf of the record at a position, and its index, or cluster.ErrNotFound.
	LeafAt(p assertion.Position) (proof.Leaf, uint64, error)
	// WalkTree visits every leaf with its record, and every record without a leaf.
	WalkTree(visit func(*proof.Item) error) error
}

// Prover answers for one node. It is safe for concurrent use.
type Prover struct {
	sign proof.Sign
	// upper holds the stored hashes, in the order of tlog, of the tree whose leaves are the roots
	// of the tiles. It is a channel so that waiting for it takes a context.
	upper chan upperLevels

	// file has no path unless UseCache was called.
	file   cachefile.File
	logger *slog.Logger
	// tiles is how many the upper levels have, and unsaved how many of those the file lacks.
	tiles, unsaved atomic.Uint64
}

// New returns a Prover that signs with a node key.
func New(sign proof.Sign) *Prover {
	p := &Prover{sign: sign, upper: make(chan upperLevels, 1)}
	p.upper <- upperLevels{}
	return p
}

// Checkpoint signs the tree of a view.
func (p *Prover) Checkpoint(ctx context.Context, v View) (*v1.CheckpointResponse, error) {
	size := v.TreeSize()
	t, err := p.tree(ctx, v, size)
	if err != nil {
		return nil, err
	}
	root, err := tlog.TreeHash(int64(size), t)
	if err != nil {
		return nil, err
	}
	keys, err := v.NodeKeys()
	if err != nil {
		return nil, err
	}
	out := &v1.CheckpointResponse{Keys: []v1.LoggedNodeKey{}, Index: v.Applied().Index}
	for _, k := range keys {
		included, err := t.include(k.Commit.Position, size)
		if errors.Is(err, cluster.ErrNotFound) { // nobody is to trust it, and a check of the records reports it
			continue
		}
		if err != nil {
			return nil, err
		}
		out.Keys = append(out.Keys, v1.LoggedNodeKey{NodeKey: *k.Entry, Inclusion: *included})
	}
	out.Checkpoint, err = proof.SignCheckpoint(v.ClusterID(), size, assertion.Hash(root), p.sign)
	return out, err
}

// Inclusion proves that the tree of a size includes the record at a position.
func (p *Prover) Inclusion(ctx context.Context, v View, at assertion.Position, size uint64) (*v1.InclusionProof, error) {
	t, err := p.tree(ctx, v, size)
	if err != nil {
		return nil, err
	}
	included, err := t.include(at, size)
	if errors.Is(err, cluster.ErrNotFound) {
		return nil, notFound("hash", "check this node with `stemectl cluster verify-log --full`", "the node stores the record, but its tree has no leaf for it")
	}
	return included, err
}

// Consistency proves that the tree of one size begins with that of another.
func (p *Prover) Consistency(ctx context.Context, v View, from, to uint64) (*v1.ConsistencyProof, error) {
	t, err := p.tree(ctx, v, to)
	if err != nil {
		return nil, err
	}
	if from > to {
		return nil, notFound("from", "give the smaller size as from", "a tree of %d leaves does not extend one of %d", to, from)
	}
	var path tlog.TreeProof
	if from > 0 {
		path, err = tlog.ProveTree(int64(to), int64(from), t)
	}
	return &v1.ConsistencyProof{From: from, To: to, Path: convert(path)}, err
}

func (t *tree) include(at assertion.Position, size uint64) (*v1.InclusionProof, error) {
	leaf, index, err := t.view.LeafAt(at)
	if err != nil {
		return nil, err
	}
	if index >= size {
		return nil, notFound("size", "ask for a newer checkpoint", "the record was stored after the tree had %d leaves", size)
	}
	path, err := tlog.ProveRecord(int64(size), int64(index), t)
	return &v1.InclusionProof{Size: size, LeafIndex: index, Leaf: hex.EncodeToString(leaf.Append(nil)), Path: convert(path)}, err
}

func notFound(field, fix, format string, args ...any) error {
	return &fault.Error{Code: v1.CodeNotFound, Field: field, Detail: fmt.Sprintf(format, args...), Fix: fix}
}

func convert(path []tlog.Hash) []assertion.Hash {
	out := make([]assertion.Hash, len(path))
	for i, h := range path {
		out[i] = assertion.Hash(h)
	}
	return out
}
