package identity

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"sync"

	"github.com/stemedb/stemedb/node/datadir"
)

// FileName is that of the identity in a data directory.
const FileName = "node.json"

// DamagedSuffix ends the name of a small file that was replaced because it was damaged.
const DamagedSuffix = ".damaged"

// Identity is what a data directory says of the node that it belongs to.
type Identity struct {
	NodeID string `json:"node_id"`
	// ClusterID is kept here too, since the state may go back to before it learnt
	// the name when the process is killed.
	ClusterID string `json:"cluster_id,omitempty"`
	// Held says that an operator demoted the node: it stays a non-voter until it
	// is promoted. HeldAt is the log index of the demotion, 0 if that is not known.
	Held   bool   `json:"held,omitempty"`
	HeldAt uint64 `json:"held_at,omitempty"`
	// Newcomer says that the node has not seen itself among the committed members yet.
	Newcomer bool `json:"newcomer,omitempty"`
	// Diverged is where the node's history is not that of the cluster, as far as it knows.
	Diverged Divergence `json:"diverged,omitzero"`
	// Aside is the move of the node's data out of the way that has begun, if one has.
	Aside Move `json:"aside,omitzero"`
	// Recovery is the replacement of the node's log that has begun, if one has.
	Recovery Recovery `json:"recovery,omitzero"`
	// LogPurged is the log index up to which the log was purged, for when it cannot tell any more.
	LogPurged uint64 `json:"log_purged,omitempty"`
}

// Recovery is what it takes to finish the replacement of a log.
type Recovery struct {
	// Folder is where the old log is kept, and Warning says why and what may be missing.
	Folder  string `json:"folder"`
	Warning string `json:"warning"`
	// Purged is the log index of the newest erasure, if the old log is known to be free of it.
	Purged uint64 `json:"purged,omitempty"`
}

// Divergence is where a node has something else than the cluster.
type Divergence struct {
	// Index is a log index at which the two differ, 0 if they do not. Term is that of the
	// entry which this node has there, 0 if what differs is the state after it.
	Index  uint64 `json:"index"`
	Term   uint64 `json:"term,omitempty"`
	Reason string `json:"reason"`
	// Confirmed says that the others go on without this node's data: the next start sets it
	// aside.
	Confirmed bool `json:"settled,omitempty"`
}

// File is the identity in a data directory. Open returns it.
type File struct {
	dir string

	mu    sync.Mutex
	known Identity
}

// Open reads who the node of a data directory is, which is locked. On the first start it
// decides that, and stores it: name, or a random one if that is empty. What an
// interrupted SetAside has left to do is done first.
func Open(dir, name string, log *slog.Logger) (*File, error) {
	if err := checkName(name); name != "" && err != nil {
		return nil, err
	}
	raw, err := os.ReadFile(filepath.Join(dir, FileName))
	if errors.Is(err, fs.ErrNotExist) {
		return Create(dir, Identity{NodeID: cmp.Or(name, NewNode())})
	}
	if err != nil {
		return nil, fmt.Errorf("read the node's identity: %w", err)
	}
	f := &File{dir: dir}
	if err := json.Unmarshal(raw, &f.known); err != nil || checkName(f.known.NodeID) != nil {
		return replaceDamaged(dir, name, log)
	}
	if name != "" && name != f.known.NodeID {
		return nil, otherNode(dir, f.known.NodeID, name)
	}
	return f, f.finishMove(log)
}

// Peek returns as much of the identity in a data directory as can be read. Unlike Open, it repairs nothing.
func Peek(dir string) (who Identity) {
	if raw, err := os.ReadFile(filepath.Join(dir, FileName)); err == nil {
		_ = json.Unmarshal(raw, &who) // the node repairs a damaged one
	}
	return who
}

// Create stores an identity in a data directory.
func Create(dir string, who Identity) (*File, error) {
	if err := checkName(who.NodeID); err != nil {
		return nil, err
	}
	f := &File{dir: dir, known: who}
	return f, f.save()
}

// Get returns the identity as it is now.
func (f *File) Get() Identity {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.known
}

// Change stores a changed identity; nothing is written if it is the same.
func (f *File) Change(change func(*Identity)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	before := f.known
	change(&f.known)
	if f.known == before {
		return nil
	}
	err := f.save()
	if err != nil {
		f.known = before
	}
	return err
}

func (f *File) save() error {
	raw, err := json.Marshal(f.known)
	if err != nil {
		return fmt.Errorf("encode the node's identity: %w", err)
	}
	return datadir.WriteFile(filepath.Join(f.dir, FileName), append(raw, '\n'))
}

// replaceDamaged replaces an identity that the disk has damaged. The name is the given one,
// or that of the member whose state there is; the state knows the cluster.
func replaceDamaged(dir, name string, log *slog.Logger) (*File, error) {
	path := filepath.Join(dir, FileName)
	if member, err := StateOwner(dir); err == nil && member != "" {
		whose := NameOf(member)
		if name == "" {
			name = whose
		} else if whose != name {
			return nil, otherNode(dir, whose, name)
		}
	}
	if name == "" {
		return nil, fmt.Errorf("%s does not hold a node's identity, and nothing else tells its name: give it with --node-id", path)
	}
	if err := os.Rename(path, path+DamagedSuffix); err != nil {
		return nil, fmt.Errorf("replace the damaged identity: %w", err)
	}
	log.Error("the disk has damaged the node's identity: it goes on under its name, and has forgotten if it was demoted", "node", name, "kept", path+DamagedSuffix)
	return Create(dir, Identity{NodeID: name})
}

func otherNode(dir, whose, name string) error {
	return fmt.Errorf("data directory %s belongs to node %q, not to %q: a node keeps its name; give that name, or a data directory of its own", dir, whose, name)
}

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)

func checkName(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf("node id %q: use 1 to 63 letters, digits, dots, dashes and underscores, beginning with a letter or digit", name)
	}
	return nil
}

// NewNode is a name for a node that nobody has named.
func NewNode() string { return "node-" + randomHex(6) }

// NewCluster is a name for a cluster that nobody else has.
func NewCluster() string { return randomHex(16) }

// randomHex is so many random bytes in hexadecimal.
func randomHex(bytes int) string {
	b := make([]byte, bytes)
	_, _ = rand.Read(b) // never fails
	return hex.EncodeToString(b)
}
