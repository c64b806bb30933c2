package main

import (
	"crypto/ed25519"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// startNode is the fixture that docs/start/application.md shows.
func startNode(t *testing.T) *client.Client {
	node := exec.Command("stemedb", "local", "--data-dir", t.TempDir())
	input, err := node.StdinPipe()
	must(t, err)
	output, err := node.StdoutPipe()
	must(t, err)

	must(t, node.Start())
	t.Cleanup(func() { input.Close(); node.Wait() })

	var found struct {
		URL    string `json:"url"`
		APIKey string `json:"api_key"`
	}
	must(t, json.NewDecoder(output).Decode(&found))

	db, err := client.New([]string{found.URL}, client.WithAPIKey(found.APIKey))
	must(t, err)
	t.Cleanup(db.Close)
	return db
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestAShopsNewPriceReplacesItsOldOne(t *testing.T) {
	suite.Essential(t, suite.Slow)
	programs := t.TempDir()
	must(t, os.Symlink(clustertest.Binary(t, "stemedb"), filepath.Join(programs, "stemedb")))
	t.Setenv("PATH", programs)

	_, key, err := ed25519.GenerateKey(nil)
	must(t, err)
	service := (&tracker{db: startNode(t), key: key}).routes()

	send := func(method, path, body string) string {
		response := httptest.NewRecorder()
		service.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), method, path, strings.NewReader(body)))
		if response.Code != http.StatusOK {
			t.Fatalf("%s %s: %d %s", method, path, response.Code, response.Body)
		}
		return strings.TrimSpace(response.Body.String())
	}

	send(http.MethodPut, "/shops/north.example/products/kettle/price", `{"price": 20}`)
	send(http.MethodPut, "/shops/north.example/products/kettle/price", `{"price": 18}`)

	got := send(http.MethodGet, "/products/kettle", "")
	if want := `{"price":18,"verdict":"single_source"}`; got != want {
		t.Errorf("the price is %s, want %s", got, want)
	}
}
