package query

import "github.com/stemedb/stemedb/index/search"

// TrySearch runs a lookup in the search index and reports whether it worked. The index only
// saves time here: if it is off, rebuilding, outdated or damaged, callers scan instead.
func TrySearch(open func() (*search.Snapshot, error), lookUp func(*search.Snapshot) error) bool {
	snapshot, err := open()
	if err != nil {
		return false
	}
	usable := !snapshot.Outdated() && lookUp(snapshot) == nil
	return snapshot.Close() == nil && usable
}

// indexedSubjects returns the subjects that the search index finds similar to a name.
func (r Reader) indexedSubjects(name string) (near []string, _ error) {
	if r.KnownAt != nil { // the answer must not change with later writes
		return nil, nil
	}
	if err := r.NeedSearch(); err != nil {
		return nil, err
	}
	TrySearch(r.Engine.SearchIndex().Snapshot, func(s *search.Snapshot) (err error) {
		near, err = s.NearSubjects(name, r.Scope, maxChecked)
		return err
	})
	return near, nil
}
