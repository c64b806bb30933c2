package storm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/node/backup"
)

// work is what goes on in the background while faults come and go: backups, restores of
// them into the running cluster, and the bulk. Each is begun again until it succeeds.
type work struct {
	restoring sync.Mutex
	ctx       context.Context
	cancel    context.CancelFunc
	all       sync.WaitGroup

	mu    sync.Mutex
	errs  []error
	taken []taken
}

// taken is a backup, as stemectl names it.
type taken struct {
	Path string `json:"path"`
	backup.Metadata
}

func (w *work) start(do func(ctx context.Context) error) {
	w.all.Go(func() {
		if err := do(w.ctx); err != nil {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.errs = append(w.errs, err)
		}
	})
}

// wait waits until all that was begun has succeeded or failed.
func (w *work) wait() error {
	w.all.Wait()
	return errors.Join(w.errs...)
}

// stop gives up on what goes on.
func (w *work) stop() {
	w.cancel()
	w.all.Wait()
}

// takeBackup begins a backup of the cluster, from a node.
func takeBackup(_ context.Context, s *storm, n *node, _ Event) error {
	s.work.start(func(ctx context.Context) error { _, err := s.backup(ctx, n); return err })
	return nil
}

// putBack begins a backup of the cluster, and its restore into the cluster, which
// must change nothing. If a restore is still under way, it takes only the backup, since several at once would
// keep each other from ever finishing.
func putBack(_ context.Context, s *storm, n *node, _ Event) error {
	s.work.start(func(ctx context.Context) error {
		b, err := s.backup(ctx, n)
		if err != nil || !s.work.restoring.TryLock() {
			return err
		}
		defer s.work.restoring.Unlock()
		s.load.heavy.RLock()
		defer s.load.heavy.RUnlock()
		return persistently(ctx, "restore "+b.Path, func(ctx context.Context) error {
			_, err := s.stemectl(ctx, s.nodes, "restore", b.Path, "--yes")
			return err
		})
	})
	return nil
}

// backup takes a backup from a node, or from any if that is struck meanwhile.
func (s *storm) backup(ctx context.Context, n *node) (b taken, err error) {
	from := []*node{n}
	err = persistently(ctx, "take a backup", func(ctx context.Context) error {
		output, err := s.stemectl(ctx, from, "backup", "create", "--dir", filepath.Join(s.dir, "backups"), "--output", "json")
		from = s.nodes
		if err != nil {
			return err
		}
		return json.Unmarshal(output, &b)
	})
	s.work.mu.Lock()
	defer s.work.mu.Unlock()
	s.work.taken = append(s.work.taken, b)
	return b, err
}

// stemectl runs the tool against nodes and returns what it prints.
func (s *storm) stemectl(ctx context.Context, nodes []*node, args ...string) ([]byte, error) {
	for _, n := range nodes {
		args = append(args, "--url", n.URL)
	}
	cmd := exec.CommandContext(ctx, s.tool, args...)
	cmd.Env = s.env
	output, err := cmd.Output()
	if failed := (*exec.ExitError)(nil); errors.As(err, &failed) {
		err = fmt.Errorf("%w: %s%s", err, output, failed.Stderr)
	}
	return output, err
}

// restored starts a node of its own from a backup, and compares it with what was
// acknowledged up to the backup's log index.
func (s *storm) restored(ctx context.Context, b taken) (err error) {
	spare, err := localcluster.ReserveBlocks(1)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, spare[0].Release()) }()
	alone, err := localcluster.New(localcluster.Options{
		Binary: s.server, Dir: s.dir, Name: "restored", Ports: []int{spare[0].Port}, Env: s.env, Output: s.output,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, alone.Close()) }()
	n := alone.Nodes[0]
	cmd := exec.CommandContext(ctx, s.server, "restore", b.Path, "--data-dir", n.DataDir, "--node-id", n.Name, "--cluster-addr", n.ClusterAddr)
	cmd.Env = s.env
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("restore %s: %w: %s", b.Path, err, output)
	}
	ready, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := errors.Join(n.Start(), alone.WaitReady(ready, n)); err != nil {
		return err
	}
	db, err := client.New([]string{n.URL})
	if err != nil {
		return err
	}
	defer db.Close()
	if err := published(ctx, db); err != nil {
		return err
	}
	now, err := db.Cluster(ctx, 0) // a publication that the backup has interrupted adds the rest of its claims
	if err != nil {
		return err
	}
	restored := &node{Node: n, db: db}
	shown, err := s.holdsAll(ctx, restored, b.Index)
	if err != nil {
		return err
	}
	return countsWhatItShows(restored, max(b.AssertionCount, now.AssertionsCount), shown)
}
