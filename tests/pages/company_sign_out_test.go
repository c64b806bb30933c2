package pages

import (
	"bytes"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/idptest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// person signs somebody of the group qa in at a node.
func (s *site) person(idp *idptest.Provider, n *clustertest.Node, address string) *browser {
	s.t.Helper()
	idp.Behave(idptest.Behaviour{Token: idptest.Claims{"email": address, "groups": []string{"qa"}}})
	b := s.visitor().at(n)
	b.open("/").click(companyLink).status(http.StatusOK).shows("Sign out")
	return b
}

// signedIn checks on every node whether a browser is signed in.
func (b *browser) signedIn(who string, want bool) {
	b.t.Helper()
	for _, n := range b.Nodes {
		status, page := b.at(n).answer(), b.open("/console/work")
		if status != map[bool]int{true: http.StatusOK, false: http.StatusUnauthorized}[want] || page.has("Review desk") != want {
			b.t.Errorf("%s answers %s with %d and the page %s", n.Name, who, status, page.Request.URL.Path)
		}
	}
}

// auditShows waits until the acts on sign-ins are these, oldest first, each as "who action target".
func (s *site) auditShows(want ...string) {
	s.t.Helper()
	var got []string
	s.WaitFor("the acts to reach the log", func() bool {
		page, err := s.api.Acts(s.t.Context(), client.ActsQuery{Kind: assertion.ActSignIn})
		s.must(nil, err)
		got = nil
		for _, act := range slices.Backward(page.Acts) {
			got = append(got, act.By.ID+" "+act.Action+" "+act.Target)
		}
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		s.t.Errorf("the audit shows\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestASignInEndsForGoodWhenTheSettingsChange(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const noor = "noor@example.com"
	idp := idptest.Start(t)
	s := start(t, 1, append(withProvider(idp), "oidc-roles", "qa=admin")...)
	n, withKey := s.Nodes[0], s.signIn(rootKey)
	restart := func(settings map[string]string) {
		s.Stop(n)
		n.Settings = settings
		s.must(nil, n.Start())
		s.WaitReady()
	}
	b := s.person(idp, n, noor)
	restart(nil)
	b.signedIn("a person after a mere restart", true)

	signIn, changed := noor+" sign_in "+noor, n.Name+" settings_changed "+n.Name
	want := []string{signIn}
	for name, settings := range map[string]map[string]string{
		"narrower rules": {"oidc-roles": "qa=read-only"},
		"no provider":    {"oidc-issuer": "", "oidc-client-id": "", "oidc-client-secret": "", "oidc-roles": ""},
	} {
		restart(settings)
		b.signedIn("a person under "+name, false)
		b.send(http.MethodPost, "/console/access", "name=backdoor&role=admin").shows("Sign in").lacks("Copy the key")
		want = append(want, changed)
		s.auditShows(want...)
		restart(nil)
		b.signedIn("a person after "+name+" and back", false)
		if name == "narrower rules" { // switching company sign-in on ends nothing
			want = append(want, changed)
			s.auditShows(want...)
		}
		b, want = s.person(idp, n, noor), append(want, signIn)
	}
	s.auditShows(want...)
	withKey.open("/console/audit?kind=sign_in").shows("Ended everybody's sign-ins on a node", "company sign-in is switched off", "role admin")
}

func TestAnAdministratorEndsAllSignInsOfAPerson(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const noor, ravi = "Noor.Haddad@example.com", "ravi@example.com"
	idp := idptest.Start(t)
	s := start(t, 3, withProvider(idp)...)
	laptop, phone, colleague := s.person(idp, s.Nodes[0], noor), s.person(idp, s.Nodes[1], noor), s.person(idp, s.Nodes[2], ravi)
	laptop.signedIn("her laptop", true)
	colleague.send(http.MethodPost, "/console/sign-out-person", "person="+noor).status(http.StatusForbidden)
	watch, err := phone.http.Get(phone.node + "/console/api/v1/watch")
	s.must(nil, err)
	defer watch.Body.Close()

	if out := s.stemectl("keys", "sign-out", strings.ToLower(noor)); !strings.Contains(out, noor) || strings.Contains(out, "none") {
		t.Errorf("stemectl does not name her and her last sign-in: %s", out)
	}
	again := s.person(idp, s.Nodes[2], noor)
	s.dispute("afterwards")
	if sent, _ := io.ReadAll(watch.Body); watch.StatusCode != http.StatusOK || bytes.Contains(sent, []byte("afterwards")) {
		t.Errorf("her open watch: %s, %s", watch.Status, sent)
	}
	check := func() {
		t.Helper()
		laptop.signedIn("her laptop", false)
		phone.signedIn("her phone", false)
		again.signedIn("her new session", true)
		colleague.signedIn("her colleague", true)
	}
	check()
	s.KillAll()
	s.run()
	check()

	admin := s.signIn(rootKey)
	admin.open("/console/access").press("End all their sign-ins", "person", "nor@example.com").shows("Check the spelling")
	admin.open("/console/access").press("End all their sign-ins", "person", noor).shows("All sign-ins of that person have ended")
	again.signedIn("her new session", false)
	copied := colleague.copied()
	colleague.signOut()
	copied.send(http.MethodPost, "/console/sign-out", "").status(http.StatusOK) // it has ended already, so this is no act
	s.auditShows(noor+" sign_in "+noor, noor+" sign_in "+noor, ravi+" sign_in "+ravi, "root end_all "+noor, noor+" sign_in "+noor,
		"root end_all nor@example.com", "root end_all "+noor, ravi+" sign_out "+ravi)
	admin.open("/console/access").click("who has signed in").in("acts").shows("Signed in", "role reviewer", "Signed out", "Ended all sign-ins of a person")
	if out := s.stemectl("audit", "--kind", "sign_in", "--subject", noor); !strings.Contains(out, "end_all") || strings.Contains(out, ravi) {
		t.Errorf("stemectl audit: %s", out)
	}
	s.WaitEqual()
}

func (s *site) stemectl(args ...string) string {
	s.t.Helper()
	command := exec.CommandContext(s.t.Context(), clustertest.Binary(s.t, "stemectl"), args...)
	command.Env = []string{"STEMEDB_URL=" + s.Nodes[0].URL, "STEMEDB_API_KEY=" + rootKey, "HOME=" + s.t.TempDir()}
	out, err := command.CombinedOutput()
	if err != nil {
		s.t.Fatalf("stemectl %s: %v: %s", args, err, out)
	}
	return string(out)
}
