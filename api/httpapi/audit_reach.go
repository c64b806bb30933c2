package httpapi

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// A route declares two things for the search of the audit log: the subjects that a request names, and whether its
// record cites all that it shows. This file has the functions from which a route chooses. They are applied to the
// stored record when the log is searched, so they hold for the records of earlier versions too, and a record needs
// no second copy of a name, which an erasure would have to find.
//
// A route that declares neither is safe: each of its reads may cover any subject that its API key can see.

// recordedRead is a request, as far as its audit record has kept it.
type recordedRead struct {
	*v1.AuditRecord
	params url.Values
	// inPath is the variable part of the path. It is empty if there is none, or if an erasure has removed it.
	inPath string
}

// reachOf applies the declarations of its route to a record.
func (s *Server) reachOf(record *v1.AuditRecord) (reach auditlog.Reach) {
	r, inPath := s.routeOfRead(record.Path)
	if r == nil { // as for a write
		return auditlog.Reach{CitesAll: record.CitesAll}
	}

	params, _ := url.ParseQuery(record.Query) // the pairs that can be read are enough
	read := recordedRead{record, params, inPath}
	if r.subjects != nil {
		for _, name := range r.subjects(read) {
			if name != "" {
				reach.Subjects = append(reach.Subjects, unicode15.NFC(name))
			}
		}
	}

	reach.CitesAll = r.citesAll != nil && r.citesAll(read)
	return reach
}

// routeOfRead returns the route that reads at a path, or nil. Of several, it takes that whose pattern leaves least open.
func (s *Server) routeOfRead(path string) (found *route, inPath string) {
	for i := range s.routes {
		r := &s.routes[i]
		if !r.reads() {
			continue
		}
		if path == r.path {
			return r, ""
		}

		variable, fits := variablePart(r.path, path)
		if fits && (found == nil || len(variable) < len(inPath)) {
			found, inPath = r, variable
		}
	}

	if found != nil && path == openAPIPath(found.path) { // as an erasure leaves it
		return found, ""
	}
	return found, inPath
}

// variablePart returns what a path has in the place of the :name or * of a pattern.
func variablePart(pattern, path string) (variable string, fits bool) {
	start := strings.IndexAny(pattern, ":*")
	if start < 0 {
		return "", false
	}

	variable, fits = strings.CutPrefix(path, pattern[:start])
	if length := strings.IndexByte(pattern[start:], '/'); fits && length >= 0 {
		return strings.CutSuffix(variable, pattern[start+length:])
	}
	return variable, fits
}

// reads reports whether a route stores nothing.
func (r *route) reads() bool { return r.method == http.MethodGet || r.access == auth.Read }

// namesSubject is for the parameter subject where it is a name, or a prefix if it ends in *.
func namesSubject(r recordedRead) []string { return []string{r.params.Get("subject")} }

// namesPath is for a subject in the path.
func namesPath(r recordedRead) []string { return []string{r.inPath} }

// namesPrefix is for a parameter that is a prefix even without a final *.
func namesPrefix(param string) func(recordedRead) []string {
	return func(r recordedRead) []string { return []string{asPrefix(r.params.Get(param))} }
}

func asPrefix(name string) string { return strings.TrimSuffix(name, "*") + "*" }

// always is for a route that cites each claim that it shows, and shows no value without a claim. That includes
// the routes that show no values at all.
func always(recordedRead) bool { return true }

// ifChecked is for a route whose responses query.CitesAll checks.
func ifChecked(r recordedRead) bool { return r.CitesAll }

// unlessGiven is for a route that cites all unless it has one of some parameters. An erasure may have removed them.
func unlessGiven(params ...string) func(recordedRead) bool {
	return func(r recordedRead) bool {
		return !r.params.Has(assertion.ErasedText) && !slices.ContainsFunc(params, r.params.Has)
	}
}
