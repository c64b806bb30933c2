package table

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// loggedFormat is a format that keeps old files in a folder, and whose log says which of them count.
type loggedFormat struct {
	name string
	// hasLog reports whether a folder is the root of such a table.
	hasLog func(dir string) bool
	// packages are the Python packages that read it, as pip takes them.
	packages string
	// script is Python that reads the folder in sys.argv[1] into an Arrow table called rows.
	script string
}

var loggedFormats = []loggedFormat{
	{"Delta Lake", hasSubfolder("_delta_log"), "deltalake pyarrow",
		"import deltalake; query = deltalake.QueryBuilder().register('t', deltalake.DeltaTable(sys.argv[1])); " +
			"rows = pyarrow.table(query.execute('select * from t').read_all())"},
	// Most writers of Iceberg leave no version-hint.text, so the metadata with the highest number counts.
	{"Iceberg", hasIcebergMetadata, "'pyiceberg[pyarrow]'",
		"import pathlib, re, pyiceberg.table; versions = pathlib.Path(sys.argv[1]).glob('metadata/*.metadata.json'); " +
			"newest = max(versions, key=lambda p: int(re.search('[0-9]+', p.name)[0])); " +
			"rows = pyiceberg.table.StaticTable.from_metadata(str(newest)).scan().to_arrow()"},
	{"Hudi", hasSubfolder(".hoodie"), "hudi",
		"import hudi; rows = pyarrow.Table.from_batches(hudi.HudiTableBuilder.from_base_uri(sys.argv[1]).build().read())"},
}

// command returns a job's command that prints the table in a folder. It prints Parquet, since CSV has neither
// types nor lists.
func (f loggedFormat) command(dir string) string {
	script := "import sys, pyarrow.parquet; " + f.script + "; pyarrow.parquet.write_table(rows, sys.stdout.buffer)"
	return fmt.Sprintf("[python3, -c, %q, %q]", script, dir)
}

func hasSubfolder(name string) func(string) bool {
	return func(dir string) bool {
		info, err := os.Stat(filepath.Join(dir, name))
		return err == nil && info.IsDir()
	}
}

// hasIcebergMetadata goes by the names of the files, because other folders have a subfolder called metadata too.
func hasIcebergMetadata(dir string) bool {
	entries, _ := os.ReadDir(filepath.Join(dir, "metadata")) // what cannot be read is no sign of a log
	return slices.ContainsFunc(entries, func(entry os.DirEntry) bool { return icebergFile.MatchString(entry.Name()) })
}

var icebergFile = regexp.MustCompile(`^(v?\d+(-.+)?(\.gz)?\.metadata\.json(\.gz)?|snap-\d.*\.avro|version-hint\.text)$`)

// findLog looks for a log in each folder above the members, also beyond dir, since that may be one
// partition of a table. It returns nil if there is none.
func findLog(dir string, members []string) (*Partial, error) {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for _, member := range members {
		for above := filepath.Dir(filepath.Join(dir, member)); !seen[above]; above = filepath.Dir(above) {
			seen[above] = true
			if partial := logIn(above); partial != nil {
				return partial, nil
			}
		}
	}
	return nil, nil
}

func logIn(dir string) *Partial {
	for _, format := range loggedFormats {
		if format.hasLog(dir) {
			return &Partial{
				Reason: fmt.Sprintf("the folder %s has the log of %s, so its files may hold rows that were deleted or changed", Name(filepath.Base(dir)), format.name),
				Remedy: "In a job, give the source a command that reads the log, such as this one after pip install " + format.packages + ":\n  command: " + format.command(dir),
			}
		}
	}
	return nil
}
