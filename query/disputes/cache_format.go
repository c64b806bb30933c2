package disputes

import (
	"encoding/json"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/files/cachefile"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query/disputes/compact"
)

// The file of the list holds positions in the log, numbers and figures. It must never hold a name or a
// value, nor a hash of one, however short: version 0.4 may erase them without knowing the file. The only
// hashes are those by which package continuity recognizes the state. Raise cacheFormat with every change.

func (l *savedList) encode(e *cachefile.Encoder) {
	seen, _ := json.Marshal(l.seen) // it has nothing that could fail
	e.Bytes(seen)
	e.Uint(l.basis.purged)
	e.Bool(l.basis.aliased)
	e.Uint(l.at)
	e.Uint(uint64(l.needs))
	l.listProgress.encode(e)
	l.ledger.encode(e)
	sets := map[*sourceSet]int{}
	for n := range l.ledger.entries.Len() {
		if l.ledger.entries.At(n).flags&watched != 0 {
			encodeDispute(e, l.known[n], sets)
		}
	}
}

func (l *savedList) decode(d *cachefile.Decoder) {
	if json.Unmarshal(d.Bytes(), &l.seen) != nil {
		d.Fail()
	}
	l.basis = disputeBasis{cluster: l.seen.Cluster, purged: d.Uint(), aliased: d.Bool()}
	l.at = d.Uint()
	l.needs = lens.Needs(d.Uint())
	l.listProgress.decode(d)
	l.ledger = decodeLedger(d)
	l.known = map[uint32]*dispute{}
	var sets []*sourceSet
	for n := range l.ledger.entries.Len() {
		if l.ledger.entries.At(n).flags&watched != 0 {
			l.known[n] = decodeDispute(d, &sets)
		}
	}
}

func encodePosition(e *cachefile.Encoder, p assertion.Position) {
	e.Uint(p.Index)
	e.Uint(uint64(p.Offset))
}

func decodePosition(d *cachefile.Decoder) assertion.Position {
	return assertion.Position{Index: d.Uint(), Offset: uint16(d.Uint())}
}

func (p *listProgress) encode(e *cachefile.Encoder) {
	encodePosition(e, p.log.read.After)
	e.Bool(p.log.read.Again != nil)
	if p.log.read.Again != nil {
		encodePosition(e, *p.log.read.Again)
	}
	e.Uint(p.log.handledClaims)
	e.Uint(p.log.unseenStates.from)
	e.Uint(p.log.unseenStates.to)
	encodePosition(e, p.sweep.reached)
	e.Bool(p.sweep.done)
	e.Bool(p.log.namesPending)
}

func (p *listProgress) decode(d *cachefile.Decoder) {
	p.log.read.After = decodePosition(d)
	if d.Bool() {
		p.log.read.Again = new(decodePosition(d))
	}
	p.log.handledClaims = d.Uint()
	p.log.unseenStates.from = d.Uint()
	p.log.unseenStates.to = d.Uint()
	p.sweep.reached = decodePosition(d)
	p.sweep.done = d.Bool()
	p.log.namesPending = d.Bool()
}

// encode leaves out the counts, which follow from the entries.
func (l *verdictLedger) encode(e *cachefile.Encoder) {
	e.Uint(uint64(l.answers.Len()))
	e.Uint(uint64(len(l.predicates)))
	e.Count(int(l.entries.Len()))
	var last ledgerEntry
	for n := range l.entries.Len() {
		entry := l.entries.At(n)
		e.Int(int64(entry.entity) - int64(last.entity))
		e.Uint(uint64(entry.predicate))
		e.Uint(uint64(entry.flags)<<4 | uint64(entry.verdict))
		last = entry
	}
	l.records.Encode(e)
	l.anchors.Encode(e)
	l.uses.Encode(e)
	l.descriptions.Encode(e)
}

func decodeLedger(d *cachefile.Decoder) *verdictLedger {
	l := newVerdictLedger()
	entities := uint32(d.Uint())
	predicates := uint32(d.Uint())
	for range entities {
		l.answers.Append(0)
	}
	l.predicates = make([]ledgerPredicate, predicates)
	var entry ledgerEntry
	for range d.Count() {
		entry.entity += uint32(d.Int())
		entry.predicate = uint32(d.Uint())
		packed := d.Uint()
		entry.flags = entryFlags(packed >> 4)
		entry.verdict = uint8(packed & 15)
		if entry.entity >= entities || entry.predicate >= predicates || int(entry.verdict) > len(countedVerdicts) {
			d.Fail()
			return l
		}
		l.entries.Append(entry)
		l.count(entry, 1)
	}
	l.records = compact.DecodeLinks(d, l.entries.Len())
	l.anchors = compact.DecodeLinks(d, entities)
	l.uses = compact.DecodeLinks(d, entities)
	l.descriptions = compact.DecodeLinks(d, predicates)
	return l
}

// encodeDispute writes a set of sources where it is first used, and later only its number in sets.
func encodeDispute(e *cachefile.Encoder, d *dispute, sets map[*sourceSet]int) {
	e.Bool(d.listed)
	e.Bool(d.settled)
	e.Bool(d.ruled)
	e.Bool(d.outvoted)
	e.Bool(d.values != 0)
	e.Uint(uint64(d.needs))
	e.Int(int64(indexInTally(d.verdict, false)))
	e.Float(d.score)
	e.Float(d.dissent)
	encodeRank(e, d)
	e.Uint(math.MaxUint64 - d.changesAt)
	e.Bool(d.sources != nil)
	if d.sources == nil {
		return
	}
	if n, written := sets[d.sources]; written {
		e.Uint(uint64(n))
		return
	}
	n := len(sets)
	sets[d.sources] = n
	e.Uint(uint64(n))
	e.Count(len(d.sources.claims))
	for _, at := range d.sources.claims {
		encodePosition(e, at)
	}
}

func decodeDispute(d *cachefile.Decoder, sets *[]*sourceSet) *dispute {
	out := &dispute{watched: true, listed: d.Bool(), settled: d.Bool(), ruled: d.Bool(), outvoted: d.Bool()}
	if d.Bool() {
		out.values = anyName
	}
	out.needs = lens.Needs(d.Uint())
	if idx := d.Int(); idx >= 0 && idx < int64(len(countedVerdicts)) {
		out.verdict = countedVerdicts[idx]
	}
	out.score = d.Float()
	out.dissent = d.Float()
	out.gap, out.rankedAt = decodeRank(d)
	out.changesAt = math.MaxUint64 - d.Uint()
	if !d.Bool() {
		return out
	}
	n := d.Uint()
	if n < uint64(len(*sets)) {
		out.sources = (*sets)[n]
		return out
	}
	out.sources = &sourceSet{claims: make([]assertion.Position, d.Count())}
	for i := range out.sources.claims {
		out.sources.claims[i] = decodePosition(d)
	}
	*sets = append(*sets, out.sources)
	return out
}

// encodeRank writes only the power of two below a gap, because the gap and one of its numbers would tell
// the other. Such a dispute comes back as one that is overdue to be ranked again.
func encodeRank(e *cachefile.Encoder, d *dispute) {
	e.Bool(d.gap > 0)
	if d.gap > 0 {
		e.Int(int64(math.Ilogb(d.gap)))
	} else {
		e.Uint(d.rankedAt)
	}
}

func decodeRank(d *cachefile.Decoder) (gap float64, rankedAt uint64) {
	if d.Bool() {
		return math.Ldexp(1, int(d.Int())), 0
	}
	return 0, d.Uint()
}
