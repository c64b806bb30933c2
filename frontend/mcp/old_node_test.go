package mcp

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestToolsNameTheVersionOfAnOlderNode(t *testing.T) {
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/cluster" {
			fmt.Fprint(w, `{"members":[{"node":"db1","version":"0.3.0"}]}`)
			return
		}
		w.Header().Set(v1.HeaderNode, "db1")
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"status":400,"code":"unknown_field"}`)
	}))
	defer old.Close()
	c, err := client.New([]string{old.URL})
	if err != nil {
		t.Fatal(err)
	}
	agent := signingAgent(t, c, "")
	agent.Refused(`remember {"text":"Hi","conversation":"trip"}`, "has version 0.3.0", "ask the user to upgrade the node")
	agent.Refused(`retract {"text":"3f9a1c07be52d4e8"}`, "has version 0.3.0", "ask the user to upgrade the node")
}
