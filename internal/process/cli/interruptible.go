package cli

import (
	"context"
	"io"
)

// Interruptible returns a reader whose wait for input ends with ctx, as after Ctrl-C. A read cannot be
// cancelled, so the one that was waiting may end only with the process.
func Interruptible(ctx context.Context, r io.Reader) io.Reader { return interruptible{ctx, r} }

type interruptible struct {
	ctx context.Context
	r   io.Reader
}

func (i interruptible) Read(p []byte) (int, error) {
	if err := i.ctx.Err(); err != nil {
		return 0, err
	}

	type result struct {
		data []byte
		err  error
	}
	done := make(chan result, 1)
	own := make([]byte, len(p)) // since the read may outlast this call
	go func() {
		n, err := i.r.Read(own)
		done <- result{own[:n], err}
	}()

	select {
	case got := <-done:
		return copy(p, got.data), got.err
	case <-i.ctx.Done():
		return 0, i.ctx.Err()
	}
}
