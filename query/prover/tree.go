package prover

import (
	"context"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/assertion"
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
	// cluster is the id of the cluster whose leaves they are made of.
	cluster string
	// opened says that the file was read, and saved is what it has beyond the tiles, or nil.
	opened bool
	saved  *savedTiles
}

// tree is the tlog.HashReader of one request.
type tree struct {
	view View
	upperLevels
}

// tree brings the upper levels up to a size. If ctx ends first, the next request continues the work.
func (p *Prover) tree(ctx context.Context, v View, size uint64) (*tree, error) {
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
	if err := p.grow(ctx, t, size/tileLeaves, func() bool { return false }); err != nil {
		return nil, err
	}
	return t, nil
}

// Advance brings the upper levels closer to the tree of a view, so that proofs find little left to do. It
// asks enough between small steps, and stops when that is true. It returns the log index of the view, and
// whether work remains. If a request is at work on the levels, it leaves the work to that request.
func (p *Prover) Advance(ctx context.Context, v View, enough func() bool) (index uint64, more bool, err error) {
	t, tiles := &tree{view: v}, v.TreeSize()/tileLeaves
	select {
	case t.upperLevels = <-p.upper:
	default:
		return v.Applied().Index, false, nil
	}
	defer func() { p.upper <- t.upperLevels }()
	err = p.grow(ctx, t, tiles, enough)
	return v.Applied().Index, t.tiles < tiles, err
}

// grow adds tiles until there are so many, or it has done enough.
func (p *Prover) grow(ctx context.Context, t *tree, tiles uint64, enough func() bool) error {
	if t.tiles >= tiles {
		return nil
	}
	t.cluster = t.view.ClusterID()
	if err := p.restore(t); err != nil {
		return err
	}
	p.tiles.Store(t.tiles)
	for t.tiles < tiles {
		if err := ctx.Err(); err != nil {
			return err
		}
		root, err := t.subtree(tileHeight, t.tiles)
		if err != nil {
			return err
		}
		if err := t.addTile(root); err != nil {
			return err
		}
		p.tiles.Add(1)
		p.unsaved.Add(1)
		if enough() {
			break
		}
	}
	return nil
}

func (t *tree) addTile(root tlog.Hash) error {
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
