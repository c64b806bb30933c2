package mcp

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestAHistoryGoesToAnOlderNodeAsAText(t *testing.T) {
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var req v1.TextRequest
		json.NewDecoder(r.Body).Decode(&req)
		if req.History != nil || req.Timestamp != nil || req.Extract {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"status":400,"code":"unknown_field","field":"history"}`)
			return
		}
		sent, _ := json.Marshal(req.Messages)
		json.NewEncoder(w).Encode(v1.TextResponse{ID: string(sent)})
	}))
	defer old.Close()
	c, err := client.New([]string{old.URL})
	if err != nil {
		t.Fatal(err)
	}
	agent := signingAgent(t, c, "")
	agent.Call(`remember {"messages":[{"role":"system","content":"Be brief."},{"role":"user","content":"Hi"}],"time":"2024-05-01"}`,
		`[{"text":"Hi","speaker":"user","timestamp":1714521600}]`, "each history as a new text")
	agent.Refused(`remember {"text":"Hi","conversation":"trip"}`, "upgrade it")
}
