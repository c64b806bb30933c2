package operations

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const (
	production = "../../docs/operate/production.md"
	manual     = "../../docs/operate/operations.md"
	backups    = "../../docs/operate/backup.md"
	upgrading  = "../../docs/operate/upgrading.md"
	lostKey    = "../../docs/runbooks/lost-admin-key.md"
	standby    = "../../docs/runbooks/standby.md"
)

var (
	headingOrBlock = regexp.MustCompile("(?ms)^#+ ([^\n]+)|^```(\\w*)\n(.*?)^```")
	absolutePath   = regexp.MustCompile(`[\s='"<>]/\w\S*`)
)

// script turns a page into the commands of its sections, each between begin and end.
func script(page string) string {
	var out strings.Builder
	var section, commands string
	flush := func() {
		if commands != "" {
			fmt.Fprintf(&out, "begin %[1]s\n%[2]send %[1]s $?\n", section, commands)
		}
	}
	for _, match := range headingOrBlock.FindAllStringSubmatch(page, -1) {
		if heading := match[1]; heading != "" {
			flush()
			section, commands = strings.ReplaceAll(strings.ToLower(heading), " ", "_"), ""
		}
		if match[2] == "sh" {
			commands += match[3]
		}
	}
	flush()
	return out.String()
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// sectionsOf returns the sections of a page that have these headings, each up to the next heading.
func sectionsOf(t *testing.T, path string, headings ...string) string {
	t.Helper()
	var out strings.Builder
	for _, heading := range headings {
		_, rest, found := strings.Cut(read(t, path), "# "+heading+"\n")
		if !found {
			t.Fatalf("%s has no section %q", path, heading)
		}
		text, _, _ := strings.Cut(rest, "\n##")
		fmt.Fprintf(&out, "\n## %s\n%s", heading, text)
	}
	return out.String()
}

// withoutBucket changes commands as the pages say for a cluster without a bucket, whose backups are unencrypted and in a folder.
var withoutBucket = strings.NewReplacer("$(cat bucket.env) ", "", " --backup-url s3://backups/stemedb", "", "s3://backups/stemedb", "backups",
	" --identity cluster/backup-identity.txt", "", " --backup-age-identity-file /dev/stdin", "", " < cluster/backup-identity.txt", "")

func firstStart(t *testing.T) string {
	t.Helper()
	return withoutBucket.Replace(sectionsOf(t, production, "Start the cluster"))
}

// commandsOfThePages are the commands of the pages for a cluster, without those that tests/kubernetes runs.
func commandsOfThePages(t *testing.T) string {
	t.Helper()
	const rotation = "\n## Key rotation\n"
	restore := withoutBucket.Replace(sectionsOf(t, backups, "Taking a backup", "Restoring a cluster", "Erasures"))
	operations := strings.Replace(read(t, manual), rotation, restore+rotation, 1)
	return script(firstStart(t) + "\n" + operations + read(t, lostKey) + read(t, upgrading) + read(t, standby))
}

func TestEverySectionIsChecked(t *testing.T) {
	names := func(expression, text string) (found []string) {
		for _, match := range regexp.MustCompile(expression).FindAllStringSubmatch(text, -1) {
			found = append(found, match[1])
		}
		slices.Sort(found)
		return found
	}
	sections, checked := names(`(?m)^begin (.+)$`, commandsOfThePages(t)), names(`(?m)^after_(\w+)\(\)`, read(t, "testdata/checks.sh"))
	if !slices.Equal(sections, checked) {
		t.Errorf("the pages have commands in\n%v, but testdata/checks.sh checks\n%v", sections, checked)
	}
}

// newNetwork returns the start of some addresses. Linux answers on all of 127.0.0.0/8, so the nodes can keep the ports of the page.
func newNetwork() string {
	return fmt.Sprintf("127.%d.%d.", 1+rand.IntN(254), rand.IntN(256))
}

// newShell returns a shell that runs commands of the pages in a folder, in a process group of its own.
func newShell(t *testing.T, ctx context.Context, dir, network, commands string) *exec.Cmd {
	t.Helper()
	local := strings.NewReplacer("10.0.0.", network, "127.0.0.1", network+"100", "/etc/", "etc/", "/var/", "var/",
		"stemedb setup", "stemedb setup --settings-dir etc/stemedb")
	commands = local.Replace(commands)
	if path := absolutePath.FindString(strings.ReplaceAll(commands, "/dev/stdin", "")); path != "" {
		t.Fatalf("the page uses %s, which is outside the test's folder", path)
	}
	checkout, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	env := []string{
		"CHECKOUT=" + checkout, "CI=" + os.Getenv("CI"),
		"PATH=" + filepath.Dir(clustertest.Binary(t, "stemectl")) + ":" + os.Getenv("PATH"),
		"HOME=" + dir, "NETWORK=" + network,
		"THIS_VERSION=" + clustertest.Binary(t, "stemedb"),
	}
	session := read(t, "testdata/machines.sh") + read(t, "testdata/balancers.sh") + read(t, "testdata/checks.sh") + commands

	shell := exec.CommandContext(ctx, "bash", "-Eeuo", "pipefail", "-c", session)
	shell.Dir, shell.Env = dir, env
	shell.SysProcAttr, shell.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, time.Second
	return shell
}

func TestThePageCanBeFollowed(t *testing.T) {
	suite.Essential(t, suite.Slow)
	follow(t, commandsOfThePages(t)+"finish\n", "NEXT_VERSION="+clustertest.Binary(t, "stemedb", "-tags=stemedb_next_format"))
}

// follow runs commands of the pages with some more variables, and fails the test if one of them fails.
func follow(t *testing.T, commands string, variables ...string) {
	t.Helper()
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	shell := newShell(t, ctx, dir, newNetwork(), commands)
	shell.Env = append(shell.Env, variables...)
	var output strings.Builder
	shell.Stdout, shell.Stderr = &output, &output

	defer time.AfterFunc(12*time.Minute, cancel).Stop()
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	defer syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // the load balancers, and the nodes that a failure leaves running
	if err := shell.Wait(); err != nil {
		// The sections that passed are left out, so that a log that is cut short still has the cause.
		t.Errorf("following the page: %v\n%s", err, output.String()[strings.LastIndex(output.String(), "\n=== ")+1:])
		logJournals(t, dir)
		return
	}
	t.Log(output.String())
}

func logJournals(t *testing.T, dir string) {
	t.Helper()
	journals, _ := filepath.Glob(filepath.Join(dir, "machines/*/journal"))
	for _, path := range journals {
		journal := read(t, path)
		t.Logf("the end of %s:\n%s", path, journal[max(0, len(journal)-4000):])
	}
}
