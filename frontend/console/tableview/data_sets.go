package tableview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ImportSet is a data set that a job has loaded, or that was imported from files. A later load stores only
// the sources that have changed, and the next file of a source may have another name. So imports belong
// together if they share a source or a job.
type ImportSet struct {
	// Job is the name of its job, if that is known.
	Job string
	// Imports come with the newest first.
	Imports []v1.Import
}

// ImportSets groups imports, which come with the newest first, and keeps that order. jobs has the name of the
// job for those imports of which it is known.
func ImportSets(imports []v1.Import, jobs map[assertion.Hash]string) []ImportSet {
	related := func(a, b *v1.Import) bool {
		sameJob := jobs[a.ID] != "" && jobs[a.ID] == jobs[b.ID]
		return sameJob || slices.ContainsFunc(a.Sources, func(s v1.ImportSource) bool { return hasSource(b, s.SourceHash) })
	}

	// Each import is labelled with the index of the newest one in its set.
	labels := make([]int, len(imports))
	for i := range imports {
		labels[i] = i
		for j := range i {
			if labels[i] == labels[j] || !related(&imports[i], &imports[j]) {
				continue
			}

			kept, merged := min(labels[i], labels[j]), max(labels[i], labels[j])
			for k := range i + 1 {
				if labels[k] == merged {
					labels[k] = kept
				}
			}
		}
	}

	sets := make([]ImportSet, len(imports))
	for i, made := range imports {
		set := &sets[labels[i]]
		set.Job, set.Imports = cmp.Or(set.Job, jobs[made.ID]), append(set.Imports, made)
	}
	return slices.DeleteFunc(sets, func(s ImportSet) bool { return len(s.Imports) == 0 })
}

func hasSource(made *v1.Import, source assertion.Hash) bool {
	return slices.ContainsFunc(made.Sources, func(s v1.ImportSource) bool { return s.SourceHash == source })
}

// ByJob reports whether a job has made an import. Only a job gives its sources positions.
func ByJob(made v1.Import) bool {
	return slices.ContainsFunc(made.Sources, func(s v1.ImportSource) bool { return s.Edition != nil && s.Edition.Position > 0 })
}

// IsJob reports whether a job has loaded the set.
func (s ImportSet) IsJob() bool { return slices.ContainsFunc(s.Imports, ByJob) }

// Has reports whether an import belongs to the set.
func (s ImportSet) Has(id assertion.Hash) bool {
	return slices.ContainsFunc(s.Imports, func(made v1.Import) bool { return made.ID == id })
}

// Name is that of the job, or else of the newest file. The names of the sources stand in for either.
func (s ImportSet) Name() string {
	if s.Job != "" || !s.IsJob() && s.Imports[0].File != "" {
		return cmp.Or(s.Job, s.Imports[0].File)
	}

	var names []string
	for _, made := range slices.Backward(s.Imports) {
		for _, source := range made.Sources {
			names = append(names, source.Name)
		}
	}
	return strings.Join(Lines(names), ", ")
}

// IDs returns enough of its imports to cover all of its sources. An import lists only the first of those.
func (s ImportSet) IDs() (ids []assertion.Hash) {
	covered := map[assertion.Hash]bool{}
	for _, made := range s.Imports {
		before := len(covered)
		for _, source := range made.Sources {
			covered[source.SourceHash] = true
		}

		if len(covered) > before || made.SourceCount > len(made.Sources) {
			ids = append(ids, made.ID)
		}
	}
	return ids
}

// Prefixes returns, sorted, the beginnings that several of some subjects share. A beginning reaches up to the
// first colon or slash after the visitor's scope, or to the end of the host in a URL.
func Prefixes(subjects []string, scope string) []string {
	counts := map[string]int{}
	for _, subject := range Lines(subjects) {
		if prefix := prefixOf(subject, scope); prefix != "" {
			counts[prefix]++
		}
	}

	maps.DeleteFunc(counts, func(_ string, n int) bool { return n < 2 })
	return slices.Sorted(maps.Keys(counts))
}

func prefixOf(subject, scope string) string {
	rest, inScope := strings.CutPrefix(subject, scope)
	end := strings.IndexAny(rest, ":/")
	if !inScope || end < 0 {
		return ""
	}

	if afterScheme, isURL := strings.CutPrefix(rest[end:], "://"); isURL {
		host, _, hasPath := strings.Cut(afterScheme, "/")
		if !hasPath {
			return ""
		}
		end += len("://") + len(host)
	}
	return scope + rest[:end+1]
}
