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
	// ambiguous says that another set has a job of that name.
	ambiguous bool
}

// ImportSets groups imports, which come with the newest first, and keeps that order. jobs has the name of the
// job for those imports of which it is known.
func ImportSets(imports []v1.Import, jobs map[assertion.Hash]string) []ImportSet {
	sets, order := make([]ImportSet, len(imports)), map[assertion.Hash]int{}
	for i, made := range imports {
		sets[i], order[made.ID] = ImportSet{Job: jobs[made.ID], Imports: []v1.Import{made}}, i
	}

	sets = merge(merge(sets, shareASource), mayBeOneJob)
	for i := range sets {
		set := &sets[i]
		slices.SortFunc(set.Imports, func(a, b v1.Import) int { return cmp.Compare(order[a.ID], order[b.ID]) })
		for j := range sets {
			set.ambiguous = set.ambiguous || i != j && set.Job == sets[j].Job
		}
	}
	return sets
}

// merge joins each set with the later ones that are related to it, directly or through another.
func merge(sets []ImportSet, related func(a, b ImportSet) bool) []ImportSet {
	for i := 0; i < len(sets); i++ {
		for j := i + 1; j < len(sets); j++ {
			if related(sets[i], sets[j]) {
				sets[i].Job, sets[i].Imports = cmp.Or(sets[i].Job, sets[j].Job), append(sets[i].Imports, sets[j].Imports...)
				sets = slices.Delete(sets, j, j+1)
				j = i
			}
		}
	}
	return sets
}

func shareASource(a, b ImportSet) bool {
	return a.anyTwoSources(b, func(x, y v1.ImportSource) bool { return x.SourceHash == y.SourceHash })
}

// mayBeOneJob tells jobs of one name apart, since many are called job.yaml: a job has one source at each position.
func mayBeOneJob(a, b ImportSet) bool {
	return a.Job != "" && a.Job == b.Job && !a.anyTwoSources(b, func(x, y v1.ImportSource) bool {
		return x.Edition != nil && y.Edition != nil && x.Edition.Position > 0 && x.Edition.Position == y.Edition.Position
	})
}

// anyTwoSources reports whether a test holds for a source of each set.
func (s ImportSet) anyTwoSources(other ImportSet, test func(x, y v1.ImportSource) bool) bool {
	theirs := other.sources()
	return slices.ContainsFunc(s.sources(), func(x v1.ImportSource) bool {
		return slices.ContainsFunc(theirs, func(y v1.ImportSource) bool { return test(x, y) })
	})
}

// sources are those of its imports, the oldest first.
func (s ImportSet) sources() (all []v1.ImportSource) {
	for _, made := range slices.Backward(s.Imports) {
		all = append(all, made.Sources...)
	}
	return all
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

// Name is that of the job, or else of the newest file. The names of the sources stand in for either, and tell
// jobs of one name apart.
func (s ImportSet) Name() string {
	var names []string
	for _, source := range s.sources() {
		names = append(names, source.Name)
	}
	sources := strings.Join(Lines(names), ", ")

	switch {
	case s.Job != "" && s.ambiguous:
		return s.Job + ": " + sources
	case s.IsJob():
		return cmp.Or(s.Job, sources)
	}
	return cmp.Or(s.Job, s.Imports[0].File, sources)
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
