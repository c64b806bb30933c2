package fsm

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cluster"
)

// Barred returns the results of the entries that this node knows to be erased, by their
// place among the entries. A node that cannot read its state knows of none.
func (f *FSM) Barred(entries []assertion.Entry) map[int]cluster.Result {
	f.mu.RLock()
	db := f.db
	f.mu.RUnlock()
	if db == nil {
		return nil
	}
	results, _ := db.Barred(entries) // applying refuses them too, and the index reports damage itself
	return results
}
