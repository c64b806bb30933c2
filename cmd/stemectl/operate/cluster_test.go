package operate

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestMemberTableTellsUnknownFromDifferent(t *testing.T) {
	for member, want := range map[v1.Member]string{
		{State: "alive", AppliedIndex: 7, DigestAgrees: true, DigestUnknown: true}: "7\t0.0s\tunknown",
		{State: "alive", AppliedIndex: 7, DigestAgrees: true}:                      "7\t0.0s\tagrees",
		{State: "alive", AppliedIndex: 7}:                                          "7\t0.0s\tDIFFERS",
		{State: "alive"}:                                                           "–\t–\tunknown",
		{State: "dead", Disk: "ok"}:                                                "–\t–\tunknown\t–",
	} {
		var out strings.Builder
		memberTable(&out, &v1.Cluster{Members: []v1.Member{member}}, false)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%+v: want %q in\n%s", member, want, &out)
		}
	}
}

// afterALoss returns the URLs of db1, which is gone, and of db2, which sees voters in some states.
func afterALoss(t *testing.T, leader string, states ...string) []string {
	view := v1.Cluster{Node: "db2", Leader: leader, Converged: true}
	for i, state := range states {
		view.Members = append(view.Members, v1.Member{Node: fmt.Sprint("db", i+1), Suffrage: "voter", State: state})
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(view) }))
	t.Cleanup(node.Close)
	gone := httptest.NewServer(nil)
	gone.Close()
	return []string{gone.URL, node.URL}
}

func TestClusterStatusNotesWhatItsTableHides(t *testing.T) {
	for want, urls := range map[string][]string{
		`^$`: afterALoss(t, "db2", "dead", "alive", "alive")[1:],
		`^note: no answer from http.*; db2 has answered instead.*\n$`:   afterALoss(t, "db1", "alive", "alive", "alive"),
		`^note: the quorum is lost .* 2 of 4 voters answer, and 3 must`: afterALoss(t, "", "dead", "alive", "alive", "dead")[1:],
		`^note: db2 knows no leader`:                                    afterALoss(t, "", "dead", "alive", "alive")[1:],
	} {
		var out, notes strings.Builder
		cmd := clusterStatusCommand(&shell.App{URLs: urls, Output: "table"})
		cmd.SetArgs([]string{})
		cmd.SetOut(&out)
		cmd.SetErr(&notes)
		err := cmd.ExecuteContext(t.Context())
		if err != nil || !regexp.MustCompile(want).MatchString(notes.String()) || !strings.Contains(out.String(), "converged") || strings.Contains(out.String(), "note") {
			t.Errorf("%v, want the notes %s:\n%s%s", err, want, &out, &notes)
		}
	}
}

func TestOnlyAMemberThatIsBehindShowsAPersonItsLag(t *testing.T) {
	for _, c := range []struct {
		name         string
		seconds      float64
		entries      uint64
		person, pipe string
	}{
		{"idle", 0.9, 0, "none", "0.9s"},
		{"idle, as another follower has heard", 1.9, 0, "none", "1.9s"},
		{"keeping up with writes", 0.9, 40, "none", "0.9s"},
		{"behind the writes", 1.9, 4000, "1.9s", "1.9s"},
		{"without a leader to ask", 12, 0, "12.0s", "12.0s"},
	} {
		member := v1.Member{State: "alive", DigestAgrees: true, AppliedIndex: 9, LagSeconds: c.seconds, LagEntries: c.entries}
		person, pipe := cellsOf(member, true).lag, cellsOf(member, false).lag
		if person != c.person || pipe != c.pipe {
			t.Errorf("%s: a person sees %s and a pipe %s, want %s and %s", c.name, person, pipe, c.person, c.pipe)
		}
	}
}
