package flow

import (
	"fmt"
	"time"
)

const (
	// targetQueue is how long a transfer may make other messages wait on its link.
	targetQueue = 50 * time.Millisecond

	// minWindow takes 33 ms at 1 Mbit/s. It holds two receipts' worth, so a full window always earns one.
	minWindow     = 2 * receiptBytes
	initialWindow = 16 << 10
	maxWindow     = 16 << 20
	// maxChunk bounds one write, and the payload of a frame.
	maxChunk = 64 << 10

	// windowMemory is how long a window that is not used stays valid. The link may have become slower since.
	windowMemory = time.Second
)

// window decides how many bytes may be on their way. A link delivers the bytes in flight once per
// round trip, which gives its rate. The window is what that rate delivers in the round trip of the
// empty link plus targetQueue.
type window struct {
	size int
	// base is the round trip of the link without this transfer's queue.
	base time.Duration
	// usedAt is when at least half of the window was last in flight.
	usedAt time.Time

	sent, acknowledged uint64
	chunks             []chunk // from the one with the last acknowledged byte on
}

// chunk is one write.
type chunk struct {
	end      uint64 // the offset after its last byte
	inFlight int    // including itself
	sentAt   time.Time
}

func newWindow(roundTrip time.Duration) window {
	return window{size: initialWindow, base: roundTrip}
}

func (w *window) inFlight() int { return int(w.sent - w.acknowledged) }

// take returns how many of the wanted bytes may be sent now, and counts them as sent.
func (w *window) take(wanted int, now time.Time) int {
	if w.inFlight() < minWindow && now.Sub(w.usedAt) > windowMemory+w.base {
		w.size = min(w.size, initialWindow)
	}
	room := w.size - w.inFlight()
	if room < min(wanted, receiptBytes) {
		return 0
	}
	taken := min(wanted, room, maxChunk)
	w.sent += uint64(taken)
	w.chunks = append(w.chunks, chunk{end: w.sent, inFlight: w.inFlight(), sentAt: now})
	if 2*w.inFlight() >= w.size {
		w.usedAt = now
	}
	return taken
}

// acknowledge notes that the peer has read more bytes. Only a receipt measures the link, because
// an answer also includes the time for which the peer has worked.
func (w *window) acknowledge(read uint32, receipt bool, now time.Time) error {
	if int64(read) > int64(w.inFlight()) {
		return fmt.Errorf("the peer acknowledges %d bytes, but only %d are on their way", read, w.inFlight())
	}
	w.acknowledged += uint64(read)
	for len(w.chunks) > 0 && w.chunks[0].end < w.acknowledged {
		w.chunks = w.chunks[1:]
	}
	// A receipt for fewer bytes has waited for the peer's timer.
	if receipt && read >= receiptBytes {
		last := w.chunks[0] // it holds the last byte that was read
		w.adjust(last.inFlight-int(last.end-w.acknowledged), now.Sub(last.sentAt))
	}
	return nil
}

// adjust sizes the window by a byte's round trip, given how many bytes were in flight up to that one.
func (w *window) adjust(inFlight int, roundTrip time.Duration) {
	// So few bytes cause no queue. This is how a link that has become longer is noticed.
	if roundTrip < w.base || inFlight <= minWindow {
		w.base = roundTrip
	}
	queue := roundTrip - w.base
	fitting := 2 * inFlight
	if queue > targetQueue/4 {
		fitting = min(fitting, int(float64(inFlight)*float64(w.base+targetQueue)/float64(roundTrip)))
	}
	if queue <= targetQueue {
		fitting = max(fitting, w.size)
	}
	w.size = min(max(fitting, minWindow), maxWindow)
}
