package bundle

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
)

const vault = "s3://vault/db"

// withAccessKey replaces the machine's AWS variables and files. Preparing and installing send no request.
func withAccessKey(t *testing.T) {
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("HOME", t.TempDir())
	t.Setenv("AWS_ENDPOINT_URL", "http://127.0.0.1:1")
	t.Setenv("AWS_ACCESS_KEY_ID", "backups")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "top$ecret")
}

func TestABackupURLSetsUpTheWholeSchedule(t *testing.T) {
	withAccessKey(t)
	m := newMachine(t)
	for kind, r := range map[string]Request{"machines": {Nodes: []string{"db1=" + m.node.address}}, "pods": {Kubernetes: "db"}} {
		c := cluster{t, filepath.Join(t.TempDir(), "cluster")}
		r.BackupURL = vault
		r.Settings = []string{"backup-keep=30"}
		said := c.prepare(r)
		files := contents(t, c.dir)
		identity, err := age.ParseHybridIdentity(strings.TrimSpace(files[identityFile]))
		must(t, err)

		for name, content := range files {
			if name != identityFile && strings.Contains(content+said, identity.String()) || strings.Contains(said, "top$ecret") {
				t.Errorf("%s: a secret is in %s or in the output", kind, name)
			}
		}

		environment := files[podBackupFile]
		if kind == "machines" {
			m.install(c.bundle("db1"))
			environment = m.files()[settingsFile]
		}
		for name, want := range map[string]string{
			"AWS_ENDPOINT_URL_S3": "http://127.0.0.1:1", "AWS_ACCESS_KEY_ID": "backups", "AWS_SECRET_ACCESS_KEY": "top$ecret",
			"STEMEDB_BACKUP_URL": vault, "STEMEDB_BACKUP_LOG_INTERVAL": "10m", "STEMEDB_BACKUP_KEEP": "30",
			"STEMEDB_BACKUP_AGE_RECIPIENTS": identity.Recipient().String(),
		} {
			if got := variables(environment)[name]; got != want {
				t.Errorf("%s: %s is %q, want %q", kind, name, got, want)
			}
		}
	}
}

func TestLaterRunsKeepTheIdentityAndTheCredentials(t *testing.T) {
	withAccessKey(t)
	c := prepared(t, three...)
	c.prepare(Request{BackupURL: vault})
	recipient := c.bundle("db1").Settings[recipientsSetting]

	t.Setenv("AWS_ACCESS_KEY_ID", "next")
	for i, step := range []struct {
		request Request
		key     string
	}{
		{Request{}, "backups"},
		{Request{BackupURL: vault}, "next"},
		{Request{BackupURL: vault, Settings: []string{recipientsSetting + "="}}, "next"},
		{Request{Settings: []string{"backup-url="}}, ""},
		{Request{BackupURL: "s3://machine-role@vault"}, ""},
	} {
		c.prepare(step.request)
		if b := c.bundle("db1"); b.Bucket["AWS_ACCESS_KEY_ID"] != step.key || b.Settings[recipientsSetting] != recipient {
			t.Errorf("step %d: %v, or another recipient", i, b.Bucket)
		}
	}
}

func TestTheSettingAloneGetsOnlyCredentials(t *testing.T) {
	withAccessKey(t)
	c := prepared(t, three...)
	said := c.prepare(Request{Settings: []string{"backup-url=" + vault}})
	b := c.bundle("db1")
	if b.Bucket["AWS_ACCESS_KEY_ID"] != "backups" || b.Settings[recipientsSetting]+b.Settings[logIntervalSetting] != "" || !strings.Contains(said, "--backup-url") {
		t.Errorf("%v, %v\n%s", b.Bucket, b.Settings, said)
	}
}

func TestAScheduleThatCannotWorkChangesNothing(t *testing.T) {
	c := prepared(t, three...)
	before := contents(t, c.dir)
	for want, tc := range map[string]struct {
		request  Request
		variable string
	}{
		"absolute path":   {Request{BackupURL: "backups"}, ""},
		"names no bucket": {Request{BackupURL: "s3://"}, ""},
		"no credentials":  {Request{BackupURL: vault}, "AWS_ACCESS_KEY_ID="},
		"does not expire": {Request{BackupURL: vault}, "AWS_SESSION_TOKEN=hour"},
		"apostrophe":      {Request{BackupURL: vault}, "AWS_SECRET_ACCESS_KEY=a'b"},
		"no base URL":     {Request{BackupURL: vault}, "AWS_ENDPOINT_URL=nonsense"},
		"an age identity": {Request{Settings: []string{recipientsSetting + "=AGE-SECRET-KEY-1ABC"}}, ""},
	} {
		withAccessKey(t)
		if name, value, found := strings.Cut(tc.variable, "="); found {
			t.Setenv(name, value)
		}
		_, err := c.try(tc.request)
		refused(t, err, want)
	}
	if !maps.Equal(before, contents(t, c.dir)) {
		t.Error("the folder has changed")
	}
}
