package webhook

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// state is how far a relay has come.
type state struct {
	// Position is the place in the log to watch from.
	Position string `json:"position"`
	// ClusterID is the cluster that Position belongs to. Version 0.2 did not record it.
	ClusterID string `json:"cluster_id,omitempty"`
	// Through is the last second whose changes are all posted; Posted counts those of the next.
	Through uint64 `json:"through"`
	Posted  int    `json:"posted"`
	// LastKey is the idempotency key of the last change that Posted counts.
	LastKey string `json:"last_key,omitempty"`
	// Since is the first second whose periods are posted, as long as Through is 0.
	Since uint64 `json:"since,omitempty"`
	// Index is the log index up to which all is posted, while the relay cannot go by seconds. Through is then the time
	// at which those answers were read, and Posted counts the changes of the Step, if one has begun.
	Index uint64     `json:"index,omitempty"`
	Step  *indexStep `json:"step,omitempty"`
}

// fileFor is the relay's file in StateDir for a cluster.
func (r *Relay) fileFor(cluster string) string {
	q := &r.Query
	name := sha256.Sum256(fmt.Appendf(nil, "%q", []string{cluster, r.URL, q.Subject, q.Predicate, q.Lens}))
	return filepath.Join(r.StateDir, fmt.Sprintf("%x.json", name[:8]))
}

// resume loads the saved state, and refuses one that does not belong to a cluster whose log
// ends at an index. To start from now instead would skip all changes since a restore.
func (r *Relay) resume(cluster string, end uint64) (err error) {
	file := r.StateFile
	if r.state, err = load(file); err != nil {
		return err
	}
	if r.state.Position == "" && r.StateDir != "" {
		if file, r.state, err = r.stateElsewhere(); err != nil {
			return err
		}
	}
	fix := "give --since with the time of the backup to post what has changed since then, or delete that file and give --since now"
	if r.state.Through > 0 {
		fix += "; changes were posted up to " + time.Unix(int64(r.state.Through), 0).UTC().Format(time.RFC3339)
	}
	if r.state.ClusterID != "" && r.state.ClusterID != cluster {
		return fmt.Errorf("%s has this webhook's progress in the cluster %s, but this is %s, which was restored since or is another cluster: %s", file, r.state.ClusterID, cluster, fix)
	}
	if at, err := v1.ParsePosition(r.state.Position); err == nil && at.Index > end {
		return fmt.Errorf("%s stands at position %s, beyond this cluster's log, which may have been restored: %s", file, r.state.Position, fix)
	}
	return nil
}

// stateElsewhere finds the state of the same relay for another cluster in StateDir, or
// returns the zero state.
func (r *Relay) stateElsewhere() (file string, s state, err error) {
	entries, err := os.ReadDir(r.StateDir)
	for _, entry := range entries {
		file := filepath.Join(r.StateDir, entry.Name())
		if s, err := load(file); err == nil && file == r.fileFor(s.ClusterID) { // other files are not this relay's concern
			return file, s, nil
		}
	}
	return "", state{}, err
}

// load reads a state file; a missing one is the zero state.
func load(path string) (s state, err error) {
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	if json.Unmarshal(raw, &s) != nil || s.Position == "" {
		return s, fmt.Errorf("%s is not the state of a webhook: name another file, or remove it and give --since", path)
	}
	return s, nil
}

func (s state) save(path string) error {
	return atomicfile.Write(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(s) })
}

// covers reports whether the changes of an event have been posted.
func (s state) covers(e *v1.Event) bool {
	if s.Index == 0 {
		return e.CommittedAt <= s.Through
	}
	position, err := v1.ParsePosition(e.Position)
	return err == nil && position.Index <= s.Index
}

// stepIndex is the log index at which the Step ends, or 0.
func (s state) stepIndex() uint64 {
	if s.Step == nil {
		return 0
	}
	return s.Step.Index
}
