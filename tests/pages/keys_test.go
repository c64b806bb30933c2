package pages

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnAdministratorManagesKeys(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	admin := s.signIn(rootKey)
	create := func(typed ...string) *page { return admin.open("/console/access").press("Create the key", typed...) }
	create("name", " ", "role", "write").status(http.StatusBadRequest).shows("Say who")
	create("name", "Noor", "role", "auditor", "prefix", "sales/").status(http.StatusBadRequest).shows("has no scope").in("keys").lacks("Noor")
	create("name", "Noor", "role", "write", "days", "-1").status(http.StatusBadRequest)

	form, typed := admin.open("/console/access"), []string{"name", "<b>Noor</b>", "role", "reviewer", "prefix", "sales/*", "days", "30"}
	made := form.press("Create the key", typed...).status(http.StatusCreated)
	form.press("Create the key", typed...).status(http.StatusOK).shows("The key is created", "Rotate the key") // as a reload does
	secret := attribute(made.in("secret").root, "value")
	if got := made.Header.Get("Cache-Control"); got != "no-store" {
		t.Errorf("the page with the secret may be cached: %q", got)
	}
	listed := admin.open("/console/access")
	if strings.Contains(listed.raw, secret) {
		t.Error("the secret is shown again")
	}
	listed.in("keys").shows("<b>Noor</b>", "sales/*", "not yet")
	noor := s.signIn(secret)
	noor.open("/console/access").status(http.StatusForbidden)
	admin.open("/console/access").in("keys").lacks("not yet")

	auditor := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleAuditor}).Secret)
	auditor.open("/console/access").shows("Noor").lacks("Create the key", "Revoke")
	auditor.send(http.MethodPost, "/console/access", "name=me&role=admin", "Content-Type", "application/x-www-form-urlencoded").status(http.StatusForbidden)
	timer := s.key(v1.KeyRequest{Role: assertion.RoleBackup})
	s.visitor().open("/").press("Sign in", "key", timer.Secret).status(http.StatusForbidden).shows("has the role backup")

	create("name", "shop", "role", "write").shows("2,500 writes or 5,500 reads a second", "--quota UNITS")
	create("name", "stranger", "role", "write", "quota", "0").shows("each signer", "900 writes or 2,000 reads an hour")
	create("name", "team", "role", "write", "prefix", "sales/").shows("each signer")
	create("name", "crawler", "role", "write", "quota", "2000").shows("180 writes")
	create("name", "odd", "role", "write", "quota", "many").status(http.StatusBadRequest).shows("whole number")
	create("name", "open", "role", "write").shows("may cite any source in any class")
	create("name", "feed", "role", "write", "sources", "FDA label\r\n\r\n EMA label", "max_class", "Expert").shows(`only "FDA label" or "EMA label"`)
	create("name", "odd", "role", "auditor", "max_class", "Expert").status(http.StatusBadRequest).shows("role write")
	admin.open("/console/access").in("keys").shows("2,500 writes", "180 writes", `"EMA label", in classes up to Expert`)

	admin.open("/console/access").press("Revoke for good: <b>Noor</b>").shows("is revoked").in("ended").shows("Noor")
	s.WaitFor("the session to end", func() bool { return noor.answer() == http.StatusUnauthorized })
	if strings.Contains(s.Log(s.Nodes[0]), secret) {
		t.Error("the log holds the secret")
	}
}

func TestTheLastUseOfAKeySurvivesARestart(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	made := s.key(v1.KeyRequest{Role: assertion.RoleReadOnly})
	s.signIn(made.Secret)
	lastUse := func() (at uint64) {
		listed, err := s.api.APIKeys(t.Context())
		s.must(nil, err)
		for _, k := range listed.Keys {
			if k.ID == made.ID {
				at = k.LastUsedAt
			}
		}
		return at
	}
	before := lastUse()
	s.Stop(s.Nodes[0])
	s.run()
	if after := lastUse(); before == 0 || after != before {
		t.Errorf("the last use was %d, and after a restart it is %d", before, after)
	}
}
