package lint

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
)

// checkSources finds the DOIs that are cited in several forms. A chunk is the hash of the source
// after which to continue.
func (l linter) checkSources(chunk string) (findings []v1.LintFinding, next string, err error) {
	if !l.wants(v1.LintNearSources) {
		return nil, "", nil
	}
	var after *assertion.Hash
	if chunk != "" {
		hash, err := assertion.ParseHash(chunk)
		if err != nil {
			return nil, "", cluster.ErrBadCursor
		}
		after = &hash
	}
	hashes, err := l.View.Sources(after, lintChunk)
	if err != nil {
		return nil, "", err
	}
	l.Scope = l.prefix
	for _, hash := range hashes {
		record, err := l.View.Source(hash)
		if err != nil {
			return nil, "", err
		}
		if record.Source == nil {
			continue
		}
		name := query.SourceText(record.Source.Entry)
		if _, doi := spelling.DOI(name); !doi {
			continue
		}
		forms, err := l.SourcesLike(name)
		if err == nil && len(forms) > 1 {
			forms, err = paging.Keep(forms, len(forms), l.sourceCounts)
		}
		if err != nil {
			return nil, "", err
		}
		if len(forms) > 1 && slices.Index(forms, name) == 0 {
			findings = append(findings, v1.LintFinding{Kind: v1.LintNearSources, Names: forms,
				Message: query.QuoteAll(forms) + " are one DOI, but count as separate sources",
				Fix:     "state the claims under the first form, and retract the others with stemectl source retract SOURCE --reason TEXT"})
		}
	}
	if len(hashes) == lintChunk {
		next = hashes[len(hashes)-1].String()
	}
	return findings, next, nil
}

// sourceCounts reports whether a visible claim rests on a source.
func (l linter) sourceCounts(name string) (bool, error) {
	return l.CitedInScope(assertion.Filter{Source: new(query.SourceHash(name))})
}
