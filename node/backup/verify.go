package backup

import (
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
)

// Verify reads a whole backup and checks all of it.
//
// Errors: ErrNotBackup, ErrVersion, ErrDamaged, ErrEncrypted, ErrWrongKey.
func Verify(backup fs.FS) (*Metadata, error) {
	m, err := ReadMetadata(backup)
	if err != nil {
		return nil, err
	}
	if _, err := filesOf(backup, m); err != nil {
		return nil, err
	}
	if err := m.ErasureList.read(backup, discard); err != nil {
		return m, err
	}
	_, err = io.Copy(io.Discard, NewReader(backup, m))
	return m, err
}

// listedFiles are the segments and the files of the erasure list.
func (m *Metadata) listedFiles() []File { return slices.Concat(m.Files, m.ErasureList.files()) }

// filesOf are the files of a backup by their names. One that the manifest does not
// list is ErrDamaged, unless it is hidden, as are .DS_Store and others that a file manager leaves.
func filesOf(backup fs.FS, m *Metadata) (map[string]fs.DirEntry, error) {
	all, err := fs.ReadDir(backup, ".")
	if err != nil {
		return nil, fmt.Errorf("list the backup: %w", err)
	}
	known := map[string]bool{MetadataName: true}
	for _, f := range m.listedFiles() {
		known[f.Name] = true
	}
	there := map[string]fs.DirEntry{}
	for _, e := range all {
		if !known[e.Name()] && !strings.HasPrefix(e.Name(), ".") {
			return nil, fmt.Errorf("%w: it holds %s, which %s does not list: move that elsewhere", ErrDamaged, e.Name(), MetadataName)
		}
		there[e.Name()] = e
	}
	return there, nil
}

// Complete checks, by their names and sizes alone, that a backup with a manifest
// holds every file that is listed there, and no other. An encrypted file must have the
// size that encryption for the recipients of its store gives it. What is in the files
// only Check and Verify tell.
//
// Errors: ErrDamaged; ErrEncrypted where the store has no recipients.
func (f Found) Complete() error {
	there, err := filesOf(f.files, f.Metadata)
	if err != nil {
		return err
	}
	var sealed func(plain int64) int64 // the same for all files: to encrypt costs more than to look
	for _, listed := range f.Metadata.listedFiles() {
		e, ok := there[listed.Name]
		if !ok {
			return errLacks(listed.Name)
		}
		want := listed.Size
		if opening, ok := f.files.(decryptingFS); ok && isSealed(e) {
			if sealed == nil {
				if sealed, err = opening.keys.sealedSize(); err != nil {
					return err
				}
			}
			want = sealed(want)
		}
		info, err := e.Info()
		if err != nil {
			return fmt.Errorf("look at %s: %w", listed.Name, err)
		}
		if info.Size() != want {
			return fmt.Errorf("%w: %s has %d bytes instead of %d", ErrDamaged, listed.Name, info.Size(), want)
		}
	}
	return nil
}
