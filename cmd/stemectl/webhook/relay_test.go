package webhook

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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
		Delivered: func(p Post) { posted = append(posted, p.(*Change).Subject) }}
	err = relay.second(t.Context(), 100, "7")
	if err != nil || !slices.Equal(posted, []string{"Valve"}) {
		t.Errorf("posted %v, %v", posted, err)
	}
}

func TestAnInterruptedSecondSkipsOnlyWhatWasPosted(t *testing.T) {
	for _, c := range []struct{ changed, want []string }{
		{[]string{"a", "b", "c", "d"}, []string{"c", "d"}},
		{[]string{"b", "c", "d"}, []string{"b", "c", "d"}}, // a was erased meanwhile
		{[]string{"d"}, []string{"d"}},
	} {
		var diff v1.DiffResponse
		for _, subject := range c.changed {
			diff.Questions = append(diff.Questions, v1.QuestionDiff{Subject: subject, Changed: true})
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", v1.MediaJSON)
			json.NewEncoder(w).Encode(diff)
		}))
		t.Cleanup(server.Close)
		cluster, err := client.New([]string{server.URL})
		if err != nil {
			t.Fatal(err)
		}

		var posted []string
		last := Change{At: 100, ResolutionChange: v1.ResolutionChange{Subject: "b"}}
		relay := Relay{Cluster: cluster, URL: server.URL, StateFile: filepath.Join(t.TempDir(), "state"), Log: io.Discard,
			Delivered: func(p Post) { posted = append(posted, p.(*Change).Subject) }, state: state{Posted: 2, LastKey: last.key()}}
		err = relay.second(t.Context(), 100, "7")
		if err != nil || !slices.Equal(posted, c.want) {
			t.Errorf("of %v, it posted %v (%v), want %v", c.changed, posted, err, c.want)
		}
	}
}

func TestAStepGoesOnWhereTheLastDiffHasEnded(t *testing.T) {
	const importEnd = 9
	var asked []string
	routes := http.NewServeMux()
	routes.HandleFunc("GET /v1/diff", func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.FormValue("from_index")+"-"+r.FormValue("to_index"))
		to, _ := strconv.ParseUint(r.FormValue("to_index"), 10, 64)
		w.Header().Set("Content-Type", v1.MediaJSON)
		json.NewEncoder(w).Encode(v1.DiffResponse{Index: max(to, importEnd)})
	})
	server := httptest.NewServer(routes)
	defer server.Close()
	cluster, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}

	relay := Relay{Cluster: cluster, StateFile: filepath.Join(t.TempDir(), "state"), Log: io.Discard}
	for _, index := range []uint64{5, 12, 13} {
		if err := relay.step(t.Context(), index-1, indexStep{Index: index}); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"4-5", "9-12", "12-13"}; !slices.Equal(asked, want) {
		t.Errorf("it asked for %v, want %v", asked, want)
	}
}

func TestEveryErasureThatTakesSomethingIsPosted(t *testing.T) {
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer receiver.Close()

	var posted []string
	relay := Relay{URL: receiver.URL, StateFile: filepath.Join(t.TempDir(), "state"), Log: io.Discard,
		Delivered: func(p Post) { posted = append(posted, p.(*Erasure).Erasure.ID) }}
	for _, e := range []v1.ErasureEvent{
		{ID: "claim", Claims: []assertion.Hash{{1}}}, {ID: "blocks"}, {ID: "decision", Positions: []string{"4.0"}}, {ID: "expired", ExpiredUntil: 9},
	} {
		if err := relay.postErasure(t.Context(), &v1.Event{Erasure: &e}); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"claim", "decision", "expired"}; !slices.Equal(posted, want) {
		t.Errorf("it posted %v, want %v", posted, want)
	}
}
