package bundle

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"io/fs"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/files/clientfile"
	"github.com/stemedb/stemedb/internal/net/certs"
)

const year = 365 * 24 * time.Hour

var three = []string{"db1=127.0.0.1", "db2=127.0.0.2", "db3=127.0.0.3"}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func refused(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want an error with %q", err, want)
	}
}

// cluster is a cluster's folder.
type cluster struct {
	t   *testing.T
	dir string
}

func prepared(t *testing.T, nodes ...string) cluster {
	c := cluster{t, filepath.Join(t.TempDir(), "cluster")}
	c.prepare(Request{Nodes: nodes})
	return c
}

func (c cluster) try(r Request) (string, error) {
	var out strings.Builder
	r.Validity = year
	err := Prepare(c.t.Context(), c.dir, r, &out)
	return out.String(), err
}

func (c cluster) prepare(r Request) string {
	c.t.Helper()
	out, err := c.try(r)
	must(c.t, err)
	return out
}

func (c cluster) bundle(name string) *Bundle {
	c.t.Helper()
	b, err := Read(strings.NewReader(contents(c.t, c.dir)[name+".bundle"]))
	must(c.t, err)
	return b
}

func (c cluster) client() *clientfile.File {
	c.t.Helper()
	f, err := clientfile.Read(filepath.Join(c.dir, clientFile))
	must(c.t, err)
	return f
}

// contents are the files below a folder, by their relative paths.
func contents(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	_ = fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			text, err := os.ReadFile(filepath.Join(dir, path))
			must(t, err)
			files[path] = string(text)
		}
		return nil
	})
	return files
}

// fakeNode answers /readyz with the certificate of the bundle that it was given last.
type fakeNode struct {
	address     string
	certificate atomic.Pointer[tls.Certificate]
	ready       atomic.Bool
}

func listen(t *testing.T) *fakeNode {
	n := new(fakeNode)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"ready": %v, "checks": [{"name": "member", "ok": %[1]v, "detail": "no member"}]}`, n.ready.Load())
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.Listener = tls.NewListener(server.Listener, &tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return n.certificate.Load(), nil }})
	server.Start()
	t.Cleanup(server.Close)
	n.address = server.Listener.Addr().String()
	return n
}

func (n *fakeNode) use(t *testing.T, pair string) {
	certificate, err := tls.X509KeyPair([]byte(pair), []byte(pair))
	must(t, err)
	n.certificate.Store(&certificate)
}

func TestOnlyTheFirstBundlesFoundACluster(t *testing.T) {
	c := cluster{t, t.TempDir()}
	first := Request{Nodes: append([]string{"far=127.0.0.9"}, three...), Replicas: []string{"far"}}
	out := c.prepare(first)
	client, before := c.client(), contents(t, c.dir)
	if b := c.bundle("db2"); b.AdminKey != client.APIKey || len(b.AdminKey) != 64 || b.Settings["bootstrap-expect"] != "3" || b.Settings["auth-enabled"] != "true" {
		t.Errorf("a founder's bundle: %+v", b.Settings)
	}
	if join := c.bundle("db2").Settings["join"]; strings.Contains(join, "127.0.0.9") {
		t.Errorf("a founder waits for the replica: %s", join)
	}
	if b := c.bundle("far"); b.AdminKey != "" || b.Settings["bootstrap-expect"] != "0" || b.Settings["non-voter"] != "true" {
		t.Errorf("a replica's bundle: %+v", b.Settings)
	}
	authorityKey := strings.Split(before["authority-1/ca-key.pem"], "\n")[1]
	for name, text := range before {
		info, err := os.Stat(filepath.Join(c.dir, name))
		must(t, err)
		if filepath.Base(name) != certs.CAFile && info.Mode().Perm() != 0o600 || strings.Contains(text, authorityKey) && name != "authority-1/ca-key.pem" {
			t.Errorf("%s (%v) gives away a key", name, info.Mode())
		}
	}
	if strings.Contains(out, client.APIKey) {
		t.Error("the admin key is printed")
	}
	if out := c.prepare(first); !maps.Equal(contents(t, c.dir), before) || !strings.Contains(out, "nothing was changed") {
		t.Errorf("the first command again: %s", out)
	}

	for _, later := range []Request{{Nodes: []string{"db3=127.0.0.3"}}, {}, {Nodes: []string{"db4=127.0.0.4", "far=127.0.0.10"}}} {
		c.prepare(later)
		for name, text := range contents(t, c.dir) {
			if strings.Contains(text, client.APIKey) != (name == clientFile) {
				t.Errorf("after %v, the admin key and %s", later.Nodes, name)
			}
		}
		b := c.bundle("db3")
		if b.Settings["bootstrap-expect"] != "0" || b.Authorities != before[certs.CAFile] || !strings.Contains(before[stateFile], b.GossipKeys[0]) || strings.Contains(before["db3.bundle"], b.Certificate[28:200]) {
			t.Errorf("after %v: %+v", later.Nodes, b.Settings)
		}
	}
	if b := c.bundle("far"); b.Settings["non-voter"] != "true" || b.Settings["http-addr"] != "127.0.0.10:18180" {
		t.Errorf("a replica that has moved: %+v", b.Settings)
	}
}

func TestAClusterThatNeverStartedCanStillBeFounded(t *testing.T) {
	node := listen(t)
	c := prepared(t, "db1=127.0.0.2")
	authority := c.bundle("db1").Authorities
	c.prepare(Request{Nodes: []string{"db1=" + node.address}, Found: true})
	b := c.bundle("db1")
	if b.AdminKey != c.client().APIKey || b.Settings["bootstrap-expect"] != "1" || b.Authorities != authority {
		t.Errorf("the corrected bundle: %+v", b.Settings)
	}
	node.use(t, b.Certificate)
	node.ready.Store(true)
	_, err := c.try(Request{Found: true})
	refused(t, err, "db1 is part of a running cluster")
}

func TestAddresses(t *testing.T) {
	for given, want := range map[string]string{
		"192.0.2.1":                      "https://192.0.2.1:18180 192.0.2.1:18182 192.0.2.1:18183",
		"192.0.2.1:65532,db.example.com": "https://192.0.2.1:65532 192.0.2.1:65534 192.0.2.1:65535",
		"DB.example.com":                 "https://db.example.com:18180 db.example.com:18182 0.0.0.0:18183",
		"localhost:2000":                 "https://localhost:2000 localhost:2002 localhost:2003",
		"2001:db8::1":                    "https://[2001:db8::1]:18180 [2001:db8::1]:18182 [2001:db8::1]:18183",
		"[2001:db8::1]:443":              "https://[2001:db8::1]:443 [2001:db8::1]:445 [2001:db8::1]:446",
	} {
		c := prepared(t, "db="+given)
		b := c.bundle("db")
		if got := fmt.Sprint(c.client().URLs[0], " ", b.Settings["join"], " ", b.Settings["gossip-addr"]); got != want {
			t.Errorf("%s: %s, want %s", given, got, want)
		}
		certificate, err := b.verify()
		must(t, err)
		for _, host := range append(strings.Split(given, ",")[1:], sharedName, b.Settings["advertise-addr"]) {
			must(t, certificate.VerifyHostname(host))
		}
	}
}

func TestAWrongRequestChangesNothing(t *testing.T) {
	c := prepared(t, three...)
	before := contents(t, c.dir)
	nodes := func(nodes ...string) Request { return Request{Nodes: nodes} }
	set := func(pair string) Request { return Request{Settings: []string{pair}} }
	for _, tc := range []struct {
		r    Request
		want string
	}{
		{nodes("db4"), "such as db1="},
		{nodes("db4=https://db4"), "such as db1="},
		{nodes(strings.Repeat("a", 64) + "=db4"), "up to 63"},
		{nodes("../db4=db4"), "letters, digits"},
		{nodes("db4="), "IP address or host name"},
		{nodes("db4=0.0.0.0"), "IP address or host name"},
		{nodes("db4=192.0.2.400"), "IP address or host name"},
		{nodes("db4=*.example.com"), "IP address or host name"},
		{nodes("db4=db 4"), "neither a host name"},
		{nodes("db4=db4:65533"), "1 to 65532"},
		{nodes("db4=a", "db4=b"), "named twice"},
		{nodes("DB1=db4"), "only in case"},
		{nodes("db4=127.0.0.1:18181"), "db1 and db4 would share a port"},
		{Request{Remove: []string{"db9"}}, "its nodes are: db1, db2, db3"},
		{Request{Remove: []string{"db1", "db2"}, Replicas: []string{"db3"}}, "needs a node that votes"},
		{Request{Replicas: []string{"db3"}, Voters: []string{"db3"}}, "both"},
		{Request{Rotate: []string{"ca"}}, "authority, gossip-key or both"},
		{Request{Adopt: c.dir}, "prepared already"},
		{set("log-depth=warn"), "not a setting"},
		{set("log-level"), "log-level=VALUE"},
		{set("log-level=warn\nSTEMEDB_AUTH_ENABLED=false"), "control character"},
		{set("auth-enabled=false"), "cannot be set"},
		{set("bootstrap-expect=1"), "cannot be set"},
		{set("root-api-key=secret"), "cannot be set"},
		{set("tls-ca="), "cannot be set"},
	} {
		_, err := c.try(tc.r)
		refused(t, err, tc.want)
		if !maps.Equal(contents(t, c.dir), before) {
			t.Fatalf("%+v has changed the folder", tc.r)
		}
	}
	_, err := cluster{t, filepath.Dir(c.dir)}.try(nodes(three...))
	refused(t, err, "new or empty folder")
	fresh := cluster{t, filepath.Join(t.TempDir(), "new")}
	_, err = fresh.try(nodes("db1=db1", "db2=db 2"))
	if _, there := os.Stat(fresh.dir); err == nil || there == nil {
		t.Errorf("a wrong first request: %v, and the folder: %v", err, there)
	}
	must(t, os.WriteFile(filepath.Join(c.dir, stateFile), []byte(before[stateFile][:100]), 0o600))
	_, err = c.try(Request{})
	refused(t, err, "damaged")
}

func TestPreparingAgainKeepsWhatTheOperatorHasChanged(t *testing.T) {
	c := prepared(t, three...)
	client := c.client()
	client.APIKey, client.URLs = "rotated", append(client.URLs, "https://balancer")
	must(t, os.WriteFile(filepath.Join(c.dir, clientFile), client.Bytes(), 0o600))
	c.prepare(Request{Settings: []string{"log-level=warn", "allowed-hosts=a,b"}})
	c.prepare(Request{Nodes: []string{"db2=127.0.0.5"}, Remove: []string{"db3"}, Settings: []string{"log-level="}})
	if got := c.client(); got.APIKey != "rotated" || fmt.Sprint(got.URLs) != "[https://127.0.0.1:18180 https://127.0.0.5:18180 https://balancer]" {
		t.Errorf("the client file: %v", got.URLs)
	}
	if s := c.bundle("db1").Settings; s["allowed-hosts"] != "a,b" || s["log-level"] != "" || contents(t, c.dir)["db3.bundle"] != "" {
		t.Errorf("the settings: %v", s)
	}
}

// understands tells whether the node with one bundle accepts the certificate and the gossip of the node with another.
func understands(t *testing.T, listener, speaker *Bundle) bool {
	certificate, err := speaker.verify()
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(listener.Authorities))
	_, err = certificate.Verify(x509.VerifyOptions{Roots: roots})
	return err == nil && slices.Contains(listener.GossipKeys, speaker.GossipKeys[0])
}

func TestNodesUnderstandEachOtherThroughoutARotation(t *testing.T) {
	for _, what := range [][]string{{theAuthority}, {theGossipKey}, {theGossipKey, theAuthority}} {
		node := listen(t)
		c := prepared(t, "db1="+node.address)
		first := c.bundle("db1")
		previous := first
		for step := 1; step <= 3; step++ {
			node.use(t, previous.Certificate)
			c.prepare(Request{Rotate: what})
			b := c.bundle("db1")
			if !understands(t, b, previous) || !understands(t, previous, b) || b.AdminKey != "" || b.Authorities != string(c.client().Authorities) {
				t.Errorf("%v: step %d cuts off the nodes of the step before", what, step)
			}
			previous = b
			if step < 3 {
				_, err := c.try(Request{Rotate: what})
				refused(t, err, "db1 does not use")
				c.prepare(Request{}) // after which the bundles of this step still count
			}
		}
		files := contents(t, c.dir)
		if understands(t, previous, first) || (previous.Authorities != first.Authorities) != slices.Contains(what, theAuthority) ||
			(previous.GossipKeys[0] != first.GossipKeys[0]) != slices.Contains(what, theGossipKey) || len(files) != 8 {
			t.Errorf("%v: the rotation ends with %v", what, slices.Collect(maps.Keys(files)))
		}
	}
}

func TestARotationWaitsForANodeThatDoesNotAnswer(t *testing.T) {
	c := prepared(t, "db1="+listen(t).address) // which has no certificate
	c.prepare(Request{Rotate: []string{theAuthority}})
	_, err := c.try(Request{Rotate: []string{theAuthority}})
	refused(t, err, "db1 cannot be asked")
	_, err = c.try(Request{Rotate: []string{theGossipKey}, Force: true})
	refused(t, err, "finish it first, with --rotate authority")
	if out := c.prepare(Request{Rotate: []string{theAuthority}, Force: true}); !strings.Contains(out, "step 2 of 3") {
		t.Error(out)
	}
}

// The state is written last, so a run that was killed has left new files beside the old state, or beside none.
func TestAnInterruptedRunCanBeRepeated(t *testing.T) {
	c := prepared(t, three...)
	state, authority := filepath.Join(c.dir, stateFile), c.bundle("db1").Authorities
	must(t, os.Remove(state))
	c.prepare(Request{Nodes: three})
	if b := c.bundle("db1"); b.Authorities != authority || b.AdminKey != c.client().APIKey {
		t.Error("the first run, repeated, has another authority or does not found")
	}
	for step := 1; step <= 2; step++ {
		before := contents(t, c.dir)[stateFile]
		c.prepare(Request{Rotate: []string{theAuthority}, Force: true})
		must(t, os.WriteFile(state, []byte(before), 0o600))
		if out := c.prepare(Request{Rotate: []string{theAuthority}, Force: true}); !strings.Contains(out, fmt.Sprint("step ", step)) {
			t.Error(out)
		}
	}
}

// byHand makes the folder of a cluster that was set up by hand.
func byHand(t *testing.T, valid time.Duration) string {
	dir := t.TempDir()
	authority, err := certs.NewAuthority("by hand", time.Now(), valid)
	must(t, err)
	must(t, authority.Write(filepath.Join(dir, "ca"), false))
	for _, name := range []string{gossipFile, adminKeyFile} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(newSecret()+"\n"), 0o600))
	}
	return dir
}

func TestAnAdoptedAuthorityInItsLastDaysCanBeRotated(t *testing.T) {
	old, c := byHand(t, 48*time.Hour), cluster{t, t.TempDir()}
	out := c.prepare(Request{Nodes: three, Adopt: old})
	b, files := c.bundle("db1"), contents(t, old)
	if b.Authorities != files["ca/ca.pem"] || b.GossipKeys[0]+"\n" != files[gossipFile] || c.client().APIKey+"\n" != files[adminKeyFile] ||
		b.AdminKey != "" || b.Settings["bootstrap-expect"] != "0" || !strings.Contains(out, "--rotate authority") {
		t.Errorf("%s%+v", out, b.Settings)
	}
	for range 2 {
		out = c.prepare(Request{Rotate: []string{theAuthority}, Force: true})
	}
	if strings.Contains(out, "The CA expires") {
		t.Error(out)
	}
}

func TestWhatIsNoBundleIsRefused(t *testing.T) {
	files := contents(t, prepared(t, three...).dir)
	whole := files["db1.bundle"]
	for _, text := range []string{"", "null", whole[:len(whole)/2], files[stateFile], files[clientFile], strings.Repeat(" ", maxBundleBytes) + whole} {
		_, err := Read(strings.NewReader(text))
		refused(t, err, "not a whole bundle")
	}
	_, err := Read(strings.NewReader(strings.Replace(whole, `"bundle_format": 1`, `"bundle_format": 2`, 1)))
	refused(t, err, "upgrade stemedb")
}
