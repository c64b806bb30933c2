package tutorials

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The test changes the tutorial as its last section says.
func TestTheTutorialOnTablesWorksWithATeamsKey(t *testing.T) {
	suite.Essential(t, suite.Slow)
	const rootKey = "3f9c2a7be1d84065b7aa91c05e6df832"
	const asAdmin = "STEMEDB_API_KEY=" + rootKey + " "
	cluster, err := localcluster.Temporary(t.Context(), 1, map[string]string{"auth-enabled": "true", "root-api-key": rootKey})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	page, err := os.ReadFile(filepath.Join(root, "docs/start/tables.md"))
	if err != nil {
		t.Fatal(err)
	}
	setup := []step{
		{command: "export STEMEDB_API_KEY=$(" + asAdmin + `stemectl keys create --role write,reviewer --subjects legal/ --quota 50000 | grep -o 'stemedb_.*')`},
		{command: asAdmin + regexp.MustCompile(`stemectl names predicate set height [\w -]+`).FindString(string(page))},
		{command: "for job in stations towns; do echo 'subject_prefix: legal/' >> docs/examples/$job/job.yaml; done"},
	}
	steps := parse(string(page))
	forTeam := strings.NewReplacer("towns/", "legal/towns/", "stemectl names predicate", asAdmin+"stemectl names predicate")
	for i := range steps {
		steps[i].command = forTeam.Replace(steps[i].command)
	}
	outputs := run(t, slices.Concat(setup, steps, []step{{command: asAdmin + "stemectl keys list"}}), checkout(t), cluster.URLs()[0])[len(setup):]
	differences := regexp.MustCompile(`(subject_prefix: )?legal/|the schema of height and |row:\S+`)
	words := func(output string) []string { // rows of one name come in the order of their keys, which depend on the prefix
		return slices.Sorted(strings.FieldsSeq(differences.ReplaceAllString(output, "")))
	}
	for i, s := range steps {
		if !slices.Equal(words(outputs[i]), words(s.output)) {
			t.Errorf("%s prints\n%s\nbut without a team\n%s", s.command, outputs[i], s.output)
		}
	}
	if keys := outputs[len(steps)]; !regexp.MustCompile(`\d+ of 50000`).MatchString(keys) {
		t.Errorf("the list of keys does not show what the team has used:\n%s", keys)
	}
}
