package client

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
)

func TestTableNoticesThatItWasCutOff(t *testing.T) {
	const start = "{}\n" + `{"header":{"columns":[]}}` + "\n" + `{"row":{"subject":"a"}}` + "\n"
	for rest, want := range map[string]error{
		`{"end":{"rows":1,"total":1}}`: nil, "": ErrIncompleteTable, `{"row":{"sub`: ErrIncompleteTable, `{"error":"no"}`: ErrIncompleteTable,
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, start+rest) }))
		t.Cleanup(node.Close)
		c, err := New([]string{node.URL})
		if err != nil {
			t.Fatal(err)
		}
		rows := 0
		_, err = c.Table(t.Context(), TableQuery{}, func(*v1.TableHeader) error { return nil }, func(*v1.TableRow) error {
			rows++
			return nil
		})
		if !errors.Is(err, want) || rows != 1 {
			t.Errorf("ending in %q: %d rows, %v", rest, rows, err)
		}
	}
}
