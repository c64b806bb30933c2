package main

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/node/recovery"
)

func TestARestoreTellsAPersonHowToStartTheNode(t *testing.T) {
	for forPeople, want := range map[bool][2]string{
		true:  {"Restored 7 claims. ", "run: stemedb serve --data-dir 'my data' --root-api-key SECRET\n"},
		false: {"backup      b\n", "they then join this one\n"},
	} {
		var out strings.Builder
		cmd := restoreCommand()
		cmd.SetOut(&out)
		if err := cmd.ParseFlags([]string{"--data-dir", "my data", "--force", "--root-api-key", "hidden", "--backup-age-identity-file", "key.txt"}); err != nil {
			t.Fatal(err)
		}
		err := printRestored(cmd, recovery.Restored{Assertions: 7, Backups: []string{"b"}}, false, forPeople)
		if got := out.String(); err != nil || !strings.HasPrefix(got, want[0]) || !strings.HasSuffix(got, want[1]) {
			t.Errorf("got %v and\n%s\nwant the beginning and the end %q", err, got, want)
		}
	}
}

func TestARestoreSaysIfItHasNoChangeOfAnAPIKeyToApply(t *testing.T) {
	key := &assertion.APIKey{ID: "k", Name: "web", Role: assertion.RoleWrite}
	for _, c := range []struct {
		later       recovery.APIKeyAction
		asked, says bool
	}{{recovery.Updated, true, true}, {recovery.Updated, false, false}, {recovery.Rotated, true, false}} {
		restored := recovery.Restored{Keys: []*assertion.APIKey{key}}
		restored.APIKeys = []recovery.APIKeyChange{{Key: key, Action: c.later}}
		var out strings.Builder
		cmd := restoreCommand()
		cmd.SetOut(&out)

		err := printRestored(cmd, restored, c.asked, false)
		got := out.String()
		if err != nil || strings.Contains(got, recovery.NothingToApply) != c.says || !strings.Contains(got, `"web") gives access; if it was revoked`) {
			t.Errorf("%+v: %v and\n%s", c, err, got)
		}
	}
}
