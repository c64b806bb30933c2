package blockhash

import "github.com/stemedb/stemedb/assertion"

// Prefixes are blocked prefixes, of which only the hashes and lengths are known.
type Prefixes struct {
	blocks  map[assertion.Block]bool
	lengths map[int]bool
}

// NewPrefixes takes those among some blocks.
func NewPrefixes(blocks []assertion.Block) Prefixes {
	p := Prefixes{blocks: map[assertion.Block]bool{}, lengths: map[int]bool{}}
	for _, block := range blocks {
		if block.Of == assertion.BlockPrefix {
			p.blocks[block], p.lengths[block.Length] = true, true
		}
	}
	return p
}

// None reports whether there are none.
func (p Prefixes) None() bool { return len(p.blocks) == 0 }

// In returns the prefixes with which the subjects of an entry begin, in no order.
func (p Prefixes) In(entry assertion.Entry) (found []string) {
	for _, subject := range subjectsOf(entry) {
		for n := range p.lengths {
			if n <= len(subject) && p.blocks[Prefix(subject[:n])] {
				found = append(found, subject[:n])
			}
		}
	}
	return found
}

func subjectsOf(entry assertion.Entry) []string {
	switch e := entry.(type) {
	case *assertion.Assertion:
		return []string{e.Subject}
	case *assertion.Alias:
		return []string{e.Name, e.Canonical}
	case *assertion.Settlement:
		return []string{e.Subject}
	case *assertion.Label:
		return []string{e.Subject}
	}
	return nil
}
