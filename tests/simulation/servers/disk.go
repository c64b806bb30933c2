package servers

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/node/datadir"
)

// diskImage is a copy of a data directory. The zero value is an empty disk.
type diskImage struct {
	folders []string
	files   map[string][]byte
}

// copyDisk returns the files as they were at one moment. The server may be writing, so it reads them until
// two readings are equal.
func (m *machine) copyDisk() diskImage {
	var last *diskImage
	for {
		image, err := readDisk(m.dir)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		must(err)

		if last != nil && maps.EqualFunc(last.files, image.files, bytes.Equal) {
			return image
		}
		last = &image
	}
}

func readDisk(dir string) (diskImage, error) {
	image := diskImage{files: map[string][]byte{}}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			image.folders = append(image.folders, path)
			return nil
		}
		image.files[path], err = os.ReadFile(path)
		return err
	})
	return image, err
}

// replaceDisk needs the server stopped.
func (m *machine) replaceDisk(image diskImage) {
	must(os.RemoveAll(m.dir))
	must(os.Mkdir(m.dir, 0o700))
	for _, folder := range image.folders {
		must(os.MkdirAll(folder, 0o700))
	}
	for path, content := range image.files {
		must(os.WriteFile(path, content, 0o600))
	}
}

// removeDerivedFiles makes a stopped server build its search index, dispute list and proofs anew.
func (m *machine) removeDerivedFiles() {
	for _, name := range []string{datadir.SearchFolder, datadir.DisputesFile, datadir.ProofsFile} {
		must(os.RemoveAll(filepath.Join(m.dir, name)))
	}
}
