package localnode

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// NodeFlag makes `stemedb local` the node itself rather than one of its users.
const NodeFlag = "as-node"

// leaveTimeout bounds how long the last user waits for the node to stop.
const leaveTimeout = 30 * time.Second

// User keeps the embedded node of a data directory running until Leave.
type User struct {
	// URL and APIKey give access to the node.
	URL    string `json:"url"`
	APIKey string `json:"api_key"`
	// Warnings tell of a recovery and of foreign files, once ReadWarnings has been called.
	Warnings []string `json:"warnings,omitempty"`

	folder                  folder
	users, address, lasting *os.File
}

// Join returns once the node of a data directory is ready. If none runs, it starts program, which
// is stemedb.
func Join(ctx context.Context, program, dataDir string) (*User, error) {
	dataDir, err := filepath.Abs(dataDir)
	if err != nil {
		return nil, err
	}
	u := &User{folder: folderIn(dataDir)}
	if err := u.join(ctx, program, dataDir); err != nil {
		u.close()
		return nil, fmt.Errorf("open %s: %w", dataDir, err)
	}
	return u, nil
}

func (u *User) join(ctx context.Context, program, dataDir string) (err error) {
	if err := u.folder.create(); err != nil {
		return err
	}
	if u.users, err = u.folder.open(usersFile); err != nil {
		return err
	}
	if err := poll(ctx, waitInterval, func() (bool, error) { return tryLock(u.users, shared) }); err != nil {
		return err
	}
	var failure <-chan error // of the node that this user has started
	return poll(ctx, waitInterval, func() (ready bool, err error) {
		if ready, err = u.readAddress(); ready || err != nil {
			return ready, err
		}
		if failure == nil {
			failure, err = u.startIfVacant(program, dataDir)
		}
		select {
		case err = <-failure:
		default:
		}
		return false, err
	})
}

// readAddress reports whether a node is ready, and then notes how to reach it.
func (u *User) readAddress() (ready bool, err error) {
	file, err := os.Open(u.folder.path(addressFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if stale, err := tryLock(file, shared); stale || err != nil {
		return false, errors.Join(err, file.Close())
	}
	u.address = file
	url, err := io.ReadAll(file)
	if err != nil {
		return false, err
	}
	key, err := os.ReadFile(u.folder.path(keyFile))
	if err != nil {
		return false, fmt.Errorf("%w: the node makes a new API key once all its users have ended", err)
	}
	u.URL, u.APIKey = strings.TrimSpace(string(url)), strings.TrimSpace(string(key))
	return true, nil
}

// startIfVacant starts the node unless one runs or starts already. The channel, nil in that
// case, says why the new node has ended.
func (u *User) startIfVacant(program, dataDir string) (<-chan error, error) {
	running, err := u.folder.open(runningFile)
	if err != nil {
		return nil, err
	}
	defer running.Close()
	if vacant, err := tryLock(running, exclusive); !vacant {
		return nil, err
	}
	logPath := u.folder.path(logFile)
	if err := errors.Join(unlessMissing(os.Rename(logPath, logPath+".1")), unlessMissing(os.Remove(u.folder.path(toldFile)))); err != nil {
		return nil, err
	}
	log, err := u.folder.open(logFile)
	if err != nil {
		return nil, err
	}
	node := exec.Command(program, "local", "--"+NodeFlag, "--data-dir", dataDir) //nolint:noctx // it outlives this process
	node.Stderr, node.ExtraFiles, node.SysProcAttr = log, []*os.File{running}, ownSession()
	if err := node.Start(); err != nil {
		return nil, errors.Join(err, log.Close())
	}
	failure := make(chan error, 1)
	go func() { // ends with the node, which it reaps
		defer log.Close()
		_ = node.Wait() // ProcessState has the outcome
		failure <- fmt.Errorf("the node did not start (%v): %s", node.ProcessState, lastWords(log))
	}()
	return failure, nil
}

// lastWords returns the error with which a node has ended, or where to look for the reason. The
// log may have been renamed by then.
func lastWords(log *os.File) string {
	text, _ := io.ReadAll(io.NewSectionReader(log, 0, 1<<20))
	if _, message, found := strings.Cut("\n"+string(text), "\nstemedb: "); found {
		return strings.TrimSpace(message)
	}
	return "see " + log.Name()
}

// Lost reports whether the node has ended, in which case the user must leave and join again.
func (u *User) Lost() (bool, error) { return tryLock(u.address, shared) }

// WaitLost returns nil when the node has ended.
func (u *User) WaitLost(ctx context.Context) error { return poll(ctx, idleInterval, u.Lost) }

// Leave ends the use. If it was the last one, Leave waits until the node has stopped, so that the
// data directory can be moved, removed or served afterwards.
func (u *User) Leave(ctx context.Context) error {
	u.close()
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), leaveTimeout,
		fmt.Errorf("the node has not stopped within %v: see %s", leaveTimeout, u.folder.path(logFile)))
	defer cancel()
	return poll(ctx, waitInterval, func() (bool, error) {
		if vacant, err := u.folder.vacant(); vacant || err != nil {
			return vacant, err
		}
		return u.folder.inUse()
	})
}

func (u *User) close() {
	_, _, _ = u.lasting.Close(), u.users.Close(), u.address.Close() // nothing was written, and each may be nil
}

// inUse reports whether the node has users, and not merely a lock of its own because it stops.
func (f folder) inUse() (bool, error) {
	users, err := f.open(usersFile)
	if err != nil {
		return false, err
	}
	defer users.Close()
	if unused, err := tryLock(users, exclusive); unused || err != nil {
		return false, err
	}
	return tryLock(users, shared)
}
