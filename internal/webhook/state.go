package webhook

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/stemedb/stemedb/internal/atomicfile"
)

// state is how far a relay has come.
type state struct {
	// Position is the place in the log to watch from.
	Position string `json:"position"`
	// Through is the last second whose changes are all posted; Posted counts those of the next.
	Through uint64 `json:"through"`
	Posted  int    `json:"posted"`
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
		return s, fmt.Errorf("%s is not the state of a webhook: name another file, or remove it to start from now", path)
	}
	return s, nil
}

func (s state) save(path string) error {
	return atomicfile.Write(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(s) })
}
