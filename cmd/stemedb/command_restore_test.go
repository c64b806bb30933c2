package main

import (
	"strings"
	"testing"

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
		if err := cmd.ParseFlags([]string{"--data-dir", "my data", "--force", "--root-api-key", "hidden", "--backup-age-identity-file", "key.txt", "--skip-erasures", "c2"}); err != nil {
			t.Fatal(err)
		}
		err := printRestored(cmd, recovery.Restored{Assertions: 7, Backups: []string{"b"}}, forPeople)
		if got := out.String(); err != nil || !strings.HasPrefix(got, want[0]) || !strings.HasSuffix(got, want[1]) {
			t.Errorf("got %v and\n%s\nwant the beginning and the end %q", err, got, want)
		}
	}
}

func TestARestoreRefusesAnEmptySelection(t *testing.T) {
	for want, args := range map[string][]string{
		"the path of the backup is empty": {""},
		`--to-time is ""`:                 {"backups", "--to-time", ""},
		`--to-index is "0"`:               {"backups", "--to-index", "0"},
		"name a backup":                   {"backups", "--restore-from", ""},
	} {
		cmd := restoreCommand()
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(append(args, "--data-dir", t.TempDir()))
		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", args, err, want)
		}
	}
}
