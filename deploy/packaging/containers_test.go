package main

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

const testImageName = "stemedb:" + testVersion

// debian makes fresh containers without a network that see two releases.
type debian struct{ image, dist, next string }

func (d debian) options(t *testing.T) []string {
	t.Helper()
	testdata, err := filepath.Abs("testdata")
	must(t, err)
	return []string{"--network=none", "-v", d.dist + ":/dist:ro", "-v", d.next + ":/next:ro", "-v", testdata + ":/testdata:ro"}
}

func (d debian) shell(t *testing.T, script string, options ...string) string {
	t.Helper()
	return run(t, "docker", slices.Concat([]string{"run", "--rm"}, d.options(t), options, []string{d.image, "bash", "-ec", script})...)
}

// boot starts a container with systemd. It is not privileged: it has none of the
// host's devices, and /sys and /proc/sys are read-only. systemd needs the two
// capabilities to set up ProtectSystem, ProtectProc and PrivateUsers.
func (d debian) boot(t *testing.T) string {
	t.Helper()
	return start(t, append(d.options(t), "--cap-add=SYS_ADMIN", "--cap-add=SYS_PTRACE", "--security-opt=apparmor=unconfined",
		"--cgroupns=private", "--tmpfs=/run", d.image, "bash", "/testdata/boot.sh")...)
}

// start runs a container until the test ends.
func start(t *testing.T, args ...string) string {
	t.Helper()
	id := run(t, "docker", append([]string{"run", "--detach", "--pull=never"}, args...)...)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(run(t, "sh", "-c", `docker logs --tail 20 "$0" 2>&1`, id))
		}
		run(t, "docker", "rm", "--force", "--volumes", id)
	})
	return id
}

func loadImage(t *testing.T, dist string) {
	t.Helper()
	run(t, "docker", "load", "-i", filepath.Join(dist, "stemedb_"+testVersion+"_linux_"+runtime.GOARCH+".oci.tar"))
	t.Cleanup(func() { run(t, "docker", "rmi", testImageName) })
}

// importAndAsk imports from standard input, which needs a temporary folder.
func importAndAsk(t *testing.T, writer, reader string) {
	t.Helper()
	run(t, "sh", "-c", `printf 'well,survey,depth\nNorth,spring,41\nNorth,autumn,44\n' |
		docker exec -i "$0" stemectl import - --keyring /tmp/keys --timestamp 2024-05-01 \
			--subject-column well --source-column survey --value-columns depth`, writer)
	expect(t, run(t, "docker", "exec", reader, "stemectl", "skeptic", "--subject=North", "--predicate=depth"), "Contested")
}

func testImage(t *testing.T) {
	node := start(t, "--network=none", testImageName, "serve", "--http-addr=0.0.0.0:18180", "--allow-insecure", "--allowed-hosts=localhost")
	importAndAsk(t, node, node)
	roots := run(t, "docker", "cp", node+":/etc/ssl/certs/ca-certificates.crt", "-")
	if n := strings.Count(roots, "BEGIN CERTIFICATE"); n < 50 {
		t.Errorf("the image has only %d certificate authorities", n)
	}
}

type podContainer struct {
	Image string
	Env   []struct{ Name, Value string }
}

func statefulSetContainer(t *testing.T, manifests string) podContainer {
	t.Helper()
	for documents := yaml.NewDecoder(strings.NewReader(manifests)); ; {
		var object struct {
			Kind string
			Spec struct {
				Template struct {
					Spec struct{ Containers []podContainer }
				}
			}
		}
		must(t, documents.Decode(&object))
		if object.Kind == "StatefulSet" {
			return object.Spec.Template.Spec.Containers[0]
		}
	}
}

// testKustomizeBase gives three containers the image, settings, names and secrets that pods would get.
func (d debian) testKustomizeBase(t *testing.T) {
	pod := statefulSetContainer(t, d.shell(t, "tar -xzf /dist/*_kustomize.tar.gz; kubectl kustomize stemedb"))
	secrets := t.TempDir()
	d.shell(t, `dpkg-deb -x /dist/*.deb package
		package/usr/bin/stemedb prepare cluster --kubernetes db
		cp cluster/secret/* /secrets
		chmod -R a+rX /secrets`, "-v", secrets+":/secrets")
	network := run(t, "docker", "network", "create", "--internal", "stemedb-test-"+rand.Text())
	t.Cleanup(func() { run(t, "docker", "network", "rm", network) })

	var nodes []string
	for i := range 3 {
		name := fmt.Sprint("stemedb-", i)
		args := []string{
			"--network", network, "--network-alias", name + ".stemedb.db.svc.cluster.local", "--dns=127.0.0.1",
			"--read-only", "--cap-drop=ALL", "--tmpfs=/tmp", "-v", secrets + ":/secrets:ro",
		}
		values := map[string]string{"STEMEDB_NODE_ID": name, "POD_NAMESPACE": "db"} // which Kubernetes would fill in
		for _, variable := range pod.Env {
			value := cmp.Or(values[variable.Name], variable.Value)
			for earlier, itsValue := range values {
				value = strings.ReplaceAll(value, "$("+earlier+")", itsValue)
			}
			values[variable.Name] = value
			args = append(args, "-e", variable.Name+"="+value)
		}
		nodes = append(nodes, start(t, append(args, pod.Image)...))
	}
	for _, node := range nodes {
		waitForRootKey(t, node)
	}
	importAndAsk(t, nodes[0], nodes[2])
}

func waitForRootKey(t *testing.T, node string) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(500 * time.Millisecond) {
		_, err := output(exec.CommandContext(t.Context(), "docker", "exec", node, "stemectl", "keys", "list"))
		if err == nil || time.Now().After(deadline) {
			must(t, err)
			return
		}
	}
}
