package architecture

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"testing"

	"go.yaml.in/yaml/v3"
)

// A new module or package would otherwise never get an update, and nothing would say so.
func TestAllDependenciesGetUpdates(t *testing.T) {
	repository := os.DirFS("../..")
	text, err := fs.ReadFile(repository, ".github/dependabot.yml")
	if err != nil {
		t.Fatal(err)
	}
	var config struct {
		Updates []struct {
			Ecosystem   string `yaml:"package-ecosystem"`
			Directories []string
		}
	}
	if err := yaml.Unmarshal(text, &config); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, update := range config.Updates {
		for _, dir := range update.Directories {
			got = append(got, update.Ecosystem+" in "+dir)
		}
	}

	ecosystems := map[string]string{
		"go.mod": "gomod", "package-lock.json": "npm", "requirements.txt": "pip", "requirements-dev.txt": "pip",
		"docker-compose.yml": "docker-compose",
	}
	want := []string{"github-actions in /"}
	err = fs.WalkDir(repository, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() && file != "." && (name[0] == '.' || slices.Contains([]string{"bin", "dist", "node_modules", "testdata"}, name)) {
			return fs.SkipDir
		}
		if ecosystem, ok := ecosystems[name]; ok {
			want = append(want, ecosystem+" in "+path.Join("/", path.Dir(file)))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(got)
	slices.Sort(want)
	want = slices.Compact(want)
	if !slices.Equal(got, want) {
		t.Errorf(".github/dependabot.yml updates\n%q, but the repository has\n%q", got, want)
	}
}
