package clustertest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func withKeys(more ...string) map[string]string {
	settings := map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}
	for i := 0; i < len(more); i += 2 {
		settings[more[i]] = more[i+1]
	}
	return settings
}

// request sends a body, and returns the status of the answer with its body.
func (c *Cluster) request(n *Node, secret, route, body string) (status int, answer string) {
	c.t.Helper()
	method, target, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(c.t.Context(), method, n.URL+target, strings.NewReader(body))
	c.do(err)
	request.Header.Set("X-API-Key", secret)
	request.Header.Set("Content-Type", v1.MediaJSON)
	response, err := http.DefaultClient.Do(request)
	c.do(err)
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	c.do(err)
	return response.StatusCode, string(raw)
}

func (c *Cluster) mustRequest(n *Node, secret, route, body string) {
	c.t.Helper()
	if status, answer := c.request(n, secret, route, body); status >= 300 {
		c.t.Fatalf("%s: %d %s", route, status, answer)
	}
}

// acts lists acts page by page, oldest first, each as "who kind action".
func (c *Cluster) acts(n *Node, q client.ActsQuery) (lines []string) {
	c.t.Helper()
	for q.Limit = 7; ; {
		page, err := c.Client(n).Acts(c.t.Context(), q)
		c.do(err)
		for _, act := range page.Acts {
			lines = append(lines, act.By.ID+" "+act.Topic+" "+act.Action)
		}
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			slices.Reverse(lines)
			return lines
		}
	}
}

// withoutActs are the routes beyond reading and writing that the walk below leaves out, and why.
var withoutActs = map[string]string{
	"GET /debug/pprof/{profile}":     "only shows",
	"GET /v1/admin/circuit_breakers": "only shows",
	"GET /v1/admin/gold":             "only shows",
	"GET /v1/admin/log_level":        "only shows",
	"GET /v1/admin/quarantine":       "only shows",
	"GET /v1/admin/settings":         "only shows",
	"GET /v1/cluster/autopilot":      "only shows",
	"GET /v1/cluster/expiry":         "only shows",
	"GET /v1/cluster/purge":          "only shows",
	"POST /v1/cluster/restore":       "TestRestoresKeepActsAndRecordThemselves",
	"POST /v1/cluster/raise_format":  "TestARollingUpgradeAndTheWayBack",
}

// A new administrative route fails this test until it has a step here, and so an act.
func TestEveryAdministrativeRouteLeavesAnAct(t *testing.T) {
	t.Parallel()
	c := Start(t, Options{Settings: withKeys("admission-enabled", "false")})
	leader := c.Leader()
	at, other := others(c, leader)[0], others(c, leader)[1]
	root := as(t, rootSecret, at)
	admin, spare := c.newKey(root, v1.KeyRequest{Name: "Odile", Role: assertion.RoleAdmin}), c.newKey(root, v1.KeyRequest{Role: assertion.RoleWrite})
	claim, junk := claimtest.Claim(1), claimtest.Claim(2)
	junk.Object, junk.Signatures = assertion.Text(advertisement), nil
	junk.Sign(claimtest.Key(0), junk.Timestamp)
	for _, a := range []*assertion.Assertion{claim, junk} {
		_, err := root.Assert(t.Context(), a)
		c.do(err)
	}
	forged := claimtest.Claim(3)
	forged.Timestamp++
	post(t, at, spare.Secret, forged, nil) // gives the key's breaker something to forget
	var address string
	for _, m := range c.MustStatus(at).Members {
		if m.Node == other.Name {
			address = m.ClusterAddr
		}
	}

	earlier, err := root.Settle(t.Context(), &assertion.Settlement{Subject: "Lock", Predicate: "gates", Value: new(assertion.Number(4)), Reason: "counted"})
	c.do(err)
	source, question, member := claim.SourceHash.String(), `"subject":"Weir","predicate":"height"`, `{"node":"`+other.Name+`"}`
	steps := []struct{ route, argument, body, act string }{
		{"POST /v1/keys", "", `{"name":"second","role":"admin"}`, "api_key create"},
		{"POST /v1/admin/circuit_breakers/{agent}/reset", "key:" + spare.ID, "", "breaker reset"},
		{"PATCH /v1/keys/{id}", spare.ID, `{"quota_per_hour":5}`, "api_key update"},
		{"POST /v1/keys/{id}/rotate", spare.ID, `{}`, "api_key rotate"},
		{"DELETE /v1/keys/{id}", spare.ID, "", "api_key revoke"},
		{"POST /v1/admin/sign-outs", "", `{"person":"noor@example.com"}`, "sign_in end_all"},
		{"POST /v1/admin/revocations", "", `{"agent_id":"` + claimtest.Agent("lost").String() + `"}`, "signing_key revoke"},
		{"POST /v1/admin/successions", "", `{"agent_id":"` + claimtest.Agent("lost").String() + `","successor":"` + claimtest.Agent("heir").String() + `"}`, "signing_key succeed"},
		{"POST /v1/predicates", "", `{"name":"height","type":"number"}`, "predicate describe"},
		{"PATCH /v1/predicates", "", `{"name":"height","unit":"m"}`, "predicate describe"},
		{"POST /v1/sources", "", `{"hash":"` + source + `","title":"Survey","source_class":"Expert"}`, "source describe"},
		{"POST /v1/sources/{hash}/retract", source, `{"reason":"forged"}`, "source retract"},
		{"POST /v1/sources/{hash}/reinstate", source, `{"reason":"genuine"}`, "source reinstate"},
		{"POST /v1/concepts/aliases", "", `{"alias":"Dam","canonical":"Weir"}`, "alias add"},
		{"POST /v1/concepts/aliases/batch", "", `[{"alias":"Barrage","canonical":"Weir"}]`, "alias add"},
		{"POST /v1/admin/gold", "", `{` + question + `,"object":{"type":"Number","value":2}}`, "label set"},
		{"POST /v1/trust/seeds", "", `{"agents":[]}`, "seeds set"},
		{"POST /v1/decisions", "", `{` + question + `,"value":{"type":"Number","value":2},"reason":"measured"}`, "decision settle"},
		{"POST /v1/decisions/batch", "", `{"reason":"seen","decisions":[{"subject":"Lock","predicate":"length","value":{"Number":9},"last_decision":0}]}`, "decision settle"},
		{"POST /v1/decisions/undo", "", fmt.Sprintf(`{"subject":"Lock","predicate":"gates","log_index":%d,"reason":"miscounted"}`, earlier.Index), "decision reopen"},
		{"POST /v1/admin/quarantine/{hash}/reject", junk.ContentHash().String(), `{"reason":"noise"}`, "review reject"},
		{"POST /v1/admin/quarantine/{hash}/approve", junk.ContentHash().String(), `{"reason":"poetry"}`, "review approve"},
		{"GET /v1/export", "", "", "export create"},
		{"GET /v1/cluster/backup", "", "", "backup full"},
		{"POST /v1/admin/log_level", "", `{"level":"debug"}`, "node log_level"},
		{"POST /v1/cluster/snapshot", "", `{}`, "node snapshot"},
		{"POST /v1/erasures", "", `{"hashes":["` + junk.ContentHash().String() + `"],"reason":"ticket 3"}`, "erasure erase"},
		{"POST /v1/erasures", "", `{"subjects":["gone/*"],"reason":"ticket 4"}`, "erasure erase"},
		{"POST /v1/blocks/lift", "", `{"subjects":["gone/*"],"reason":"ticket 5"}`, "erasure lift"},
		{"POST /v1/cluster/expiry", "", `{"seconds":86400,"subjects":["device/*"]}`, "cluster set_expiry"},
		{"POST /v1/cluster/expiry", "", `{"seconds":0}`, "cluster end_expiry"},
		{"POST /v1/cluster/purge", "", "", "cluster purge"},
		{"POST /v1/cluster/transfer", "", `{"node":"` + at.Name + `"}`, "leadership transfer"},
		{"POST /v1/cluster/remove", "", member, "member remove"},
		{"POST /v1/cluster/join", "", `{"node":"` + other.Name + `","cluster_addr":"` + address + `"}`, "member join"},
		{"POST /v1/cluster/demote", "", member, "member demote"},
		{"POST /v1/cluster/promote", "", `{"node":"` + other.Name + `","force":true}`, "member promote"},
	}
	var want []string
	walked := map[string]bool{}
	for _, step := range steps {
		if step.act == "member demote" {
			c.waitVoters(at, 3) // the autopilot promotes the member that has joined
		}
		c.mustRequest(at, admin.Secret, strings.NewReplacer("{id}", step.argument, "{hash}", step.argument, "{agent}", step.argument).Replace(step.route), step.body)
		want, walked[step.route] = append(want, admin.ID+" "+step.act), true
	}
	for route, right := range access.Expected() {
		ordinary := slices.Contains([]auth.Access{auth.Probe, auth.Docs, auth.Metrics, auth.Status, auth.Read, auth.Write, auth.Publish, auth.Audit}, right)
		if !ordinary && !walked[route] && withoutActs[route] == "" {
			t.Errorf("%s is administrative: record an act for it, and add a step to this test", route)
		}
	}

	// What is refused, or changes nothing, is no act.
	for route, body := range map[string]string{
		"POST /v1/keys": `{"role":"emperor"}`, "DELETE /v1/keys/" + spare.ID: "", "POST /v1/concepts/aliases": `{"alias":"Dam","canonical":"Weir"}`,
		"POST /v1/admin/quarantine/" + claim.ContentHash().String() + "/reject": `{"reason":"never held"}`, "POST /v1/cluster/remove": `{"node":"nobody"}`,
		"POST /v1/erasures": `{"subjects":["Weir"],"dry_run":true}`, "HEAD /v1/export": "",
	} {
		c.request(at, admin.Secret, route, body)
	}
	c.WaitEqual()
	c.Kill(at) // which recorded them all, and leads
	c.Leader()
	if got := c.acts(leader, client.ActsQuery{By: "odile"}); !slices.Equal(got, want) {
		t.Errorf("the acts are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for query, want := range map[client.ActsQuery][]string{
		{Kind: "member", By: at.Name}:        {at.Name + " member promote"}, // by the autopilot
		{Subject: "We*"}:                     {admin.ID + " alias add", admin.ID + " alias add", admin.ID + " label set", admin.ID + " decision settle"},
		{Subject: admin.ID}:                  {"root api_key create"},
		{Until: "2001-01-01"}:                nil,
		{Since: "2001-01-01", Kind: "seeds"}: {admin.ID + " seeds set"},
		{Since: "2999-01-01"}:                nil,
	} {
		if got := c.acts(other, query); !slices.Equal(got, want) {
			t.Errorf("%+v: %q, want %q", query, got, want)
		}
	}
	_, listed := c.request(other, rootSecret, "GET /v1/audit/acts", "")
	if strings.Contains(listed, "stemedb_") || strings.Contains(listed, rootSecret) {
		t.Errorf("a secret is among the acts: %s", listed)
	}
	if _, feed := c.request(other, rootSecret, "GET /v1/feed", ""); strings.Contains(feed, "Odile") {
		t.Errorf("the feed, which every reader may see, has acts: %s", feed)
	}
}

func TestOrdinaryWritesAreActsOnlyIfTheyReplaceOrOverrule(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	lines := filepath.Join(t.TempDir(), "reads.jsonl")
	c := Start(t, Options{Nodes: 1, Settings: withKeys("audit-file", lines, "access-log", "true")})
	n, ctx := c.Nodes[0], t.Context()
	root := as(t, rootSecret, n)
	writer := c.newKey(root, v1.KeyRequest{Name: "loader", Role: assertion.RoleWrite})
	for _, title := range []string{"Minutes", "Minutes", "Forged minutes"} {
		c.mustRequest(n, writer.Secret, "POST /v1/sources", `{"title":"`+title+`","source_class":"Expert","content":"The weir is two metres high."}`)
	}
	for i, by := range []int{0, 9} { // the claim's own agent, and another
		claim := claimtest.Claim(i)
		_, err := root.Assert(ctx, claim)
		c.do(err)
		retraction := &assertion.Supersession{Superseded: claim.ContentHash(), Type: assertion.Retracts, Reason: "wrong", Timestamp: claim.Timestamp + 1}
		retraction.Sign(claimtest.Key(by))
		_, err = root.Supersede(ctx, retraction)
		c.do(err)
	}
	want := []string{n.Name + " api_key create", "root api_key create", writer.ID + " source replace", "root overruling supersede"}
	if got := c.acts(n, client.ActsQuery{}); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	if output, exit := stemectl(c, "audit", "--kind", "source"); exit != 0 || !strings.Contains(output, "key "+writer.ID+" (loader)") {
		t.Errorf("stemectl audit: exit code %d, %s", exit, output)
	}

	c.mustRequest(n, writer.Secret, "GET /v1/query?subject=Weir", "")
	c.Stop(n)
	if !slices.ContainsFunc(strings.Split(c.Log(n), "\n"), func(line string) bool {
		return strings.Contains(line, "/v1/query") && strings.Contains(line, writer.ID)
	}) {
		t.Error("the access log does not name the API key")
	}
	written, err := os.ReadFile(lines)
	c.do(err)
	var read v1.AuditRecord
	for line := range strings.Lines(string(written)) {
		c.do(json.Unmarshal([]byte(line), &read))
	}
	if read.KeyID != writer.ID || read.Query != "subject=Weir" || !strings.HasPrefix(read.ID, n.Name+"-") {
		t.Errorf("the last line for the collector is %+v", read)
	}
}

func TestActsWaitForAQuorum(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Settings: withKeys()})
	c.WaitEqual()
	n := c.Followers()[0]
	for _, lost := range others(c, n) {
		c.Kill(lost)
	}
	c.mustRequest(n, rootSecret, "GET /v1/cluster/backup?consistency=local", "")
	output, _ := stemectlAt(c, []*Node{n}, "audit", "--consistency", "local", "--kind", "backup")
	_, metrics := c.request(n, rootSecret, "GET /metrics", "")
	if !strings.Contains(output, "waits on this node") || !strings.Contains(metrics, "\nstemedb_acts_waiting 1\n") {
		t.Errorf("the backup is not shown to wait: %s", output)
	}
	c.Kill(n)
	for _, args := range [][]string{{"export", filepath.Join(c.Dir, "all.ndjson")}, {"backup", "--output", filepath.Join(c.Dir, "backups")}} {
		if output, exit := offline(c, n, args...); exit != 0 {
			t.Fatalf("%v: exit code %d, %s", args, exit, output)
		}
	}
	for _, node := range c.Nodes {
		c.do(node.Start())
	}
	c.WaitReady()
	c.WaitFor("another node lists the acts", func() bool {
		return slices.Equal(c.acts(others(c, n)[0], client.ActsQuery{})[1:], []string{"root backup full", "operator export create", "operator backup full"})
	})
}

func TestErasureCoversActs(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: withKeys()})
	n := c.Nodes[0]
	own := c.newKey(c.Client(), v1.KeyRequest{Name: person, Role: assertion.RoleAdmin})
	export := "GET /v1/export?subject=" + strings.ReplaceAll(person, " ", "+")
	for _, subject := range []string{person, person + "/home", "42", "Weir"} {
		c.mustRequest(n, own.Secret, "POST /v1/decisions", fmt.Sprintf(`{"subject":%q,"predicate":"height","value":{"type":"Number","value":2},"reason":"measured"}`, subject))
	}
	c.mustRequest(n, own.Secret, export, "")
	c.mustRequest(n, own.Secret, "POST /v1/erasures", fmt.Sprintf(`{"subjects":[%q,"42",%q],"reason":"ticket 17"}`, person, own.ID))
	c.mustRequest(n, rootSecret, export, "") // to see that nothing is left
	page, err := c.Client().Acts(t.Context(), client.ActsQuery{By: own.ID})
	c.do(err)
	var got []string
	for _, act := range page.Acts {
		got = append(got, act.By.Name+" "+act.Topic+" "+act.Subject)
		if act.Topic == assertion.ActExport && !strings.HasSuffix(act.Detail, ", filtered by subject") {
			t.Errorf("the act of the export does not say which filter it had: %q", act.Detail)
		}
	}
	erased := "[erased] decision [erased]"
	if want := []string{"[erased] erasure ", "[erased] export ", "[erased] decision Weir", erased, erased, erased}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	c.waitPurged()
	c.verifyLog(n, 0, "first checkpoint", filepath.Join(t.TempDir(), "checkpoint.json"), "--full")
	c.mustBeRidOfPerson()
}

func TestRestoresKeepActsAndRecordThemselves(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: withKeys()})
	n, dir := c.Nodes[0], filepath.Join(c.Dir, "backups")
	c.Write(0, 1)
	c.mustRequest(n, rootSecret, "POST /v1/predicates", `{"name":"height"}`)
	saved, _ := createBackup(c, dir)
	if output, exit := stemectl(c, "backup", "create", "--log-only", "--dir", dir); exit != 0 || !strings.Contains(output, "nothing new") {
		t.Errorf("the act of a backup is a reason for the next: exit code %d, %s", exit, output)
	}
	c.mustRequest(n, rootSecret, "POST /v1/trust/seeds", `{"agents":[]}`)
	c.KillAll()
	c.wipe()
	c.restored(saved)
	c.WaitFor("the restore is in the log", func() bool {
		return slices.Equal(c.acts(n, client.ActsQuery{}), []string{n.Name + " api_key create", "root predicate describe", "operator restore new_cluster"})
	})

	c.KillAll()
	c.wipe()
	c.Restart(n)
	for range 2 {
		putBack(c, saved)
	}
	page, err := c.Client().Acts(t.Context(), client.ActsQuery{})
	c.do(err)
	var got []string
	for _, act := range page.Acts {
		got = append(got, act.Topic+" "+act.RestoredBy)
	}
	slices.Sort(got)
	if !slices.Equal(got, []string{"api_key ", "api_key root", "predicate ", "predicate root", "restore "}) {
		t.Errorf("after a restore into a running cluster: %q", got)
	}
}

func TestTheActOfARestoreNamesThePointOfTheBackup(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: withKeys()})
	dir := filepath.Join(c.Dir, "backups")
	c.mustRequest(c.Nodes[0], rootSecret, "POST /v1/concepts/aliases", `{"alias":"`+person+`","canonical":"patient:7"}`)
	saved, manifest := createBackup(c, dir)
	c.erasePerson()
	createBackup(c, dir)
	c.KillAll()
	c.wipe()
	c.restored(saved)
	want := fmt.Sprintf("at log index %d; later erasures applied: 1", manifest.Index)
	c.WaitFor("the restore is in the log, "+want, func() bool {
		page, err := c.Client().Acts(t.Context(), client.ActsQuery{Kind: assertion.ActRestore})
		return err == nil && len(page.Acts) == 1 && strings.HasSuffix(page.Acts[0].Detail, want)
	})
}
