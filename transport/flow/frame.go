package flow

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"time"
)

const (
	headerSize = 8
	// receiptBytes is how much a Receiver reads before it sends a receipt.
	receiptBytes = 2 << 10
	// maxUnread bounds the answers that a Sender has received and that nobody has read yet.
	maxUnread = 64 << 20
)

// ErrStalled means that a transfer has stopped making progress.
var ErrStalled = errors.New("the transfer has stalled")

// appendFrame appends a frame that acknowledges so many bytes.
func appendFrame(dst []byte, read uint32, payload []byte) []byte {
	dst = binary.BigEndian.AppendUint32(dst, read)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(payload)))
	return append(dst, payload...)
}

func parseHeader(header *[headerSize]byte) (read, length uint32) {
	return binary.BigEndian.Uint32(header[:]), binary.BigEndian.Uint32(header[4:])
}

// explain turns an expired deadline into ErrStalled.
func explain(err error, limit time.Duration) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("%w: no byte has moved for %v", ErrStalled, limit.Round(time.Second))
	}
	return err
}
