package importer

import (
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// The node refuses a cell where another signing key keeps the values of its source, as it refuses a set. The rest
// of the file is stored, also in an edition, since its key has nothing to withdraw in such a cell.

// warnOfOtherSigner names the ways on, for the first claim that another signing key is in the way of.
func (r *run) warnOfOtherSigner(source string, result *v1.BatchResult) {
	storedBeside := result.WhyNot != nil && result.WhyNot.Reason == v1.ReasonOtherSigner
	if r.warnedOfSigner || result.Code != v1.CodeOtherSigner && !storedBeside {
		return
	}
	r.warnedOfSigner = true

	if storedBeside {
		r.options.warn(fmt.Sprintf("another signing key says something else for the source %s, which therefore disputes itself; if you have "+
			"taken the source over from that key, import the file with --edition, and otherwise have that key's claims retracted", table.Quote(source)))
		return
	}

	flags := "--take-over"
	if r.options.Edition == nil {
		flags = "--edition and --take-over"
	}
	r.options.warn(fmt.Sprintf("another signing key keeps values of the source %s, so those cells are refused; import the file as another source, "+
		"or use the keyring of the earlier import, or put that key into STEMEDB_SIGNING_KEY; only if the key is lost, have an administrator "+
		"add %s; the file then replaces that key's values", table.Quote(source), flags))
}

// noteKeptByOther notes a claim of an edition that was refused for its signer.
func (s *staging) noteKeptByOther(u *mapping.Unsigned) {
	if s.keptByOthers[u.Source] == nil {
		s.keptByOthers[u.Source] = map[assertion.Question]bool{}
	}
	s.keptByOthers[u.Source][assertion.Question{Subject: u.Claim.Subject, Predicate: u.Claim.Predicate}] = true
}

// added counts the cells that the edition has added to a source.
func (s *staging) added(source *compare.Source) uint64 {
	return source.Added - min(source.Added, uint64(len(s.keptByOthers[source.Name])))
}

// report is that of the comparison, without the cells that other signing keys keep.
func (s *staging) report() compare.Report {
	report := s.Report
	for i := range s.Sources {
		report.Added -= int(s.Sources[i].Added - s.added(&s.Sources[i]))
	}

	report.Changes = slices.DeleteFunc(slices.Clone(report.Changes), func(c compare.Change) bool {
		return s.keptByOthers[c.Source][assertion.Question{Subject: c.Subject, Predicate: c.Predicate}]
	})
	return report
}
