package bundle

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"filippo.io/age"

	"github.com/stemedb/stemedb/cmd/stemedb/settings"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/node/backup"
)

// The files for backups in a cluster's folder.
const (
	identityFile   = "backup-identity.txt"
	recipientsFile = "backup-recipients.txt"
	// podBackupFile holds the variables of the secret stemedb-bucket on Kubernetes.
	podBackupFile = "backup.env"
)

const (
	urlSetting         = "backup-url"
	recipientsSetting  = "backup-age-recipients"
	logIntervalSetting = "backup-log-interval"
	defaultLogInterval = "10m"
)

// changeBackups sets up the whole schedule if a URL is requested, and keeps the settings that the operator
// has chosen. The setting backup-url alone gets only the credentials, because scripts rely on its backups as they are.
func (f *folder) changeBackups(r Request, before *folder) error {
	if r.BackupURL != "" {
		return f.scheduleBackups(r.BackupURL)
	}

	url := f.Settings[urlSetting]
	switch {
	case !backup.InBucket(url):
		f.Bucket = nil
	case before.Settings[urlSetting] == "":
		f.Bucket, _ = bucketVariables(url) // the nodes may have their own, and reportBackups says if they need them
	}
	return nil
}

func (f *folder) scheduleBackups(url string) (err error) {
	if _, err := settingLine(urlSetting, url); err != nil {
		return err
	}

	f.Bucket = nil
	switch {
	case backup.InBucket(url):
		f.Bucket, err = bucketVariables(url)
	case !filepath.IsAbs(url):
		err = errors.New("give s3://BUCKET/PREFIX, or the absolute path of a folder that all nodes share")
	}
	if err != nil {
		return fmt.Errorf("--backup-url: %w", err)
	}

	f.Settings[urlSetting] = url
	f.Settings[logIntervalSetting] = cmp.Or(f.Settings[logIntervalSetting], defaultLogInterval)

	unencrypted, _ := strconv.ParseBool(f.Settings["backup-allow-unencrypted"])
	if unencrypted || f.Settings[recipientsSetting] != "" {
		return nil
	}
	identity, err := f.backupIdentity()
	if err != nil {
		return err
	}
	f.Settings[recipientsSetting] = identity.Recipient().String()
	return nil
}

// bucketVariables returns what the nodes need to reach a bucket, if settings.env can hold it.
func bucketVariables(url string) (map[string]string, error) {
	variables, err := backup.BucketVariables(url)
	if err != nil {
		return nil, err
	}
	if _, err := bucketLines(variables); err != nil {
		return nil, err
	}
	return variables, nil
}

// backupIdentity returns the folder's identity, or a new one. It never replaces one, since backups may depend on it.
func (f *folder) backupIdentity() (*age.HybridIdentity, error) {
	text, err := os.ReadFile(f.path(identityFile))
	if errors.Is(err, fs.ErrNotExist) {
		f.newIdentity, err = age.GenerateHybridIdentity()
		return f.newIdentity, err
	}
	if err != nil {
		return nil, err
	}

	identity, err := age.ParseHybridIdentity(strings.TrimSpace(string(text)))
	if err != nil {
		return nil, fmt.Errorf("%s is damaged, or was not written by this command: restore it from your copy, or name its recipient with --set %s=age1…", f.path(identityFile), recipientsSetting)
	}
	return identity, nil
}

// writeBackupFiles saves a new identity before anything names its recipient.
func (f *folder) writeBackupFiles() error {
	if f.newIdentity != nil {
		if err := atomicfile.WriteBytes(f.path(identityFile), []byte(f.newIdentity.String()+"\n")); err != nil {
			return err
		}
	}
	if recipients := f.Settings[recipientsSetting]; recipients != "" {
		if err := atomicfile.WriteBytes(f.path(recipientsFile), []byte(recipients+"\n")); err != nil {
			return err
		}
	}
	if f.Kubernetes == nil || len(f.Settings) == 0 {
		return nil
	}

	var text []byte // kubectl takes the values as they are, so they have no quotes
	for _, name := range slices.Sorted(maps.Keys(f.Bucket)) {
		text = fmt.Appendf(text, "%s=%s\n", name, f.Bucket[name])
	}
	for _, name := range slices.Sorted(maps.Keys(f.Settings)) {
		text = fmt.Appendf(text, "%s=%s\n", settings.Setting{Name: name}.Env(), f.Settings[name])
	}
	return atomicfile.WriteBytes(f.path(podBackupFile), text)
}

// reportBackups says what a request has set up, and what is left to the operator.
func (f *folder) reportBackups(out io.Writer, r Request, before *folder) {
	url := f.Settings[urlSetting]
	if url == "" || r.BackupURL == "" && url == before.Settings[urlSetting] {
		return
	}

	fmt.Fprintf(out, "The leader will write backups to %s.\n", url)
	switch key := f.Bucket["AWS_ACCESS_KEY_ID"]; {
	case !backup.InBucket(url):
		fmt.Fprintln(out, "All nodes must share that folder. Under systemd, add it to ReadWritePaths= with `systemctl edit stemedb`.")
	case key != "":
		fmt.Fprintf(out, "The nodes get the access key %s and its secret.\n", key)
	default:
		fmt.Fprintln(out, "The nodes get no access key, so they need a role or credentials of their own.")
	}

	if region := f.Bucket["AWS_REGION"]; region != "" {
		fmt.Fprintf(out, "They try the region %s first, as this machine would. If the store names another one, they use that.\n", region)
	}

	if f.newIdentity != nil {
		fmt.Fprintf(out, "Only %s can decrypt the backups. No node gets it, so keep a copy in a safe place.\n", f.path(identityFile))
	}
	if r.BackupURL == "" && f.Settings[logIntervalSetting] == "" {
		fmt.Fprintln(out, "To set up encryption and point-in-time recovery too, give the URL with --backup-url.")
	}
	if f.Kubernetes != nil {
		fmt.Fprintf(out, "Store %s as the secret stemedb-bucket, and restart the pods.\n", f.path(podBackupFile))
	}
}
