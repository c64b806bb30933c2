package table

import (
	"archive/zip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestMarkerFilesAreSkippedAndNamed(t *testing.T) {
	markers := []string{"~$stock.csv", "Thumbs.db", "desktop.ini", "_SUCCESS", "_committed_12", "day=1/_SUCCESS", "._stock.csv", "stock.csv.crc", "_temporary/0/part.csv"}
	tables := []string{"_committed_orders.csv", "_first.csv", "success.csv"}
	dir := t.TempDir()
	for _, name := range slices.Concat(markers, tables) {
		path := filepath.Join(dir, name)
		os.MkdirAll(filepath.Dir(path), 0o700)
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, pattern := range []string{"", "*.csv"} {
		folder, _, err := OpenFolder(dir, pattern, Resources{})
		if err != nil || !slices.Equal(folder.members, tables) {
			t.Fatalf("the pattern %q gives %+v (%v)", pattern, folder, err)
		}
		for _, name := range markers {
			if !strings.Contains(folder.archives[0], strings.TrimSuffix(name, "/0/part.csv")) {
				t.Errorf("%s is not named in %q", name, folder.archives)
			}
		}
	}
	var entries []*zip.File
	for _, name := range []string{"Thumbs.db", "out/part.csv", "out/_SUCCESS"} {
		entries = append(entries, &zip.File{FileHeader: zip.FileHeader{Name: name}})
	}
	if chosen, err := chooseMember(entries, ""); err != nil || chosen != entries[1] {
		t.Errorf("an archive gives %v (%v)", chosen, err)
	}
}
