package kubernetes

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/version"
)

const manual = "../../docs/operate/kubernetes.md"

// sessions are the sections of the page that each session follows, by its namespace. Only one may follow
// "connect", which listens on a fixed port.
var sessions = map[string][]string{
	"db": {
		"your_shell", "the_image_and_the_manifests", "first_start", "connect",
		"scale_up", "scale_down", "scale_up", "if_pods_were_scaled_away",
		"upgrade", "replace_a_volume", "back_up", "a_backup_right_now", "restore",
	},
	"old": {
		"your_shell", "the_image_and_the_manifests", "first_start", "upgrade",
		"replace_a_volume", "renew_the_certificate", "replace_the_certificate_authority_and_the_gossip_key", "finish_the_rotation",
		"without_a_majority",
	},
}

var headingOrBlock = regexp.MustCompile("(?ms)^#+ ([^\n]+)|^```(\\w*)\n(.*?)^```")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

// sections returns the commands of the page by the headings above them.
func sections(t *testing.T) map[string]string {
	t.Helper()
	commands, section := map[string]string{}, ""
	for _, match := range headingOrBlock.FindAllStringSubmatch(read(t, manual), -1) {
		heading, language, block := match[1], match[2], match[3]
		if heading != "" {
			section = strings.ReplaceAll(strings.ToLower(heading), " ", "_")
		}
		if language == "sh" {
			commands[section] += block
		}
	}
	return commands
}

// script is what the shell of a session runs. It changes nothing of the page but the namespace and the version.
func script(t *testing.T, namespace string) string {
	t.Helper()
	var out strings.Builder
	out.WriteString(read(t, "testdata/releases.sh") + read(t, "testdata/checks.sh"))
	commands := sections(t)
	for _, section := range sessions[namespace] {
		fmt.Fprintf(&out, "begin %[1]s\n%[2]send %[1]s $?\n", section, commands[section])
	}
	out.WriteString("finish\n")
	return strings.NewReplacer(
		"\nnamespace=db\n", "\nnamespace="+namespace+"\n",
		"\nversion="+version.Number()+"\n", "\nversion=$first_version\n",
	).Replace(out.String())
}

func TestEverySectionIsFollowedAndChecked(t *testing.T) {
	onPage := slices.Sorted(maps.Keys(sections(t)))
	followed := slices.Concat(slices.Collect(maps.Values(sessions))...)
	slices.Sort(followed)
	if got := slices.Compact(followed); !slices.Equal(got, onPage) {
		t.Errorf("the sessions follow\n%v, but the page has commands in\n%v", got, onPage)
	}
	checks := read(t, "testdata/checks.sh")
	for _, section := range onPage {
		if !strings.Contains(checks, "\nafter_"+section+"() {") {
			t.Errorf("testdata/checks.sh has no function after_%s", section)
		}
	}
	for _, hook := range regexp.MustCompile(`(?m)^(?:before|after)_(\w+)\(\)`).FindAllStringSubmatch(checks, -1) {
		if !slices.Contains(onPage, hook[1]) {
			t.Errorf("testdata/checks.sh has %s, but the page has no such section", hook[0])
		}
	}
}

func TestEachSessionHasItsNamespaceAndItsVersion(t *testing.T) {
	for namespace := range sessions {
		for _, line := range []string{"namespace=" + namespace, "version=$first_version"} {
			if !strings.Contains(script(t, namespace), "\n"+line+"\n") {
				t.Errorf("the script of the session %s has no line %s", namespace, line)
			}
		}
	}
}

func TestThePageWaitsForTheClusterAfterEveryRollout(t *testing.T) {
	for section, commands := range sections(t) {
		for _, rest := range strings.Split(commands, "kubectl rollout status statefulset stemedb")[1:] {
			if !strings.HasPrefix(strings.TrimLeft(rest, "\n &"), "stemectl cluster wait") {
				t.Errorf("%s trusts `kubectl rollout status` alone", section)
			}
		}
	}
}
