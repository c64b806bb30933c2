package console

import (
	"io/fs"
	"path"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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

func TestTypedValuesLoseNothing(t *testing.T) {
	for _, text := range []string{"2.10", "007", "NaN", "+Inf", "9007199254740993", "True"} {
		if got := parseValue(text); got != assertion.Text(text) {
			t.Errorf("%q became the %v %v", text, got.Kind(), got)
		}
	}
	if parseValue("-44.2") != assertion.Number(-44.2) || parseValue("false") != assertion.Boolean(false) {
		t.Error("numbers and booleans are not recognised")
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
