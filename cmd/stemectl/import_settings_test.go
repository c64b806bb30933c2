package main

import (
	"encoding/json"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
)

func TestSettingsAreShownOnlyToTheWritersOfTheirTeam(t *testing.T) {
	n := startGuardedNode(t)
	connect := func(secret string) *client.Client {
		c, err := client.New([]string{n.url}, client.WithAPIKey(secret))
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	newKey := func(role assertion.Role, prefix string) string {
		key, err := connect(rootSecret).CreateAPIKey(t.Context(), v1.KeyRequest{Role: role, SubjectPrefix: prefix})
		if err != nil {
			t.Fatal(err)
		}
		return key.Secret
	}
	east, west := newKey(assertion.RoleWrite, "east/"), newKey(assertion.RoleWrite, "west/")
	eastFile := "import " + n.file("east.csv", "id,price,margin\neast/1,10,2\n") + " --source list --keyring " + n.dir + "/east"
	westFile := "import " + n.file("west.csv", "id,price,margin\nwest/1,20,3\n") + " --source list --keyring " + n.dir + "/west"
	n.run(east, eastFile+" --subject-column id --value-columns price --class expert --edition", shell.ExitOK, "edition")
	n.run(east, eastFile+" --edition --yes --timestamp 2025-01-01 --allow-earlier", shell.ExitOK, "unchanged +1")
	n.run(west, westFile+" --subject-column id --value-columns margin", shell.ExitOK, "created +1")
	n.run(east, eastFile, shell.ExitUsage, "--value-columns price --source list --class Expert")
	n.run(west, westFile, shell.ExitUsage, "--value-columns margin --source list --class Anecdotal")

	// seen reports whether anything that a key can read of the imports has a mapping.
	seen := func(secret string) bool {
		c := connect(secret)
		ofSource, err := c.Imports(t.Context(), new(client.SourceHash("list")), "", 0)
		if err != nil || len(ofSource.Imports) == 0 {
			t.Fatalf("got %+v, %v", ofSource, err)
		}
		answers := []any{ofSource}
		for _, made := range ofSource.Imports {
			for step, err := range c.ImportSteps(t.Context(), made.ID) {
				if err != nil {
					t.Fatal(err)
				}
				answers = append(answers, step)
			}
		}
		text, err := json.Marshal(answers)
		if err != nil {
			t.Fatal(err)
		}
		feed := n.run(secret, "feed -o json", shell.ExitOK, `(?s).*import_step.*`)
		return strings.Contains(string(text)+feed, "subject_column")
	}
	if !seen(east) || seen(newKey(assertion.RoleReadOnly, "east/")) || seen(newKey(assertion.RoleReadOnly, "")) || seen(newKey(assertion.RoleWrite, "")) {
		t.Error("the settings are not shown to exactly the writers of their team")
	}

	// An administrator has to give the mapping to take a team's source over, and the team goes on with that one.
	takenOver := "import " + n.dir + "/east.csv --source prices --edition --keyring " + n.dir
	n.run(east, takenOver+"/east --subject-column id --value-columns price", shell.ExitOK, "edition")
	n.run(rootSecret, takenOver+"/new --take-over --yes", shell.ExitUsage, "may have read the source in another way")
	n.run(rootSecret, takenOver+"/new --take-over --subject-column id --value-columns price", shell.ExitOK, "edition")
	n.run(east, takenOver+"/new", shell.ExitUsage, "--value-columns price --source prices")
}

func TestSettingsWithoutAnImportedClaimAreIgnored(t *testing.T) {
	n := startGuardedNode(t)
	command := "import " + n.file("list.csv", "id,price,margin\n1,10,2\n") + " --source list --keyring " + n.dir + "/keys"
	n.run(rootSecret, command+" --subject-column id --value-columns price", shell.ExitOK, "created +1")

	c, err := client.New([]string{n.url}, client.WithAPIKey(rootSecret))
	if err != nil {
		t.Fatal(err)
	}
	key, err := client.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	parts, _ := stepsettings.Split("mapping: {subject_column: id, value_columns: [margin]}\n")
	steps := stepsettings.Steps(parts, 1000)
	steps[0].Import, steps[0].Source = assertion.NewStageID(), client.SourceHash("list")
	steps[0].Sign(key)
	if _, err := c.RecordImport(t.Context(), steps, false); err != nil {
		t.Fatal(err)
	}
	n.run(rootSecret, command, shell.ExitUsage, "--value-columns price --source list")
}
