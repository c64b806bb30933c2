package cli

import (
	"context"
	"errors"
	"io"
	"testing"
)

func TestAWaitForInputEndsWithItsContext(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	in, out := io.Pipe()
	defer out.Close()
	r := Interruptible(ctx, in)

	go out.Write([]byte("row"))
	got := make([]byte, 3)
	if _, err := io.ReadFull(r, got); err != nil || string(got) != "row" {
		t.Fatalf("got %q and %v, want the input", got, err)
	}

	go interrupt()
	if _, err := r.Read(got); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the end of the context", err)
	}
}
