package versions

import (
	"os"
	"path/filepath"
	"strings"
)

// recordFolder is where a checkout records what the previous release offers to other programs.
const recordFolder = "api/httpapi/testdata/released"

// RecordFile returns the path of a file in the record of the previous release, in the checkout at root.
func RecordFile(root, name string) string {
	return filepath.Join(root, recordFolder, Previous.Name, name)
}

// IntendedBreaks reads the list of what the checkout at root breaks on purpose. It maps each
// break, as its check reports it, to the words with which the changelog announces it.
func IntendedBreaks(root string) (map[string]string, error) {
	text, err := os.ReadFile(filepath.Join(root, recordFolder, "breaks.txt"))
	if err != nil {
		return nil, err
	}

	breaks, announcement := map[string]string{}, ""
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if words, isHeading := strings.CutPrefix(line, "# "); isHeading {
			announcement = words
		} else if line != "" {
			breaks[line] = announcement
		}
	}
	return breaks, nil
}
