package imports

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// shownRefusals is how many refusals are printed; the rest are counted.
const shownRefusals = 20

// refusalFile collects what an import refuses. It is created at the first refusal.
type refusalFile struct {
	plan          *mapping.Plan
	input, chosen string
	file          *os.File
	write         func(mapping.Refusal) error
	// lackPrefix says that the rows need the prefix of the API key, which takes no editing.
	lackPrefix bool
}

// newRefusalFile checks the path that the user chose, if any, before anything is sent.
func newRefusalFile(plan *mapping.Plan, input, chosen string) (*refusalFile, error) {
	if _, err := os.Stat(filepath.Dir(chosen)); chosen != "" && err != nil {
		return nil, fmt.Errorf("--refused: %w", err)
	}
	in, _ := os.Stat(input)
	if out, err := os.Stat(chosen); err == nil && (out.IsDir() || os.SameFile(in, out)) {
		return nil, fmt.Errorf("--refused %s is a folder or the input itself: name another file", chosen)
	}
	return &refusalFile{plan: plan, input: input, chosen: chosen}, nil
}

func (r *refusalFile) add(refusal mapping.Refusal) (err error) {
	if r.file == nil {
		if r.file, err = r.create(); err != nil {
			return fmt.Errorf("create the file for refusals (see --refused): %w", err)
		}
		r.write = r.plan.RefusalWriter(r.file)
	}
	return r.write(refusal)
}

var importSuffixes = regexp.MustCompile(`(\.refused(-\d+)?)?\.\w+(\.gz|\.zip)?$`)

// create overwrites only a file that the user has named, since somebody may be correcting an earlier one.
func (r *refusalFile) create() (*os.File, error) {
	if r.chosen != "" {
		target, err := atomicfile.Resolve(r.chosen)
		if err != nil {
			return nil, err
		}
		return os.OpenFile(target.Path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o666)
	}
	stem := importSuffixes.ReplaceAllString(r.input, "")
	if r.input == "-" || strings.HasPrefix(r.input, "/dev/") {
		stem = "stdin"
	}
	name := fmt.Sprintf("%s.refused.%s", stem, r.plan.RefusalFormat())
	for n := 2; ; n++ {
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err == nil {
			return file, nil
		}
		if !errors.Is(err, fs.ErrExist) { // as in a read-only folder
			return os.CreateTemp("", "stemectl-*.refused."+string(r.plan.RefusalFormat()))
		}
		name = fmt.Sprintf("%s.refused-%d.%s", stem, n, r.plan.RefusalFormat())
	}
}

func (r *refusalFile) name() string {
	if r.file == nil {
		return ""
	}
	return r.file.Name()
}

// finish writes a mapping next to the file, and says how to import it.
func (r *refusalFile) finish(w io.Writer, flags string, edition bool) error {
	if r.file == nil {
		return nil
	}
	info, err := os.Lstat(r.name())
	err = errors.Join(err, r.file.Close())
	if err != nil || !info.Mode().IsRegular() {
		return err
	}
	if edition { // corrected rows that were imported by themselves would be no part of it
		fmt.Fprintf(w, "all refusals are in %s; correct their cause, and run this command again\n", r.name())
		return nil
	}
	if r.plan.RefusalMapping().RowsAsList {
		fmt.Fprintf(w, "all refusals are in %s; correct them in the original and import that again, "+
			"because a part of a list would replace the rest\n", r.name())
		return nil
	}
	mapping, err := mappingFile(r.plan.RefusalMapping())
	if err != nil {
		return err
	}
	if err := os.WriteFile(r.name()+".yaml", []byte(mapping), 0o666); err != nil {
		return err
	}
	if r.lackPrefix {
		fmt.Fprintf(w, "all refusals are in %s\n", r.name())
		return nil
	}
	command := fmt.Sprintf("stemectl import %s --mapping %s", shell.Argument(r.name()), shell.Argument(r.name()+".yaml"))
	command += flags
	fmt.Fprintf(w, "all refusals are in %s; correct them there, then run:\n  %s\n", r.name(), command)
	return nil
}
