package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// goOfAMac has the version $INSTALLED, and prints what it is asked to build.
const goOfAMac = `case $* in
  "env GOVERSION") echo "$INSTALLED" ;;
  build*) echo "built for ${GOOS:-darwin}/${GOARCH:-arm64} by ${GOTOOLCHAIN:-itself}: $*" ;;
esac`

// newClone returns a folder with what make needs of a clone, and a shell in which nothing is really built or started.
// The stand-ins print their arguments, and fail if those match the pattern $FAILS.
func newClone(t *testing.T) (*shell, string) {
	t.Helper()
	clone := t.TempDir()
	if err := os.CopyFS(filepath.Join(clone, "scripts"), os.DirFS("../../scripts")); err != nil {
		t.Fatal(err)
	}

	s := newShell(t, "Makefile", ".env.example")
	s.env = []string{"PATH=" + s.path(), "CHECKOUT=" + s.checkout, "VERSION=1", "COMMIT=c", "INSTALLED=go1.26.0"}
	const report = `echo "${0##*/} $*"; [[ $* != ${FAILS:-} ]]`
	s.standIn("go", goOfAMac)
	s.standIn("docker", `if [ "$1" = version ]; then echo amd64; exit; fi; `+report)
	s.standIn("curl", report)
	s.standIn("stemectl", report)

	output, passed := s.run(clone, `cp "$CHECKOUT"/{Makefile,.env.example} .
		echo 'go 1.26.0' >go.mod
		echo 1.26.3 >scripts/go-version
		mkdir -p bin deploy/secrets/{ca,http-ca}
		ln -s "$(command -v stemectl)" bin/
		cd deploy/secrets
		echo secret | tee root-api-key gossip-key grafana-password {node1,node2,node3,haproxy}.pem {ca,http-ca}/ca{,-key}.pem`)
	if !passed {
		t.Fatal(output)
	}
	return s, clone
}

func TestOnlyAGoThatIsTooNewSwitchesItsToolchain(t *testing.T) {
	s, clone := newClone(t)
	for env, want := range map[string]string{
		"INSTALLED=go1.26.9":                   "itself",
		"INSTALLED='go1.27.30 X:nodwarf5'":     "itself",
		"INSTALLED=go1.28rc1":                  "go1.26.3",
		"INSTALLED=go1.100.0":                  "go1.26.3",
		"INSTALLED='devel go1.29-abc'":         "go1.26.3",
		"INSTALLED=go1.28.0 GOTOOLCHAIN=local": "local",
	} {
		got, _ := s.run(clone, env+" make build")
		matches(t, got, "^built for darwin/arm64 by "+want+":")
	}
}

func TestOnlyWhatIsShippedIsBuiltByTheNewestPatchRelease(t *testing.T) {
	s, clone := newClone(t)
	for command, want := range map[string]string{
		"make build":                   "itself",
		"make image":                   "go1.26.3",
		"GOTOOLCHAIN=local make image": "go1.26.3",
		"make image RELEASE_GO=local":  "local",
	} {
		got, _ := s.run(clone, command)
		matches(t, got, "built for [a-z0-9/]+ by "+want+":")
	}
}

func TestEveryScriptThatRunsGoSetsItUp(t *testing.T) {
	runsGo := regexp.MustCompile(`(?m)^[^#\n]*\bgo (-C|build|install|list|mod|run|test) `)
	scripts, _ := filepath.Glob("../../scripts/*.sh")
	for _, script := range append(scripts, "../../.ci/run") {
		text, err := os.ReadFile(script)
		if err != nil {
			t.Fatal(err)
		}
		if runsGo.Match(text) && !strings.Contains(string(text), ". scripts/go-env.sh") {
			t.Errorf("%s runs Go without sourcing scripts/go-env.sh", script)
		}
	}
}

func TestUpDocker(t *testing.T) {
	for name, c := range map[string]struct {
		command string
		fails   bool
		want    []string
		absent  string
	}{
		"on a Mac": {command: "make up-docker", absent: "Warning", want: []string{
			"^built for linux/amd64 .* -o bin/linux/ ", "^built for darwin/arm64 .* -o bin/ ",
			`(?s)compose up -d\n.*is healthy.*export STEMEDB_URL=https://localhost:18443 .* down\n.*up -d .*grafana\n.*dashboard is at http://localhost:13000`,
		}},
		"with a .env": {
			command: `mv deploy/secrets 'my keys'
				printf 'STEMEDB_HTTPS_PORT=1443 # mine\r\nSTEMEDB_SECRETS="./my keys"\r\nSTEMEDB_STATS_PORT=1\n' >.env
				STEMEDB_STATS_PORT=2 make up-docker | tee log
				eval "$(grep '^ *export ' log)"
				echo "$STEMEDB_URL $STEMEDB_API_KEY"`,
			want: []string{"^https://localhost:1443 secret$", "localhost:2$"}, absent: "deploy/secrets",
		},
		"without Grafana":       {command: "make up-docker GRAFANA=no", want: []string{"is healthy"}, absent: "Starting Grafana"},
		"Grafana has no image":  {command: "FAILS='*grafana' make up-docker", want: []string{"^Warning: Grafana"}, absent: "dashboard"},
		"Grafana never answers": {command: "FAILS='*/api/health' make up-docker WAIT=1", want: []string{"^Warning: Grafana"}, absent: "dashboard"},
		"never healthy":         {command: "FAILS='cluster wait*' make up-docker WAIT=7", fails: true, want: []string{"--timeout 7s", "logs", " down$"}, absent: "export"},
		"no engine":             {command: "FAILS=info make up-docker", fails: true, want: []string{"No Docker engine"}, absent: "built"},
		"a wrong limit":         {command: "make up-docker WAIT=2m", fails: true, want: []string{"number of seconds"}, absent: "compose up"},
	} {
		t.Run(name, func(t *testing.T) {
			s, clone := newClone(t)
			got, passed := s.run(clone, c.command)
			if passed == c.fails || strings.Contains(got, c.absent) {
				t.Errorf("passed: %v, want %v and no %q in:\n%s", passed, !c.fails, c.absent, got)
			}
			matches(t, got, c.want...)
		})
	}
}
