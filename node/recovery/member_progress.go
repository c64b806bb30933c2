package recovery

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/transport"
)

// MemoriesFile is the name of the file in which a node keeps how far the others had come.
const MemoriesFile = "members.json"

// Memories are how far each other member had come when the node of a data directory last
// heard of it.
func Memories(dir string) (members map[string]transport.Memory, err error) {
	path := filepath.Join(dir, MemoriesFile)
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &members)
	}
	if err != nil {
		return nil, fmt.Errorf("read how far the other members had come from %s: %w", path, err)
	}
	return members, nil
}
