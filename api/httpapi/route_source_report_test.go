package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func sourceReportOf(f *fixture, query string, headers ...string) *v1.SourceReport {
	f.t.Helper()
	w := f.do(http.MethodGet, "/v1/source-report?"+query, "", headers...)
	for lines := json.NewDecoder(w.Body); ; {
		var line v1.SourceReportLine
		if err := lines.Decode(&line); err != nil || line.Error != "" || w.Code != http.StatusOK {
			f.t.Fatalf("%s: status %d, %v, %s", query, w.Code, err, line.Error)
		}
		if line.Report != nil {
			return line.Report
		}
	}
}

// coverage has, for each source, its entities, claims, and agreed of compared questions.
func coverage(report *v1.SourceReport) string {
	var rows []string
	for _, s := range report.Sources {
		rows = append(rows, fmt.Sprintf("%s %d %d %d/%d", s.Name, s.Entities, s.Claims, s.Agreed, s.Compared))
	}
	return strings.Join(rows, ", ")
}

func cited(signer, source, subject, predicate, value string, from ...assertion.Hash) *assertion.Assertion {
	a := claim()
	a.Subject, a.Predicate, a.Object, a.DerivedFrom = subject, predicate, assertion.Text(value), from
	a.SourceHash, a.SourceMetadata = blake3.Sum256([]byte(source)), fmt.Appendf(nil, `{"source":%q}`, source)
	return signed(a, signer)
}

func TestSourceReportReadsClaimsAsAnswersDo(t *testing.T) {
	f := guarded(t)
	root := "X-API-Key: " + rootSecret
	original, forged := cited("clerk", "atlas", "lake:a", "depth", "1200 cm"), cited("clerk", "forgery", "lake:a", "depth", "1 m")
	f.record(&assertion.Alias{Name: "lake:alpha", Canonical: "lake:a"}, &assertion.Alias{Name: "pond:a", Canonical: "lake:a"},
		&assertion.Schema{Name: "depth", Aliases: []string{"deepest"}}, &assertion.Source{Hash: forged.SourceHash, Title: "forgery", SourceClass: assertion.Expert})
	f.record(original, forged, cited("clerk", "survey", "lake:alpha", "deepest", "12 m"), cited("clerk", "survey", "lake:a", "fish", "char"),
		cited("clerk", "survey", "lake:b", "depth", "3 m"), cited("clerk", "hearsay", "pond:a", "depth", "40 m"))
	f.record(cited("clerk", "reprint", "lake:a", "depth", "12 m", original.ContentHash()), &assertion.SourceStatus{Source: forged.SourceHash, Retracted: true, Reason: "forged"})

	all := sourceReportOf(f, "", root)
	prints(t, "all", coverage(all), "survey 2 3 1/1, atlas 1 1 1/1, reprint 1 1 1/1, hearsay 1 1 0/1, forgery 0 0 0/0")
	depth, copied := all.Sources[0].Predicates[0], all.Sources[2].Copies
	if depth.Predicate != "depth" || depth.Entities != 2 || *depth.Agreement != 1 || len(copied) != 1 || copied[0].Name != "atlas" || copied[0].Declared != 1 ||
		!all.Sources[4].Retracted || len(all.Notes) != 1 {
		t.Errorf("%s", text(t, all))
	}
	prints(t, "one predicate", coverage(sourceReportOf(f, "predicate=deepest&limit=1", root)), "survey 2 2 1/1")
	prints(t, "one source", text(t, sourceReportOf(f, "source=reprint", root).Sources), text(t, all.Sources[2:3]))

	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "pond:"}).Secret
	prints(t, "in scope", coverage(sourceReportOf(f, "", key)), "hearsay 1 1 0/0")
	prints(t, "a source outside it", coverage(sourceReportOf(f, "source=forgery", key)), "")
	refused(t, f.do(http.MethodGet, "/v1/source-report?subject=lake", "", key), http.StatusForbidden, v1.CodeOutOfScope)
}
