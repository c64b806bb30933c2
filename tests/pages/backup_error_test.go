package pages

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestAReaderSeesThatBackupsFailButNotWhereTheyGo(t *testing.T) {
	t.Parallel()
	const name = "not-a-folder"
	blocked := filepath.Join(t.TempDir(), name)
	s := prepare(t, 1, "backup-url", blocked, "backup-interval", "1s")
	s.must(nil, os.WriteFile(blocked, nil, 0o600))
	s.run()

	s.WaitFor("an administrator to see the path", func() bool {
		cluster, err := s.api.Cluster(t.Context(), 0)
		return err == nil && strings.Contains(cluster.BackupError, name)
	})
	s.signIn(rootKey).open("/console/cluster").shows(name)

	secret := s.key(v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret
	s.signIn(secret).open("/console/cluster").shows("the last scheduled backup failed").lacks(name)

	reader, err := client.New(s.URLs(), client.WithAPIKey(secret))
	s.must(nil, err)
	defer reader.Close()

	cluster, err := reader.Cluster(t.Context(), 0)
	s.must(nil, err)
	if cluster.BackupError == "" || strings.Contains(cluster.BackupError, name) {
		t.Errorf("a reader is told %q", cluster.BackupError)
	}
}
