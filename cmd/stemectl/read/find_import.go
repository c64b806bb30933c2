package read

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
)

// FindImport returns the import that the first digits of an id name. The word last, a file or a source names the
// newest such import that counts.
func FindImport(ctx context.Context, c *client.Client, name string) (*v1.Import, error) {
	if IsImportID(name) {
		return importer.Find(ctx, c, name)
	}
	var found *v1.Import
	_, err := basis.EachImport(ctx, c, nil, func(made *v1.Import) (bool, error) {
		counts := !slices.Contains([]string{v1.ImportUndone, v1.ImportStaged, v1.ImportPublishing}, made.State)
		if counts && isCalled(made, name) {
			found = made
		}
		return found == nil, nil
	})
	switch {
	case err != nil || found != nil:
		return found, err
	case isHex(name):
		return nil, shell.Usage(fmt.Errorf("%q: give at least %d digits of an id that stemectl source imports lists", name, importer.MinIDDigits))
	case isLast(name):
		return nil, errors.Join(importer.ErrNoImport, errors.New("no import is left that counts; stemectl source imports lists them all"))
	}
	return nil, fmt.Errorf("%w: %.80q is not the file or the source of one that counts; stemectl source imports lists them all", importer.ErrNoImport, name)
}

// IsImportID reports whether FindImport takes a name for an id, which always means the same import.
func IsImportID(name string) bool { return isHex(name) && len(name) >= importer.MinIDDigits }

func isHex(name string) bool { return strings.Trim(strings.ToLower(name), "0123456789abcdef") == "" }

func isLast(name string) bool { return name == "last" || name == "latest" }

// isCalled reports whether a name may mean an import. A job with several sources is not named by one of them.
func isCalled(made *v1.Import, name string) bool {
	ofFile := made.File != "" && filepath.Base(made.File) == filepath.Base(name)
	ofSource := made.SourceCount == 1 && made.Sources[0].Name == name
	return name != "" && (isLast(name) || ofFile || ofSource)
}
