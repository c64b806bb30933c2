package archive

import (
	"bytes"
	"encoding/json"
	"io"
	"reflect"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/node/backup"
)

func TestBackupsHaveTheirErasuresInJSON(t *testing.T) {
	dir := t.TempDir()
	records := [][]byte{{1, 2}, {3}}
	content := func(w io.Writer) error {
		_, err := io.WriteString(w, "state")
		return err
	}
	for i := range uint64(3) {
		head := backup.Metadata{Kind: backup.Full, ClusterID: "c", Index: i + 1, Erasures: records}
		done, err := backup.TakeFull(backup.Folder(dir), func(_ backup.Request, sink backup.Sink) (*backup.Metadata, error) {
			return backup.Write(t.Context(), sink, head, content, backup.Options{})
		})
		if err != nil {
			t.Fatal(err)
		}

		err = addErasures(t.Context(), done)
		if err != nil || !reflect.DeepEqual(done.Erasures, records) {
			t.Errorf("the new backup has %v: %v", done.Erasures, err)
		}
	}

	for _, step := range []struct {
		args    []string
		backups int
	}{
		{[]string{"list"}, 3},
		{[]string{"verify"}, 3},
		{[]string{"prune", "--keep=1", "--dry-run"}, 2},
		{[]string{"prune", "--keep=1"}, 2},
		{[]string{"prune", "--keep=1"}, 0},
	} {
		var out bytes.Buffer
		cmd := BackupCommand(&shell.App{Output: "json"})
		cmd.SetOut(&out)
		cmd.SetArgs(append(step.args, "--dir", dir))
		if err := cmd.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}

		var all []listed
		if err := json.Unmarshal(out.Bytes(), &all); err != nil {
			t.Fatal(err)
		}
		indented, _ := json.MarshalIndent(all, "", "  ")
		if len(all) != step.backups || out.String() != string(indented)+"\n" {
			t.Errorf("%v prints %s", step.args, out.String())
		}
		for _, entry := range all {
			if !reflect.DeepEqual(entry.Metadata.Erasures, records) {
				t.Errorf("%v: %s has %v", step.args, entry.Path, entry.Metadata.Erasures)
			}
		}
	}
}
