package prover

import (
	"context"
	"log/slog"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/internal/files/cachefile"
)

// cacheKey names the layout of the file. No version and no setting changes a tree, so the file
// survives an upgrade.
const cacheKey = "roots of tiles 1"

// savedTiles is the content of the file. The roots are no secret: any proof shows some of them.
type savedTiles struct {
	cluster string
	roots   []tlog.Hash
}

// UseCache makes the Prover keep the roots of its tiles in a file. It must be called before the first
// proof. The file is loaded when it is first needed, and the caller has it saved.
func (p *Prover) UseCache(path string, logger *slog.Logger) cachefile.Cache {
	p.file, p.logger = cachefile.File{Path: path, Key: cacheKey}, logger
	return p
}

// Unsaved implements cachefile.Cache. It counts tiles.
func (p *Prover) Unsaved() (changed, total uint64) { return p.unsaved.Load(), p.tiles.Load() }

// Save implements cachefile.Cache. No proof waits for it.
func (p *Prover) Save(ctx context.Context) error {
	var upper upperLevels
	select {
	case upper = <-p.upper:
	case <-ctx.Done():
		return ctx.Err()
	}
	changed := p.unsaved.Load()
	p.upper <- upper
	err := p.file.Save(func(e *cachefile.Encoder) {
		e.Bytes([]byte(upper.cluster))
		e.Count(int(upper.tiles))
		for n := range int64(upper.tiles) {
			e.Bytes(upper.hashes[tlog.StoredHashIndex(0, n)][:])
		}
	})
	if err == nil {
		p.unsaved.Add(-changed)
	}
	return err
}

func (s *savedTiles) decode(d *cachefile.Decoder) {
	s.cluster = string(d.Bytes())
	s.roots = make([]tlog.Hash, d.Count())
	for i := range s.roots {
		if copy(s.roots[i][:], d.Bytes()) != tlog.HashSize {
			d.Fail()
		}
	}
}

// restore adds the saved tiles that the tree's view has the leaves for. The file may have more, if the
// index has lost its newest entries in a crash. Those wait until the index has them again.
//
// A leaf has the position and the time of its record, so two histories that have parted do not have a
// whole tile in common again. It is therefore enough to check the last tile.
func (p *Prover) restore(t *tree) error {
	if p.file.Path != "" && !t.opened {
		t.opened = true
		saved := new(savedTiles)
		found, err := p.file.Load(saved.decode)
		if err != nil {
			p.discard(t, err.Error())
		} else if found {
			t.saved = saved
		}
	}
	if t.saved == nil {
		return nil
	}
	roots := t.saved.roots
	usable := min(uint64(len(roots)), t.view.TreeSize()/tileLeaves)
	if usable > t.tiles {
		last, err := t.subtree(tileHeight, usable-1)
		if err != nil {
			return err
		}
		if t.saved.cluster != t.cluster || last != roots[usable-1] {
			p.discard(t, "it was made from other data than the node has")
			return nil
		}
	}
	for t.tiles < usable {
		if err := t.addTile(roots[t.tiles]); err != nil {
			return err
		}
	}
	if t.tiles >= uint64(len(roots)) {
		t.saved = nil
	}
	return nil
}

func (p *Prover) discard(t *tree, reason string) {
	t.saved = nil
	p.logger.Info("the saved levels of the tree for proofs cannot be used, so they are computed again", "file", p.file.Path, "reason", reason)
}
