package bundle

import (
	"crypto/tls"
	"crypto/x509"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/net/certs"
)

func preparedForPods(t *testing.T, where string) cluster {
	c := cluster{t, filepath.Join(t.TempDir(), "cluster")}
	c.prepare(Request{Kubernetes: where})
	return c
}

func (c cluster) secret() map[string]string { return contents(c.t, filepath.Join(c.dir, secretDir)) }

// accepts tells whether a pod with one secret accepts a pod with another under a name.
func accepts(t *testing.T, caller, callee map[string]string, name string) bool {
	t.Helper()
	pair, err := tls.X509KeyPair([]byte(callee["node.pem"]), []byte(callee["node-key.pem"]))
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(caller["ca.pem"]))
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: name})
	return err == nil
}

func TestTheCertificateCoversAnyNumberOfPods(t *testing.T) {
	for _, c := range []struct{ where, covered, refused string }{
		{
			"db",
			`stemedb-0.stemedb.db.svc.cluster.local stemedb-41.stemedb.db.svc.cluster.local stemedb-4.stemedb stemedb-4.stemedb.db.svc
			stemedb-api stemedb-api.db stemedb-api.db.svc stemedb-api.db.svc.cluster.local stemedb-all stemedb-all.db.svc localhost nodes.stemedb.internal`,
			"stemedb-0.stemedb.other.svc.cluster.local other.db.svc.cluster.local stemedb-api.other",
		},
		{
			"team-a.svc.example.org,db.example.com,192.0.2.1",
			"stemedb-7.stemedb.team-a.svc.example.org stemedb-all.team-a.svc.example.org db.example.com 192.0.2.1",
			"stemedb-7.stemedb.team-a.svc.cluster.local",
		},
	} {
		folder := preparedForPods(t, c.where)
		folder.prepare(Request{}) // a renewal remembers the names
		secret := folder.secret()
		for name := range strings.FieldsSeq(c.covered) {
			if !accepts(t, secret, secret, name) {
				t.Errorf("%s: the certificate does not cover %s", c.where, name)
			}
		}
		for name := range strings.FieldsSeq(c.refused) {
			if accepts(t, secret, secret, name) {
				t.Errorf("%s: the certificate covers %s", c.where, name)
			}
		}
	}
}

func TestTheSecretHoldsWhatPodsNeedAndNoMore(t *testing.T) {
	c := preparedForPods(t, "db")
	secret, folder := c.secret(), contents(t, c.dir)
	want := []string{"ca.pem", "client.conf", "gossip-key", "node-key.pem", "node.pem", "root-api-key"}
	if got := slices.Sorted(maps.Keys(secret)); !slices.Equal(got, want) {
		t.Errorf("the secret has %v, want %v", got, want)
	}
	if key := secret["root-api-key"]; len(key) != 64 || key != c.client().APIKey || secret[clientFile] != folder[clientFile] {
		t.Error("the secret and the client file differ")
	}
	if urls := c.client().URLs; len(urls) != 3 || urls[2] != "https://stemedb-2.stemedb.db.svc.cluster.local:18180" {
		t.Errorf("the client file lists %v", urls)
	}
	authorityKey := strings.Split(folder["authority-1/ca-key.pem"], "\n")[1]
	for name, text := range secret {
		info, err := os.Stat(filepath.Join(c.dir, secretDir, name))
		must(t, err)
		if info.Mode().Perm() != 0o600 || strings.Contains(text, authorityKey) {
			t.Errorf("%s (%v) gives away a key", name, info.Mode())
		}
	}
	for name := range folder {
		if filepath.Ext(name) == ".bundle" || filepath.Ext(name) == ".cfg" {
			t.Errorf("the folder has %s, which is for machines", name)
		}
	}
}

func TestARenewalChangesOnlyTheCertificateOfTheSecret(t *testing.T) {
	for _, again := range []Request{{}, {Kubernetes: "db"}} {
		c := preparedForPods(t, "db")
		must(t, os.WriteFile(filepath.Join(c.dir, secretDir, "key.txt"), []byte("the operator's own"), 0o600))
		before := c.secret()
		if out := c.prepare(again); !strings.Contains(out, "kubectl replace") {
			t.Errorf("it does not say how to replace the secret:\n%s", out)
		}
		after := c.secret()
		for name := range before {
			if changed := before[name] != after[name]; changed != strings.HasPrefix(name, "node") {
				t.Errorf("%s has changed: %v", name, changed)
			}
		}
	}
}

func TestPodsThatAreOneStepOfARotationApartUnderstandEachOther(t *testing.T) {
	const pod = "stemedb-3.stemedb.db.svc.cluster.local"
	c := preparedForPods(t, "db")
	first := c.secret()
	rotate := Request{Rotate: []string{theAuthority, theGossipKey}}
	for step := 1; step <= 3; step++ {
		before := c.secret()
		if step > 1 {
			_, err := c.try(rotate)
			refused(t, err, "add --force")
		}
		c.prepare(Request{Rotate: rotate.Rotate, Force: step > 1})
		after := c.secret()
		for _, pair := range [][2]map[string]string{{before, after}, {after, before}} {
			encrypts, _, _ := strings.Cut(pair[1]["gossip-key"], "\n")
			if !accepts(t, pair[0], pair[1], pod) || !strings.Contains(pair[0]["gossip-key"], encrypts) {
				t.Errorf("step %d cuts off the pods that have not taken it", step)
			}
		}
	}
	if last := c.secret(); accepts(t, last, first, pod) || strings.Contains(last["gossip-key"], first["gossip-key"]) {
		t.Error("the old keys are still accepted")
	}
}

func TestAnAdoptedSecretWorksBesideThatOfVersion04(t *testing.T) {
	old := t.TempDir()
	authority, err := newAuthority()
	must(t, err)
	must(t, authority.Write(filepath.Join(old, "ca"), false))
	node, err := authority.NewNode("node", []string{"stemedb-0.stemedb"}, time.Now(), year)
	must(t, err)
	must(t, node.Write(old, false))
	must(t, os.WriteFile(filepath.Join(old, gossipFile), []byte("gossip"), 0o600))
	must(t, os.WriteFile(filepath.Join(old, adminKeyFile), []byte("admin"), 0o600))

	c := cluster{t, t.TempDir()}
	c.prepare(Request{Kubernetes: "db", Adopt: old})
	before, after := contents(t, old), c.secret()
	if after["gossip-key"] != "gossip" || after["root-api-key"] != "admin" || after[certs.CAFile] != before[certs.CAFile] {
		t.Error("the secret does not have the cluster's keys")
	}
	if !accepts(t, before, after, "stemedb-0.stemedb") || !accepts(t, before, after, "stemedb-0.stemedb.db.svc.cluster.local") || !accepts(t, after, before, "stemedb-0.stemedb") {
		t.Error("old and new pods do not accept each other")
	}
}

func TestWrongRequestsForKubernetesChangeNothing(t *testing.T) {
	pods, machines, keyless := preparedForPods(t, "db"), prepared(t, three...), preparedForPods(t, "db")
	must(t, os.Remove(filepath.Join(keyless.dir, clientFile)))
	empty := cluster{t, t.TempDir()}
	for _, c := range []struct {
		folder  cluster
		request Request
		want    string
	}{
		{empty, Request{Kubernetes: "My_Namespace"}, "give the namespace"},
		{empty, Request{Kubernetes: "db.cluster.local"}, "give the namespace"},
		{empty, Request{Kubernetes: "db.svc.a..b"}, "neither a host name"},
		{empty, Request{Kubernetes: "db,https://db.example.com"}, "neither a host name"},
		{empty, Request{Kubernetes: "db", Nodes: three}, "the manifests decide"},
		{pods, Request{Remove: []string{"stemedb-2"}}, "the manifests decide"},
		{pods, Request{Settings: []string{"log-level=warn"}}, "the manifests decide"},
		{pods, Request{Found: true}, "the manifests decide"},
		{machines, Request{Kubernetes: "db"}, "needs a new folder"},
		{keyless, Request{}, "has no API key"},
	} {
		before := contents(t, c.folder.dir)
		_, err := c.folder.try(c.request)
		refused(t, err, c.want)
		if !maps.Equal(before, contents(t, c.folder.dir)) {
			t.Errorf("%+v has changed the folder", c.request)
		}
	}
}
