package operations

import (
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/debian"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

var (
	loadDuration = flag.Duration("application.duration", 10*time.Second, "how long the price tracker is under load")
	loadRate     = flag.Int("application.rate", 15, "its writes a second, and also its reads a second and its concurrent callers")
)

// application is two replicas of cmd/price-tracker, which reach three nodes through HAProxy.
type application struct {
	*testing.T
	dir      string
	admin    *client.Client // through HAProxy
	nodes    *client.Client
	killed   string
	http     *http.Client
	replicas []string
}

type price struct {
	Price   float64
	Verdict string
}

func TestAnApplicationRunsOnTheDefaults(t *testing.T) {
	suite.Essential(t, suite.Slow)
	if _, err := debian.Command(t.Context(), "../..", "haproxy"); err != nil {
		suite.Missing(t, err)
	}
	a := startApplication(t)
	load := newLoad(a, *loadRate, *loadDuration)

	// The load leaves these products alone, so no later write hides a change that a copy has missed.
	incidents := []func(){
		func() { a.retractClaim("lamp") },
		func() { a.retractShop("vase") },
		func() { a.erase("portrait-of-ilse-brandt") },
		a.killLeader,
		func() { a.retractClaim("clock") },
	}
	var loading sync.WaitGroup
	t.Cleanup(loading.Wait)
	began := time.Now()
	loading.Go(load.run)
	for i, incident := range incidents {
		share := *loadDuration * time.Duration(i+1) / time.Duration(len(incidents)+1)
		time.Sleep(time.Until(began.Add(share))) // which only spreads them over the load
		incident()
	}
	loading.Wait()

	load.report()
	a.compareCopies(append(load.products, "lamp", "vase", "portrait-of-ilse-brandt", "clock"))
	a.checkGuards()
}

func (a *application) must(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

// find returns the first group of an expression in a file of the session.
func (a *application) find(expression, file string) string {
	a.Helper()
	match := regexp.MustCompile(expression).FindStringSubmatch(read(a.T, filepath.Join(a.dir, file)))
	if match == nil {
		a.Fatalf("%s does not have %s", file, expression)
	}
	return match[1]
}

func startApplication(t *testing.T) *application {
	a := &application{T: t, dir: t.TempDir(), http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: *loadRate}}}
	t.Cleanup(a.http.CloseIdleConnections)
	t.Cleanup(func() {
		if t.Failed() {
			logJournals(t, a.dir)
		}
	})
	tracker := clustertest.Binary(t, "price-tracker")
	network := newNetwork()
	group := a.setUpCluster(network)

	balancer := "https://" + network + "10:18443"
	ca := filepath.Join(a.dir, "machines/lb/ca.pem")
	a.admin = a.connect(ca, balancer)
	a.nodes = a.connect(filepath.Join(a.dir, "cluster/ca.pem"), "https://"+network+"1:18180", "https://"+network+"2:18180", "https://"+network+"3:18180")

	for _, address := range []string{network + "21:18080", network + "22:18080"} {
		replica := exec.CommandContext(t.Context(), tracker, "-listen", address)
		replica.Env = []string{"STEMEDB_URL=" + balancer, "STEMECTL_CA=" + ca, "STEMEDB_API_KEY=" + a.find(`(?m)^secret\s+(\S+)`, "app-key.txt"),
			"STEMEDB_SIGNING_KEY=" + hex.EncodeToString(claimtest.Key("tracker").Seed())}
		replica.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: group}
		replica.Stderr = t.Output()
		a.must(replica.Start())
		t.Cleanup(func() { replica.Wait() })
		a.replicas = append(a.replicas, "http://"+address)
	}
	a.awaitCopies("are loaded", func(map[string]price) bool { return true })
	return a
}

// setUpCluster runs the first sections of the page. It returns the process group of what they have started. That ends
// when the test closes a pipe, and so also if the test times out or is killed.
func (a *application) setUpCluster(network string) (group int) {
	const prelude = `
{ read -r <&3 || kill -KILL -- -$$; } &
begin() { "before_$1"; }
end() { expect "the status of $1" "$2" 0; }
`
	commands := script(firstStart(a.T) + sectionsOf(a.T, manual, "Connecting", "Load balancers"))
	shell := newShell(a.T, a.Context(), a.dir, network, prelude+commands+`expect_servers "db1 db2 db3"`)
	output, err := os.Create(filepath.Join(a.dir, "session"))
	a.must(err)
	defer output.Close()
	shell.Stdout, shell.Stderr = output, output

	watched, held, err := os.Pipe()
	a.must(err)
	defer watched.Close()
	a.Cleanup(func() { held.Close() })
	shell.ExtraFiles = []*os.File{watched}

	a.must(shell.Start())
	a.Cleanup(func() { syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) })
	if err := shell.Wait(); err != nil {
		a.Fatalf("following the page: %v\n%s", err, read(a.T, output.Name()))
	}
	return shell.Process.Pid
}

// setPrice waits until both copies have the price, and returns its claim.
func (a *application) setPrice(replica int, shop, sku string, amount float64) assertion.Hash {
	a.Helper()
	body, err := a.send(replica, putPrice(shop, sku, amount))
	a.must(err)
	var written struct{ Claim assertion.Hash }
	a.must(json.Unmarshal(body, &written))
	a.awaitPrice(sku, amount)
	return written.Claim
}

// awaitPrice takes 0 for no price.
func (a *application) awaitPrice(sku string, amount float64) {
	a.Helper()
	a.awaitCopies(fmt.Sprintf("have %g for %s", amount, sku), func(prices map[string]price) bool { return prices["product/"+sku].Price == amount })
}

func (a *application) awaitCopies(what string, holds func(map[string]price) bool) {
	a.Helper()
	began := time.Now()
	for replica := range a.replicas {
		wait.For(a, "the copies "+what, func() bool {
			var prices map[string]price
			body, err := a.send(replica, request{http.MethodGet, "/products", "", http.StatusOK})
			return err == nil && json.Unmarshal(body, &prices) == nil && holds(prices)
		})
	}
	a.Logf("the copies %s after %s", what, time.Since(began).Round(time.Millisecond))
}

func (a *application) retractClaim(sku string) {
	a.setPrice(0, "north.example", sku, 40)
	retraction := &assertion.Supersession{Superseded: a.setPrice(1, "north.example", sku, 4), Type: assertion.Retracts,
		Reason: "a typing error", Timestamp: uint64(time.Now().Unix())}
	retraction.Sign(claimtest.Key("tracker"))
	_, err := a.admin.Supersede(a.Context(), retraction)
	a.must(err)
	a.awaitPrice(sku, 40)

	_, err = a.send(1, request{http.MethodDelete, "/shops/north.example/products/" + sku + "/price", "", http.StatusOK})
	a.must(err)
	a.awaitPrice(sku, 0)
}

func (a *application) retractShop(sku string) {
	a.setPrice(0, "fake.example", sku, 1)
	_, err := a.admin.SetSourceStatus(a.Context(), &assertion.SourceStatus{Source: client.SourceHash("fake.example"), Retracted: true, Reason: "a fraud"})
	a.must(err)
	a.awaitPrice(sku, 0)
}

func (a *application) erase(sku string) {
	a.setPrice(0, "north.example", sku, 300)
	_, err := a.admin.Erase(a.Context(), v1.EraseRequest{Subjects: []string{"product/" + sku}, Reason: "on request"})
	a.must(err)
	a.awaitPrice(sku, 0)
}

func (a *application) killLeader() {
	for i := range a.nodes.Endpoints() {
		a.checkLimits(i)
	}

	var health *v1.Health
	wait.For(a, "there is a leader", func() bool {
		health, _ = a.admin.Health(a.Context(), 0)
		return health != nil && health.Leader != ""
	})
	pid, err := strconv.Atoi(a.find(`(\d+)`, "machines/"+health.Leader+"/pid"))
	a.must(err)
	a.must(syscall.Kill(pid, syscall.SIGKILL))
	a.killed = health.Leader
	a.Logf("killed the leader %s", health.Leader)
}

func (a *application) compareCopies(products []string) {
	answers := map[string]price{}
	for _, sku := range products {
		answer, err := a.admin.Answer(a.Context(), client.Query{Subject: "product/" + sku, Predicate: "price"})
		a.must(err)
		if amount, ok := answer.Value.Number(); ok {
			answers[answer.Subject] = price{amount, answer.Verdict}
		}
	}
	a.awaitCopies(fmt.Sprintf("equal all %d answers", len(answers)), func(prices map[string]price) bool { return maps.Equal(prices, answers) })
}

// checkGuards looks for refusals that the SDK has hidden by waiting and trying again.
func (a *application) checkGuards() {
	statuses := map[string]int{}
	logged := regexp.MustCompile(` (?:-?\d+/){4}\+?\d+ (\d{3}) `)
	for line := range strings.Lines(read(a.T, filepath.Join(a.dir, "machines/lb/journal"))) {
		if match := logged.FindStringSubmatch(line); match != nil {
			statuses[match[1]]++
		}
	}
	a.Logf("the statuses in HAProxy's log: %v", statuses)
	if statuses["200"] == 0 || statuses["403"]+statuses["428"]+statuses["429"] > 0 {
		a.Error("the nodes have refused requests")
	}

	for i := range a.nodes.Endpoints() {
		if fmt.Sprint("db", i+1) != a.killed {
			a.checkLimits(i)
		}
	}

	quarantine, err := a.admin.Quarantine(a.Context(), assertion.ReviewPending, "", 1)
	a.must(err)
	if quarantine.Pending > 0 {
		a.Errorf("%d claims are in quarantine", quarantine.Pending)
	}
}

// checkLimits asks a node for its refusals, which include single lines of a batch.
func (a *application) checkLimits(node int) {
	metrics, err := a.nodes.Document(a.Context(), node, "/metrics")
	a.must(err)
	if refusals := regexp.MustCompile(`(?m)^stemedb_limit_refusals_total\S* [1-9].*`).FindAll(metrics, -1); refusals != nil {
		a.Errorf("db%d has %s", node+1, refusals)
	}
}

// connect returns a client with the admin key.
func (a *application) connect(ca string, urls ...string) *client.Client {
	roots, err := client.ReadRootCAs(ca)
	a.must(err)
	db, err := client.New(urls, client.WithRootCAs(roots), client.WithAPIKey(a.find(`(?m)^api-key = (\S+)`, "cluster/client.conf")))
	a.must(err)
	a.Cleanup(db.Close)
	return db
}
