package localuser

import "errors"

var (
	// ErrOtherUser means that a connection belongs neither to the user of this process nor to root.
	ErrOtherUser = errors.New("the connection comes from another user of this machine")
	// ErrClosed means that the sender has closed its end, so that it has no owner and can be sent nothing.
	ErrClosed = errors.New("the sender has closed the connection before its user was known")
)
