package clustertest

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// plainImport is a table that was imported with a file for its progress. It has amounts, which
// versions have spelled differently.
type plainImport struct{ name string }

func (p plainImport) run(u ctlUser, flags ...string) {
	u.c.t.Helper()
	u.run(append([]string{
		"import", p.name + "-stalls.csv", "--source", p.name + "-market", "--class", "Regulatory", "--keyring", "keyring",
		"--subject-column", "stall", "--value-columns", "row,rent",
	}, flags...)...)
}

func (p plainImport) store(u ctlUser) {
	u.c.t.Helper()
	const table = "stall,row,rent\nN-1,1,$12.695\nN-2,2,$8.5\nN-3,3,$7.25\nN-4,4,$9.75\nN-5,corner,$3.10\n"
	file, at := p.name+"-stalls.csv", time.Unix(oldTime, 0)
	u.write(file, strings.ReplaceAll(table, "N", p.name+"-stall"))
	u.c.do(os.Chtimes(u.path(file), at, at))
	p.run(u, "--resume", p.name+"-stalls.state")
}

func (p plainImport) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	stored, err := u.client().Query(u.c.t.Context(), client.Query{Subject: p.name + "-stall-*", IncludeSuperseded: true})
	u.c.do(err)

	var values []string
	for _, claim := range stored.Assertions {
		values = append(values, claim.Object.String())
	}
	if len(values) != 10 {
		u.c.t.Errorf("%s has the values %q for five stalls, want two each", where, values)
	}
}

// mustGoOn runs the import again, with its state and without. Neither stores anything.
func (p plainImport) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	p.run(u, "--resume", p.name+"-stalls.state")
	p.run(u)
	p.mustHold(where+" after the same import", u)
}

// mixedColumn is a column of numbers and words, all of which version 0.3 has stored as texts.
type mixedColumn struct{ name string }

func (m mixedColumn) store(u ctlUser) {
	u.c.t.Helper()
	file := m.name + "-berths.csv"
	u.write(file, strings.ReplaceAll("boat,berth\nN-1,1\nN-2,2\nN-3,3\nN-4,outside\n", "N", m.name+"-boat"))
	u.run("import", file, "--source", m.name+"-marina", "--class", "Regulatory", "--keyring", "keyring", "--timestamp", fmt.Sprint(oldTime),
		"--subject-column", "boat", "--value-columns", "berth", "--object-type", "auto")
}

func (m mixedColumn) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	stored, err := u.client().Query(u.c.t.Context(), client.Query{Subject: m.name + "-boat-1", IncludeSuperseded: true})
	u.c.do(err)
	if len(stored.Assertions) != 1 || stored.Assertions[0].Object != assertion.Text("1") {
		u.c.t.Errorf("%s has the claims %+v on the first boat, want the text 1", where, stored.Assertions)
	}
}

// mustGoOn imports the same file, which stores nothing.
func (m mixedColumn) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	m.store(u)
	m.mustHold(where+" after the same import", u)
}

// addedBy03 is data of the kinds that came with version 0.3: two editions of a table, a job, a decision that was
// reopened and made again, a revocation and a rotation.
type addedBy03 struct{ name string }

// forgedIn03 is how many claims its thief forges.
const forgedIn03 = 3

func (a addedBy03) store(u ctlUser) {
	c, db, ctx := u.c, u.client(), u.c.t.Context()
	c.t.Helper()
	asEdition := "--edition"
	if !u.release.Since(versions.V09) {
		asEdition = "--snapshot"
	}
	a.importEdition(u, asEdition, 0, "N-same,1\nN-changed,2\nN-gone,3\n")
	a.importEdition(u, asEdition, 1, "N-same,1\nN-changed,4\nN-new,5\n")

	const job = "sources:\n  N-soundings: {file: pools.csv, mapping: {subject_column: pool, value_columns: [depth], object_type: number}}\n"
	u.write(a.name+"-pools/job.yaml", strings.ReplaceAll(job, "N", a.name))
	a.loadPools(u, "N-deep,9\nN-dry,1\n")

	decision := assertion.Settlement{Subject: a.name + "-same", Predicate: "fish", Value: new(assertion.Number(6)), Reason: "counted again"}
	_, err := db.SettleIf(ctx, &decision, 0)
	c.do(err)
	u.run("reopen", "--subject", decision.Subject, "--predicate", decision.Predicate, "--reason", decision.Reason)
	decision.Value = new(assertion.Number(7))
	_, err = db.Settle(ctx, &decision)
	c.do(err)

	changeKeys(u, db, a.name, forgedIn03)
}

func (a addedBy03) importEdition(u ctlUser, flag string, number int, rows string) {
	u.c.t.Helper()
	file := fmt.Sprintf("%s-census-%d.csv", a.name, number)
	u.write(file, "tarn,fish\n"+strings.ReplaceAll(rows, "N", a.name))
	u.run("import", file, flag, "--keyring", "keyring", "--source", a.name+"-census",
		"--subject-column", "tarn", "--value-columns", "fish", "--timestamp", fmt.Sprint(oldTime+number))
}

func (a addedBy03) loadPools(u ctlUser, rows string) {
	u.c.t.Helper()
	u.write(a.name+"-pools/pools.csv", "pool,depth\n"+strings.ReplaceAll(rows, "N", a.name))
	u.run("load", a.name+"-pools/job.yaml", "--keyring", "keyring")
}

func (a addedBy03) mustHold(where string, u ctlUser) {
	c, db := u.c, u.client()
	c.t.Helper()
	c.mustHaveValues(where, db, "fish", map[string][]string{a.name + "-changed": {"4"}, a.name + "-gone": nil, a.name + "-new": {"5"}})
	c.mustHaveValues(where, db, "depth", map[string][]string{a.name + "-deep": {"9"}, a.name + "-dry": {"1"}})

	settled, err := db.Answer(c.t.Context(), client.Query{Subject: a.name + "-same", Predicate: "fish"})
	c.do(err)
	if settled.Answer.Text != "7" {
		c.t.Errorf("%s answers the settled question with %q, want 7", where, settled.Answer.Text)
	}
	c.mustReflect(where, db, keyChangesOf(u, a.name, forgedIn03))
}

// mustGoOn stores the next edition of the table and of the job, and changes further keys.
func (a addedBy03) mustGoOn(where string, u ctlUser) {
	c, db := u.c, u.client()
	c.t.Helper()
	where += " after further writes"
	a.importEdition(u, "--edition", 2, "N-same,1\nN-changed,8\nN-gone,3\n")
	c.mustHaveValues(where, db, "fish", map[string][]string{a.name + "-changed": {"8"}, a.name + "-gone": {"3"}, a.name + "-new": nil})

	a.loadPools(u, "N-deep,8\nN-fresh,2\n")
	c.mustHaveValues(where, db, "depth", map[string][]string{a.name + "-deep": {"8"}, a.name + "-dry": nil, a.name + "-fresh": {"2"}})

	c.mustReflect(where, db, changeKeys(u, db, a.name+"-later", forgedIn03))
}

// webhookState is the file in which the webhook keeps its progress.
const webhookState = "webhook.json"

// relayUntil runs a webhook until it has posted a word. It calls meanwhile once the webhook has a state.
func relayUntil(u ctlUser, word string, meanwhile func(), flags ...string) {
	c := u.c
	c.t.Helper()
	var posted atomic.Bool
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil && strings.Contains(string(body), word) {
			posted.Store(true)
		}
	}))
	defer receiver.Close()

	args := []string{"watch", "--subject", "bell", "--predicate", "tone", "--webhook", receiver.URL, "--state", webhookState}
	relay := u.command(append(args, flags...)...)
	relay.Stderr = c.t.Output()
	c.do(relay.Start())
	defer func() {
		c.do(relay.Process.Signal(os.Interrupt))
		_ = relay.Wait() // versions differ in the exit code after a signal
	}()

	c.WaitFor("the webhook has a state", func() bool { _, err := os.Stat(u.path(webhookState)); return err == nil })
	meanwhile()
	c.WaitFor("the webhook posts "+word, posted.Load)
}

// recordWebhook leaves the state of a webhook, and a change that it has not posted.
func recordWebhook(u ctlUser) {
	u.c.t.Helper()
	relayUntil(u, "ding", func() { u.assert(signedBy(1, plainClaim("bell", "tone", "ding", 1, oldTime))) }, "--since", "now")

	stopped := time.Now().Unix()
	u.c.WaitFor("the next second", func() bool { return time.Now().Unix() > stopped })
	u.assert(signedBy(1, plainClaim("bell", "tone", "dong", 1, oldTime+1)))
}

func webhookMustGoOn(u ctlUser) {
	u.c.t.Helper()
	relayUntil(u, "dong", func() {})
}
