package console

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

func TestALargeTableIsSortedByLabelOnlyOnRequest(t *testing.T) {
	for _, c := range []struct {
		address  tableview.Address
		entities int
		want     string
	}{
		{tableview.Address{}, maxReadUnasked, tableview.ByLabel},
		{tableview.Address{}, maxReadUnasked + 1, ""},
		{tableview.Address{Contains: "port"}, maxReadUnasked + 1, tableview.ByLabel},
		{tableview.Address{Sort: tableview.ByLabel}, maxReadUnasked + 1, tableview.ByLabel},
		{tableview.Address{Sort: "height", Contains: "port"}, 1, "height"},
	} {
		view := tableView{Address: c.address}
		got, err := view.order(func() (*v1.VerdictsResponse, error) { return &v1.VerdictsResponse{Entities: c.entities}, nil })
		if got != c.want || err != nil {
			t.Errorf("%+v gives %q and %v", c, got, err)
		}
	}
}
