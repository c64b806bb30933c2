package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// checksumsName is the file that lists the encrypted files of a backup as they are stored. The
// manifest lists them as they were before encryption.
const checksumsName = ".stored-checksums.json"

// maxStoredBytes bounds a segment after encryption, which adds a header and a tag for each chunk.
const maxStoredBytes = maxSegmentBytes + 1<<20

// ErrNoChecksums means that only an identity can tell whether an encrypted backup is sound.
var ErrNoChecksums = errors.New("it is encrypted and has no checksums of its stored bytes")

// storedChecksums is the content of checksumsName.
type storedChecksums struct {
	Files []File `json:"files"`
	// Seal protects Files, and ties them to one manifest.
	Seal assertion.Hash `json:"blake3"`
}

func sealOfChecksums(m *Metadata, files []File) assertion.Hash {
	text := fmt.Appendf(nil, "%x\n", m.Seal[:])
	for _, f := range files {
		text = fmt.Appendf(text, "%s %d %x\n", f.Name, f.Size, f.BLAKE3[:])
	}
	return blake3.Sum256(text)
}

// encodeChecksums returns the content of checksumsName for the backup with this manifest.
func encodeChecksums(manifest []byte, files []File) ([]byte, error) {
	m, err := DecodeMetadata(manifest)
	if err != nil {
		return nil, err
	}
	return json.MarshalIndent(storedChecksums{Files: files, Seal: sealOfChecksums(m, files)}, "", "  ")
}

// readChecksums returns the encrypted files of a backup as they were stored. A restore does not
// need the list, so damage to it is ErrNoChecksums and not ErrDamaged.
func readChecksums(stored fs.FS, m *Metadata) ([]File, error) {
	raw, err := readFile(stored, checksumsName, maxMetadataBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w (versions before 0.5 did not write %s)", ErrNoChecksums, checksumsName)
	}
	if err != nil {
		return nil, err
	}
	var list storedChecksums
	err = json.Unmarshal(raw, &list)
	if err != nil || list.Seal != sealOfChecksums(m, list.Files) {
		return nil, fmt.Errorf("%w (%s does not match its own checksum)", ErrNoChecksums, checksumsName)
	}
	return list.Files, nil
}

// Check reads every stored byte of a backup and compares it with its checksum. Unlike Verify, it
// neither decrypts nor unpacks anything, so it needs no identity.
//
// Errors: ErrDamaged. ErrNoChecksums and the errors of the store leave it open whether the backup is sound.
func (f Found) Check(ctx context.Context) error {
	stored := f.files
	if decrypting, ok := stored.(decryptingFS); ok {
		stored = decrypting.FS
	}
	entries, err := filesOf(decryptingFS{FS: stored}, f.Metadata)
	if err != nil {
		return err
	}
	for _, listed := range f.Metadata.listedFiles() {
		if entries[listed.Name] == nil {
			return errLacks(listed.Name)
		}
	}

	sealed := func(listed File) bool { return isSealed(entries[listed.Name]) }
	files := f.Metadata.Files
	if slices.ContainsFunc(f.Metadata.listedFiles(), sealed) {
		files, err = readChecksums(stored, f.Metadata)
		if err != nil {
			return err
		}
	}
	for _, listed := range files {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := checkFile(stored, listed); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(f.Metadata.ErasureList.files(), sealed) { // it was among the files
		return nil
	}
	return f.Metadata.ErasureList.read(stored, discard)
}

func checkFile(stored fs.FS, listed File) error {
	content, err := readFile(stored, listed.Name, maxStoredBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return errLacks(listed.Name)
	}
	if err != nil {
		return err
	}
	if blake3.Sum256(content) != listed.BLAKE3 {
		return fmt.Errorf("%w: %s does not match its checksum", ErrDamaged, listed.Name)
	}
	return nil
}

func errLacks(name string) error {
	return fmt.Errorf("%w: it lacks %s, which %s lists", ErrDamaged, name, MetadataName)
}
