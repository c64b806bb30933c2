package suite

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// NeedPrograms calls Missing unless all these programs are installed.
func NeedPrograms(t testing.TB, programs ...string) {
	t.Helper()
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			Missing(t, program+" is not installed")
		}
	}
}

// NeedProc calls Missing unless the machine has the /proc of Linux.
func NeedProc(t testing.TB) {
	t.Helper()
	if _, err := os.Stat("/proc/self/stat"); err != nil {
		Missing(t, "this system has no /proc")
	}
}

// NeedOpenSSLWithEd25519 calls Missing unless openssl can sign with Ed25519. The LibreSSL of macOS cannot.
func NeedOpenSSLWithEd25519(t testing.TB) {
	t.Helper()
	trial := exec.CommandContext(t.Context(), "sh", "-c",
		"openssl genpkey -algorithm ed25519 -out key && openssl pkeyutl -sign -rawin -inkey key -in key")
	trial.Dir = t.TempDir()
	if err := trial.Run(); err != nil {
		Missing(t, "openssl cannot sign with Ed25519, which needs OpenSSL 3")
	}
}

// Dataset returns the path of a file or folder that `make datasets` fetches, such as "pddi". It skips the
// test if that is not there, also in CI, because the data is not part of the repository. As for make, the
// variable DATASETS names another folder than .cache/data.
func Dataset(t testing.TB, name string) string {
	t.Helper()
	path := filepath.Join(cmp.Or(os.Getenv("DATASETS"), ".cache/data"), name)
	if !filepath.IsAbs(path) {
		path = filepath.Join(moduleRoot(t), path)
	}

	if _, err := os.Stat(path); err != nil {
		t.Skip(fmt.Errorf("its data is missing, which make datasets fetches: %w", err))
	}
	return path
}

// moduleRoot returns the nearest folder with a go.mod, from the working directory upwards.
func moduleRoot(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}

	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			t.Fatal("the test runs outside its module")
		}
		dir = filepath.Dir(dir)
	}
}
