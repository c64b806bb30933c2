package editions

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// text imports a file with the columns id and n as an edition, adopting spellings.
func (p *publisher) text(name, text string, m mapping.Mapping) *importer.EditionReport {
	path := filepath.Join(p.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		p.Fatal(err)
	}
	in := must(mapping.OpenPath(p.Context(), path, "", table.Resources{}))
	defer in.Close()
	m.SubjectColumn, m.ValueColumns, m.ObjectType, m.Source, m.SourceClass, m.Confidence = "id", []string{"n"}, "number", p.source, "Expert", 1
	return must(importer.Run(p.Context(), must(in.Plan(p.Context(), m, p.keyring)), must(client.OpenKeyring(p.keyring)), p.node,
		importer.Options{BatchSize: 500, Workers: 1, Node: p.node, Speller: p.node, Adopt: true, Edition: &compare.Options{Consents: []compare.Consent{compare.AllowRemovals}}})).Edition
}

func TestUntidyEditions(t *testing.T) {
	node := start(t, 1).Client()
	for _, c := range []struct {
		name, file, first, second string
		asList                    bool
		want                      cells
		gone                      []string
	}{
		{name: "a surplus cell before the subject", file: "f.csv",
			first:  "firm,id,n\nx,a1,1\nx,a2,2\nx,a3,3\nx,a4,4\n",
			second: "firm,id,n\nx,a1,1\nx, Ltd,a2,2\nx,a4,4\n", want: cells{"a2 n": "2"}, gone: []string{"a3 n"}},
		{name: "a separator within the subject", file: "f.csv",
			first:  "id,n\nb1,1\n\"b2,b\",2\nb3,3\n",
			second: "id,n\nb1,1\nb2,b,2\nb3,4\n", want: cells{"b2,b n": "2", "b3 n": "4"}},
		{name: "a line that is not JSON", file: "f.ndjson",
			first:  `{"id":"c1","n":1}` + "\n" + `{"id":"c2","n":2}` + "\n" + `{"id":"c3","n":3}`,
			second: `{"id":"c1","n":1}` + "\n" + `{"id":"c2","n"` + "\n" + `{"id":"c3","n":3}`, want: cells{"c2 n": "2"}},
		{name: "a refused cell under another spelling", file: "f.csv",
			first: "id,n\nOld_Harbour,1\nd2,2\n", second: "id,n\nold harbour,l\nd2,2\n", want: cells{"Old_Harbour n": "1"}},
		{name: "a refused row of a list", file: "f.csv", asList: true,
			first: "id,n\ne1,1\ne1,2\ne2,3\n", second: "id,n\ne1,1\ne1,2x\ne2,4\n", want: cells{"e1 n": "1;2", "e2 n": "4"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			p, m := newPublisher(t, node, c.name), mapping.Mapping{RowsAsList: c.asList}
			p.text(c.file, c.first, m)
			if got := p.text(c.file, c.second, m); got.Kept != 1 {
				t.Errorf("kept %d, want 1", got.Kept)
			}
			questions := c.gone
			for question := range c.want {
				questions = append(questions, question)
			}
			p.expect("after the edition", questions, c.want)
		})
	}
	t.Run("changes name their periods", func(t *testing.T) {
		p, m := newPublisher(t, node, "periods"), mapping.Mapping{ValidFromColumn: "from", ValidUntilColumn: "until"}
		p.text("f.csv", "id,n,from,until\nf1,1,2010-03-01,\n", m)
		var got []string
		for _, change := range p.text("f.csv", "id,n,from,until\nf1,1,2010-03-01,2020-05-01\n", m).Changes {
			got = append(got, string(change.Kind)+" "+change.Period)
		}
		if diff := cmp.Diff([]string{"removed from 2010-03-01", "added from 2010-03-01 until 2020-05-01"}, got); diff != "" {
			t.Error(diff)
		}
	})
}
