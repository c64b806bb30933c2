package webhook

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestAChangeOnlyOfTheTableIsNotPosted(t *testing.T) {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /hook", func(http.ResponseWriter, *http.Request) {})
	routes.HandleFunc("GET /v1/diff", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", v1.MediaJSON)
		json.NewEncoder(w).Encode(v1.DiffResponse{Questions: []v1.QuestionDiff{
			{Subject: "Pump", Changed: true, TableOnly: true}, {Subject: "Tank"}, {Subject: "Valve", Changed: true},
		}})
	})
	server := httptest.NewServer(routes)
	defer server.Close()
	cluster, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	var posted []string
	relay := Relay{Cluster: cluster, URL: server.URL + "/hook", StateFile: filepath.Join(t.TempDir(), "state"), Log: io.Discard,
		Delivered: func(c *Change) { posted = append(posted, c.Subject) }}
	err = relay.second(t.Context(), &v1.Event{Position: "7", CommittedAt: 100})
	if err != nil || !slices.Equal(posted, []string{"Valve"}) {
		t.Errorf("posted %v, %v", posted, err)
	}
}
