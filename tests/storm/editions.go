package storm

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// ErrMixed means that a reader got a table which no published state had.
var ErrMixed = errors.New("MIXED")

const (
	tablePrefix = bulkPrefix + "Table:"
	// tableRows are enough for a load to take several slices.
	tableRows                = 350
	faultsPerLoad, mostLoads = 4, 24
	// longestLife is how long a client runs at most before it is killed, and readEvery the pause of the reader.
	longestLife, readEvery = 1500 * time.Millisecond, 100 * time.Millisecond
)

// tableSources each state one column.
var tableSources = []string{"left", "right"}

// editions loads one version of a table after another with stemectl, and reads the table meanwhile. Each
// version has its number in all cells, and lacks other rows than the one before.
type editions struct {
	*storm
	cue     cue
	version int
	// These count for the summary.
	runs, killed, failed, tables atomic.Int64
}

func hasRow(version, row int) bool { return (version+row)%7 != 0 }

func startEditions(s *storm) *editions {
	turns := min(s.Faults/faultsPerLoad, mostLoads)
	e := &editions{storm: s, cue: newCue(s.Faults, turns)}
	s.work.start(func(ctx context.Context) (err error) {
		random := rand.New(rand.NewPCG(s.Seed, tableRows))
		for turn := 0; err == nil && turn < turns && e.cue.wait(ctx); turn++ {
			err = e.whileReading(ctx, func() error { return e.turn(ctx, turn, 1+time.Duration(random.Int64N(int64(longestLife)))) })
		}
		return err
	})
	return e
}

// turn loads or undoes. Of six turns, one has two loads at once, and two have a client that is killed after some time.
func (e *editions) turn(ctx context.Context, turn int, life time.Duration) error {
	switch turn % 6 {
	case 1:
		return e.loadVersions(ctx, 2, 0)
	case 2:
		return e.loadVersions(ctx, 1, life)
	case 3:
		e.undo(ctx, 0)
	case 5:
		e.undo(ctx, life)
	default:
		return e.loadVersions(ctx, 1, 0)
	}
	return nil
}

// run reports whether stemectl has succeeded. With a life other than 0, it is killed after that time.
func (e *editions) run(ctx context.Context, life time.Duration, args ...string) bool {
	e.load.heavy.RLock()
	defer e.load.heavy.RUnlock()
	e.runs.Add(1)
	if life > 0 {
		var kill context.CancelFunc
		ctx, kill = context.WithTimeout(ctx, life)
		defer kill()
	}
	_, err := e.stemectl(ctx, e.nodes, append(args, "--keyring", filepath.Join(e.dir, "keys"))...)
	if err != nil && ctx.Err() != nil {
		e.killed.Add(1)
	} else if err != nil {
		e.failed.Add(1)
		e.say("    stemectl %s: %s", args[0], err.Error()[strings.LastIndex(strings.TrimSpace(err.Error()), "\n")+1:])
	}
	return err == nil
}

// loadVersions loads some new versions at once. If all that succeed have returned, the table is one of them.
func (e *editions) loadVersions(ctx context.Context, count int, life time.Duration) error {
	first, succeeded := e.version+1, make([]bool, count)
	var clients sync.WaitGroup
	defer clients.Wait()
	for i := range count {
		e.version++
		job, err := e.writeJob(e.version)
		if err != nil {
			return err
		}
		clients.Go(func() { succeeded[i] = e.run(ctx, life, "load", job) })
	}
	clients.Wait()
	if !slices.Contains(succeeded, true) {
		return nil
	}
	return e.bulk.insist(ctx, "read the table after a load", func(ctx context.Context, n *node) error {
		shown, err := tableVersion(ctx, n.db, client.Consistency{})
		if err == nil && shown < first {
			err = &finalError{fmt.Errorf("%w: %s shows version %d of the table, after version %d or a later one was loaded", ErrLost, n.Name, shown, first)}
		}
		return err
	})
}

func (e *editions) writeJob(version int) (path string, err error) {
	dir := filepath.Join(e.dir, fmt.Sprint("version", version))
	rows, job := "id,"+strings.Join(tableSources, ",")+"\n", "name: storm\nsources:\n"
	for row := range tableRows {
		if hasRow(version, row) {
			rows += fmt.Sprintf("%s%d,%d,%[3]d\n", tablePrefix, row, version)
		}
	}
	for _, source := range tableSources {
		job += fmt.Sprintf("  %s: {file: rows.csv, mapping: {subject_column: id, value_columns: [%[1]s]}}\n", source)
	}
	path = filepath.Join(dir, "job.yaml")
	return path, errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "rows.csv"), []byte(rows), 0o600), os.WriteFile(path, []byte(job), 0o600))
}

// undo takes back the newest load that stands, if a node says which that is.
func (e *editions) undo(ctx context.Context, life time.Duration) {
	asking, cancel := context.WithTimeout(ctx, bulkTryTime)
	defer cancel()
	page, err := e.load.anyNode().db.Imports(asking, new(client.SourceHash(tableSources[0])), "", mostLoads)
	if err != nil {
		return
	}
	if i := slices.IndexFunc(page.Imports, func(one v1.Import) bool { return one.State == v1.ImportComplete }); i >= 0 {
		e.run(ctx, life, "imports", "undo", page.Imports[i].ID.String())
	}
}

// whileReading does something while a reader fetches the table from any node, whatever state that has.
func (e *editions) whileReading(ctx context.Context, do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	for {
		reading, cancel := context.WithTimeout(ctx, bulkTryTime)
		n := e.load.anyNode()
		_, err := tableVersion(reading, n.db, client.Consistency{Level: "local"})
		cancel()
		if errors.Is(err, ErrMixed) {
			return errors.Join(fmt.Errorf("%s: %w", n.Name, err), <-done)
		} else if err == nil {
			e.tables.Add(1)
		}
		select {
		case err := <-done:
			return err
		case <-time.After(readEvery):
		}
	}
}

// tableVersion returns the version that a node shows, which is 0 for an empty table.
func tableVersion(ctx context.Context, db *client.Client, want client.Consistency) (int, error) {
	var q client.TableQuery
	q.Subject, q.Consistency = tablePrefix+"*", want
	shown := map[string]string{}
	_, err := db.Table(ctx, q, func(*v1.TableHeader) error { return nil }, func(row *v1.TableRow) error {
		for column, cell := range row.Cells {
			shown[row.Subject+" "+column] = fmt.Sprint(cell.Value, " ", cell.Verdict)
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return versionOf(shown)
}

// versionOf returns the version that has exactly some cells, each with its value and verdict.
func versionOf(shown map[string]string) (version int, _ error) {
	for _, cell := range shown {
		version, _ = strconv.Atoi(strings.Fields(cell)[0])
		break
	}
	for row := 0; version > 0 && row < tableRows; row++ {
		for _, column := range tableSources {
			name, want := fmt.Sprint(tablePrefix, row, " ", column), ""
			if hasRow(version, row) {
				want = fmt.Sprint(version, " ", v1.VerdictSingleSource)
			}
			if shown[name] != want {
				return 0, &finalError{fmt.Errorf("%w: a table has cells of version %d, but %s is %q instead of %q", ErrMixed, version, name, shown[name], want)}
			}
		}
	}
	return version, nil
}

// published waits until a node has finished what killed clients have asked it to publish, and checks its table.
func published(ctx context.Context, db *client.Client) error {
	return eventually(ctx, "publishing ends", func(ctx context.Context) error {
		page, err := db.Imports(ctx, nil, "", v1.MaxLimit)
		if err != nil {
			return err
		}
		if _, err := tableVersion(ctx, db, client.Consistency{}); err != nil {
			return err
		}
		if slices.ContainsFunc(page.Imports, func(one v1.Import) bool { return one.State == v1.ImportPublishing }) {
			return errors.New("an import is still being published")
		}
		return nil
	})
}

func (e *editions) summary() string {
	return fmt.Sprintf("%d loads and undos, of which %d were killed and %d failed; %d whole tables were read meanwhile",
		e.runs.Load(), e.killed.Load(), e.failed.Load(), e.tables.Load())
}
