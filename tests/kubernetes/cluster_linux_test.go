package kubernetes

import (
	"context"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/internal/version"
	"github.com/stemedb/stemedb/tests/testkit/s3test"
	"github.com/stemedb/stemedb/tests/testkit/versions"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

var programs = flag.String("programs", "", "folder with the programs from scripts/kubernetes-programs.sh")

const (
	// outsideID is the user and group that root in the cluster is on the machine.
	outsideID = 200000
	// patience is shorter than the Makefile's timeout, so that a test that hangs still cleans up.
	patience = 50 * time.Minute
)

func TestThePageCanBeFollowed(t *testing.T) {
	if *programs == "" {
		t.Skip("make test-kubernetes runs this test")
	}
	if os.Geteuid() != 0 {
		t.Fatal("this test needs root, to give the cluster a range of user ids and a cgroup")
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()

	c := &cluster{dir: gatherFiles(ctx, t)}
	c.start(ctx, t)
	var running sync.WaitGroup
	for namespace := range sessions {
		running.Go(func() {
			t.Run(namespace, func(t *testing.T) { c.follow(ctx, t, namespace) })
		})
	}
	running.Wait()
}

// gatherFiles copies all that the cluster needs into a new folder, because its user may not be able to read the checkout.
func gatherFiles(ctx context.Context, t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "stemedb-kubernetes-") // only its owner may enter the parent of t.TempDir
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	must(t, os.CopyFS(filepath.Join(dir, "bin"), os.DirFS(*programs)))
	must(t, os.CopyFS(filepath.Join(dir, "manifests"), os.DirFS("../../deploy/kubernetes")))
	put := func(name, content string) {
		path := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		must(t, os.WriteFile(path, []byte(content), 0o755))
	}
	built := func(path string, err error) string {
		must(t, err)
		return read(t, path)
	}
	put("node.sh", read(t, "testdata/releases.sh")+read(t, "testdata/node.sh"))
	put("bin/versitygw", built(s3test.Program(ctx)))
	put("bin/writer", built(localcluster.Build(ctx, "tests/kubernetes/writer")))
	for _, name := range []string{"stemedb", "stemectl"} {
		put("bin/"+name, built(localcluster.Build(ctx, "cmd/"+name)))
		put("previous/bin/"+name, built(versions.Previous.Build(ctx, name)))
	}
	for _, name := range []string{"kustomization.yaml", "stemedb.yaml"} {
		text, err := versions.Previous.ReadFile(ctx, "deploy/kubernetes/"+name)
		must(t, err)
		put("previous/manifests/"+name, string(text))
	}
	giveAway(t, dir)
	return dir
}

// giveAway makes the cluster's root the owner of a folder and of everything in it.
func giveAway(t *testing.T, dir string) {
	t.Helper()
	var paths []string
	must(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		paths = append(paths, path)
		return err
	}))
	for _, path := range slices.Backward(paths) {
		must(t, os.Lchown(path, outsideID, outsideID))
	}
}

// cluster is a Kubernetes in namespaces of its own.
type cluster struct {
	dir string
	// pid is that of a process that is in all its namespaces, except that only its children are in the one of processes.
	pid int
}

// environment has nothing of the caller's, and above all not its KUBECONFIG.
func (c *cluster) environment(home string) []string {
	return []string{
		"PATH=" + filepath.Join(c.dir, "bin") + ":/usr/sbin:/usr/bin:/sbin:/bin",
		"WORK=" + c.dir, "HOME=" + home, "KUBECONFIG=" + filepath.Join(home, "kubeconfig"),
		"THIS_VERSION=" + version.Number(), fmt.Sprint("THIS_FORMAT=", fsm.FormatVersion),
		"PREVIOUS_VERSION=" + versions.Previous.Name + ".0", fmt.Sprint("PREVIOUS_FORMAT=", versions.Previous.CommandFormat),
	}
}

// start runs the cluster until the test ends.
func (c *cluster) start(ctx context.Context, t *testing.T) {
	t.Helper()
	output, err := os.Create(filepath.Join(t.TempDir(), "output"))
	must(t, err)
	defer output.Close()
	ids := []syscall.SysProcIDMap{{ContainerID: 0, HostID: outsideID, Size: 1 << 16}}
	node := exec.CommandContext(ctx, "unshare", "--pid", "--mount", "--net", "--cgroup", "--ipc", "--uts", "--fork", "--kill-child", "--mount-proc",
		"bash", "-euo", "pipefail", "node.sh")
	node.Dir, node.Env, node.Stdout, node.Stderr = c.dir, c.environment(c.dir), output, output
	node.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWUSER, UidMappings: ids, GidMappings: ids, GidMappingsEnableSetgroups: true,
		Credential:  &syscall.Credential{Uid: 0, Gid: 0},
		UseCgroupFD: true, CgroupFD: int(newCgroup(t, filepath.Base(c.dir)).Fd()), Setsid: true,
	}
	// The cluster ends when its input does, and so also if this process is killed.
	input, err := node.StdinPipe()
	must(t, err)
	must(t, node.Start())
	c.pid = node.Process.Pid
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = node.Wait() // its output says why
	}()
	t.Cleanup(func() {
		input.Close()
		<-ended
	})
	for !strings.Contains(read(t, output.Name()), "Kubernetes is ready") {
		select {
		case <-ended:
			t.Fatalf("Kubernetes has not started:\n%s", read(t, output.Name()))
		case <-time.After(time.Second):
		}
	}
}

// newCgroup makes a cgroup of version 2 that the cluster may manage, and removes it when the test ends.
func newCgroup(t *testing.T, name string) *os.File {
	t.Helper()
	mounted, err := exec.CommandContext(t.Context(), "findmnt", "--noheadings", "--first-only", "--types", "cgroup2", "--output", "TARGET").Output()
	if err != nil {
		t.Fatalf("this test needs cgroups of version 2, which are not mounted: %v", err)
	}
	dir := filepath.Join(strings.TrimSpace(string(mounted)), name)
	must(t, os.Mkdir(dir, 0o755))
	t.Cleanup(func() {
		wait.For(t, "the cluster's processes have ended", func() bool {
			return strings.Contains(read(t, filepath.Join(dir, "cgroup.events")), "populated 0")
		})
		must(t, exec.Command("find", dir, "-type", "d", "-delete").Run())
	})
	giveAway(t, dir)
	group, err := os.Open(dir)
	must(t, err)
	t.Cleanup(func() { group.Close() })
	return group
}

// follow runs a session in the cluster's namespaces.
func (c *cluster) follow(ctx context.Context, t *testing.T, namespace string) {
	t.Helper()
	home := filepath.Join(c.dir, "sessions", namespace)
	transcript, err := os.Create(filepath.Join(t.TempDir(), "transcript"))
	must(t, err)
	defer transcript.Close()
	shell := exec.CommandContext(ctx, "nsenter", fmt.Sprint("--target=", c.pid), fmt.Sprintf("--pid=/proc/%d/ns/pid_for_children", c.pid),
		"--user", "--mount", "--net", "--cgroup", "--ipc", "--uts", "bash", "-Eeuo", "pipefail", "-c", script(t, namespace))
	shell.Env, shell.Stdout, shell.Stderr = c.environment(home), transcript, transcript
	t.Logf("until the test ends, %s shows how far it is", transcript.Name())
	if err := shell.Run(); err != nil {
		t.Errorf("following the page: %v", err)
	}
	t.Log(read(t, transcript.Name()))
}
