package limits

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"
)

// Changes is the next message of what changed on this node since it last
// reported, at most limit bytes; nil if nothing did.
func (m *Meter) Changes(now time.Time, limit int) []byte {
	m.reportMu.Lock()
	defer m.reportMu.Unlock()
	window := windowOf(now)
	message := appendMeterHead(nil, window, m.instance)
	head := len(message)
	for range m.shards {
		s := &m.shards[m.next]
		var full bool
		if message, full = s.appendChanges(message, window, limit); full {
			break
		}
		m.next = (m.next + 1) % meterShards
	}
	if len(message) == head {
		return nil
	}
	return message
}

// appendChanges adds what a shard has to report of a window, and forgets it; full
// if there is more than fits.
func (s *meterShard) appendChanges(message []byte, window uint64, limit int) (longer []byte, full bool) {
	const most = maxPrincipal + 2 + 2*binary.MaxVarintLen64
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.window != window {
		return message, false
	}
	for len(s.changed) > 0 {
		if len(message)+most > limit {
			return message, true
		}
		last := len(s.changed) - 1
		e := &s.entries[s.changed[last]]
		s.changed, e.waiting = s.changed[:last], false
		if e.own.charged > 0 { // not so if the place was given to one that only others reported
			message = appendUse(binary.AppendUvarint(e.who.append(message), 1), 0, e.own)
		}
	}
	return message, false
}

// A message: its form, the window, the number of instances, each 8 bytes; then
// entries up to the end: the principal, how many instances report it, and for
// each its place in the list and its two sums.
func appendMeterHead(b []byte, window uint64, instances ...uint64) []byte {
	b = binary.AppendUvarint(append(b, meterForm), window)
	b = binary.AppendUvarint(b, uint64(len(instances)))
	for _, o := range instances {
		b = binary.BigEndian.AppendUint64(b, o)
	}
	return b
}

func appendUse(b []byte, instance int, u use) []byte {
	b = binary.AppendUvarint(b, uint64(instance))
	b = binary.AppendUvarint(b, u.charged)
	return binary.AppendUvarint(b, u.refunded)
}

// State is a message of all usage that this node knows of in the window of a
// time; of the heaviest users only, if limit bytes do not hold all.
func (m *Meter) State(now time.Time, limit int) []byte {
	window := windowOf(now)
	var reported []line
	for i := range m.shards {
		s := &m.shards[i]
		s.mu.Lock()
		for j := range s.entries {
			e := &s.entries[j]
			n := len(e.reports)
			if e.own.charged > 0 {
				n++
			}
			if s.window != window || n == 0 {
				continue
			}
			text := binary.AppendUvarint(e.who.append(nil), uint64(n))
			if e.own.charged > 0 {
				text = appendUse(text, 0, e.own)
			}
			for _, t := range e.reports {
				text = appendUse(text, t.instance+1, t.use)
			}
			reported = append(reported, line{e.total(), text})
		}
		s.mu.Unlock()
	}
	// The list only grows in a window: read last, it has all that reported.
	instances := append([]uint64{m.instance}, m.instancesOf(window)...)
	return appendLines(appendMeterHead(nil, window, instances...), reported, limit)
}

// instancesOf lists who reported usage in a window.
func (m *Meter) instancesOf(window uint64) []uint64 {
	m.instanceMu.Lock()
	defer m.instanceMu.Unlock()
	if m.instanceWindow != window {
		return nil
	}
	return slices.Clone(m.instances)
}

// number returns the numbers of instances in a window: -1 of this meter itself,
// and of those for whom there is no room.
func (m *Meter) number(window uint64, instances []uint64) []int {
	m.instanceMu.Lock()
	defer m.instanceMu.Unlock()
	if window != m.instanceWindow && !stale(window, m.instanceWindow) {
		m.instanceWindow, m.instances = window, nil
	}
	numbers := make([]int, len(instances))
	for i, o := range instances {
		n := slices.Index(m.instances, o)
		switch {
		case o == m.instance || n < 0 && (len(m.instances) == maxInstances || window != m.instanceWindow):
			n = -1
		case n < 0:
			n = len(m.instances)
			m.instances = append(m.instances, o)
		}
		numbers[i] = n
	}
	return numbers
}

// Merge adds what another node reports. What is of a window just over or about to
// begin does not count, nor do more than 256 starts of nodes in one window.
// The error says that a message is not well-formed or of another hour; what
// comes before the fault counts.
func (m *Meter) Merge(now time.Time, message []byte) error {
	r := begin(message, meterForm)
	window := r.uvarint(1 << 40)
	instances := make([]uint64, r.uvarint(maxInstances+1))
	for i := range instances {
		instances[i] = r.uint64()
	}
	if r.err != nil {
		return fmt.Errorf("usage of another node: %w", r.err)
	}
	if current := windowOf(now); window != current {
		if window+1 == current || current+1 == window {
			return nil
		}
		return fmt.Errorf("usage of another node is of the window %d, this one's is %d: set the clocks", window, current)
	}
	numbers := m.number(window, instances)
	for r.more() {
		m.mergeEntry(r, now, numbers)
	}
	if r.err != nil {
		return fmt.Errorf("usage of another node: %w", r.err)
	}
	return nil
}

func (m *Meter) mergeEntry(r *reader, now time.Time, numbers []int) {
	p := r.principal()
	list := make([]report, r.uvarint(uint64(len(numbers))))
	sum := uint64(0)
	for i := range list {
		n := r.uvarint(uint64(max(len(numbers)-1, 0)))
		charged := r.uvarint(maxUse)
		list[i].use = use{charged, r.uvarint(charged)}
		if r.err != nil {
			return
		}
		list[i].instance = numbers[n]
		sum += list[i].use.total()
	}
	if r.err != nil {
		return
	}
	s := m.lockAt(p, now)
	defer s.mu.Unlock()
	if s.window != windowOf(now) {
		return
	}
	e := s.find(p)
	if e == nil && (len(s.entries) < shardEntries || sum > lightUse) {
		e = s.place(p)
	}
	if e != nil {
		s.change(e, func(e *meterEntry) { e.merge(list) })
	}
}

// merge adds the sums that are larger than the known ones.
func (e *meterEntry) merge(list []report) {
	for _, t := range list {
		if t.instance < 0 {
			continue
		}
		i := slices.IndexFunc(e.reports, func(known report) bool { return known.instance == t.instance })
		if i < 0 {
			i = len(e.reports)
			e.reports = append(e.reports, report{instance: t.instance})
		}
		known := &e.reports[i].use
		e.others -= known.total()
		known.charged, known.refunded = max(known.charged, t.use.charged), max(known.refunded, t.use.refunded)
		e.others += known.total()
	}
}
