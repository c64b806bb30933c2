package logcheck

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/stemedb/stemedb/api/proof"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// state is the content of the file. Its first two fields are those of "stemectl cluster keys", so
// that the file also serves wherever node keys are asked for.
type state struct {
	ClusterID  string              `json:"cluster_id"`
	Keys       []assertion.NodeKey `json:"keys"`
	Checkpoint v1.Checkpoint       `json:"checkpoint"`
	// Earlier are the last checkpoints of the clusters that this one was accepted in place of.
	Earlier []v1.Checkpoint `json:"earlier,omitempty"`
}

// load returns nil if there is no file.
func load(path string) (*state, error) {
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s := new(state)
	if err = json.Unmarshal(raw, s); err == nil {
		err = proof.CheckCheckpoint(&s.Checkpoint)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is damaged, or was not written by verify-log: %w\nuse a copy of it, or name a new file to start anew", path, err)
	}
	return s, nil
}

func (s *state) save(path string) error {
	return atomicfile.Write(path, func(w io.Writer) error {
		out := json.NewEncoder(w)
		out.SetIndent("", "  ")
		return out.Encode(s)
	})
}

func (s *state) trusts(key assertion.AgentID) bool {
	return slices.ContainsFunc(s.Keys, func(k assertion.NodeKey) bool { return k.Key == key })
}
