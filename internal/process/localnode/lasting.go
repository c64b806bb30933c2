package localnode

import (
	"context"
	"errors"
	"os"
)

// HeaderNoSuggestions marks a request of a command that never shows the names which are suggested for
// an empty list of claims or an unknown concept. An embedded node builds no search index for those.
const HeaderNoSuggestions = "X-Stemedb-No-Suggestions"

// Last tells the node that this user stays, as a memory does. From then on, the node keeps its
// search index, its truth model and its list of disputes current until it stops.
func (u *User) Last(ctx context.Context) (err error) {
	if u.lasting, err = u.folder.open(lastingFile); err != nil {
		return err
	}
	return poll(ctx, waitInterval, func() (bool, error) { return tryLock(u.lasting, shared) })
}

// WaitLasting returns nil when a user has called Last.
func (n *Node) WaitLasting(ctx context.Context) error {
	return poll(ctx, idleInterval, func() (bool, error) {
		file, err := os.Open(n.folder.path(lastingFile))
		if err != nil {
			return false, unlessMissing(err)
		}
		free, err := tryLock(file, exclusive)
		return !free, errors.Join(err, file.Close())
	})
}
