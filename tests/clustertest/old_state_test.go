package clustertest

import (
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// The files of a recording's user.
const (
	oldExport     = "export.ndjson"
	oldAnswers    = "answers.json"
	oldBackups    = "backups"
	oldCheckpoint = "checkpoint.json"
	oldReads      = "audited-reads.json"
)

// oldState is what a node says about all of its data.
type oldState struct {
	Content
	// Answers has one for each question with claims, by its parameters in a URL.
	Answers map[string]oldAnswer
}

// oldAnswer has the parts of the answers to a question that depend neither on the day nor on a version's weights.
type oldAnswer struct {
	// Claims are those that count, each by the beginning of its hash and its signers.
	Claims []string
	// Values are the values with the number of their sources.
	Values []string `json:",omitempty"`
	// These came with version 0.3.
	Text       string   `json:",omitempty"`
	Verdict    string   `json:",omitempty"`
	Previously []string `json:",omitempty"`
}

// comparableWith leaves out what later versions have changed on purpose.
func (a oldAnswer) comparableWith(release versions.Release) oldAnswer {
	switch {
	case release == versions.V01: // it counted each signer of a source
		for i, value := range a.Values {
			a.Values[i] = value[:strings.LastIndex(value, " from ")]
		}
	case release == versions.V03 && a.Verdict == v1.VerdictTied: // it listed tied values without "or"
		a.Text = strings.Replace(a.Text, " or ", ", ", 1)
	case release == versions.V03 && a.Verdict == v1.VerdictQuotation: // it judged a passage like any claim
		a.Verdict = v1.VerdictSingleSource
	}
	return a
}

// recordState saves an export, and the answers to all questions in it.
func recordState(u ctlUser) {
	u.c.t.Helper()
	u.run("export", oldExport)

	state := oldState{Content: contentOf(u), Answers: map[string]oldAnswer{}}
	for _, record := range records(u.c.t, u.path(oldExport)).claims {
		claim := record.Entry.(*assertion.Assertion)
		question := url.Values{"subject": {claim.Subject}, "predicate": {claim.Predicate}}.Encode()
		if _, asked := state.Answers[question]; !asked {
			state.Answers[question] = answerOf(u, question)
		}
	}
	u.save(oldAnswers, state)
}

func contentOf(u ctlUser) Content {
	status := u.c.MustStatus(u.nodes[0])
	return Content{status.AssertionsCount, status.Digest}
}

func answerOf(u ctlUser, question string) (answer oldAnswer) {
	u.c.t.Helper()
	var listed v1.QueryResponse
	u.c.do(json.Unmarshal([]byte(u.get("/v1/query?limit=1000&"+question)), &listed))
	for _, claim := range listed.Assertions {
		answer.Claims = append(answer.Claims, fmt.Sprintf("%.8s by %d", claim.Hash.String(), len(claim.Signatures)))
	}
	slices.Sort(answer.Claims)

	var weighed v1.SkepticResponse
	u.c.do(json.Unmarshal([]byte(u.get("/v1/skeptic?"+question)), &weighed))
	for _, value := range weighed.Claims {
		answer.Values = append(answer.Values, fmt.Sprintf("%s from %d", value.Object, value.Voices))
	}
	slices.Sort(answer.Values)
	if !u.release.Since(versions.V03) {
		return answer
	}

	var judged struct {
		Text, Verdict string
		Previously    []struct{ Value assertion.ObjectValue }
	}
	u.c.do(json.Unmarshal([]byte(u.get("/v1/answer?"+question)), &judged))
	answer.Text, answer.Verdict = judged.Text, judged.Verdict
	for _, earlier := range judged.Previously {
		answer.Previously = append(answer.Previously, earlier.Value.String())
	}
	return answer
}

// mustHaveOldState fails the test unless a node has the recorded records, answers and digest.
func mustHaveOldState(where string, u ctlUser) {
	u.c.t.Helper()
	mustHaveOldAnswers(where, u)
	if got, want := contentOf(u), saved[oldState](u, oldAnswers).Content; got != want {
		u.c.t.Errorf("%s has the claims and the digest %v, and version %s had %v", where, got, u.release.Name, want)
	}
}

// mustHaveOldAnswers is mustHaveOldState without the digest, which also covers the key of each new node.
func mustHaveOldAnswers(where string, u ctlUser) {
	t := u.c.t
	t.Helper()
	exported := filepath.Join(t.TempDir(), "current.ndjson")
	u.run("export", exported)
	if diff := cmp.Diff(records(t, u.path(oldExport)).records, records(t, exported).records); diff != "" {
		t.Errorf("%s, the records (-%s +current):\n%s", where, u.release.Name, diff)
	}

	for question, want := range saved[oldState](u, oldAnswers).Answers {
		got := answerOf(u, question)
		if diff := cmp.Diff(want.comparableWith(u.release), got.comparableWith(u.release)); diff != "" {
			t.Errorf("%s, the answer to %s (-%s +current):\n%s", where, question, u.release.Name, diff)
		}
	}
}
