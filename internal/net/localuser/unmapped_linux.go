package localuser

import (
	"errors"
	"io/fs"
	"math"
	"os"
	"strconv"
	"strings"
	"sync"
)

const (
	// usualOverflow is the id of nobody, which stands for unmapped users unless the machine says otherwise.
	usualOverflow = 65534
	// noUser is the one id that no user can have.
	noUser = math.MaxUint32
)

var ownUnmappedID = sync.OnceValue(func() uint32 { return unmappedID(os.DirFS("/proc")) })

// IsUnmapped reports whether an id may stand for any user who has none in the user namespace of this process.
func IsUnmapped(uid uint32) bool { return uid == ownUnmappedID() }

// unmappedID returns the id that the kernel reports for all users who have none in the user namespace of this
// process, or noUser if everybody has one. proc is the file system /proc.
func unmappedID(proc fs.FS) uint32 {
	if mapsEverybody(proc) {
		return noUser
	}

	text, _ := fs.ReadFile(proc, "sys/kernel/overflowuid") // a sandbox may hide it
	id, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 32)
	if err != nil {
		return usualOverflow
	}
	return uint32(id)
}

func mapsEverybody(proc fs.FS) bool {
	ranges, err := fs.ReadFile(proc, "self/uid_map")
	if errors.Is(err, fs.ErrNotExist) { // a kernel without user namespaces has the other files
		_, err = fs.Stat(proc, "self/status")
		return err == nil
	}

	// Each range is its first id inside, its first id outside, and its length.
	var mapped uint64
	columns := strings.Fields(string(ranges))
	for i := 2; i < len(columns); i += 3 {
		length, _ := strconv.ParseUint(columns[i], 10, 32) // 0 if it is no number
		mapped += length
	}
	return mapped == noUser
}
