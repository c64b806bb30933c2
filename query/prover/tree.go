package prover

import (
	"context"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// A tile is a complete subtree of this height.
const (
	tileHeight = 8
	tileLeaves = 1 << tileHeight
)

// upperLevels only grows, so a copy of it stays valid.
type upperLevels struct {
	tiles  uint64
	hashes []tlog.Hash
}

// tree is the tlog.HashReader of one request.
type tree struct {
	view View
	upperLevels
}

// tree brings the upper levels up to a size. If ctx ends first, the next request continues the work.
func (p *Prover) tree(ctx context.Context, v View, size uint64) (*tree, error) {
	if v.Format() < proof.Format {
		return nil, fmt.Errorf("%w: proofs of the history need format %d, the cluster writes %d", cluster.ErrFormat, proof.Format, v.Format())
	}
	if size > v.TreeSize() {
		return nil, notFound("", "give the size of a checkpoint of this cluster, and its index as min_index", "the tree has %d leaves, not %d", v.TreeSize(), size)
	}
	t := &tree{view: v}
	select {
	case t.upperLevels = <-p.upper:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	defer func() { p.upper <- t.upperLevels }()
	for t.tiles < size/tileLeaves {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if err := t.addTile(); err != nil {
			return nil, err
		}
	}
	return t, nil
}

func (t *tree) addTile() error {
	root, err := t.subtree(tileHeight, t.tiles)
	if err != nil {
		return err
	}
	added, err := tlog.StoredHashesForRecordHash(int64(t.tiles), root, tlog.HashReaderFunc(func(indexes []int64) (hashes []tlog.Hash, _ error) {
		for _, i := range indexes {
			hashes = append(hashes, t.hashes[i])
		}
		return hashes, nil
	}))
	if err == nil {
		t.hashes, t.tiles = append(t.hashes, added...), t.tiles+1
	}
	return err
}

// subtree computes the hash of the nth complete subtree of a height from its leaves.
func (t *tree) subtree(height int, n uint64) (tlog.Hash, error) {
	hashes, err := t.view.LeafHashes(n<<height, (n+1)<<height)
	if err != nil {
		return tlog.Hash{}, err
	}
	for ; len(hashes) > 1; hashes = hashes[:len(hashes)/2] {
		for i := range len(hashes) / 2 {
			hashes[i] = assertion.Hash(tlog.NodeHash(tlog.Hash(hashes[2*i]), tlog.Hash(hashes[2*i+1])))
		}
	}
	return tlog.Hash(hashes[0]), nil
}

// ReadHashes implements tlog.HashReader.
func (t *tree) ReadHashes(indexes []int64) (hashes []tlog.Hash, err error) {
	hashes = make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		if level, n := tlog.SplitStoredHashIndex(index); level >= tileHeight {
			hashes[i] = t.hashes[tlog.StoredHashIndex(level-tileHeight, n)]
		} else if hashes[i], err = t.subtree(level, uint64(n)); err != nil {
			return nil, err
		}
	}
	return hashes, nil
}
