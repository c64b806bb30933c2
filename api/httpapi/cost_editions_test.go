package httpapi_test

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	tables "github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// priceLists is a server into which the importer loads price lists as editions.
type priceLists struct {
	*fixture
	t       *testing.T
	secret  string
	node    *client.Client
	folder  string
	keyring *client.Keyring
	// prefix is that of the API key.
	prefix string
	keys   atomic.Int64
}

// newPriceLists returns a server. Its client has an API key that may be restricted to a prefix.
func newPriceLists(t *testing.T, prefix string) *priceLists {
	p := &priceLists{t: t, prefix: prefix, folder: t.TempDir(), fixture: guarded(t, keepNoAnswers, func(c *httpapi.Config) { c.Now = time.Now })} // as the importer dates its signatures
	p.store.Clock = max(p.store.Clock, uint64(time.Now().Unix()))
	p.server.Attach("n1", countingStore{store: p.store, keys: &p.keys})
	p.secret = p.newKey(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: prefix, QuotaPerHour: assertion.MaxKeyQuota}).Secret

	var err error
	p.keyring, err = client.OpenKeyring(p.folder)
	p.must(err)
	p.node, err = client.New([]string{"http://localhost"}, client.WithHTTPClient(inprocess.Client(p.server, nil)), client.WithAPIKey(p.secret), client.WithAttempts(1))
	p.must(err)
	return p
}

func (p *priceLists) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// load imports rows of an id and a price as a source's edition of a day. Sources other than the shop count for little.
func (p *priceLists) load(source string, day int, rows string) importer.Summary {
	path := filepath.Join(p.folder, "prices.csv")
	p.must(os.WriteFile(path, []byte("id,price\n"+rows), 0o600))
	in, err := mapping.OpenPath(p.t.Context(), path, "", tables.Resources{})
	p.must(err)
	defer in.Close()

	confidence := 0.01
	if source == "shop" {
		confidence = 1
	}
	plan, err := in.Plan(p.t.Context(), mapping.Mapping{SubjectColumn: "id", ValueColumns: []string{"price"}, ObjectType: "number", Source: source,
		SourceClass: "Observational", Confidence: confidence, Timestamp: fmt.Sprint(dateOf(day))}, p.folder)
	p.must(err)

	summary, err := importer.Run(p.t.Context(), plan, p.keyring, p.node, importer.Options{BatchSize: 500, Workers: 1, Node: p.node,
		Edition: &compare.Options{Consents: []compare.Consent{compare.AllowRemovals}}})
	p.must(err)
	return summary
}

func (p *priceLists) fetch(target string) string {
	response := p.do(http.MethodGet, target, "", "X-API-Key: "+p.secret)
	if response.Code != http.StatusOK {
		p.t.Fatalf("%s: status %d: %s", target, response.Code, response.Body)
	}
	return response.Body.String()
}

func dateOf(day int) uint64 { return 1_700_000_000 + uint64(day)*86_400 }

// age publishes the shop's editions of some days straight to the index, which saves signing and verifying their claims.
func (p *priceLists) age(from, to int) {
	key, err := p.keyring.Key("shop")
	p.must(err)
	source := client.SourceHash("shop")
	listed, err := p.node.Query(p.t.Context(), client.Query{Source: &source, Limit: v1.MaxLimit})
	p.must(err)

	var last []*assertion.Assertion
	for _, a := range listed.Assertions {
		if a.Subject != "sku/0" {
			last = append(last, a.Signed())
		}
	}

	for day := from; day <= to; day++ {
		id := client.SourceHash(fmt.Sprint("day ", day))
		step := func(action assertion.ImportAction) *assertion.ImportStep {
			return &assertion.ImportStep{Import: id, Source: source, Team: p.prefix, Action: action, Timestamp: dateOf(day)}
		}
		added, gone, edition := step(assertion.ImportAdded), step(assertion.ImportGone), step(assertion.ImportEdition)

		var records []assertion.Entry
		for i, a := range last {
			price, _ := a.Object.Number()
			next := *a
			next.Object, next.Timestamp = assertion.Number(price+1), dateOf(day)
			gone.Hashes, added.Hashes = append(gone.Hashes, a.ContentHash()), append(added.Hashes, next.ContentHash())
			last[i], records = &next, append(records, &next)
		}
		added.Sign(key)
		gone.Sign(key)
		edition.Hashes, edition.Last = []assertion.Hash{gone.Hash()}, true
		edition.Sign(key)

		p.record(indextest.Staged(id, append(records, added, gone, edition)...)...)
		p.record(indextest.Publishing(id))
	}
}

// pricesOf returns a day's rows. All prices but the first change each day.
func pricesOf(day, rows int) string {
	var text strings.Builder
	for row := range rows {
		fmt.Fprintf(&text, "sku/%d,%d\n", row, 1000+row+day*min(row, 1))
	}
	return text.String()
}

// measure returns the keys that the load of a day reads, and those of some reads after it.
func (p *priceLists) measure(day, rows int) map[string]int64 {
	p.keys.Store(0)
	summary := p.load("shop", day, pricesOf(day, rows))
	keys := map[string]int64{"a load": p.keys.Load()}
	if answers := summary.Edition.Answers; answers == nil || answers.Count != rows-1 {
		p.t.Fatalf("the load of day %d lists %+v, want %d changed answers", day, answers, rows-1)
	}

	for name, target := range map[string]string{
		"a table":               "/v1/table?subject=sku/",
		"a table with sources":  "/v1/table?subject=sku/&with=sources",
		"a table of one column": "/v1/table?subject=sku/&show=price",
		"an answer":             "/v1/answer?subject=sku/1&predicate=price",
		"a subject's claims":    "/v1/query?subject=sku/1",
	} {
		p.keys.Store(0)
		if body := p.fetch(target); !strings.Contains(body, fmt.Sprint(1001+day)) {
			p.t.Fatalf("%s lacks the price of day %d: %s", name, day, body)
		}
		keys[name] = p.keys.Load()
	}
	return keys
}

func TestCostAfterManyEditions(t *testing.T) {
	const editions, rows = 300, 50
	for _, c := range []struct {
		name, prefix string
		// rivals is how many other sources have stated the prices, once and before the first edition.
		rivals int
	}{
		{name: "one source"},
		{name: "a restricted key", prefix: "sku/", rivals: 1},
		{name: "forty sources", rivals: 39},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newPriceLists(t, c.prefix)
			p.record(coloured("ball", "red")) // so a table has to look at all its rows to find its columns
			for rival := range c.rivals {
				p.load(fmt.Sprint("rival ", rival), 0, pricesOf(0, rows))
			}

			p.load("shop", 1, pricesOf(1, rows))
			p.load("shop", 2, pricesOf(2, rows))
			young := p.measure(3, rows)
			p.age(4, editions-1)
			p.load("shop", editions, pricesOf(editions, rows))
			old := p.measure(editions+1, rows)

			for _, name := range slices.Sorted(maps.Keys(young)) {
				t.Logf("cost: %-64s %5d → %5d keys read", fmt.Sprintf("%s, 2 → %d editions: %s", c.name, editions, name), young[name], old[name])
				if old[name] > 3*young[name] {
					t.Errorf("cost: %s: the keys read by %s have more than tripled", c.name, name)
				}
			}
		})
	}
}
