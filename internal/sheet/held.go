package sheet

import (
	"bytes"
	"io"
	"os"

	"github.com/stemedb/stemedb/api/v1"
)

// heldInMemory is how much of a held output needs no temporary file.
const heldInMemory = 256 << 10

// held is a Writer whose output stays back until it is closed.
type held struct {
	Writer
	to io.Writer
	// The output so far is that in file, which may be nil, and then that in rest.
	file *os.File
	rest bytes.Buffer
}

// NewHeld is New for a receiver that must get all of a table or nothing, in any format.
func NewHeld(w io.Writer, f Format, columns []v1.TableColumn) (Writer, error) {
	if f.hasTypes() { // they write nothing before they are closed
		return New(w, f, columns)
	}

	h := &held{to: w}
	rows, err := New(h, f, columns)
	if err != nil {
		h.Abort()
		return nil, err
	}

	h.Writer = rows
	return h, nil
}

func (h *held) Write(p []byte) (_ int, err error) {
	h.rest.Write(p)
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

func (h *held) Close() error {
	defer h.Abort()
	if err := h.Writer.Close(); err != nil {
		return err
	}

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

func (h *held) Abort() {
	if h.file != nil {
		removeTemp(h.file)
	}
}
