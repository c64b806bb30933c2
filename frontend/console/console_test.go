package console

import (
	"io/fs"
	"path"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/console/status"
)

func TestExcerpt(t *testing.T) {
	for text, want := range map[string]string{
		"ten runes!":   "ten runes!",
		"ääääääääääö":  "ääääääääää…",
		"a\u202eb":     "a[U+202E]b",
		"\x1b\x00\x07": "[U+001B][U+0000]…",
		"\U000e0041":   "[U+E0041]",
		"a\u200cb\n":   "a\u200cb\n",
		"\xff":         "\ufffd",
	} {
		if got := clip(10, text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestFormsReturnToTheConsoleOnly(t *testing.T) {
	for _, address := range []string{"/", "/?q=a+b", "/console/question?subject=a%2F%2Fb"} {
		if got := localAddress(address); got != address {
			t.Errorf("%q became %q", address, got)
		}
	}
	for _, address := range []string{
		"", "//example.org", `/\example.org`, "https://example.org/console/work", "javascript:x", "/v1/keys",
		`/console/../\example.org`, "/console/%2e%2e/v1/keys", "/console/\r\nX: y",
	} {
		if got := localAddress(address); got != "/" {
			t.Errorf("%q became %q", address, got)
		}
	}
}

func TestProblemsAreWordedForPeople(t *testing.T) {
	for _, c := range []struct{ given, want v1.Problem }{
		{v1.Problem{Fix: "narrow the request, or accept the loss with strict=false"}, v1.Problem{Fix: "narrow the request"}},
		{v1.Problem{Fix: "ask again, or allow a larger max_stale, or ask with consistency=local"}, v1.Problem{Fix: "ask again"}},
		{v1.Problem{Status: 503, Fix: "/readyz tells when it is ready"}, v1.Problem{Fix: tryAgain}},
		{v1.Problem{Fix: "write a=b, or a>b"}, v1.Problem{Fix: "write a=b, or a>b"}},
		{v1.Problem{Detail: "2000 bytes in NFC, more than 1024"}, v1.Problem{Detail: "this is too long: it takes 2000 bytes, and there is room for 1024", Fix: "shorten it"}},
		{v1.Problem{Code: v1.CodeNoLeader}, v1.Problem{Detail: "this failed, because the cluster had no leader on 1 Jan 1970, 00:01:00 UTC", Fix: "try again when it has one"}},
	} {
		if got := forPeople(c.given, time.Unix(60, 0)); got.Detail != c.want.Detail || got.Fix != c.want.Fix {
			t.Errorf("%+v became %q and %q", c.given, got.Detail, got.Fix)
		}
	}
}

func TestQuotesInValuesAreNotEscaped(t *testing.T) {
	for text, want := range map[string]string{
		`"5\" disk" or "a, b"`: `“5" disk” or “a, b”`,
		`"a, b" or c`:          `"a, b" or c`,
		`C:\new or "a\nb"`:     `C:\new or "a\nb"`,
	} {
		if got := withoutEscapes(text); got != want {
			t.Errorf("%s is shown as %s, want %s", text, got, want)
		}
	}
}

func TestFindingsHaveCommandsAndLinks(t *testing.T) {
	want := `run <code>stemectl a &lt;b&gt;</code>: <a href="/console/runbook/backup?in=operate">Manual: backup</a>; <a href="/console/runbook/lag">Runbook: lag</a>`
	if got := marked("run `stemectl a <b>`: docs/operate/backup.md; docs/runbooks/lag.md"); string(got) != want {
		t.Errorf("got %s", got)
	}
}

func TestAVisitEndsAfterAPause(t *testing.T) {
	for stored, want := range map[string]uint64{
		"": 9999, "nonsense": 9999, "100-9000": 100, "100-5000": 5000, "20000-20000": 10000,
	} {
		if since, latest := advanceVisit(stored, 10000); since != want || latest != 9999 {
			t.Errorf("%q: since %d, latest %d", stored, since, latest)
		}
	}
}

func TestEveryPageParsesAndNoneBeforeItIsShown(t *testing.T) {
	pages, err := fs.Glob(files, "templates/*.html")
	if err != nil || len(pages) == 0 {
		t.Fatalf("%d pages: %v", len(pages), err)
	}
	for _, file := range pages {
		if page, err := parsePage(strings.TrimSuffix(path.Base(file), ".html")); err != nil || page.Lookup("main") == nil {
			t.Errorf("%s defines no main: %v", file, err)
		}
	}
	if allocations := testing.AllocsPerRun(1, func() { _, _ = New(Config{}) }); allocations > 20_000 {
		t.Errorf("a console that nobody has visited took %.0f allocations", allocations)
	}
}

func TestOnlyAReportedDigestDiffers(t *testing.T) {
	cluster, err := parsePage("cluster")
	if err != nil {
		t.Fatal(err)
	}
	for want, member := range map[string]v1.Member{
		"unknown": {State: "alive"},
		"differs": {State: "alive", AppliedIndex: 7},
		"behind":  {State: "alive", AppliedIndex: 7, DigestAgrees: true, LagEntries: 9, LagSeconds: 6},
		"agrees":  {State: "alive", AppliedIndex: 7, DigestAgrees: true},
	} {
		var row strings.Builder
		err := cluster.ExecuteTemplate(&row, "node", status.NodeOf(member, nil))
		if err != nil || !strings.Contains(row.String(), want) {
			t.Errorf("the row does not say %q (%v): %s", want, err, row.String())
		}
	}
}
