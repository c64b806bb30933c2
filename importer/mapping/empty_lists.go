package mapping

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// An empty cell says nothing, but the list [] says that the source gives no value. An edition withdraws the earlier
// ones anyway. A plain import has to unset them, unless another row has values for the same question and time.

// noteEmptyList takes a cell that has given no claim.
func (p *Plan) noteEmptyList(row *MappedRow, object field, shared *assertion.Assertion, source string) {
	if p.Basis != nil || row.Cell(object.index).Text == "" {
		return
	}
	column, cells := p.objectCells(&row.Row, object)
	if len(cells) > 0 {
		return
	}

	unset := new(*shared)
	unset.Object = assertion.Unknown()
	if p.mapper.mapping.ObjectColumn == "" {
		unset.Predicate = object.name
	}
	if cmp.Or(unset.Normalize(), unset.Validate()) != nil { // then no value can be stored under these names either
		return
	}
	row.EmptyLists = append(row.EmptyLists, Unsigned{Line: row.Line, Column: object.name, Source: source, Claim: unset, WholeList: true, field: object, typedBy: column})
}

// emptyLists has the digests of the keys, as in a keyLog, for which a file has an empty list and no value.
type emptyLists map[digest]bool

func emptyListKey(a *assertion.Assertion) digest { return digestOf(appendKey(nil, originOf(a), a)) }

func (e emptyLists) add(row *MappedRow) {
	for _, u := range row.EmptyLists {
		e[emptyListKey(u.Claim)] = true
	}
}

// noteValue takes the key of a claim, once all rows have been added.
func (e emptyLists) noteValue(key string) {
	if len(e) > 0 {
		delete(e, digestOf([]byte(key)))
	}
}

// filter takes those empty lists out of a row beside which the file has values.
func (e emptyLists) filter(row *MappedRow) {
	row.EmptyLists = slices.DeleteFunc(row.EmptyLists, func(u Unsigned) bool { return !e[emptyListKey(u.Claim)] })
}
