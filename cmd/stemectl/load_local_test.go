package main

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/stemedb/stemedb/tests/clustertest"
)

// TestTheWeeklyJob runs the scripts of testdata/private, which have no node but serve their folder at $FILES.
func TestTheWeeklyJob(t *testing.T) {
	const secret = "s3cret-of-the-test"
	server := clustertest.Binary(t, "stemedb")
	testscript.Run(t, testscript.Params{
		Dir: "testdata/private",
		Setup: func(env *testscript.Env) error {
			if err := dateFilesAlike(env.WorkDir); err != nil {
				return err
			}

			files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.FormValue("key") != secret {
					w.WriteHeader(http.StatusForbidden)
					return
				}
				http.FileServer(http.Dir(env.WorkDir)).ServeHTTP(w, r)
			}))
			env.Defer(files.Close)
			env.Setenv("FILES", files.URL)
			env.Setenv("TOKEN", secret)
			env.Setenv("STEMEDB_KEYRING", env.WorkDir+"/keys")
			env.Setenv("PATH", env.WorkDir+":"+env.Getenv("PATH"))
			return os.Symlink(server, filepath.Join(env.WorkDir, "stemedb"))
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"shortof": shortOf,
			// stopped DIR checks that no node runs on a folder.
			"stopped": func(ts *testscript.TestScript, _ bool, args []string) {
				running, err := os.Open(ts.MkAbs(args[0] + "/local/running"))
				ts.Check(err)
				defer running.Close()
				ts.Check(syscall.Flock(int(running.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
			},
			// nosecret checks all files, and the last output.
			"nosecret": func(ts *testscript.TestScript, _ bool, _ []string) {
				all := ts.ReadFile("stdout") + ts.ReadFile("stderr")
				ts.Check(filepath.WalkDir(ts.MkAbs("."), func(path string, entry fs.DirEntry, err error) error {
					if err == nil && entry.Type().IsRegular() && strings.Contains(all+path+ts.ReadFile(path), secret) {
						ts.Fatalf("the secret is in the output or in %s", path)
					}
					return err
				}))
			},
		},
	})
}
