package limits

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"time"
)

// Changes is the next message of what changed on this node since it last
// reported, at most limit bytes; nil if nothing did.
func (b *Breakers) Changes(now time.Time, limit int) []byte {
	b.reportMu.Lock()
	defer b.reportMu.Unlock()
	message := []byte{breakerForm}
	for range b.shards {
		var full bool
		if message, full = b.appendChanges(&b.shards[b.next], message, now.UnixNano(), limit); full {
			break
		}
		b.next = (b.next + 1) % breakerShards
	}
	if len(message) == 1 {
		return nil
	}
	return message
}

// appendChanges adds what a shard has to report, and forgets what no longer
// matters; full if there is more than fits.
func (b *Breakers) appendChanges(s *breakerShard, message []byte, now int64, limit int) (longer []byte, full bool) {
	s.mu.RLock()
	idle := len(s.records) == 0
	s.mu.RUnlock()
	if idle {
		return message, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for p := range s.changed {
		before := len(message)
		message = s.records[p].append(message, p)
		if len(message) > limit {
			return message[:before], true
		}
		delete(s.changed, p)
	}
	for p, r := range s.records {
		if r.over(now) {
			b.forget(s, p)
		}
	}
	return message, false
}

// A message: its form, then records up to the end: the principal, when its
// breaker was last closed (8 bytes), the number of failures (1 byte), and of
// each its time and instance (8 bytes each) and its reason, plus 128 if it was
// seen when the breaker was half-open.
func (r *record) append(b []byte, p Principal) []byte {
	b = binary.BigEndian.AppendUint64(p.append(b), uint64(r.closedAt))
	b = append(b, byte(len(r.failures)))
	for _, f := range r.failures {
		b = binary.BigEndian.AppendUint64(b, uint64(f.at))
		b = binary.BigEndian.AppendUint64(b, f.instance)
		reason := byte(f.reason)
		if f.trial {
			reason |= trialBit
		}
		b = append(b, reason)
	}
	return b
}

const trialBit = 0x80

// State is a message of everything that this node knows; of the newest events,
// if limit bytes do not hold all.
func (b *Breakers) State(now time.Time, limit int) []byte {
	var reported []line
	for i := range b.shards {
		s := &b.shards[i]
		s.mu.RLock()
		for p, r := range s.records {
			if !r.over(now.UnixNano()) {
				reported = append(reported, line{uint64(r.newest()), r.append(nil, p)})
			}
		}
		s.mu.RUnlock()
	}
	return appendLines([]byte{breakerForm}, reported, limit)
}

// Merge adds what another node reports. The error says that a message is not
// well-formed, what comes before the fault counts; or that it has times more than a
// minute ahead, all others count.
func (b *Breakers) Merge(now time.Time, message []byte) error {
	var ahead error
	r := begin(message, breakerForm)
	for r.more() {
		switch p, reported := r.record(); {
		case r.err != nil:
		case reported.newest() > now.Add(maxAhead).UnixNano():
			ahead = errAhead
		default:
			b.mergeRecord(p, reported, now.UnixNano())
		}
	}
	if err := cmp.Or(r.err, ahead); err != nil {
		return fmt.Errorf("failures from another node: %w", err)
	}
	return nil
}

func (b *Breakers) mergeRecord(p Principal, reported record, now int64) {
	if reported.over(now) {
		return
	}
	s := b.shard(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := b.remember(s, p, now); r != nil {
		r.merge(reported.closedAt, reported.failures)
	}
}

// record reads a record.
func (r *reader) record() (p Principal, reported record) {
	p = r.principal()
	reported.closedAt = r.time()
	reported.failures = make([]failure, r.uvarint(maxFailures)) // one byte, as the number is small
	last := failure{at: reported.closedAt, instance: ^uint64(0)}
	for i := range reported.failures {
		f := failure{at: r.time(), instance: r.uint64()}
		reason := r.byte()
		f.reason, f.trial = Reason(reason&^trialBit), reason&trialBit != 0
		if r.err == nil && (f.compare(last) <= 0 || f.reason < InvalidSignature || f.reason > OverQuota) {
			r.fail(errShort)
		}
		reported.failures[i], last = f, f
	}
	if r.err == nil && reported.newest() == 0 {
		r.fail(errShort)
	}
	return p, reported
}

// time reads unix nanoseconds.
func (r *reader) time() int64 {
	at := r.uint64()
	if at > math.MaxInt64 {
		r.fail(errShort)
	}
	return int64(at)
}
