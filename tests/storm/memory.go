package storm

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
)

// empty gives a node a disk without anything on it, and starts it as ever.
func empty(ctx context.Context, s *storm, n *node, e Event) error {
	return errors.Join(kill(ctx, s, n, e), os.RemoveAll(n.DataDir), start(ctx, s, n, e))
}

// age puts an older copy of its data into a node's place, as a restored image of a
// machine does. In between the node has acknowledged more.
func age(ctx context.Context, s *storm, n *node, e Event) error {
	older := filepath.Join(s.dir, n.Name+"-older")
	if err := errors.Join(kill(ctx, s, n, e), os.CopyFS(older, os.DirFS(n.DataDir)), start(ctx, s, n, e)); err != nil {
		return err
	}
	if err := s.ready(ctx, n); err != nil {
		return err
	}
	// Up to several times as many entries as stay in the log after a snapshot.
	if err := s.writes(ctx, 10+int(e.Chance%manyWrites)); err != nil {
		return err
	}
	err := errors.Join(kill(ctx, s, n, e), os.RemoveAll(n.DataDir), os.CopyFS(n.DataDir, os.DirFS(older)), os.RemoveAll(older))
	if n.disk != nil { // a power cut is to find the whole copy
		err = errors.Join(err, n.disk.Sync())
	}
	return errors.Join(err, start(ctx, s, n, e))
}

// blockSize is that of the blocks that a disk loses.
const blockSize = 4096

// damage overwrites blocks of one of a node's files while it is down: of its log, its
// index, a snapshot, whatever there is.
func damage(ctx context.Context, s *storm, n *node, e Event) error {
	if err := kill(ctx, s, n, e); err != nil {
		return err
	}
	rng := rand.New(rand.NewPCG(e.Chance, 0))
	kinds := map[string][]string{} // the files, by the part of the data directory that they belong to
	var names []string
	err := filepath.WalkDir(n.DataDir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		info, err := entry.Info()
		if err != nil || info.Size() == 0 {
			return err
		}
		within, err := filepath.Rel(n.DataDir, path)
		part, _, _ := strings.Cut(within, string(filepath.Separator))
		if kinds[part] == nil {
			names = append(names, part)
		}
		kinds[part] = append(kinds[part], path)
		return err
	})
	if err != nil {
		return err
	}
	files := kinds[names[rng.IntN(len(names))]]
	path := files[rng.IntN(len(files))]
	if err := damageFile(path, rng); err != nil {
		return err
	}
	s.say("%s has damaged blocks in %s", n.Name, strings.TrimPrefix(path, n.DataDir+"/"))
	return start(ctx, s, n, e)
}

// damageFile fills up to three blocks of a file with noise.
func damageFile(path string, rng *rand.Rand) (err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	for range 1 + rng.IntN(3) {
		at := rng.Int64N(info.Size()) / blockSize * blockSize
		noise := make([]byte, min(blockSize, info.Size()-at))
		for i := range noise {
			noise[i] = byte(rng.Uint32())
		}
		if _, err := file.WriteAt(noise, at); err != nil {
			return fmt.Errorf("damage %s: %w", path, err)
		}
	}
	return nil
}
