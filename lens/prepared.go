package lens

import (
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/sorted"
)

// Prepared are the claims on a large question in a form that can be weighed again and again, at any
// time and by any rules, without looking at each claim. The zero value has no claims. A Prepared
// never changes, so it is safe for concurrent use.
type Prepared struct {
	claims   []*assertion.Claim // newest first
	entries  []*entry           // in the same order
	derived  []*assertion.Claim // the claims that are derived from others
	editions map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]
	last     assertion.Position // no claim was stored later

	numbers *numbering
	// The entries' numbers are below these.
	sources, agents, speakers, values, kinds int
}

// entry is what one signer of a claim says, with numbers in the place of names.
type entry struct {
	// The claim's own fields are repeated here, so that weighing reads little memory.
	at                   assertion.Position
	timestamp, effective uint64
	confidence           float64
	from, until          int64
	class                assertion.SourceClass
	// A speaker is an agent on a source. Entries of one kind differ only in who says so, when and how surely.
	source, agent, speaker, value, kind int32

	// renewal is as in a statement, and edited says that the source has an edition.
	renewal                                   uint32
	denies, listed, derived, edited, imported bool
	dating                                    dateOrigin
	complete, amends                          bool
	// first marks one entry of each claim. It is silent if no signer of the claim counts.
	first, silent bool

	// edition is the one that the claim belongs to, or nil.
	edition *assertion.ImportStep
	// renewed is the entry as the latest edition of its source repeats it, or nil.
	renewed *entry
	claim   *assertion.Claim
	signer  assertion.AgentID
}

// numbering gives names their numbers. It only grows, and a Prepared shares it with those made from it.
type numbering struct {
	sync.RWMutex
	sources  map[assertion.Hash]int32
	agents   map[assertion.AgentID]int32
	speakers map[[2]int32]int32
	values   map[assertion.ObjectValue]int32
	kinds    map[entryKind]int32
}

type entryKind struct {
	value              int32
	class              assertion.SourceClass
	denies, weightless bool
}

func number[K comparable](numbers *map[K]int32, name K) int32 {
	n, known := (*numbers)[name]
	if !known {
		if *numbers == nil {
			*numbers = map[K]int32{}
		}
		n = int32(len(*numbers))
		(*numbers)[name] = n
	}
	return n
}

// Len is the number of claims.
func (p *Prepared) Len() int { return len(p.claims) }

// Claims returns the claims, newest first. The caller must not change them.
func (p *Prepared) Claims() []*assertion.Claim { return p.claims }

// With returns the claims of p without those at some positions, and with some others. A claim that
// has changed is among both. editions are as in Rules, for the added claims.
func (p *Prepared) With(without []assertion.Position, added []*assertion.Claim, editions map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]) *Prepared {
	next := *p
	next.drop(without)
	if len(editions) > 0 {
		next.editions = maps.Clone(editions)
		maps.Insert(next.editions, maps.All(p.editions))
	}
	added = slices.SortedFunc(slices.Values(added), assertion.NewestFirst)
	entries := next.number(added)
	next.claims = sorted.Merged(next.claims, added, assertion.NewestFirst)
	next.entries = sorted.Merged(next.entries, entries, (*entry).newestFirst)
	for _, c := range added {
		if len(c.DerivedFrom) > 0 {
			next.derived = append(slices.Clip(next.derived), c)
		}
		if c.Commit.Compare(next.last) > 0 {
			next.last = c.Commit.Position
		}
	}
	return &next
}

func (p *Prepared) drop(positions []assertion.Position) {
	dropped := map[assertion.Position]bool{}
	for _, at := range positions {
		if at.Compare(p.last) <= 0 {
			dropped[at] = true
		}
	}
	if len(dropped) == 0 {
		return
	}
	entries, claims := make([]*entry, 0, len(p.entries)), make([]*assertion.Claim, 0, len(p.claims))
	for _, e := range p.entries {
		if dropped[e.at] {
			continue
		}
		entries = append(entries, e)
		if e.first {
			claims = append(claims, e.claim)
		}
	}
	p.entries, p.claims = entries, claims
	p.derived = slices.DeleteFunc(slices.Clone(p.derived), func(c *assertion.Claim) bool { return dropped[c.Commit.Position] })
}

// number makes the entries of claims.
func (p *Prepared) number(claims []*assertion.Claim) []*entry {
	if p.numbers == nil {
		p.numbers = new(numbering)
	}
	n := p.numbers
	n.Lock()
	defer n.Unlock()
	all := make([]entry, 0, len(claims))
	for _, c := range claims {
		e, before := entryOf(c), len(all)
		named := c.NamedSource()
		e.source, e.value, e.derived = number(&n.sources, named), number(&n.values, c.Object), e.derived || named != c.SourceHash
		e.complete = c.Complete()
		_, e.amends = c.Amends()
		e.edited = p.editions[c.SourceHash] != nil
		if assertion.Covers(p.editions[c.SourceHash], c) {
			e.edition = p.editions[c.SourceHash].Entry
		}
		e.kind = number(&n.kinds, entryKind{e.value, e.class, e.denies, e.confidence == 0})
		for e.signer = range signersOf(c) {
			e.agent = number(&n.agents, e.signer)
			e.speaker, e.first, e.renewed = number(&n.speakers, [2]int32{e.source, e.agent}), len(all) == before, nil
			e.dating = dateOriginOf(p.editions[c.SourceHash], c, e.signer)
			if repeated := repetition(p.editions[c.SourceHash], c, e.signer); repeated != nil {
				renewed := e
				renewed.claim, renewed.timestamp, renewed.effective = repeated, repeated.Timestamp, repeated.EffectiveTime()
				renewed.renewal, e.renewed = uint32(repeated.Timestamp-c.Timestamp), &renewed
			}
			all = append(all, e)
		}
		if len(all) == before {
			e.first, e.silent = true, true
			all = append(all, e)
		}
	}
	p.sources, p.agents, p.speakers, p.values, p.kinds = len(n.sources), len(n.agents), len(n.speakers), len(n.values), len(n.kinds)
	entries := make([]*entry, len(all))
	for i := range all {
		entries[i] = &all[i]
	}
	return entries
}

func entryOf(c *assertion.Claim) entry {
	q := c.Qualifiers()
	e := entry{
		claim: c, at: c.Commit.Position, timestamp: c.Timestamp, effective: c.EffectiveTime(), confidence: c.Confidence, class: c.SourceClass, imported: c.Imported,
		from: math.MinInt64, until: math.MaxInt64, denies: q.Denies, listed: c.List() != "", derived: len(c.DerivedFrom) > 0,
	}
	if q.From != nil {
		e.from = *q.From
	}
	if q.Until != nil {
		e.until = *q.Until
	}
	return e
}

// newestFirst is assertion.NewestFirst.
func (e *entry) newestFirst(o *entry) int {
	switch {
	case e.timestamp > o.timestamp:
		return -1
	case e.timestamp < o.timestamp:
		return 1
	}
	return o.at.Compare(e.at)
}

// Copies returns the claims that are derived from others, and those that they are derived from.
// Rules.Originals follow from these.
func (p *Prepared) Copies() []*assertion.Claim {
	if len(p.derived) == 0 {
		return nil
	}
	premises, copies := p.premises(), slices.Clone(p.derived)
	for _, c := range p.claims {
		if len(c.DerivedFrom) == 0 && premises[c.Hash] {
			copies = append(copies, c)
		}
	}
	return copies
}

func (p *Prepared) premises() map[assertion.Hash]bool {
	premises := map[assertion.Hash]bool{}
	for _, c := range p.derived {
		for _, h := range c.DerivedFrom {
			premises[h] = true
		}
	}
	return premises
}

// Weigh is the function Weigh for these claims and their editions, with one limit. The input serves
// only lenses that need no more than NeedsTally, NeedsNewest and NeedsClaims, and cannot be explained.
func (p *Prepared) Weigh(subject, predicate string, at uint64, g Grouping, rules Rules) Input {
	others := rules.Editions // which none of the claims belong to, but which say who speaks for a preferred source
	rules.Editions = p.editions
	if len(others) > 0 {
		rules.Editions = maps.Clone(others)
		maps.Copy(rules.Editions, p.editions)
	}
	in := Input{Subject: subject, Predicate: predicate, At: at, Stated: p.claims, Source: FromScan, Grouping: g, Version: rules.version(), Rules: rules, prepared: p}
	in.weigh(in.bundled())
	return in
}
