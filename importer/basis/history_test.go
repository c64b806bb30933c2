package basis

import (
	"fmt"
	"net/http"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestDateOrdersAreThoseOfTheStoredSettings(t *testing.T) {
	storing := func(settings string) v1.ImportsResponse {
		return v1.ImportsResponse{Imports: []v1.Import{{Sources: []v1.ImportSource{{Edition: new(v1.ImportStep), Settings: settings}}}}}
	}
	for _, c := range []struct {
		answer any
		want   string
		fails  bool
	}{
		{storing("withheld: matched\ndate_orders: {opened: mdy, closed: dmy, odd: unix}"), "map[closed:dmy opened:mdy]", false},
		{storing(""), "map[]", false},
		{storing(assertion.ErasedText), "map[]", false},
		{http.StatusForbidden, "map[]", false},
		{http.StatusUnauthorized, "map[]", true},
	} {
		b := &ClusterLookup{Node: nodeWith(t, func(*http.Request) any { return c.answer })}
		if last, err := b.LastLayout(t.Context(), "survey"); fmt.Sprint(last.DateOrders) != c.want || (err != nil) != c.fails {
			t.Errorf("%+v gives %v and %v, want %s", c.answer, last.DateOrders, err, c.want)
		}
	}
}
