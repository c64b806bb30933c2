package read

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestChangesOfManySubjectsHaveOnlyCellsOfTheTable(t *testing.T) {
	page := func(client.Query) (*v1.DiffResponse, error) {
		return &v1.DiffResponse{Questions: []v1.QuestionDiff{
			{Subject: "row", Changed: true, Cell: &v1.CellDiff{Before: &v1.TableCell{}}},
			{Subject: "alias", Changed: true, Cell: &v1.CellDiff{}},
		}}, nil
	}
	for subject, want := range map[string]int{"": 1, "alias": 2} {
		got, err := changedAnswers(client.Query{Subject: subject}, true, page)
		if err != nil || len(got.Questions) != want {
			t.Errorf("the diff of %q: %+v, %v", subject, got, err)
		}
	}
}
