package bundle

import (
	"context"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/net/certs"
)

// testMachine has the package's settings, and a systemd that starts its fake node.
type testMachine struct {
	Machine
	t     *testing.T
	node  *fakeNode
	data  string
	out   strings.Builder
	verbs []string // with which the service was started
	fails string   // the verb that systemd fails at
}

func newMachine(t *testing.T) *testMachine {
	m := &testMachine{t: t, node: listen(t), data: t.TempDir()}
	m.Machine = Machine{SettingsDir: filepath.Join(t.TempDir(), "my settings"), Out: &m.out, Systemctl: m.systemctl,
		LookUp: func(_ context.Context, host string) ([]string, error) {
			return map[string][]string{"debian.example.com": {"127.0.1.1"}}[host], nil
		}}
	must(t, os.Mkdir(m.SettingsDir, 0o750))
	packaged, err := os.ReadFile("../../../deploy/packaging/linux/settings.env")
	must(t, err)
	m.write(settingsFile, strings.ReplaceAll(string(packaged), DefaultDataDir, m.data))
	return m
}

func (m *testMachine) systemctl(_ context.Context, args ...string) (string, error) {
	switch args[0] {
	case m.fails:
		return "", errors.New("systemd has failed")
	case "show":
		return m.path(settingsFile) + " (ignore_errors=no)\n", nil
	case "start", "restart":
		m.verbs = append(m.verbs, args[0])
		if m.fails == "" {
			m.node.use(m.t, m.files()[certificateFile])
		}
	}
	return "", nil
}

func (m *testMachine) files() map[string]string { return contents(m.t, m.SettingsDir) }

func (m *testMachine) write(name, text string) {
	must(m.t, os.WriteFile(m.path(name), []byte(text), 0o600))
}

func (m *testMachine) holdsDataOf(name string) {
	must(m.t, os.WriteFile(filepath.Join(m.data, "node.json"), []byte(`{"node_id": "`+name+`", "cluster_id": "c1"}`), 0o600))
}

func (m *testMachine) install(b *Bundle) {
	m.t.Helper()
	must(m.t, m.Install(m.t.Context(), b))
}

// server is what a node makes of the settings after a shell has read them.
func (m *testMachine) server() *settings.Server {
	m.t.Helper()
	shell := exec.CommandContext(m.t.Context(), "sh", "-ac", `. "$0"; env`, m.path(settingsFile))
	shell.Env = []string{"PATH=" + os.Getenv("PATH")}
	environment, err := shell.Output()
	must(m.t, err)
	effective, err := resolve(string(environment))
	must(m.t, err)
	s, err := settings.Build(effective)
	must(m.t, err)
	return s
}

func TestAnInstalledNodeIsSecure(t *testing.T) {
	m := newMachine(t)
	c := prepared(t, "db1="+m.node.address, "db2=127.0.0.2")
	m.install(c.bundle("db1"))
	s := m.server()
	if !s.AuthEnabled || s.Node.TLS == nil || s.HTTPCertificate == nil || len(s.Node.GossipKey) != 32 || s.RootAPIKey != c.client().APIKey ||
		s.HTTPAddr != m.node.address || s.Node.DataDir != m.data || s.Node.BootstrapExpect != 2 {
		t.Errorf("the settings:\n%s", m.files()[settingsFile])
	}
	for name := range m.files() {
		if info, err := os.Stat(m.path(name)); err != nil || info.Mode().Perm()&0o007 != 0 || name != recordFile && info.Mode().Perm() != 0o640 {
			t.Errorf("%s: %v, %v", name, info.Mode(), err)
		}
	}
	if said := m.out.String(); !strings.Contains(said, "cluster wait") || strings.Contains(said, s.RootAPIKey) {
		t.Error(said)
	}
}

func TestANodeIsRestartedUnlessOnlyItsCertificateIsNew(t *testing.T) {
	m := newMachine(t)
	c := prepared(t, "db1="+m.node.address)
	m.install(c.bundle("db1"))
	m.holdsDataOf("db1")
	m.node.ready.Store(true)
	next := func(r Request, want string) {
		t.Helper()
		c.prepare(r)
		m.install(c.bundle("db1"))
		if m.verbs[len(m.verbs)-1] != want {
			t.Errorf("after %+v: %v, want a %s", r, m.verbs, want)
		}
	}
	next(Request{}, "start") // although it takes the admin key away
	if s := m.server(); s.RootAPIKey != "" || s.Node.BootstrapExpect != 0 || m.files()[adminKeyFile] != "" {
		t.Error("the node can still found a cluster")
	}
	next(Request{}, "start")
	next(Request{Settings: []string{"backup-keep=3"}}, "restart")
	m.write(settingsFile, m.files()[settingsFile]+"GOMEMLIMIT=1GiB\n")
	next(Request{}, "restart")
	next(Request{Rotate: []string{theGossipKey}}, "restart")

	c.prepare(Request{Rotate: []string{theGossipKey}})
	m.fails = "restart" // as if the command were killed after it has installed the files
	refused(t, m.Install(t.Context(), c.bundle("db1")), "systemd has failed")
	m.fails = ""
	next(Request{}, "restart")
	next(Request{Nodes: []string{"db2=127.0.0.2"}}, "start") // which changes only the addresses to join
}

func TestTheSettingsOfAFirstStartRestartANodeWithoutACluster(t *testing.T) {
	m := newMachine(t)
	c := prepared(t, "db1="+m.node.address, "db2=127.0.0.2")
	m.install(c.bundle("db1"))

	c.prepare(Request{Nodes: []string{"db2=127.0.0.3"}})
	m.install(c.bundle("db1"))
	if strings.Join(m.verbs, " ") != "restart restart" {
		t.Error(m.verbs)
	}
}

func TestANodeWhoseCertificateHadExpiredNeedNotBecomeReadyAgain(t *testing.T) {
	m := newMachine(t)
	c := prepared(t, "db1="+m.node.address)
	m.install(c.bundle("db1"))
	m.node.ready.Store(true)

	longAgo := time.Now().Add(-48 * time.Hour)
	authority, err := certs.NewAuthority("test", longAgo, year)
	must(t, err)
	issued, err := authority.NewNode("db1", []string{"localhost"}, longAgo, time.Hour)
	must(t, err)
	expired, err := issued.PEM()
	must(t, err)
	m.write(certificateFile, string(expired))

	m.Systemctl = func(ctx context.Context, args ...string) (string, error) {
		switch args[0] {
		case "restart":
			m.node.ready.Store(false)
		case "is-active":
			return "", errors.New("the command should not have waited")
		}
		return m.systemctl(ctx, args...)
	}
	c.prepare(Request{Settings: []string{"backup-keep=3"}})
	m.install(c.bundle("db1"))
	if !strings.Contains(m.out.String(), "will be ready once") || m.node.ready.Load() {
		t.Error(&m.out)
	}
}

func TestANodeThatEndsAgainIsReported(t *testing.T) {
	m := newMachine(t)
	m.fails = "is-active"
	refused(t, m.Install(t.Context(), prepared(t, "db1="+m.node.address).bundle("db1")), "journalctl -u stemedb")
}

func TestANodeThatWasReadyMustBecomeReadyAgain(t *testing.T) {
	m := newMachine(t)
	c := prepared(t, "db1="+m.node.address)
	m.install(c.bundle("db1"))
	m.node.ready.Store(true)
	looks := 0
	m.Systemctl = func(ctx context.Context, args ...string) (string, error) {
		if args[0] == "is-active" {
			looks++
		}
		if args[0] == "restart" || args[0] == "is-active" {
			m.node.ready.Store(looks == 2)
		}
		return m.systemctl(ctx, args...)
	}
	c.prepare(Request{})
	m.install(c.bundle("db1"))
	if looks != 2 || !strings.HasSuffix(m.out.String(), "db1 is ready.\n") {
		t.Errorf("after %d looks: %s", looks, &m.out)
	}
}

func TestTheOperatorsLinesOutliveLaterBundles(t *testing.T) {
	m := newMachine(t)
	m.NoStart = true
	c := prepared(t, "db1=[::1]:2000")
	m.write(settingsFile, m.files()[settingsFile]+"GOMEMLIMIT=1GiB\nSTEMEDB_BACKUP_KEEP=3")
	m.install(c.bundle("db1"))
	m.write(settingsFile, m.files()[settingsFile]+`STEMEDB_HTTP_ADDR="0.0.0.0:443"`+"\n")
	c.prepare(Request{Settings: []string{"otlp-service-name=a $b `c` \\ #d"}})
	m.install(c.bundle("db1"))
	s, text := m.server(), m.files()[settingsFile]
	if s.HTTPAddr != "0.0.0.0:443" || s.Node.ClusterAddr != "[::1]:2002" || s.Node.Backups.Keep != 3 || s.OTLPServiceName != "a $b `c` \\ #d" ||
		strings.Count(text, "# BEGIN") != 1 || !strings.Contains(text, "\nGOMEMLIMIT=1GiB\n") {
		t.Error(text)
	}
	if said := m.out.String(); !strings.Contains(said, "STEMEDB_HTTP_ADDR overrides") || !strings.Contains(said, "is now a comment") || m.verbs != nil {
		t.Errorf("%s%v", said, m.verbs)
	}
}

func TestAMachineWithoutThePackageGetsItsFolders(t *testing.T) {
	m := newMachine(t)
	m.SettingsDir, m.DataDir, m.NoStart = filepath.Join(t.TempDir(), "new", "settings"), m.data, true
	c := prepared(t, three...)
	m.install(c.bundle("db1"))
	m.DataDir = ""
	m.install(c.bundle("db1"))
	if m.server().Node.DataDir != m.data {
		t.Error(m.files()[settingsFile])
	}
}

func TestANodeThatWasSetUpByHandTakesABundleOfItsOwnAuthority(t *testing.T) {
	old, m := byHand(t, 2*year), newMachine(t)
	example, err := os.ReadFile("../../../deploy/systemd/settings.env")
	must(t, err)
	m.write(settingsFile, strings.ReplaceAll(string(example), DefaultDataDir, m.data))
	m.write("ca.pem", contents(t, old)["ca/ca.pem"])
	m.holdsDataOf("db1")
	c := cluster{t, t.TempDir()}
	c.prepare(Request{Nodes: []string{"db1=" + m.node.address}, Adopt: old})
	m.install(c.bundle("db1"))
	if m.server().TLSCert != m.path(certificateFile) {
		t.Error(m.files()[settingsFile])
	}
}

func TestAWrongBundleChangesNothing(t *testing.T) {
	for want, arrange := range map[string]func(*testMachine, cluster) *Bundle{
		"has the data of the node node-1234": func(m *testMachine, c cluster) *Bundle {
			m.holdsDataOf("node-1234")
			m.Force = true
			return c.bundle("db1")
		},
		"a cluster with another CA": func(m *testMachine, c cluster) *Bundle {
			m.install(c.bundle("db1"))
			m.holdsDataOf("db1")
			return prepared(t, "db1="+m.node.address).bundle("db1")
		},
		"bundle 1 of db1, and 2 is installed": func(m *testMachine, c cluster) *Bundle {
			first := c.bundle("db1")
			c.prepare(Request{})
			m.install(c.bundle("db1"))
			return first
		},
		"does not have that address": func(*testMachine, cluster) *Bundle { return prepared(t, "db1=203.0.113.77").bundle("db1") },
		"stands for 127.0.1.1":       func(*testMachine, cluster) *Bundle { return prepared(t, "db1=debian.example.com").bundle("db1") },
		"certificate cannot be used": func(_ *testMachine, c cluster) *Bundle {
			b := c.bundle("db1")
			b.Authorities = prepared(t, three...).bundle("db1").Authorities
			return b
		},
		"log-level is \"loud\"": func(_ *testMachine, c cluster) *Bundle {
			c.prepare(Request{Settings: []string{"log-level=loud"}})
			return c.bundle("db1")
		},
		"STEMEDB_LOG_DEPTH is no setting": func(m *testMachine, c cluster) *Bundle {
			m.write(settingsFile, m.files()[settingsFile]+"STEMEDB_LOG_DEPTH=warn\n")
			return c.bundle("db1")
		},
		"leave out --data-dir": func(m *testMachine, c cluster) *Bundle {
			m.DataDir = t.TempDir()
			return c.bundle("db1")
		},
		"no service stemedb that reads": func(m *testMachine, c cluster) *Bundle {
			m.Systemctl = func(context.Context, ...string) (string, error) {
				return "/other" + m.path(settingsFile) + " (ignore_errors=no)\n", nil
			}
			return c.bundle("db1")
		},
		"add --no-start": func(m *testMachine, c cluster) *Bundle {
			m.fails = "show"
			return c.bundle("db1")
		},
	} {
		m := newMachine(t)
		b := arrange(m, prepared(t, "db1="+m.node.address))
		m.NoStart = b.Settings["http-addr"] != m.node.address // so that no other address is ever asked
		before, starts := m.files(), len(m.verbs)
		refused(t, m.Install(t.Context(), b), want)
		if !maps.Equal(m.files(), before) || len(m.verbs) != starts {
			t.Errorf("%s: the machine has changed", want)
		}
	}
}
