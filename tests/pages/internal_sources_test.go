package pages

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestNoPageShowsOrCountsAnInternalSource(t *testing.T) {
	s := start(t, 1)
	notes := func(record string) jobSource {
		return jobSource{name: assertion.MatchesOf + "atlas", rows: [][]string{{record, assertion.RecordPredicate, "1 0 r v -"}}}
	}
	atlas := jobSource{"atlas", 1, [][]string{{"atlas:1", "name", "Cedar", "height", "120"}}}
	load := s.load("atlas.csv", atlas, notes("atlas:1"))
	rematch := s.load("matches", notes("atlas:2"))
	s.must(s.api.SetAlias(t.Context(), &assertion.Alias{Name: "atlas:1", Canonical: assertion.RowKey("", 1, assertion.Hash{})}))

	b := s.signIn(rootKey)
	b.counted("/").shows("1 source", "Records were matched anew").lacks("2 sources")
	b.counted("/console/sources").shows("1 source")
	b.open("/console/imports").shows("Only matches of records").lacks("2 sources")
	b.open("/console/imports/"+load.String()).shows("2 added", "1 source")
	b.open("/console/imports/"+rematch.String()).shows("0 added", "only matched records anew")
	if got := b.open("/console/table").headings(); got != "name height" {
		t.Errorf("the table has the columns %q", got)
	}

	internal := client.SourceHash(assertion.MatchesOf + "atlas")
	found, err := s.api.Query(t.Context(), client.Query{Source: &internal})
	s.must(nil, err)
	b.open("/console/source/" + internal.String()).status(http.StatusNotFound)
	b.open("/console/claim/" + found.Assertions[0].Hash.String()).status(http.StatusNotFound)
	for _, path := range []string{"/console/sources?predicate=", "/console/table?show=name&show=", "/console/predicate?name="} {
		b.open(path + assertion.RecordPredicate).status(http.StatusNotFound)
	}

	check := func(p *page) {
		if strings.Contains(p.raw, assertion.MatchesOf) || strings.Contains(p.raw, internal.String()) {
			t.Errorf("%s names an internal source: %.1500s", p.Request.URL, text(p.root))
		}
	}
	b.crawl("/", 2, check)
	for _, path := range []string{
		"/?q=matches", "/?q=atlas", "/console/work?kind=new", "/console/work?kind=names", "/console/audit",
		"/console/agent/" + found.Assertions[0].Signatures[0].AgentID.String(),
		"/console/state/names?field=source&source=ste&subject=atlas:1",
		question("atlas:1", assertion.RecordPredicate), question("atlas:1", assertion.RecordPredicate) + "&history=known_at",
	} {
		check(b.open(path).status(http.StatusOK))
	}
}

func TestAnImportWithManySourcesIsCountedWithoutTheInternalOnes(t *testing.T) {
	s := start(t, 1)
	var sources []jobSource
	for i := range v1.MaxImportSources + 1 { // so that the API lists only internal ones
		record := fmt.Sprintf("list%d:1", i)
		sources = append(sources, jobSource{name: fmt.Sprint(assertion.MatchesOf, "list", i), rows: [][]string{{record, assertion.RecordPredicate, "1 0 r v -"}}})
	}
	load := s.load("lists.yaml", append(sources, jobSource{"atlas", 1, [][]string{{"atlas:1", "name", "Cedar", "height", "120"}}})...)

	b := s.signIn(rootKey)
	b.counted("/").in("imports").shows("2 claims added", "from 1 source")
	b.open("/console/imports").in("imports").shows("1 source").lacks("Only matches")
	b.open("/console/imports/"+load.String()).shows("2 added", "1 source").lacks("only matched records", assertion.MatchesOf)
}
