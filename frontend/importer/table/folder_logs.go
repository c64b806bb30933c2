package table

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// loggedFormat is a format that keeps old files in a folder, and whose log says which of them count.
type loggedFormat struct {
	name string
	// hasLog reports whether a folder is the root of such a table.
	hasLog func(dir string) bool
	// command returns a job's command that prints the table.
	command func(dir string) string
}

var loggedFormats = []loggedFormat{
	{"Delta Lake", hasSubfolder("_delta_log"), duckDB("", "delta_scan")},
	// Most writers of Iceberg leave no version-hint.text, and DuckDB takes the newest metadata only with this setting.
	{"Iceberg", hasIcebergMetadata, duckDB("install iceberg; load iceberg; set unsafe_enable_version_guessing = true; ", "iceberg_scan")},
	{"Hudi", hasSubfolder(".hoodie"), func(dir string) string {
		const script = "import sys, hudi, pyarrow.csv; batches = hudi.HudiTableBuilder.from_base_uri(sys.argv[1]).build().read(); " +
			"pyarrow.csv.write_csv(pyarrow.Table.from_batches(batches), sys.stdout.buffer)"
		return fmt.Sprintf("[python3, -c, %q, %q]", script, dir)
	}},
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

func duckDB(setup, function string) func(string) string {
	return func(dir string) string {
		query := setup + fmt.Sprintf("select * from %s('%s')", function, strings.ReplaceAll(dir, "'", "''"))
		return "[duckdb, -json, -c, " + strconv.Quote(query) + "]"
	}
}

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
				Remedy: "In a job, give the source a command that reads the log, such as:\n  command: " + format.command(dir),
			}
		}
	}
	return nil
}
