package sheet

import (
	"bytes"
	"io"
	"os"
	"time"

	"github.com/stemedb/stemedb/api/v1"
)

const (
	// heldInMemory is how much of a held output needs no temporary file.
	heldInMemory = 256 << 10
	// An output is held up to maxHeldBytes, since temporary files may lie in memory, and up to maxHeldTime, since
	// a proxy gives up on a silent server.
	maxHeldBytes = 32 << 20
	maxHeldTime  = 30 * time.Second
)

// held is a Writer whose output stays back until it is closed, or reaches a limit.
type held struct {
	Writer
	to io.Writer
	// The output so far is that in file, which may be nil, and then that in rest.
	file *os.File
	rest bytes.Buffer
	// room and until are what is left of the limits. Once it is released, the output passes through.
	room     int
	until    time.Time
	released bool
}

// NewHeld is New for a receiver that should get all of a table or nothing. Only a very long one begins to arrive early.
func NewHeld(w io.Writer, f Format, columns []v1.TableColumn) (Writer, error) {
	if f.hasTypes() { // they write nothing before they are closed
		return New(w, f, columns)
	}

	h := &held{to: w, room: maxHeldBytes, until: time.Now().Add(maxHeldTime)}
	rows, err := New(h, f, columns)
	if err != nil {
		h.discard()
		return nil, err
	}

	h.Writer = rows
	return h, nil
}

func (h *held) Write(p []byte) (_ int, err error) {
	if h.released {
		return h.to.Write(p)
	}

	h.rest.Write(p)
	h.room -= len(p)
	if h.room < 0 || time.Now().After(h.until) {
		return len(p), h.release()
	}
	if h.rest.Len() < heldInMemory {
		return len(p), nil
	}

	if h.file == nil {
		h.file, err = createTemp()
		if err != nil {
			return 0, err
		}
	}

	_, err = h.rest.WriteTo(h.file)
	return len(p), err
}

// release passes on what is held.
func (h *held) release() error {
	defer h.discard()
	h.released = true

	if h.file != nil {
		if _, err := h.file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		if _, err := io.Copy(h.to, h.file); err != nil {
			return err
		}
	}

	_, err := h.rest.WriteTo(h.to)
	return err
}

func (h *held) discard() {
	if h.file != nil {
		removeTemp(h.file)
		h.file = nil
	}
}

func (h *held) Close() error {
	if err := h.Writer.Close(); err != nil {
		h.discard()
		return err
	}
	return h.release()
}

func (h *held) Abort() {
	if h.released {
		h.Writer.Abort()
	}
	h.discard()
}
