package atomicfile

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// The test runs itself again in a user namespace without a map, where it and every file belong to nobody.
func TestAnUnmappedUsersLinkIsAnotherUsers(t *testing.T) {
	if link := os.Getenv("UNMAPPED_LINK"); link != "" {
		if _, err := Resolve(link); err == nil {
			t.Error("the link is followed")
		}
		return
	}

	link := filepath.Join(t.TempDir(), "link")
	succeed(t, os.Symlink("table", link), os.Chmod(filepath.Dir(link), 0o777))
	if _, err := Resolve(link); err != nil {
		t.Fatal(err)
	}

	again := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), "UNMAPPED_LINK="+link)
	again.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER}
	out, err := again.CombinedOutput()
	if again.ProcessState == nil {
		t.Skipf("this machine gives no user namespace: %v", err)
	}
	if err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
