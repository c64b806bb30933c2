package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

func TestANodeRemembersItsSettingsOfCompanySignIn(t *testing.T) {
	path, now := filepath.Join(t.TempDir(), companyFile), time.Unix(1_800_000_000, 0)
	var session *auth.Session // the newest one under the settings a
	for i, start := range []struct {
		settings, damage, why string
		valid                 bool
	}{
		{settings: ""},
		{settings: "a"},
		{settings: "a", valid: true},
		{settings: "b", why: "the identity provider or the rules have changed"},
		{settings: "b"},
		{settings: "a", why: "the identity provider or the rules have changed"},
		{settings: "a", valid: true},
		{settings: "", why: "company sign-in is switched off"},
		{settings: ""},
		{settings: "a"},
		{settings: "a", damage: `{"settings":"a","le`, why: "the earlier settings cannot be read"},
		{settings: "a", valid: true},
	} {
		if start.damage != "" {
			if err := os.WriteFile(path, []byte(start.damage), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		why := ""
		company := rememberCompany(path, start.settings, now, slog.New(slog.DiscardHandler), func(given string) { why = given })
		now = now.Add(time.Second)
		if valid := session != nil && company.Check(session, now) == nil; valid != start.valid || why != start.why {
			t.Errorf("start %d: the session is valid: %v, and the audit is told %q", i, valid, why)
		}
		if _, err := os.Stat(path); (err == nil) != (i > 0) {
			t.Errorf("start %d: the file: %v", i, err)
		}
		if start.settings == "a" {
			session = company.SignIn(auth.Person{Address: "noor@example.com"}, 0, now)
		}
	}
	if foreign := ownfiles.Foreign(filepath.Dir(path)); len(foreign) > 0 {
		t.Errorf("the node takes %s for another program's", foreign)
	}
}
