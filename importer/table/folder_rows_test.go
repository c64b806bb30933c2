package table

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// writeFolder makes a folder of files, which are given as names and contents in turn.
func writeFolder(t *testing.T, namesAndContents ...string) string {
	t.Helper()
	dir := t.TempDir()
	for i := 0; i < len(namesAndContents); i += 2 {
		path := filepath.Join(dir, namesAndContents[i])
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(namesAndContents[i+1]), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func folderOf(t *testing.T, namesAndContents ...string) *File {
	t.Helper()
	folder, _, err := OpenFolder(writeFolder(t, namesAndContents...), "", Resources{})
	if err != nil {
		t.Fatal(err)
	}
	return folder
}

func mustOpenFile(t *testing.T, file *File, o Options, wanted ...string) *Table {
	t.Helper()
	table, err := Open(t.Context(), file, o, wanted)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func TestAPatternChoosesTheFilesOfAFolder(t *testing.T) {
	dir := writeFolder(t, "README.md", "", "a.csv", "", "d/b.csv", "", "d/c.tsv", "")
	for i, name := range []string{"a.csv", "d/c.tsv", "d/b.csv", "README.md"} {
		if err := os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Unix(int64(1000+i), 0)); err != nil {
			t.Fatal(err)
		}
	}
	for pattern, want := range map[string]string{
		"":       "[a.csv d/b.csv d/c.tsv] [3 files of a folder (left out: README.md)] 1002",
		"*":      "[README.md a.csv d/b.csv d/c.tsv] [4 files of a folder] 1003",
		"*.csv":  "[a.csv d/b.csv] [2 files of a folder (left out: README.md, d/c.tsv)] 1002",
		"d/c.*":  "[d/c.tsv] [1 file of a folder (left out: README.md, a.csv, d/b.csv)] 1001",
		"*.json": "the folder " + dir + ": it has no file to read; --member chooses files by a pattern such as '*.csv'",
		"[":      "the folder " + dir + `: --member "[": syntax error in pattern`,
	} {
		folder, modified, err := OpenFolder(dir, pattern, Resources{})
		got := message(err)
		if err == nil {
			got = fmt.Sprint(folder.members, folder.archives, modified.Unix())
		}
		same(t, pattern, got, want)
	}
	if _, _, err := OpenFolder(filepath.Join(dir, "missing"), "", Resources{}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing folder gives %v", err)
	}
}

func TestAFolderIsOneTableWithTheColumnsOfAllFiles(t *testing.T) {
	folder := folderOf(t, "1.csv", "Start Date,b\nx,1\ny,2,3,4\n", "2.csv.gz", gzipped("c;start_date\n5;z\n6;\"open\n"))
	table := mustOpenFile(t, folder, Options{}, "$file", "startDate")
	same(t, "the layout", table.Layout(), "CSV, 2 files of a folder, the first is 1.csv: UTF-8, separator comma, line ends LF, header in line 1")
	same(t, "the columns", table.Columns, []string{"$file", "startDate", "b", "c"})
	rows := mustReadRows(t, table)
	same(t, "the rows", textsOf(rows), []string{"1.csv|x|1|", "1.csv|y|2||3|4", "2.csv.gz|z||5", `2.csv.gz|6;"open`})
	same(t, "a sound row", rows[2], Row{Line: 2, File: "2.csv.gz", Cells: []Cell{stringCell("2.csv.gz"), untyped("z"), {}, untyped("5")}})
	if rows[1].Problem == "" || rows[3].Problem == "" || rows[3].Raw != "" || table.CutOff() != "" || !table.IsFolder() {
		t.Errorf("the bad rows are %+v and %+v, and it is cut off at %q", rows[1], rows[3], table.CutOff())
	}
}

func TestTheRecordsOfAFolderMayLackKeys(t *testing.T) {
	folder := folderOf(t, "1.json", `{"d":[{"a":1}]}`, "2.json", `{"d":[]}`, "3.yaml", "d:\n- b: 2\n")
	table := mustOpenFile(t, folder, Options{Rows: "d"}, "a", "b")
	var records []string
	for _, row := range mustReadRows(t, table) {
		records = append(records, row.Raw)
	}
	same(t, "the columns", table.Columns, []string{"$file", "$key", "a", "b"})
	same(t, "the records", records, []string{`{"$file":"1.json","$key":0,"a":1}`, `{"$file":"3.yaml","$key":0,"b":2}`})
	same(t, "the notes", table.Notes(), []string{`line 1: in 2.json: has no rows at "d"`})
	if _, err := Open(t.Context(), folder, Options{Rows: "d"}, []string{"c"}); !errors.Is(err, ErrNoColumn) {
		t.Errorf("a key that no file has gives %v", err)
	}
}

func TestAnErrorInAFolderNamesItsFile(t *testing.T) {
	for second, want := range map[string]string{
		`{"a":1,"b":2}`:     "2: it is json, but the first file is csv: choose one kind with --member",
		"a,c":               `2: there is no column "b": the columns are a, c (read as CSV, UTF-8, separator comma, header in line 1; see --separator, --header-row and --column-names)`,
		"a,b\nb,a":          "2: line 2 repeats the header in another order: split the file there",
		"\x1f\x8bnot gzip…": "2: unpack the gzip file: gzip: invalid header",
	} {
		table, err := Open(t.Context(), folderOf(t, "1", "a,b\n1,2\n", "2", second), Options{}, []string{"a", "b"})
		if err == nil {
			_, err = readRows(t, table)
		}
		same(t, second, message(err), want)
	}
}

func TestAFolderHasNotesOnItsFirstFiles(t *testing.T) {
	var files, want []string
	for i := range maxFolderNotes + 2 {
		files = append(files, fmt.Sprint(10+i), "a,b\n1\n")
		want = append(want, fmt.Sprintf("line 2: in %d: fewer cells than columns; the last columns count as empty", 10+i))
	}
	table := mustOpenFile(t, folderOf(t, files...), Options{}, "a")
	mustReadRows(t, table)
	same(t, "the notes", table.Notes(), append(want[:maxFolderNotes], "line 2 and 1 more: in further files: more notes, which --member shows for one file"))
}

func TestProgressCountsTheRowsOfAWholeFolder(t *testing.T) {
	var heard []string
	folder := folderOf(t, "1", "a\n"+strings.Repeat("1\n", 1030), "2", "a\n"+strings.Repeat("1\n", 1030))
	folder.Progress = func(done string) { heard = append(heard, done) }
	mustReadRows(t, mustOpenFile(t, folder, Options{}, "a"))
	same(t, "the progress", heard, []string{"1024 rows", "2048 rows"})
}

func TestTheDigestOfAFolderCoversNamesAndContents(t *testing.T) {
	digest := func(namesAndContents ...string) string {
		digest, err := folderOf(t, namesAndContents...).Digest()
		if err != nil {
			t.Fatal(err)
		}
		return digest
	}
	first := digest("1", "a", "2", "b")
	if first != digest("1", "a", "2", gzipped("b"), ".hidden", "c") || first == digest("1", "a", "3", "b") || first == digest("1", "a", "2", "c") {
		t.Error("the digest does not follow the names and the unpacked contents")
	}
	gone := folderOf(t, "1", "a")
	os.Remove(filepath.Join(gone.name, "1"))
	if _, err := gone.Digest(); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a file that is gone gives %v", err)
	}
}
