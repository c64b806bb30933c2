package ingest_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAnErasureByNameListsTheRowsThatLoseOnlyTheirLabel(t *testing.T) {
	hers, first := querytest.MatchedRow("", "person", "a:1|person=Clara Okonkwo|phone=555", "b:1|person=Dr Clara Okonkwo")
	_, second := querytest.MatchedRow("", "person", "a:2|person=Boris Tennant|manager=Clara Okonkwo")
	f := newFixture(t).holds(slices.Concat(first, second)...)
	for _, c := range []struct {
		request v1.EraseRequest
		want    []string
	}{
		{v1.EraseRequest{Subjects: []string{"Clara Okonkwo"}, DryRun: true}, []string{hers}},
		{v1.EraseRequest{Subjects: []string{"Clara Okonkwo", hers}, DryRun: true}, nil},
		{erases("Clara Okonkwo"), []string{hers}},
	} {
		got, err := f.Erase(t.Context(), ingest.Request{}, c.request)
		if err != nil {
			t.Fatal(err)
		}
		var keys []string
		for _, row := range got.Rows {
			keys = append(keys, row.Key)
		}
		if !slices.Equal(keys, c.want) || !slices.Equal(got.Kept, c.want) || got.UnlistedRows != 0 {
			t.Errorf("%+v: got %+v", c.request, got)
		}
	}
}
