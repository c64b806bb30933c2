package writerules

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// stemectl runs a command against a node. Its error has the output, and the file of refused cells if there is one.
func (t *trial) stemectl(node string, arguments ...string) error {
	cmd := exec.CommandContext(t.Context(), t.program, append(arguments, "--url", node)...)
	cmd.Env, cmd.Dir = t.environment, t.dir
	output, err := cmd.CombinedOutput()
	if err == nil {
		return nil
	}

	refusals, _ := os.ReadFile(filepath.Join(t.dir, "table.refused.csv")) // most errors leave none
	return fmt.Errorf("%w: %s%s", err, output, refusals)
}

func assertClaim(t *trial, s statement) error {
	_, key := t.key(s)
	return t.stemectl(t.url, "assert", t.rows(s)[0].Subject, t.predicate, fmt.Sprint(s.values[0]), "--source", t.source, "--key", key, "--timestamp", s.time)
}

func setSchemaByFlags(t *trial, change schemaChange) error {
	arguments := []string{"names", "predicate", "set", t.predicate}
	for name, value := range change.named {
		if name == "values" {
			name, value = "many", value == "many"
		}
		arguments = append(arguments, fmt.Sprintf("--%s=%v", strings.ReplaceAll(name, "_", "-"), value))
	}
	return t.stemectl(t.url, arguments...)
}

func importSchemas(t *trial, change schemaChange) error {
	line := maps.Clone(change.named)
	line["name"] = t.predicate
	return t.stemectl(t.url, "names", "predicate", "import", t.file("schemas.ndjson", t.json(line)+"\n"))
}

const listSeparator = "|"

func (t *trial) csv(s statement) string {
	text := "id," + t.predicate + "\n"
	for _, r := range t.rows(s) {
		var values []string
		for _, value := range r.Values {
			values = append(values, fmt.Sprint(value))
		}
		text += r.Subject + "," + strings.Join(values, listSeparator) + "\n"
	}
	return text
}

// columns are the settings of a mapping that split a statement's list.
func (t *trial) columns(s statement) map[string]any {
	if len(s.values) == 1 {
		return map[string]any{}
	}
	return map[string]any{t.predicate: map[string]any{"split": listSeparator}}
}

func (t *trial) mapping(s statement) map[string]any {
	return map[string]any{"subject_column": "id", "value_columns": []string{t.predicate}, "timestamp": s.time, "columns": t.columns(s)}
}

func importPlainly(t *trial, s statement) error { return importTable(t, s) }

func importEdition(t *trial, s statement) error { return importTable(t, s, "--edition") }

func importTable(t *trial, s statement, flags ...string) error {
	arguments := []string{"import", t.file("table.csv", t.csv(s)), "--source", t.source, "--keyring", t.keyring(s),
		"--mapping", t.file("mapping.yaml", t.json(t.mapping(s)))}
	return t.stemectl(t.url, slices.Concat(arguments, flags)...)
}

func loadSource(t *trial, s statement) error {
	source := map[string]any{"file": t.file("table.csv", t.csv(s)), "mapping": t.mapping(s)}
	file := t.json(map[string]any{"sources": map[string]any{t.source: source}})
	return t.stemectl(t.url, "load", t.file("job.yaml", file), "--keyring", t.keyring(s))
}

func loadSchema(t *trial, change schemaChange) error {
	file := t.json(map[string]any{"predicates": map[string]any{t.predicate: change.named}})
	return t.stemectl(t.url, "load", t.file("job.yaml", file))
}

// copyBy returns the way that writes in another database, and then brings that over.
func copyBy(column string, bring func(*trial) error, uses ...string) way {
	state := func(t *trial, s statement) error {
		t.set(t.partner().Client(), s)
		return bring(t)
	}

	describe := func(t *trial, change schemaChange) error {
		whole := fields{}
		maps.Copy(whole, change.unnamed)
		maps.Copy(whole, change.named)
		t.setSchema(t.partner().Client(), whole)
		if change.value == nil {
			return bring(t)
		}

		theirs := says(change.value)
		theirs.aboutNeighbour = true
		err := state(t, theirs)
		if stored := t.answerOf(t.neighbour); err != nil && stored != nil {
			t.Errorf("the file is refused, but has stored %q", stored)
		}
		return err
	}
	return way{name: column, column: column, state: state, describe: describe, uses: uses, copies: true}
}

func importExport(flags ...string) func(*trial) error {
	return func(t *trial) error {
		file := filepath.Join(t.TempDir(), "export.ndjson")
		t.must(t.stemectl(t.partner().URLs()[0], "backup", "export", file))
		return t.stemectl(t.url, slices.Concat([]string{"import", file, "--yes"}, flags)...)
	}
}

func restoreBackup(t *trial) error {
	folder := t.TempDir()
	t.must(t.stemectl(t.partner().URLs()[0], "backup", "create", "--dir", folder))
	return t.stemectl(t.url, "backup", "restore", folder, "--yes")
}
