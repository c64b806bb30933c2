package mapping

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/internal/atomicfile"
)

// FileTime is the timestamp for the claims of a file that states none. It is kept
// by content in the keyring's folder, so that a copy of the file gives the same claims.
type FileTime struct {
	// Timestamp is in RFC 3339.
	Timestamp string
	// Remembered is true if it comes from an earlier import.
	Remembered bool
	path       string
}

// LookUpFileTime returns the time remembered for a file's content, or else modified.
func LookUpFileTime(keyring string, file *table.File, modified time.Time) (FileTime, error) {
	t := FileTime{Timestamp: modified.UTC().Format(time.RFC3339)}
	if keyring == "" {
		return t, nil
	}
	digest, err := file.Digest()
	if err != nil {
		return FileTime{}, err
	}
	t.path = filepath.Join(keyring, "import-times", digest)
	stored, err := os.ReadFile(t.path)
	if errors.Is(err, fs.ErrNotExist) {
		return t, nil
	}
	if err == nil {
		t.Timestamp, t.Remembered = strings.TrimSpace(string(stored)), true
		_, err = time.Parse(time.RFC3339, t.Timestamp)
	}
	if err != nil {
		return FileTime{}, fmt.Errorf("read the time of the earlier import from %s (or give --timestamp): %w", t.path, err)
	}
	return t, nil
}

// Remember stores the time for later imports of the same content.
func (t FileTime) Remember() error {
	if t.Remembered {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(t.path), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(t.path, []byte(t.Timestamp+"\n"))
}

// RememberAs stores another time for later imports of the same content, in place of any that was remembered.
// It does nothing if the mapping gave the time, or if there is no keyring.
func (t FileTime) RememberAs(seconds uint64) error {
	if t.path == "" {
		return nil
	}
	other := FileTime{Timestamp: time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339), path: t.path}
	return other.Remember()
}
