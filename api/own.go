package api

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query"
)

// hintBatch adds that to the lines of a batch that existed.
func (s *Server) hintBatch(c *call, results []v1.BatchResult) {
	if !slices.ContainsFunc(results, func(r v1.BatchResult) bool { return r.Status == v1.StatusExists }) {
		return
	}
	s.afterWrite(c, func(r query.Reader) (err error) {
		for i := 0; i < len(results) && err == nil; i++ {
			if results[i].Status == v1.StatusExists {
				results[i].Hint, err = r.RestoreHint(*results[i].Hash)
			}
		}
		return err
	})
}
