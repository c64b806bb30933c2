package fsm

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// ErasedResults returns the results of the entries that this node knows to be erased, by their
// place among the entries. A node that cannot read its state knows of none.
func (f *FSM) ErasedResults(entries []assertion.Entry) map[int]cluster.Result {
	f.mu.RLock()
	defer f.mu.RUnlock() // a rewrite must not close the database meanwhile
	db := f.db
	if db == nil {
		return nil
	}
	results, _ := db.ErasedResults(entries) // applying refuses them too, and the index reports damage itself
	return results
}
