package localnode

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// ErrRemoved means that the data directory was removed or moved while its node ran. The node must end
// without writing anything more, because another one may be using the same path by then.
var ErrRemoved = errors.New("the data directory was removed while it was in use")

// Node is the node's side of the folder.
type Node struct {
	folder         folder
	users, address *os.File
}

// Open is called by the node that Join has started, which must call Close when it has stopped.
func Open(dataDir string) (*Node, error) {
	f := folderIn(dataDir)
	users, err := f.open(usersFile)
	return &Node{folder: f, users: users}, err
}

// APIKey returns the stored secret, or "" if there is none or other users could have read it.
func (n *Node) APIKey() (string, error) {
	path := n.folder.path(keyFile)
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && info.Mode().Perm()&0o077 != 0 {
		return "", nil
	}
	secret, err := os.ReadFile(path)
	return strings.TrimSpace(string(secret)), err
}

// SetAPIKey stores a secret in a file that only its owner can read.
func (n *Node) SetAPIKey(secret string) error {
	return atomicfile.WriteBytes(n.folder.path(keyFile), []byte(secret+"\n"))
}

// Announce lets users in. The file gets its name last, so that they never see it unlocked or empty.
func (n *Node) Announce(url string) (err error) {
	if n.address, err = os.CreateTemp(string(n.folder), addressFile+"-*"); err != nil {
		return err
	}
	if _, err := tryLock(n.address, exclusive); err != nil {
		return err
	}
	if _, err := n.address.WriteString(url + "\n"); err != nil {
		return err
	}
	return os.Rename(n.address.Name(), n.folder.path(addressFile))
}

// ModelURL returns the address at which a program runs an embedding model for this node; "" if none does.
func (n *Node) ModelURL() string {
	file, err := os.Open(n.folder.path(modelFile))
	if err != nil {
		return ""
	}
	defer file.Close()
	if stale, err := tryLock(file, shared); stale || err != nil {
		return "" // its port may be somebody else's by now
	}
	text, _ := io.ReadAll(file)
	url, _, _ := strings.Cut(string(text), "\n")
	return url
}

// WaitUnused returns nil when the last user has gone and the node is not busy. New users then wait
// until Close.
//
// Errors: ErrRemoved.
func (n *Node) WaitUnused(ctx context.Context, busy func() bool) error {
	return poll(ctx, idleInterval, func() (bool, error) {
		held, err := n.users.Stat()
		if err != nil {
			return false, err
		}
		if named, err := os.Stat(n.users.Name()); errors.Is(err, fs.ErrNotExist) || err == nil && !os.SameFile(held, named) {
			return false, ErrRemoved
		}
		if unused, err := tryLock(n.users, exclusive); !unused || !busy() {
			return unused, err
		}
		_, err = tryLock(n.users, unlocked) // new users may join meanwhile
		return false, err
	})
}

// Withdraw tells the users that the node is about to stop.
func (n *Node) Withdraw() error {
	if n.address == nil {
		return nil
	}
	return n.address.Close()
}

// Close lets the users who wait start the next node.
func (n *Node) Close() error { return n.users.Close() }
