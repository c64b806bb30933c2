package httpapi

import "github.com/stemedb/stemedb/internal/files/cachefile"

// CacheDisputes makes the Server keep its list of disputes and its counts of verdicts in a file, which
// only the same version uses again. It must be called before Attach. The caller has the cache saved.
func (s *Server) CacheDisputes(path, version string) cachefile.Cache {
	return s.tracker.UseCache(path, version)
}

// CacheProofs is CacheDisputes for the upper levels of the tree over the history.
func (s *Server) CacheProofs(path string) cachefile.Cache {
	return s.prover.UseCache(path, s.config.Logger)
}
