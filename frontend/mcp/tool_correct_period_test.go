package mcp

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

func TestAHashSinglesOutAClaimUnderAnotherSubject(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Nodes: 1}).Client()
	agent := mcptest.InMemory(t, New(Config{Client: c, Key: claimtest.Key("ann")}))
	stored, _ := agent.Try(`state {"subject":"Kmi","predicate":"team","value":"Search","source":"rota","valid_from":"2021","valid_until":"2022"}`)

	hash := strings.TrimRight(strings.Fields(stored)[1], ";")
	shown, refused := agent.Try(fmt.Sprintf(`correct {"subject":"Lena","predicate":"team","value":"Search","source":"rota","corrects":[%q]}`, hash))
	if refused || !strings.Contains(shown, "(from 2021 until 2022)") {
		t.Fatalf("the correction says:\n%s", shown)
	}

	page, err := c.Query(t.Context(), client.Query{Subject: "Lena"})
	if err != nil {
		t.Fatal(err)
	}
	if len(page.Assertions) != 1 || page.Assertions[0].Signed().Qualifiers().Until == nil {
		t.Errorf("the claims are %+v, want one that ends", page.Assertions)
	}
}
