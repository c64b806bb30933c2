package find_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

func followRequest(f *querytest.Fixture, path string) find.FollowRequest {
	steps := strings.Fields(path)
	return find.FollowRequest{Ask: querytest.Ask(steps[0], ""), Lens: f.Lens("skeptic"), Path: steps[1:], Window: paging.Window{Limit: 100}}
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
	f := querytest.New(t)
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
		f.Write(querytest.ClaimOf(line))
	}
	f.Write(&assertion.Alias{Name: "Sterna", Canonical: "Tern"},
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
		if got := chainsText(querytest.Run(f, find.Follow, followRequest(f, path))); got != want {
			t.Errorf("%s:\n got %s\nwant %s", path, got, want)
		}
	}

	past := followRequest(f, "Ines boat port")
	past.Filter.AsOf = new(now - 100)
	if got := querytest.Run(f, find.Follow, past); got.Verdict != v1.VerdictNone {
		t.Errorf("before anything was claimed: %s", chainsText(got))
	}
	for path, want := range map[string]string{"Ann boat port": "Bergen", "u/Bo boat port": "", "Bergen ^port ^boat": "u/Ann, u/Cy"} {
		request := followRequest(f, path)
		request.Scope = "u/"
		if got := querytest.Run(f, find.Follow, request); got.Text != want || got.Truncated != (want == "") {
			t.Errorf("%s in a scope: %s, %q", path, chainsText(got), got.Notes)
		}
	}
	f.Options.Scope = "u/"
	if got := querytest.Run(f, find.Follow, followRequest(f, "u/Ann boat port")); got.Text != "Bergen" {
		t.Errorf("with a restricted key: %s", chainsText(got))
	}
	for _, path := range []string{"u/Bo boat port", "u/Ann boat port", "u/Ann boat ^boat"} {
		body, _ := json.Marshal(querytest.Run(f, find.Follow, followRequest(f, path)))
		for _, outside := range []string{"Wick", "Oban", "Ines"} {
			if strings.Contains(string(body), outside) {
				t.Errorf("%s shows %s to a restricted key", path, outside)
			}
		}
	}
}

func TestFollowIsBounded(t *testing.T) {
	f := querytest.New(t)
	for i := range 36 {
		f.Write(querytest.ClaimOf(fmt.Sprintf("map: stop%d next +stop%d", i/6, i%6)))
	}
	got := querytest.Run(f, find.Follow, followRequest(f, "stop0"+strings.Repeat(" next ^next", v1.MaxHops/2)))
	if !got.Truncated || got.Total != 1000 || got.NextCursor == "" || len(got.Notes) != 1 || len(got.Chains[0].Hops) != v1.MaxHops {
		t.Errorf("%d chains, truncated: %v, %q", got.Total, got.Truncated, got.Notes)
	}
}
