package query_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// claimOf makes a claim out of "source: subject predicate value", where the value may begin with
// ! for a denial, with → for a reference, or with + as one of a list. A source in capitals is strong.
func claimOf(line string) *assertion.Assertion {
	source, rest, _ := strings.Cut(line, ": ")
	words := strings.SplitN(rest, " ", 3)
	value := strings.TrimLeft(words[2], "!+→")
	a := &assertion.Assertion{Subject: words[0], Predicate: words[1], Object: assertion.Text(value), Confidence: 0.8,
		SourceClass: assertion.Expert, SourceHash: blake3.Sum256([]byte(source)), Timestamp: now - 10}
	if source == strings.ToUpper(source) {
		a.SourceClass = assertion.Regulatory
	}
	switch []rune(words[2])[0] {
	case '!':
		a.SourceMetadata = json.RawMessage(`{"denies":true}`)
	case '+':
		a.SourceMetadata = json.RawMessage(`{"` + assertion.MetaList + `":"1"}`)
	case '→':
		a.Object = assertion.Reference(value)
	}
	a.Sign(claimtest.Key(source), now)
	return a
}

func (f *fixture) followRequest(path string) query.FollowRequest {
	steps := strings.Fields(path)
	return query.FollowRequest{Ask: ask(steps[0], ""), Lens: f.lens("skeptic"), Path: steps[1:], Window: query.Window{Limit: 100}}
}

func chainsText(got *v1.FollowResponse) string {
	lines := []string{got.Text + " (" + got.Verdict + ")"}
	for _, chain := range got.Chains {
		line := ""
		for _, hop := range chain.Hops {
			line += hop.Text + map[bool]string{true: "?"}[hop.Rival] + ">"
		}
		lines = append(lines, line+chain.Verdict)
	}
	return strings.Join(lines, "; ")
}

func TestFollow(t *testing.T) {
	f := newFixture(t)
	for line := range strings.SplitSeq(`LIST: Ines boat Tern
diary: Ines boat Gull
a: Tern port Oban
b: Tern port oban
a: Gull port Wick
a: Omar boat →Sterna
a: Pia boat !Tern
a: Quin boat +Tern
a: Quin boat +Skua
b: Quin boat +Tern
b: Quin boat +Skua
a: Rui boat Tern
b: Rui boat Gull
a: Sol boat gull
a: Tove boat Gull
a: Ulf boat unknown
a: unknown port Atlantis
a: Vik boat sea eagle
a: Sea_Eagle port Leith
a: Wen boat GULL
a: GULL flag NO
a: Gull radio !VHF
a: u/Ann boat Tern
a: u/Tern port Bergen
a: u/Bo boat →Gull
a: u/Cy boat →u/Tern`, "\n") {
		f.write(claimOf(line))
	}
	f.write(&assertion.Alias{Name: "Sterna", Canonical: "Tern"},
		&assertion.Settlement{Subject: "Tove", Predicate: "boat", Value: new(assertion.Text("Tern")), Reason: "sold"})
	for path, want := range map[string]string{
		"Ines boat port":    "Oban (disputed); Tern>Oban>disputed; Gull?>Wick>disputed",
		"Omar boat port":    "Oban (single_source); Sterna>Oban>single_source",
		"Pia boat port":     " (none); >none",
		"Quin boat port":    "Oban (confirmed); Tern>Oban>confirmed; Skua>>none",
		"Rui boat port":     "Wick or Oban (tied); Gull>Wick>tied; Tern>Oban>tied",
		"Sol boat port":     "Wick (single_source); gull>Wick>single_source",
		"Tove boat port":    "Oban (settled); Tern>Oban>settled",
		"Ulf boat port":     " (none); >none",
		"Vik boat port":     "Leith (single_source); sea eagle>Leith>single_source",
		"Wen boat port":     " (none); GULL>>none",
		"Gull radio":        "not VHF (single_source); not VHF>single_source",
		"Leith ^port ^boat": "Vik (single_source); Sea_Eagle>Vik>single_source",
		"Skua ^boat boat":   "Skua, Tern (confirmed); Quin>Skua>confirmed; Quin>Tern>confirmed",
		"Oban ^port ^boat": "Ines, Omar, Quin, Rui, Tove, u/Ann (tied); Tern>Ines>disputed; Tern>Omar>single_source; Tern>Quin>confirmed; " +
			"Tern>Rui>tied; Tern>Tove>settled; Tern>u/Ann>single_source",
		"Gull ^boat": "Rui, Sol, Wen, u/Bo (tied); Rui>tied; Sol>single_source; Wen>single_source; u/Bo>single_source; Ines?>disputed",
	} {
		if got := chainsText(run(f, query.Reader.Follow, f.followRequest(path))); got != want {
			t.Errorf("%s:\n got %s\nwant %s", path, got, want)
		}
	}

	past := f.followRequest("Ines boat port")
	past.Filter.AsOf = new(now - 100)
	if got := run(f, query.Reader.Follow, past); got.Verdict != v1.VerdictNone {
		t.Errorf("before anything was claimed: %s", chainsText(got))
	}
	for path, want := range map[string]string{"Ann boat port": "Bergen", "u/Bo boat port": "", "Bergen ^port ^boat": "u/Ann, u/Cy"} {
		request := f.followRequest(path)
		request.Scope = "u/"
		if got := run(f, query.Reader.Follow, request); got.Text != want || got.Truncated != (want == "") {
			t.Errorf("%s in a scope: %s, %q", path, chainsText(got), got.Notes)
		}
	}
	f.options.Scope = "u/"
	if got := run(f, query.Reader.Follow, f.followRequest("u/Ann boat port")); got.Text != "Bergen" {
		t.Errorf("with a restricted key: %s", chainsText(got))
	}
	for _, path := range []string{"u/Bo boat port", "u/Ann boat port", "u/Ann boat ^boat"} {
		body, _ := json.Marshal(run(f, query.Reader.Follow, f.followRequest(path)))
		for _, outside := range []string{"Wick", "Oban", "Ines"} {
			if strings.Contains(string(body), outside) {
				t.Errorf("%s shows %s to a restricted key", path, outside)
			}
		}
	}
}

func TestFollowIsBounded(t *testing.T) {
	f := newFixture(t)
	for i := range 36 {
		f.write(claimOf(fmt.Sprintf("map: stop%d next +stop%d", i/6, i%6)))
	}
	got := run(f, query.Reader.Follow, f.followRequest("stop0"+strings.Repeat(" next ^next", v1.MaxHops/2)))
	if !got.Truncated || got.Total != 1000 || got.NextCursor == "" || len(got.Notes) != 1 || len(got.Chains[0].Hops) != v1.MaxHops {
		t.Errorf("%d chains, truncated: %v, %q", got.Total, got.Truncated, got.Notes)
	}
}
