package assertion

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zeebo/blake3"
)

// DefaultLens stands in the place of a lens where none is chosen. In a description it clears the
// predicate's lens, and in a request it asks for the answer by the predicate's standing rules.
const DefaultLens = "default"

// rulesFormat is the cluster version from which on a description may set Prefer, Lens or RivalsWithin,
// or have TypeInteger.
const rulesFormat uint16 = 6

const (
	maxPreferred    = 8
	maxSourceName   = 2048
	maxRivalsWithin = 24 * time.Hour
)

// SourceNamed returns the source that a text stands for, which is either its hash or its name.
func SourceNamed(text string) Hash {
	if len(text) == 2*len(Hash{}) {
		if hash, err := ParseHash(text); err == nil {
			return hash
		}
	}
	return blake3.Sum256([]byte(text))
}

// Preferred returns the sources that Prefer names, in its order. The description may be nil.
func (p *Schema) Preferred() (sources []Hash) {
	if p == nil || p.Removed {
		return nil
	}
	for _, name := range p.Prefer {
		sources = append(sources, SourceNamed(name))
	}
	return sources
}

// DescriptionOf returns a copy of a predicate's description to edit. If d is nil, the result reads
// values as they are read without a description.
func DescriptionOf(name string, d *Schema) *Schema {
	switch {
	case d != nil:
		return new(*d)
	case ManyValued(name, nil):
		return &Schema{Name: name, Values: ValuesMany}
	}
	return &Schema{Name: name, Values: ValuesOne}
}

// PreferFirst puts a source before those that are preferred already. It is written as name if that
// stands for it, and as its hash if name is only a title.
func (p *Schema) PreferFirst(source Hash, name string) {
	isSource := func(text string) bool { return SourceNamed(text) == source }
	if !isSource(name) {
		name = source.String()
	}
	p.Prefer = append([]string{name}, slices.DeleteFunc(slices.Clone(p.Prefer), isSource)...)
}

// Keeping returns what is stored if p is written after another description, which may be nil. The
// standing rules that p does not name stay as they were. The result is p itself if none do.
func (p *Schema) Keeping(before *Schema) *Schema {
	if before == nil || before.Removed || p.Removed || (p.Prefer != nil || before.Prefer == nil) && (p.Lens != "" || before.Lens == "") {
		return p
	}
	kept := *p
	kept.Lens = cmp.Or(p.Lens, before.Lens)
	if p.Prefer == nil {
		kept.Prefer = before.Prefer
	}
	return &kept
}

// InForce returns the description without the rules that it clears. The record has them, so that
// it clears them wherever it is imported.
func (p Schema) InForce() *Schema {
	if len(p.Prefer) == 0 {
		p.Prefer = nil
	}
	if p.Lens == DefaultLens {
		p.Lens = ""
	}
	return &p
}

// RivalSeconds is the time within which statements on a fact that changes are rivals. It is a day
// unless RivalsWithin shortens it. The description may be nil.
func (p *Schema) RivalSeconds() uint64 {
	if p != nil && p.RivalsWithin != "" {
		if within, ok := parseRivalsWithin(p.RivalsWithin); ok {
			return uint64(within / time.Second)
		}
	}
	return uint64(maxRivalsWithin / time.Second)
}

func parseRivalsWithin(text string) (time.Duration, bool) {
	if text == "1d" {
		return maxRivalsWithin, true
	}
	within, err := time.ParseDuration(text)
	return within, err == nil && within >= 0 && within <= maxRivalsWithin && within%time.Second == 0 && len(text) <= maxUnit
}

// readPrefer leaves Prefer empty but not nil after an empty array.
func (p *Schema) readPrefer(r *jsonReader) error {
	p.Prefer = []string{}
	return readList(&p.Prefer, readString)(r)
}

func (p *Schema) readLens(r *jsonReader) error {
	err := readString(&p.Lens)(r)
	p.Lens = cmp.Or(p.Lens, DefaultLens)
	return err
}

// validateRules leaves it to package lens whether there is a lens of that name.
func (p *Schema) validateRules() error {
	refuse := func(field, detail, fix string) error {
		return &Error{Code: CodePredicateInvalid, Field: field, Detail: detail, Fix: fix}
	}
	_, readable := parseRivalsWithin(p.RivalsWithin)
	switch {
	case p.RivalsWithin != "" && !p.Changes:
		return refuse("rivals_within", "only a fact that changes has a time within which statements are rivals", "set changes, or leave it out")
	case p.RivalsWithin != "" && !readable:
		return refuse("rivals_within", quoted(p.RivalsWithin)+" is no time of at most a day", "give whole seconds, minutes or hours, as in 0s, 30m or 1h")
	case len(p.Lens) > maxUnit:
		return refuse("lens", quoted(p.Lens)+" is no lens", "give a name such as recency")
	case len(p.Prefer) > maxPreferred:
		return refuse("prefer", fmt.Sprintf("%d sources, more than %d", len(p.Prefer), maxPreferred), "keep those that you trust most")
	}
	sources := p.Preferred()
	for i, name := range p.Prefer {
		field := fmt.Sprintf("prefer[%d]", i)
		switch {
		case name == "" || len(name) > maxSourceName:
			return refuse(field, fmt.Sprintf("%d bytes, but a source's name has 1 to %d", len(name), maxSourceName), "give the source's name or its hash")
		case slices.Contains(sources[:min(i, len(sources))], SourceNamed(name)):
			return refuse(field, "the source is named twice", "leave it out")
		}
		if err := checkText(name, CodePredicateInvalid, field); err != nil {
			return err
		}
	}
	return checkText(p.Lens, CodePredicateInvalid, "lens")
}
