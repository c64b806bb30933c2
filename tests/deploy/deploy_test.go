package deploy

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const root = "../.."

func read(t *testing.T, path string) []byte {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

func TestSystemd(t *testing.T) {
	for _, kind := range []string{"stemedb-backup", "stemedb-backup-log"} {
		if unit := string(read(t, "deploy/systemd/"+kind+".service")); !strings.Contains(unit, "\nExecStart=/usr/local/bin/stemectl backup create ") ||
			!strings.Contains(unit, "\nReadWritePaths=/var/backups/stemedb\n") || !strings.Contains(string(read(t, "deploy/systemd/"+kind+".timer")), "\nOnCalendar=") {
			t.Errorf("%s: no backup is taken", kind)
		}
	}
	unit := string(read(t, "deploy/systemd/stemedb.service"))
	for _, line := range []string{"NoNewPrivileges=yes", "ProtectSystem=strict", "User=stemedb", "CapabilityBoundingSet=", "KillSignal=SIGTERM", "Restart=on-failure", "RestartPreventExitStatus=78 79", "StartLimitIntervalSec=0"} {
		if !strings.Contains(unit, "\n"+line+"\n") {
			t.Errorf("the unit has no line %s", line)
		}
	}
	env := map[string]string{}
	for line := range strings.Lines(string(read(t, "deploy/systemd/settings.env"))) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && !strings.HasPrefix(line, "#") {
			env[name] = value
		}
	}
	CheckSettings(t, "deploy/systemd/settings.env", env)
	if strings.Contains(unit, "\nProcSubset=") {
		t.Error("the unit hides /proc/sys, where Go reads the size of the listen backlog")
	}
	if !strings.Contains(string(read(t, "deploy/systemd/backup.env")), "\nSTEMECTL_CA="+env["STEMEDB_TLS_CA"]+"\n") {
		t.Error("the backup timers do not trust the nodes' authority")
	}
	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		suite.Missing(t, "systemd-analyze is not installed")
	}
	// The program that the unit starts need not be installed here.
	dir := t.TempDir()
	path := filepath.Join(dir, "stemedb.service")
	programs := regexp.MustCompile(`(?m)^ExecStart=/usr/local/bin/\S+`)
	files := []string{path}
	if err := os.WriteFile(path, programs.ReplaceAll([]byte(unit), []byte("ExecStart=/bin/true")), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"stemedb-backup.service", "stemedb-backup.timer", "stemedb-backup-log.service", "stemedb-backup-log.timer",
		"stemedb-retention.service", "stemedb-retention.timer"} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, programs.ReplaceAll(read(t, "deploy/systemd/"+name), []byte("ExecStart=/bin/true")), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, path)
	}
	out, err := exec.CommandContext(t.Context(), analyze, append([]string{"verify", "--man=no"}, files...)...).CombinedOutput()
	if err != nil || bytes.Contains(out, []byte(dir)) {
		t.Errorf("systemd-analyze: %v\n%s", err, out)
	}
}

// .env.example lists every variable of docker-compose.yml with its default. It leaves the public images
// empty, because a copy of it would otherwise keep their old versions for ever.
func TestComposeVariables(t *testing.T) {
	example := map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^([A-Z_0-9]+)=(.*)$`).FindAllStringSubmatch(string(read(t, ".env.example")), -1) {
		example[m[1]] = m[2]
	}
	used := map[string]bool{}
	for _, m := range regexp.MustCompile(`\$\{([A-Z_0-9]+):-([^}]*)\}`).FindAllStringSubmatch(string(read(t, "docker-compose.yml")), -1) {
		used[m[1]] = true
		want := m[2]
		if !strings.HasPrefix(m[1], "STEMEDB_") {
			want = ""
		}
		if got, listed := example[m[1]]; !listed || got != want {
			t.Errorf(".env.example lacks the line %s=%s", m[1], want)
		}
	}
	for name := range example {
		if !used[name] {
			t.Errorf(".env.example names %s, which docker-compose.yml does not use", name)
		}
	}
}

func TestComposeRotatesTheLogOfEveryService(t *testing.T) {
	var compose struct {
		Services map[string]struct {
			Logging struct{ Options map[string]string }
		}
	}
	if err := yaml.Unmarshal(read(t, "docker-compose.yml"), &compose); err != nil {
		t.Fatal(err)
	}

	if len(compose.Services) == 0 {
		t.Fatal("docker-compose.yml has no services")
	}
	for name, service := range compose.Services {
		if options := service.Logging.Options; options["max-size"] == "" || options["max-file"] == "" {
			t.Errorf("the log of %s grows without a bound", name)
		}
	}
}
