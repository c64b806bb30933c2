package pages

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const year2020, year2022 = 1_577_836_800, 1_640_995_200

func (s *site) name(author, whom, name string, at uint64) {
	self := client.AgentSubjectPrefix + claimtest.Agent(whom).String()
	s.state(author, draft(self, client.AgentNamePredicate, assertion.Text(name), self).At(at))
}

func receiptOf(question string) string { return strings.Replace(question, "/question", "/receipt", 1) }

func TestWhoSaidWhatIsOneClickAway(t *testing.T) {
	s := start(t, 1, "trust-interval", "1s")
	b := s.signIn(rootKey)
	b.counted("/").shows("no answers yet")
	s.name("ada", "ada", "Miss Byron", year2020)
	s.name("ada", "ada", "Ada Lovelace", year2022)
	s.name("ben", "ada", "Somebody else", year2022+1)
	for i := range 10 {
		s.dispute(fmt.Sprint("drug", i))
	}
	for i := range 10 {
		b.counted("/").click(fmt.Sprintf("drug%d · rate", i)).in("claims").
			shows("20 The label Clinical Ada Lovelace", "44 The trial Clinical Unnamed agent "+claimtest.Agent("ben").Short())
	}
	b.open("/?q=drug3+44+zeppelin").shows("No match for", "zeppelin", "Matched: 44 (against)")
	b.open("/?q=DRUG3+rates").shows("drug3 · rate 20 Disputed From The label Against: 44")
	b.open("/?q="+claimtest.Agent("ada").Short()).shows("Ada Lovelace", "All predicates 0.50", "drug3 · rate")
	s.must(s.api.SetGold(t.Context(), &assertion.Label{Subject: "drug3", Predicate: "rate", Object: assertion.Number(20)}))
	s.WaitFor("trust on the predicate", func() bool {
		return b.open("/console/agent/" + claimtest.Agent("ada").String()).has("right 1 time and wrong 0 times")
	})
	b.crawl("/console/runbook/README", 1, func(p *page) { p.status(http.StatusOK) })
	b.crawl("/console/runbook/erasure", 0, func(p *page) { p.lacks("docs/reference/") })
	b.open("/console/runbook/audit?in=operate").click("reference").shows("What the audit log holds")
	b.crawl(question("drug0", "rate"), 2, func(p *page) { p.status(http.StatusOK) })
}

func TestNamesBeyondTheFirstPage(t *testing.T) {
	s := start(t, 1)
	var claims []*assertion.Assertion
	var agents []assertion.AgentID
	for i := range 230 {
		self := client.AgentSubjectPrefix + claimtest.Agent(i).String()
		claim, err := draft(self, client.AgentNamePredicate, assertion.Text(fmt.Sprint("Reader ", i)), self).Sign(claimtest.Key(i))
		s.must(nil, err)
		claims, agents = append(claims, claim), append(agents, claimtest.Agent(i))
	}
	s.must(s.api.AssertBatch(t.Context(), claims))
	names, err := s.api.AgentNames(t.Context(), agents, client.Consistency{})
	if err != nil || len(names) != len(agents) || names[agents[7]] != "Reader 7" {
		t.Errorf("%d names, among them %q; error %v", len(names), names[agents[7]], err)
	}
}

func TestANodeWithoutKeysOrSearch(t *testing.T) {
	s := start(t, 1, "auth-enabled", "false", "root-api-key", "", "search-enabled", "false")
	s.dispute("drug")
	s.visitor().open("/?q=dru").shows("spelling must match").lacks("Sign out").
		click("drug · rate").press("Settle", "value", "20").shows("20 Settled")
}

func TestViewsOfAQuestion(t *testing.T) {
	s := start(t, 1, "default-decay", "class")
	b := s.signIn(rootKey)
	old := s.state("ada", draft("drug", "dose", assertion.Number(10), "Old trial").At(year2020))
	s.state("ben", draft("drug", "dose", assertion.Number(25), "New trial").At(year2022).Confidence(0.7).DerivedFrom(old))
	s.state("ben", draft("drug:child", "dose", assertion.Number(5), "New trial"))
	s.state("ben", draft("brand", "contains", assertion.Reference("drug"), "New trial"))
	address := question("drug", "dose")

	p := b.open(address).shows("25 Disputed", "because the evidence for it is newer", "Narrower child 5 Single source", "Aged")
	p.in("values").click("10").in("claims").shows("Old trial").lacks("New trial")
	p.click("History").in("history").shows("1 Jan 2022 25 Disputed", "1 Jan 2020 10 Single source")
	p.click("drug").shows("dose 25", "drug:child", "brand · contains")
	p.in("claims").click("25").in("provenance").shows("Old trial", "basis of", "New trial")
	p.in("claims").click("New trial").in("impact").shows("drug · dose 25 10")
	b.open(address + "&decay=none").shows("10 Disputed")
	b.open(address + "&as_of=2020-01-01").shows("10 Single source").lacks("Settle")
	p.click("History").click("Go by when it was stored").in("history").shows("25 Disputed")
	b.open(address + "&known_at=2021-01-01").shows("No answer")
	b.open(question("DRUG", "dose")).shows("Did you mean").click("drug · dose").shows("New trial")
	for _, lens := range elements(p.in("lens").root, "option") {
		b.open(address+"&lens="+attribute(lens, "value")).status(http.StatusOK).lacks("No answer", "Adds no weight")
	}
	for _, bad := range []string{"&lens=nope", "&as_of=soon", "&decay=-1", "&cursor=x"} {
		b.open(address + bad).status(http.StatusBadRequest)
	}

	var signed v1.Receipt
	s.must(nil, json.Unmarshal([]byte(b.open(receiptOf(address)).raw), &signed))
	s.must(receipt.Verify(&signed))

	p.in("claims").click("Old trial").press("Retract", "reason", "Fabricated").shows("This source is retracted", "Fabricated")
	b.open(address).shows("Derived from a claim that no longer counts").lacks("Old trial").
		click("Show retracted").shows("Its source was retracted").in("claims").click("Old trial").press("Reinstate")
	b.open(address).shows("Old trial")
}

func TestStoredTextStaysText(t *testing.T) {
	s := start(t, 1, "defense", "flag")
	b := s.signIn(rootKey)
	const markup = "\"'></title></svg><script>alert(1)</script><img src=x onerror=alert(2)>\u202e{{.}}"
	long := assertion.Text(markup + strings.Repeat("wordy ", 10_000) + "THE END")
	hash := s.state("ada", draft(markup, markup, long, markup).
		Metadata(map[string]string{"title": markup, "quote": markup, "url": "javascript:alert(3)", markup: markup}))
	s.name("ada", "ada", markup, year2020)
	s.must(s.api.RegisterSource(t.Context(), &assertion.Source{Title: markup, URI: "javascript:alert(4)", Content: markup}))
	s.must(s.api.DescribePredicate(t.Context(), &assertion.Schema{Name: markup, Description: markup, Values: assertion.ValuesOne}))
	s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: markup, Predicate: markup, Value: &long, Reason: markup, By: markup}))
	s.state("ben", draft(markup, markup, assertion.Reference(markup), "Another source"))

	b.crawl(question(markup, markup), 2, func(p *page) {
		if p.Request.URL.Query().Get("format") == "xlsx" && p.StatusCode != http.StatusOK {
			p.status(http.StatusBadRequest).shows("Too large for Excel")
		} else {
			p.status(http.StatusOK)
			if !strings.HasPrefix(p.Header.Get("Content-Type"), "text/html") {
				return
			}
		}
		p.lacks("\u202e")
		scripts := 2 // those of the layout
		if p.Request.URL.Path == "/console/proof" {
			scripts = 0
		}
		if len(elements(p.root, "script")) != scripts || len(elements(p.root, "img")) != 0 || strings.Contains(p.raw, `href="javascript`) {
			t.Errorf("%s has stored text as markup", p.Request.URL.Path)
		}
		if policy := p.Header.Get("Content-Security-Policy"); !strings.Contains(policy, "default-src 'none'") || strings.Contains(policy, "unsafe") {
			t.Errorf("%s has the policy %q", p.Request.URL.Path, policy)
		}
	})
	for _, address := range []string{question(markup, markup), "/console/claim/" + hash.Short(), "/console/work"} {
		b.open(address).shows("<script>alert(1)</script>", "[U+202E]").lacks("THE END").click("Read on").shows("THE END")
	}
}

// crowd stores claims that differ in value, source and author, and returns their question.
func (s *site) crowd(n int) string {
	claims := make([]*assertion.Assertion, n)
	for i := range claims {
		var err error
		claims[i], err = client.NewClaim("crowd", "rate", assertion.Number(float64(i*7919%10007)/100)).
			Source(fmt.Sprint("study ", i), assertion.SourceClasses()[i%6]).Confidence(0.3 + float64(i%50)/100).
			Metadata(map[string]string{"source": fmt.Sprint("study ", i)}).Sign(claimtest.Key(i))
		s.must(nil, err)
	}
	s.must(s.api.AssertBatch(s.t.Context(), claims))
	return question("crowd", "rate")
}

func TestAThousandClaimsFitInAHundredKilobytes(t *testing.T) {
	s := start(t, 1)
	b, address := s.signIn(rootKey), s.crowd(1000)
	p := b.open(address).shows("1,000 claims, 1,000 sources, 1,000 agents")
	p.click("Next page").shows("51–100 of 1,000")
	if dots := len(elements(p.root, "circle")); dots != 1000 {
		t.Errorf("%d dots", dots)
	}
	files, size := []string{address, attribute(elements(p.root, "script")[0], "src")}, 0
	for _, link := range elements(p.root, "link") {
		files = append(files, attribute(link, "href"))
	}
	for _, file := range files {
		size += len(b.send(http.MethodGet, file, "", "Accept-Encoding", "gzip").status(http.StatusOK).raw)
	}
	t.Logf("%d bytes", size)
	if size >= 100_000 {
		t.Error("the page with its styles and script is too large")
	}
	s.state("ada", draft("crowd", "rate", assertion.Number(1), "The earliest").At(year2020))
	b.open(address).click("Older claims").shows("The earliest")
}

// BenchmarkQuestionPage includes compression and the way over loopback.
func BenchmarkQuestionPage(b *testing.B) {
	s := start(b, 1)
	visitor, address := s.signIn(rootKey), s.crowd(1000)
	cpuSeconds := func() float64 {
		return doctor.Look(b.Context(), s.api, 0, visitor.http).Metrics["process_cpu_seconds_total"]
	}
	visitor.open("/?q=crowd") // waits for the search index, whose work is not the page's
	before := cpuSeconds()
	for b.Loop() {
		visitor.send(http.MethodGet, address, "", "Accept-Encoding", "gzip").status(http.StatusOK)
	}
	b.ReportMetric(1000*(cpuSeconds()-before)/float64(b.N), "node-cpu-ms/op")
}

func TestTheHistoryByStorageHasEveryAnswerThatWasShown(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	s.state("ada", draft("drug", "dose", assertion.Number(100), "Label").At(year2020))
	raised := s.state("ada", draft("drug", "dose", assertion.Number(200), "Label").At(year2022))
	s.state("ada", draft("drug", "form", assertion.Text("pill"), "Label"))
	s.state("ada", draft("salve", "dose", assertion.Number(5), "Label"))

	b.open(question("drug", "dose")+"&history=known_at").in("history").shows("200 Single source 1 Claimed 200 (claim "+raised.Short(), "100 Single source")
	b.open("/console/table?by=form").shows("2 subjects in 2 groups").in("groups").shows("pill 1 2 2", "(missing) 1 1 1", "All groups 2 3 3")
}
