package index

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// The sums do not know which claims are imported, so recording or undoing an import rewrites none of them.
// A reader finds the sources whose hearsay on the question is imported, and counts what they add as stated.

// errPartlyImported says that only some of a source's hearsay on a question is imported. The sums have
// only its strongest claim for each value, and which that is then depends on the time.
var errPartlyImported = errors.New("a source is partly imported")

const (
	// keepPartsAfter is how many sources and claims must have been looked at for the result to be kept.
	keepPartsAfter = 64
	// maxKeptParts bounds the values whose imported parts are kept in memory.
	maxKeptParts = 10_000
)

// importedParts keeps what imported sources add to the values of large questions. What it holds never
// changes, and no answer depends on it.
type importedParts struct {
	sync.Mutex
	kept   map[importedPartsKey]keptParts
	values int
}

type importedPartsKey struct {
	question seq
	many     bool
}

type keptParts struct {
	index   uint64
	byValue map[valueID]*tally
}

func (p *importedParts) get(of importedPartsKey) keptParts {
	p.Lock()
	defer p.Unlock()
	return p.kept[of]
}

func (p *importedParts) keep(of importedPartsKey, next keptParts) {
	p.Lock()
	defer p.Unlock()
	if next.index < p.kept[of].index {
		return
	}
	p.values += len(next.byValue) - len(p.kept[of].byValue)
	if p.kept == nil || p.values+len(p.kept) > maxKeptParts {
		p.kept, p.values = map[importedPartsKey]keptParts{}, len(next.byValue)
	}
	p.kept[of] = next
}

// findImported gives each value the part of its support that is from imported sources, if that can
// matter. The result is kept only for a question without
// copies, since a claim of any source can silence a copy on an imported one.
func (c *supportCounter) findImported(withoutCopies bool) error {
	db := c.view.db
	if db.used.lacks(aboutImportsOf) || !slices.ContainsFunc(c.values, func(v *countedValue) bool { return v.tally.hasHearsay() }) {
		return nil
	}
	var parts map[valueID]*tally
	var err error
	if withoutCopies {
		parts, err = c.keptImported()
	}
	if err == nil && parts == nil {
		var looked int
		if parts, looked, err = c.readImported(); err == nil && withoutCopies && looked >= keepPartsAfter {
			db.importedParts.keep(importedPartsKey{c.question, c.many}, keptParts{c.view.head.applied.Index, parts})
		}
	}
	for _, v := range c.values {
		if part := parts[v.id]; part != nil {
			v.imported = new(tally) // joining values changes it
			v.imported.merge(part)
		}
	}
	return err
}

// keptImported returns the kept parts, or nil if a claim of a source with imports may have changed since.
func (c *supportCounter) keptImported() (map[valueID]*tally, error) {
	db, of, now := c.view.db, importedPartsKey{c.question, c.many}, c.view.head.applied.Index
	kept := db.importedParts.get(of)
	if kept.byValue == nil {
		return nil, nil
	}
	changed, known, err := c.view.changedBetween([]assertion.Question{c.asked}, kept.index)
	if !known || kept.index > now && len(changed) > 0 {
		return nil, err
	}
	for _, s := range changed {
		stored, err := c.view.stored(s)
		if err != nil {
			return nil, err
		}
		if imported, err := c.view.hasImports(stored.claim.SourceHash); err != nil || imported {
			return nil, err
		}
	}
	if len(changed) == 0 || len(changed) >= rerankAfter {
		db.importedParts.keep(of, keptParts{now, kept.byValue})
	}
	return kept.byValue, nil
}

// readImported adds up what the imported sources that are not retracted add to each value.
func (c *supportCounter) readImported() (parts map[valueID]*tally, looked int, err error) {
	parts = map[valueID]*tally{}
	add := func(value valueID, t *strongestStatement) error {
		if parts[value] == nil {
			parts[value] = new(tally)
		}
		return parts[value].replaceSource(&strongestStatement{}, t)
	}
	sources, err := c.sourcesWith(aboutImportsOf, func(source assertion.Hash, record []byte) error {
		if _, gone := c.retracted[source]; gone {
			return nil
		}
		imported, claims, err := c.importsAll(source)
		looked += claims
		if err != nil || !imported {
			return err
		}
		switch r, err := decodeSource(record); {
		case err != nil:
			return err
		case r.kept > 0:
			return c.eachSourceSupport(source, func(v *countedValue, t *strongestStatement) error { return add(v.id, t) })
		case !r.only.silent:
			return add(r.only.value, &sourceSupportOf(&r.only).one)
		}
		return nil
	})
	return parts, looked + sources, err
}

// importsAll reports whether the hearsay that counts for a source is imported, and how many claims that is. If
// only some of it is, the error is errPartlyImported.
func (c *supportCounter) importsAll(source assertion.Hash) (all bool, claims int, err error) {
	err = c.walkStatements(source[:], nil, func(w signedStatement) error {
		if !w.class.Hearsay() {
			return nil
		}
		imported, err := c.isImported(w)
		if err == nil && claims > 0 && imported != all {
			return errPartlyImported
		}
		all, claims = imported, claims+1
		return err
	})
	return all, claims, err
}

// isImported reports whether the claim of a statement is imported hearsay.
func (c *supportCounter) isImported(w signedStatement) (bool, error) {
	if may, err := c.view.hasImports(w.source); err != nil || !may {
		return false, err
	}
	claim, err := c.view.peek(w.order.seq())
	return err == nil && claim.Imported, err
}

func (t *tally) hasHearsay() bool {
	for class := range assertion.SourceClass(assertion.NumTiers) {
		if class.Hearsay() && t.tiers[class].voices > 0 {
			return true
		}
	}
	return false
}

// replaceSource takes out what a source had added to a value, and puts in what it adds now.
func (c *countedValue) replaceSource(was, now *strongestStatement, imported bool) error {
	err := c.tally.replaceSource(was, now)
	if imported && c.imported != nil {
		err = errors.Join(err, c.imported.replaceSource(was, now))
	}
	return err
}

// confidenceWith is what is left of a tier's confidence at a time, if a part of it keeps what was stated.
func (t *tier) confidenceWith(lasting *tier, class assertion.SourceClass, at uint64) (float64, error) {
	var fading exactSum
	fading.magnitude.Neg(&lasting.decaying.magnitude)
	fading.shift = lasting.decaying.shift
	fading.merge(&t.decaying)
	if fading.magnitude.Sign() < 0 {
		return 0, fmt.Errorf("%w: imported sources give a value more support than it has", ErrCorrupt)
	}
	return fading.at(class, at) + lasting.stated.sum(), nil
}
