package index

import (
	"bytes"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/stemedb/stemedb/assertion"
)

// Finding the aliases of one name costs more than reading several in their order. So passes that have
// looked up many names read all aliases into memory, once that costs no more than they have spent.

const (
	// leastAliasLookups is after how many they first consider it. They do so again after twice as many.
	leastAliasLookups = 256
	aliasesPerLookup  = 4
	// A record takes about heldAliasBytes, and twice the length of its names.
	heldAliasBytes    = 400
	maxHeldAliasBytes = 32 << 20
)

// heldAliases is shared by the passes of a fork group, and by the fork groups of the newest state.
type heldAliases struct {
	lookups atomic.Int64
	all     atomic.Pointer[aliasTable]
}

// newestAliases finds the heldAliases of the newest state while any pass has them, so that work in short
// steps, each with a view of its own, does not start from nothing again and again.
type newestAliases struct {
	sync.Mutex
	of   *head
	held weak.Pointer[heldAliases]
}

// aliasesToShare returns the heldAliases for a new fork group.
func (v *View) aliasesToShare() *heldAliases {
	if v.known != nil || v.keys != nil || !v.db.snapshots.isNewest(v.head) {
		return new(heldAliases)
	}
	newest := &v.db.aliases
	newest.Lock()
	defer newest.Unlock()
	held := newest.held.Value()
	if held == nil || newest.of != v.head {
		held = new(heldAliases)
		newest.of, newest.held = v.head, weak.Make(held)
	}
	return held
}

// aliasTable has the keys of aboutAlias, and those of aboutCanonical.
type aliasTable struct{ byName, byCanonical aliasList }

type aliasList struct {
	// names are all that the keys begin with, even if their aliases are removed or unknown.
	names   []string
	holding map[string][]assertion.Recorded[*assertion.Alias]
}

// heldAliases returns the aliases that are in memory for a kind of lookup, or nil.
func (v *View) heldAliases(about byte) *aliasList {
	if v.pass == nil || v.pass.known != v.known {
		return nil
	}
	switch all := v.pass.forkGroup.aliases.all.Load(); {
	case all == nil:
		return nil
	case about == aboutAlias:
		return &all.byName
	default:
		return &all.byCanonical
	}
}

// noteAliasLookup counts one that the index has to answer, and reads all aliases if that has become cheaper.
func (v *View) noteAliasLookup() error {
	if v.pass == nil || v.pass.known != v.known || v.heldAliases(aboutAlias) != nil {
		return nil
	}
	held := v.pass.forkGroup.aliases
	lookups := int(held.lookups.Add(1))
	if lookups < leastAliasLookups || lookups&(lookups-1) != 0 || aliasesPerLookup*lookups >= 2*maxHeldAliasBytes/heldAliasBytes {
		return nil
	}
	table, err := v.readAliases(aliasesPerLookup*lookups, maxHeldAliasBytes)
	if table != nil {
		held.all.Store(table)
	}
	return err
}

// readAliases returns nil if there are more than so many records, or if they need more bytes than there is room for.
func (v *View) readAliases(most, room int) (*aliasTable, error) {
	var names, canonicals []string
	prefix := lookup(aboutAlias)
	err := v.db.walkGroups(v.snapshot, prefix, seqLen+len(zero), func(k, _ []byte) (bool, error) {
		name, canonical, _ := bytes.Cut(k[len(prefix):len(k)-seqLen-len(zero)], zero)
		room -= heldAliasBytes + 2*(len(name)+len(canonical))
		names, canonicals = append(names, string(name)), append(canonicals, string(canonical))
		if len(names) > most || room < 0 {
			return false, errStop
		}
		return false, nil
	})
	if err != nil || len(names) > most || room < 0 {
		return nil, err
	}
	records, err := allEntries[*assertion.Alias](v, prefix)
	if err != nil {
		return nil, err
	}
	slices.Sort(canonicals)
	table := new(aliasTable)
	table.byName.names, table.byCanonical.names = slices.Compact(names), slices.Compact(canonicals)
	for _, list := range []*aliasList{&table.byName, &table.byCanonical} {
		list.holding = make(map[string][]assertion.Recorded[*assertion.Alias], len(list.names))
	}
	for _, a := range newestInForce(records) {
		table.byName.holding[a.Entry.Name] = append(table.byName.holding[a.Entry.Name], a)
		table.byCanonical.holding[a.Entry.Canonical] = append(table.byCanonical.holding[a.Entry.Canonical], a)
	}
	return table, nil
}

// seeker returns a spelling.Seek among the names.
func (l *aliasList) seeker() func(from []byte) []byte {
	var found []byte
	return func(from []byte) []byte {
		i := sort.Search(len(l.names), func(i int) bool { return l.names[i] >= string(from) })
		if i == len(l.names) {
			return nil
		}
		found = append(found[:0], l.names[i]...)
		return found
	}
}
