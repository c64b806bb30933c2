package table

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFoldersLeaveOutLinksAndRefuseLastRow(t *testing.T) {
	dir, outside, rows := t.TempDir(), filepath.Join(t.TempDir(), "outside.csv"), []byte("a,b\n1,2\n")
	err := errors.Join(os.WriteFile(outside, rows, 0o600), os.WriteFile(filepath.Join(dir, "own.csv"), rows, 0o600),
		os.Symlink(outside, filepath.Join(dir, "link.csv")))
	if err != nil {
		t.Fatal(err)
	}
	folder, _, err := OpenFolder(dir, "", Resources{MaxBytes: testMaxBytes})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(folder.members, []string{"own.csv"}) || !strings.Contains(folder.archives[0], "left out: link.csv") {
		t.Errorf("got the files %q, described as %q", folder.members, folder.archives)
	}
	if _, err := Open(t.Context(), folder, Options{LastRow: 2}, []string{"a"}); err == nil || !strings.Contains(err.Error(), "skip") {
		t.Errorf("--last-row: got %v", err)
	}
}

func TestAFolderNamesItsFileThatIsCutOff(t *testing.T) {
	dir := t.TempDir()
	err := errors.Join(os.WriteFile(filepath.Join(dir, "1.csv"), []byte("a,b\n1,2\n3"), 0o600), os.WriteFile(filepath.Join(dir, "2.csv"), []byte("a,b\n5,6"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	folder, _, err := OpenFolder(dir, "", Resources{MaxBytes: testMaxBytes})
	if err != nil {
		t.Fatal(err)
	}
	table, err := Open(t.Context(), folder, Options{}, []string{"a"})
	if err != nil {
		t.Fatal(err)
	}
	if err := table.Each(t.Context(), func(Row) error { return nil }); err != nil || table.CutOff() != "line 3 of 1.csv" {
		t.Errorf("it is cut off at %q (%v)", table.CutOff(), err)
	}
}
