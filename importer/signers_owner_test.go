package importer

import (
	"crypto/ed25519"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/internal/claims/keyseed"
)

func TestTheKeyThatOwnsASourceSignsForIt(t *testing.T) {
	source := client.SourceHash("atlas")
	for _, c := range []struct {
		name, atHand string
		// history has what keys have done on the source, as KEY:ACT, from the first to the last.
		history, plain, edition string
	}{
		{"a new source", "service", "", "service", "new"},
		{"a key without claims", "file service", "", "service", "file"},
		{"a seed", "seed service", "", "service", "seed"},
		{"the keyring's import", "file seed service", "file:import", "file", "file"},
		{"the seed's import", "file seed service", "seed:import", "seed", "seed"},
		{"the service's import", "file seed service", "service:import", "service", "service"},
		{"the service's sets", "file service", "service:claim", "service", "service"},
		{"an import and sets", "file service", "file:import service:claim", "file", "file"},
		{"an import after an edition", "file service", "file:edition service:import", "file", "file"},
		{"an undone import", "file service", "file:import file:undo", "service", "file"},
		{"a key that is elsewhere", "service", "file:edition", "service", "new"},
		{"a successor", "file service", "file:edition service:succeed", "service", "service"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(keyseed.Variable, strings.Repeat("01", 32))
			t.Setenv(client.SigningKeyVariable, strings.Repeat("02", 32))
			u := newUser(t)
			keys := map[string]ed25519.PrivateKey{"file": must(u.keyring.KeyInFile("atlas")), "seed": must(keyseed.Key(source)), "service": must(client.KeyFromEnvironment())}
			if !strings.Contains(c.atHand, "seed") {
				t.Setenv(keyseed.Variable, "")
			}
			if !strings.Contains(c.atHand, "file") {
				u.keyring = must(client.OpenKeyring(t.TempDir()))
			}

			var id assertion.Hash
			for event := range strings.FieldsSeq(c.history) {
				name, act, _ := strings.Cut(event, ":")
				agent := assertion.AgentOf(keys[name])
				switch act {
				case "claim":
					u.claims = append(u.claims, &fakeClaim{Assertion: v1.FromClaim(&assertion.Claim{SignatureCommits: make([]assertion.Commit, 1),
						Assertion: assertion.Assertion{Subject: "a", Predicate: "v", Object: assertion.Text("x"), SourceHash: source, Signatures: []assertion.Signature{{AgentID: agent, Version: assertion.SignatureV2}}}})})
				case "succeed":
					u.keys = []assertion.AgentID{assertion.AgentOf(keys["file"]), agent}
				case "undo":
					u.apply(nil, []assertion.ImportStep{{Import: id, Source: source, AgentID: agent, Action: assertion.ImportUndo}})
				default:
					id = assertion.NewStageID()
					action := map[string]assertion.ImportAction{"import": assertion.ImportAdded, "edition": assertion.ImportEdition}[act]
					u.apply(nil, []assertion.ImportStep{{Import: id, Source: source, AgentID: agent, Action: action}})
				}
			}

			for edition, want := range map[*compare.Options]string{nil: c.plain, new(compare.Options): c.edition} {
				by := must(folderFor(u.keyring, Options{Node: u.client, Edition: edition}).chooseSigner(t.Context(), "atlas"))
				if !by.key.Equal(keys[want]) {
					t.Errorf("edition %t: the key is not that of %s", edition != nil, want)
				}
			}
		})
	}
}

func TestAnEditionGoesOnWithoutTheCellsOfAnotherSigner(t *testing.T) {
	u := newUser(t)
	u.run("a,1")
	u.results = map[string]v1.BatchResult{"taken": {Status: v1.StatusRefused, Code: v1.CodeOtherSigner}}

	got := u.run("a,1 b,taken c,3 d,taken")
	u.expectClaims("a=1 c=3")
	u.expectWarnings("add --take-over")
	if got.Refused != 2 || got.Edition.Added != 1 || len(got.Edition.Changes) != 1 || u.steps[len(u.steps)-1].Added != 1 {
		t.Errorf("got %+v with %+v", got, got.Edition)
	}
}
