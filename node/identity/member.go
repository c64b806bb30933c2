package identity

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/node/datadir"
)

// NewMember is an id for the member of a node whose log is new.
func NewMember(name string) string { return name + "~" + randomHex(4) }

// NameOf is the node's name in a member's id.
func NameOf[ID ~string](member ID) string {
	name, _, _ := strings.Cut(string(member), "~")
	return name
}

// stateOwner is the file in a data directory that says whose the state is.
var stateOwner = filepath.Join(datadir.StateFolder, "MEMBER")

// StateOwner is the member whose state a data directory holds, "" if it does not say or the
// disk has damaged what it says.
func StateOwner(dir string) (member string, err error) {
	raw, err := os.ReadFile(filepath.Join(dir, stateOwner))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("read whose the state is: %w", err)
	}
	member = strings.TrimSpace(string(raw))
	if checkName(NameOf(member)) == nil {
		return member, nil
	}
	return "", nil
}

// SetStateOwner notes whose the state of a data directory is.
func SetStateOwner(dir, member string) error {
	return datadir.WriteFile(filepath.Join(dir, stateOwner), []byte(member+"\n"))
}
