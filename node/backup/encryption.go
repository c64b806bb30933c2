package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/zeebo/blake3"
)

var (
	// ErrEncrypted means that a backup is encrypted and no identity was given.
	ErrEncrypted = errors.New("the backup is encrypted")
	// ErrWrongKey means that no given identity opens a backup.
	ErrWrongKey = errors.New("the backup is encrypted for another key")
	// ErrUnencrypted means that a backup would be written without encryption into a store
	// that holds encrypted ones.
	ErrUnencrypted = errors.New("an unencrypted backup would join encrypted ones")
)

// sealedSuffix ends the names of encrypted files.
const sealedSuffix = ".age"

// Keys are what segments and lists of erasures are encrypted for and opened with, both by age. Manifests
// are never encrypted: who keeps backups in order need not be able to read them.
type Keys struct {
	// AllowUnencrypted permits a backup without recipients in a store that holds
	// encrypted ones.
	AllowUnencrypted bool

	recipients []age.Recipient
	identities []age.Identity
}

// ParseKeys reads recipients (age1…), and a file of identities unless its path is
// "".
func ParseKeys(recipients []string, identityFile string) (k Keys, err error) {
	if len(recipients) > 0 {
		if k.recipients, err = age.ParseRecipients(strings.NewReader(strings.Join(recipients, "\n"))); err != nil { //nolint:staticcheck // operators' X25519 keys must keep working
			return k, fmt.Errorf("recipients of encrypted backups: %w: `age-keygen` prints one, age1…", err)
		}
		if _, err := encrypt(nil, k.recipients); err != nil {
			return k, fmt.Errorf("recipients of encrypted backups: %w: give either age1… or age1pq1… recipients", err)
		}
	}
	if identityFile == "" {
		return k, nil
	}
	f, err := os.Open(identityFile)
	if err != nil {
		return k, fmt.Errorf("identities for encrypted backups: %w", err)
	}
	defer f.Close()
	if k.identities, err = age.ParseIdentities(f); err != nil {
		return k, fmt.Errorf("identities for encrypted backups: %s: %w: `age-keygen` makes such a file", identityFile, err)
	}
	return k, nil
}

// encryptedStore is a store whose segments are encrypted, if there are recipients, and
// opened again. Backups that are not encrypted are read as they are.
type encryptedStore struct {
	Store
	keys Keys
}

// isContent reports whether a file of a backup is one that may be encrypted.
func isContent(name string) bool { return isSegment(name) || isErasureFile(name) }

// CheckEncryption returns ErrUnencrypted if a store from OpenStore would refuse a new
// backup: it has no recipients, and any backup in it, of whatever cluster, is encrypted.
// Create checks the same; call this before work that would be wasted or cannot be undone.
func CheckEncryption(ctx context.Context, store Store) error {
	s, ok := store.(encryptedStore)
	if !ok || len(s.keys.recipients) > 0 || s.keys.AllowUnencrypted {
		return nil
	}
	names, err := s.Encrypted(ctx)
	if err != nil {
		return fmt.Errorf("look for encrypted backups: %w", err)
	}
	if len(names) == 0 {
		return nil
	}
	return fmt.Errorf("%w, such as %s: name the recipient (stemectl: --recipient, stemedb: --backup-age-recipients), "+
		"or ask for an unencrypted backup (stemectl: --allow-unencrypted, stemedb: --backup-allow-unencrypted)", ErrUnencrypted, s.Path(slices.Max(names)))
}

// Create implements Store.
func (s encryptedStore) Create(ctx context.Context, at time.Time) (Destination, error) {
	if err := CheckEncryption(ctx, s); err != nil {
		return nil, err
	}
	destination, err := s.Store.Create(ctx, at)
	if err != nil || len(s.keys.recipients) == 0 {
		return destination, err
	}
	return &encryptingDestination{Destination: destination, recipients: s.keys.recipients}, nil
}

// Open implements Store.
func (s encryptedStore) Open(ctx context.Context, name string) fs.FS {
	return decryptingFS{s.Store.Open(ctx, name), s.keys}
}

// encryptingDestination encrypts what is put into a destination, and adds the checksums of the encrypted files.
type encryptingDestination struct {
	Destination
	recipients []age.Recipient
	stored     []File
}

// Put implements Sink.
func (s *encryptingDestination) Put(ctx context.Context, name string, content []byte) error {
	if name == MetadataName {
		if err := s.putChecksums(ctx, content); err != nil {
			return err
		}
	}
	if !isContent(name) {
		return s.Destination.Put(ctx, name, content)
	}
	out, err := encrypt(content, s.recipients)
	if err != nil {
		return err
	}
	s.stored = append(s.stored, File{Name: name + sealedSuffix, Size: int64(len(out)), BLAKE3: blake3.Sum256(out)})
	return s.Destination.Put(ctx, name+sealedSuffix, out)
}

func (s *encryptingDestination) putChecksums(ctx context.Context, manifest []byte) error {
	if len(s.stored) == 0 {
		return nil
	}
	checksums, err := encodeChecksums(manifest, s.stored)
	if err != nil {
		return err
	}
	return s.Destination.Put(ctx, checksumsName, checksums)
}

func encrypt(content []byte, recipients []age.Recipient) ([]byte, error) {
	var out bytes.Buffer
	w, err := age.Encrypt(&out, recipients...)
	if err == nil {
		_, err = w.Write(content)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		return nil, fmt.Errorf("encrypt: %w", err)
	}
	return out.Bytes(), nil
}

// After a header, whose size depends on the recipients alone, age writes the content
// in chunks, each with a tag; the last one may be empty only where all are.
const (
	ageChunkBytes = 64 << 10
	ageTagBytes   = 16
)

// sealedSize returns the size of a file that is encrypted for the recipients, by
// that of its content.
//
// Errors: ErrEncrypted if there are none.
func (k Keys) sealedSize() (of func(plain int64) int64, err error) {
	if len(k.recipients) == 0 {
		return nil, fmt.Errorf("%w, and no recipients are set", ErrEncrypted)
	}
	empty, err := encrypt(nil, k.recipients)
	return func(plain int64) int64 {
		chunks := max((plain+ageChunkBytes-1)/ageChunkBytes, 1)
		return int64(len(empty)) + plain + (chunks-1)*ageTagBytes
	}, err
}

// decryptingFS shows the files of a backup under the names, and with the content, that
// they had before they were encrypted.
type decryptingFS struct {
	fs.FS
	keys Keys
}

// Open implements fs.FS.
func (o decryptingFS) Open(name string) (fs.File, error) {
	f, err := o.FS.Open(name)
	if !errors.Is(err, fs.ErrNotExist) || !isContent(name) {
		return f, err
	}
	missing := err
	if f, err = o.FS.Open(name + sealedSuffix); err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			return nil, missing
		}
		return nil, err
	}
	if len(o.keys.identities) == 0 {
		return nil, errors.Join(fmt.Errorf("%w: give a file with an identity that it was encrypted for (stemectl: --identity, stemedb: --backup-age-identity-file)", ErrEncrypted), f.Close())
	}
	plain, err := age.Decrypt(f, o.keys.identities...)
	var noMatch *age.NoIdentityMatchError
	switch {
	case errors.As(err, &noMatch):
		return nil, errors.Join(fmt.Errorf("%w: no identity that was given opens %s", ErrWrongKey, name+sealedSuffix), f.Close())
	case err != nil:
		return nil, errors.Join(fmt.Errorf("%w: open %s: %w", ErrDamaged, name+sealedSuffix, err), f.Close())
	}
	return decryptedFile{f, plain}, nil
}

// ReadDir implements fs.ReadDirFS. Of a file that is there twice only the plain
// one has its name: the other one is not expected.
func (o decryptingFS) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(o.FS, name)
	if err != nil {
		return nil, err
	}
	for i, e := range entries {
		plain, ok := strings.CutSuffix(e.Name(), sealedSuffix)
		if ok && !slices.ContainsFunc(entries, func(other fs.DirEntry) bool { return other.Name() == plain }) {
			entries[i] = renamedEntry{e, plain}
		}
	}
	return entries, nil
}

// renamedEntry is an entry under another name.
type renamedEntry struct {
	fs.DirEntry
	name string
}

// Name implements fs.DirEntry.
func (r renamedEntry) Name() string { return r.name }

// isSealed tells whether an entry of a decryptingFS is an encrypted file.
func isSealed(e fs.DirEntry) bool {
	_, ok := e.(renamedEntry)
	return ok
}

// decryptedFile is a file that is read as what it was before it was encrypted.
type decryptedFile struct {
	fs.File
	plain io.Reader
}

// Read implements io.Reader.
func (o decryptedFile) Read(p []byte) (int, error) {
	n, err := o.plain.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = fmt.Errorf("%w: decrypt: %w", ErrDamaged, err)
	}
	return n, err
}
