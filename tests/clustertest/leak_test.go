package clustertest

import (
	"encoding/json"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestTheAccessLogLeadsFromAnAPIKeyToAllThatItStored(t *testing.T) {
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: withKeys("access-log", "true")})
	n := c.Nodes[0]
	leaked := c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleAdmin})
	d := newDossier(c, n, "a")
	d.write(leaked.Secret, func(routeCall) {})
	feed, err := c.Client().Feed(t.Context(), "0", v1.MaxLimit, client.Consistency{})
	c.do(err)
	c.Stop(n)

	var last uint64
	logged := map[string]bool{}
	for text := range strings.Lines(c.Log(n)) {
		var line struct {
			Key     string `json:"api_key"`
			Index   uint64 `json:"log_index"`
			Signers []string
		}
		if json.Unmarshal([]byte(text), &line) != nil || line.Key != leaked.ID {
			continue
		}
		last = max(last, line.Index)
		for _, signer := range line.Signers {
			logged[signer] = true
		}
	}

	stored := map[string]bool{}
	agentID := regexp.MustCompile(`"agent_id":"(\w+)"`)
	for _, event := range feed.Events {
		kind, err := assertion.ParseKind(event.Kind)
		c.do(err)
		if !slices.Contains(assertion.SignedKinds(), kind) || event.Authority != "" { // an administrator need not sign
			continue
		}

		position, err := v1.ParsePosition(event.Position)
		c.do(err)
		for _, found := range agentID.FindAllStringSubmatch(d.json(event), -1) {
			stored[found[1]] = true
			if !logged[found[1]] || position.Index > last {
				t.Errorf("no line leads to the %s at %s by %s", event.Kind, event.Position, found[1])
			}
		}
	}
	if !stored[claimtest.Agent(d.prefix).String()] {
		t.Errorf("the feed has only records of %v", stored)
	}
}

func TestAFirstStartCanKeepALeakedKeyOut(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	source := Start(t, Options{Nodes: 1, Name: "source", Settings: withKeys()})
	leaked := source.newKey(source.Client(), v1.KeyRequest{Role: assertion.RoleWrite})
	backups := filepath.Join(source.Dir, "backups")
	early, _ := createBackup(source, backups)
	source.mustRequest(source.Nodes[0], rootSecret, "DELETE /v1/keys/"+leaked.ID, "")
	createBackup(source, backups)
	source.KillAll()

	c := Start(t, Options{Nodes: 1, Settings: withKeys("restore-from", early)})
	status, answer := c.request(c.Nodes[0], leaked.Secret, "GET /v1/subjects", "")
	if status != http.StatusUnauthorized || !strings.Contains(answer, v1.CodeAPIKeyRevoked) {
		t.Errorf("the leaked secret gets %d %s", status, answer)
	}
	c.WaitLog(c.Nodes[0], 0, "was revoked by the API key root")
}
