package table

import (
	"archive/zip"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/importer/spill"
)

const (
	defaultMaxBytes   = 16 << 30
	maxNestedArchives = 3
)

// Resources say what reading a file may use. The zero value suits a command-line tool.
type Resources struct {
	// MaxBytes bounds the unpacked content; 0 means 16 GiB.
	MaxBytes int64
	// MaxRows bounds the rows of a table; 0 means any number.
	MaxRows int
	// TempDir takes temporary files; empty means the system's folder.
	TempDir string
	// Progress, if set, hears now and then how much has been read, in words.
	Progress func(done string)
}

// File is an unpacked input that can be read any number of times.
type File struct {
	Resources
	// Partial is set if the content is known not to be the table that its source states.
	Partial *Partial
	// Downloaded says that the content is the reply of a server, which may have cut it short without saying so.
	Downloaded bool

	name      string
	content   *io.SectionReader
	archives  []string // what it was packed in, for people
	temporary []*spill.TempFile
	// A folder has members in place of content.
	folder  fs.FS
	members []string
}

// Unpack takes the input out of gzip and zip.
// A regular file is read in place and must stay open; anything else is
// copied to a temporary file. member picks one of several files in a zip archive.
func Unpack(ctx context.Context, in io.Reader, name, member string, r Resources) (*File, error) {
	r.MaxBytes = cmp.Or(r.MaxBytes, defaultMaxBytes)
	f := &File{name: name, Resources: r, content: inPlace(in)}
	var err error
	if f.content == nil {
		err = f.replace(ctx, in)
	}
	for packed := true; packed && err == nil; {
		packed, err = f.unpackOnce(ctx, member)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func inPlace(in io.Reader) *io.SectionReader {
	switch in := in.(type) {
	case *io.SectionReader:
		return in
	case *os.File:
		if info, err := in.Stat(); err == nil && info.Mode().IsRegular() {
			return io.NewSectionReader(in, 0, info.Size())
		}
	}
	return nil
}

func (f *File) unpackOnce(ctx context.Context, member string) (packed bool, err error) {
	switch head := f.head(); {
	case len(f.archives) > maxNestedArchives:
		return false, errors.New("the file holds archives within archives: unpack it first")
	case strings.HasPrefix(head, "\x1f\x8b"):
		r, err := gzip.NewReader(f.reader())
		if err == nil {
			err = f.replace(ctx, r)
		}
		if err != nil {
			return false, fmt.Errorf("unpack the gzip file: %w", err)
		}
		f.name, f.archives = strings.TrimSuffix(f.name, ".gz"), append(f.archives, "gzip")
		return true, nil
	case isZip(head):
		return f.unzip(ctx, member)
	}
	return false, nil
}

func (f *File) unzip(ctx context.Context, member string) (packed bool, err error) {
	archive, err := zip.NewReader(f.content, f.content.Size())
	if err != nil {
		return false, fmt.Errorf("the zip archive or workbook is damaged or incomplete: %w", err)
	}
	for _, entry := range archive.File {
		if what, ok := foreignZipParts[entry.Name]; ok {
			return false, unsupported(what)
		}
	}
	if slices.ContainsFunc(archive.File, marksWorkbook) {
		return false, nil
	}
	entry, err := chooseMember(archive.File, member)
	if err != nil {
		return false, err
	}
	const encrypted = 1
	if entry.Flags&encrypted != 0 {
		return false, errors.New("the zip archive is protected by a password: unpack it first")
	}
	r, err := entry.Open()
	if err == nil {
		defer r.Close()
		err = f.replace(ctx, r)
	}
	if err != nil {
		return false, fmt.Errorf("unpack %s from the zip archive: %w", Quote(entry.Name), err)
	}
	f.name, f.archives = entry.Name, append(f.archives, "zip member "+Quote(entry.Name))
	return true, nil
}

func chooseMember(entries []*zip.File, member string) (*zip.File, error) {
	var names []string
	var candidates []*zip.File
	for _, entry := range entries {
		if member != "" && entry.Name == member {
			return entry, nil
		}
		base := strings.ToLower(path.Base(entry.Name))
		if entry.FileInfo().IsDir() || isMarker(base) {
			continue
		}
		names = append(names, entry.Name)
		if member == "" && !isDocumentation(base) || strings.EqualFold(base, member) {
			candidates = append(candidates, entry)
		}
	}
	switch {
	case len(candidates) == 1:
		return candidates[0], nil
	case len(names) == 0:
		return nil, errors.New("the zip archive is empty")
	}
	return nil, fmt.Errorf("the zip archive holds %s: choose the table with --member", List(names))
}

// markers matches hidden files, and what Office, Windows, macOS, Spark and Hadoop leave beside tables.
var markers = regexp.MustCompile(`(?i)^(\..*|~\$.*|(eh)?thumbs\.db|desktop\.ini|icon\r|__macosx|@eadir|\$recycle\.bin|` +
	`_success|_temporary|(_common)?_metadata|_(started|committed)_\w*|.*_\$folder\$|.*\.crc|.*:zone\.identifier)$`)

func isMarker(name string) bool { return markers.MatchString(path.Base(name)) }

func isDocumentation(name string) bool {
	base := strings.ToLower(path.Base(name))
	stem := strings.TrimSuffix(base, path.Ext(base))
	return stem == "readme" || stem == "license" || slices.Contains([]string{".md", ".pdf"}, path.Ext(base))
}

// replace makes a copy of r the content.
func (f *File) replace(ctx context.Context, r io.Reader) error {
	file, err := f.CreateTemp()
	if err != nil {
		return err
	}
	size, err := io.Copy(file, io.LimitReader(contextReader{ctx, r}, f.MaxBytes+1))
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("the file is incomplete: %w", err)
	case err != nil:
		return err
	case size > f.MaxBytes:
		return f.tooLarge()
	}
	f.content = io.NewSectionReader(file, 0, size)
	return nil
}

func (f *File) tooLarge() error {
	return fmt.Errorf("the content is larger than %d MiB when unpacked: split the table", f.MaxBytes>>20)
}

// CreateTemp returns a temporary file that lasts until Close.
func (f *File) CreateTemp() (*os.File, error) {
	file, err := spill.CreateTemp(f.TempDir)
	if err != nil {
		return nil, err
	}
	f.temporary = append(f.temporary, file)
	return file.File, nil
}

func (f *File) reader() *io.SectionReader { return io.NewSectionReader(f.content, 0, f.content.Size()) }

// head returns enough of the beginning to recognise a format.
func (f *File) head() string { return readHead(f.reader(), 4<<10) }

// readHead ignores errors: the full read that follows meets them again.
func readHead(r io.Reader, length int64) string {
	head, _ := io.ReadAll(io.LimitReader(r, length))
	return string(head)
}

// Digest identifies the unpacked content.
func (f *File) Digest() (string, error) {
	digest, _, err := f.Identify()
	return digest, err
}

// Identify returns the Digest, and a secret that follows from the content but not from that digest.
func (f *File) Identify() (digest string, secret [32]byte, _ error) {
	hasher := blake3.New()
	_, err := io.Copy(hasher, f.reader())
	if f.folder != nil {
		err = f.eachMember(context.Background(), func(name string, member *File) error {
			digest, err := member.Digest()
			fmt.Fprintf(hasher, "%q %s\n", name, digest)
			return err
		})
	}
	if err != nil {
		return "", secret, fmt.Errorf("read the file: %w", err)
	}
	var long [2 * len(secret)]byte
	_, _ = hasher.Digest().Read(long[:]) // BLAKE3 gives any number of bytes, of which the first are the usual hash
	return hex.EncodeToString(long[:len(secret)]), [len(secret)]byte(long[len(secret):]), nil
}

// Close removes the temporary files. Tables of the file cannot be read afterwards.
func (f *File) Close() (err error) {
	for _, file := range f.temporary {
		err = errors.Join(err, file.Close())
	}
	f.temporary = nil
	return err
}

// contextReader makes a long read cancellable.
type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (c contextReader) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(p)
}
