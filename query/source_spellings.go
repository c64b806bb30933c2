package query

import (
	"fmt"
	"hash/maphash"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

const (
	// sourcesPerGeneration bounds sourceSpellings to about 100 MB. It knows the newest one to two
	// million sources.
	sourcesPerGeneration = 1 << 20
	// maxSourceSpellings bounds the spellings of one source that are kept.
	maxSourceSpellings = 8
)

// sourceSpellings finds sources by spelling. The index knows them only by their hashes, so this
// follows their registrations in the log, and catches up whenever it is asked. It holds no text,
// only where to read it, so an erasure needs no attention.
type sourceSpellings struct {
	lock    chan struct{} // holds an element while the rest is in use
	cluster string
	after   assertion.Position
	// newer and older map a spelling's key and its number to a registration.
	newer, older map[uint64]assertion.Position
}

func sourceSlot(key string, n int) uint64 { return maphash.String(RecentSeed, key) + uint64(n) }

func (s *sourceSpellings) lookup(key string) (found []assertion.Position) {
	for _, generation := range []map[uint64]assertion.Position{s.older, s.newer} {
		for n := range maxSourceSpellings {
			at, ok := generation[sourceSlot(key, n)]
			if !ok {
				break
			}
			found = append(found, at)
		}
	}
	return found
}

func (s *sourceSpellings) add(key string, at assertion.Position) {
	if s.newer == nil || len(s.newer) == sourcesPerGeneration {
		s.older, s.newer = s.newer, map[uint64]assertion.Position{}
	}
	for n := range maxSourceSpellings {
		if _, taken := s.newer[sourceSlot(key, n)]; !taken || n == maxSourceSpellings-1 {
			s.newer[sourceSlot(key, n)] = at
			return
		}
	}
}

// registrations returns where sources with a spelling.SameSource key were registered, oldest first.
func (r Reader) registrations(key string) ([]assertion.Position, error) {
	s := &r.Engine.sources
	select {
	case s.lock <- struct{}{}:
		defer func() { <-s.lock }()
	case <-r.Ctx.Done():
		return nil, r.Ctx.Err()
	}
	if id := r.View.ClusterID(); id != s.cluster {
		s.cluster, s.after, s.newer, s.older = id, assertion.Position{}, nil, nil
	}
	end := assertion.EndOf(r.Index())
	for s.after.Compare(end) < 0 {
		if err := r.Ctx.Err(); err != nil {
			return nil, err
		}
		events, more, err := r.View.Feed(s.after, v1.MaxLimit, assertion.KindSource)
		if err != nil {
			return nil, err
		}
		for _, e := range events {
			if name := SourceText(e.Entry); name != "" {
				s.add(spelling.SameSource(name), e.Commit.Position)
			}
			s.after = e.Commit.Position
		}
		if !more {
			s.after = end
		}
	}
	return s.lookup(key), nil
}

func SourceHash(text string) assertion.Hash { return blake3.Sum256([]byte(text)) }

// SourceText returns the text that a registered source's hash was made from, or "" if the
// registration does not have it.
func SourceText(e assertion.Entry) string {
	if source, ok := e.(*assertion.Source); ok {
		return source.HashedName()
	}
	return ""
}

// SourcesLike returns the sources in use that are the same as a name by spelling.SameSource, the
// first registered first. They may include the name.
func (r Reader) SourcesLike(name string) (names []string, _ error) {
	key := spelling.SameSource(name)
	positions, err := r.registrations(key)
	if err != nil {
		return nil, err
	}
	for _, at := range positions {
		before := assertion.Position{Index: at.Index, Offset: at.Offset - 1}
		if at.Offset == 0 {
			before.Index--
		}
		events, _, err := r.View.Feed(before, 1, assertion.KindSource)
		if err != nil {
			return nil, err
		}
		if len(events) > 0 && spelling.SameSource(SourceText(events[0].Entry)) == key {
			names = Union(names, []string{SourceText(events[0].Entry)})
		}
	}
	// A DOI is also found if claims have only its hash.
	return paging.Keep(Union(names, SortedSet(spelling.DOIForms(name))), maxSourceSpellings, r.sourceInUse)
}

// sourceInUse reports whether a claim in the reader's scope rests on a source, whatever has become
// of the two. Without a scope, it is enough that the source is registered.
func (r Reader) sourceInUse(name string) (bool, error) {
	hash := SourceHash(name)
	if r.Scope == "" {
		if record, err := r.View.Source(hash); record.Source != nil || err != nil {
			return err == nil, err
		}
	}
	return r.CitedInScope(OnSource(hash))
}

// CitedInScope reports whether a short scan finds a claim in the reader's scope among those on a source.
func (r Reader) CitedInScope(onSource assertion.Filter) (found bool, _ error) {
	complete, err := r.Walk(onSource, ShortScan, func(c *assertion.Claim) bool {
		found = r.Sees(c.Subject)
		return !found
	})
	if found || complete || err != nil {
		return found, err
	}
	onSource.Subject, onSource.SubjectPrefix = r.Scope, r.Scope != "" // the scope may have fewer claims
	return r.Exists(onSource)
}

func (r Reader) spellSources(names []string, exact bool) ([]v1.Spelling, error) {
	first := map[string]string{}
	return spellEach("source", names, func(name string) (s v1.Spelling, err error) {
		if used, err := r.sourceInUse(name); used || err != nil {
			return s, err
		}
		others, err := r.SourcesLike(name)
		if err != nil {
			return s, err
		}
		key := spelling.SameSource(name)
		if len(others) == 0 && first[key] == "" {
			first[key] = name
			return s, nil
		} else if len(others) == 0 {
			others = []string{first[key]}
		}
		if _, doi := spelling.DOI(name); doi || !exact {
			return v1.Spelling{Use: others[0]}, nil
		}
		s.Similar = paging.First(others, maxWarnedSpellings)
		s.Note = fmt.Sprintf("the new source %q differs only in spelling from %s; they count as separate sources", name, QuoteAll(s.Similar))
		return s, nil
	})
}
