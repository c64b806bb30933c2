package rows_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/frontend/importer/job"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

func TestRecordsThatAFirstPageLacksStayInTheirRows(t *testing.T) {
	with := func(ids string) func(*site) {
		return func(s *site) {
			// The skipped rows count towards the size of the page.
			page := "id,name,height\n1,Alderminster,120\n"
			for i := range 99 {
				page += fmt.Sprintf("x%d,closed,%[1]d\n", i)
			}
			reply := page + "4,Dunstable,150\n"
			s.options.Fetch = func(ctx context.Context, _ job.Origin, _, _ string, r table.Resources) (*mapping.Input, error) {
				file := must(table.Unpack(ctx, strings.NewReader(reply), "atlas.csv", "", r))(s)
				file.Downloaded = true
				// Without a date, the download would count as newer whenever a second has passed.
				return &mapping.Input{File: file, Path: "atlas.csv", Modified: time.Unix(1_700_000_000, 0)}, nil
			}
			spec := strings.Replace(twoSources, "file: atlas.csv, class: Expert, mapping: {subject_column: id,",
				"url: 'http://127.0.0.1/atlas.csv', class: Expert, mapping: {skip: [{column: name, if: closed}], "+ids, 1)
			s.write("job.yaml", spec)
			s.load()
			before := s.keys()

			reply = page
			if got := s.load().Matches; got.Records != 9 || got.Changed || !maps.Equal(s.keys(), before) {
				s.Errorf("the page gives %+v and the keys %v, which were %v", got, s.keys(), before)
			}
			if again := s.load(); again.Changed || !strings.Contains(strings.Join(again.Warnings, "\n"), "are kept: "+s.record("atlas:")) {
				s.Errorf("the same page again gives %+v", again)
			}

			s.write("job.yaml", strings.Replace(spec, "skip:", "allow_partial: true, skip:", 1))
			if got := s.load().Matches; got.Records != 8 {
				s.Errorf("as the whole table, the page gives %+v", got)
			}
		}
	}
	onANode(t, map[string]func(*site){"with ids": with("subject_column: id,"), "without ids": with("")})
}
