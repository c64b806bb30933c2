package clustertest

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// fullSize is the record in an archive that has the length of a file. Logs are allocated ahead, so the archive
// leaves out the zeros at a file's end.
const fullSize = "STEMEDB.size"

func archiveOf(release versions.Release) string {
	return filepath.Join("testdata", "recorded", release.Name+".tar.zst")
}

// pack returns an archive of the contents of a folder.
func pack(dir string) ([]byte, error) {
	var packed bytes.Buffer
	compressed, err := zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithWindowSize(16<<20))
	if err != nil {
		return nil, err
	}

	files := tar.NewWriter(compressed)
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return packFile(files, dir, name)
	})
	if err := errors.Join(err, files.Close(), compressed.Close()); err != nil {
		return nil, err
	}
	return packed.Bytes(), nil
}

func packFile(files *tar.Writer, dir, name string) error {
	path := filepath.Join(dir, name)
	info, err := os.Stat(path)
	if err != nil {
		return err
	}

	header := &tar.Header{Name: name, Mode: int64(info.Mode().Perm()), ModTime: info.ModTime(), Format: tar.FormatPAX}
	if info.IsDir() {
		header.Typeflag = tar.TypeDir
		return files.WriteHeader(header)
	}

	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	data = bytes.TrimRight(data, "\x00")
	if temporary := filepath.Dir(dir); bytes.Contains(data, []byte(temporary)) {
		return fmt.Errorf("%s names the folder %s, which other machines lack", name, temporary)
	}

	header.Size, header.PAXRecords = int64(len(data)), map[string]string{fullSize: strconv.FormatInt(info.Size(), 10)}
	if err := files.WriteHeader(header); err != nil {
		return err
	}
	_, err = files.Write(data)
	return err
}

// unpackRecording puts the contents of one folder of a release's archive into dir.
func unpackRecording(t *testing.T, release versions.Release, folder, dir string) {
	t.Helper()
	packed, err := os.ReadFile(archiveOf(release))
	if err != nil {
		t.Fatal(err)
	}
	plain, err := zstd.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()

	files, count := tar.NewReader(plain), 0
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}

		name, inside := strings.CutPrefix(header.Name, folder+"/")
		if !inside {
			continue
		}
		if err := unpackFile(files, header, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		count++
	}
	if count == 0 {
		t.Fatalf("%s has no folder %s", archiveOf(release), folder)
	}
}

func unpackFile(files io.Reader, header *tar.Header, path string) error {
	mode := header.FileInfo().Mode()
	if mode.IsDir() {
		return os.MkdirAll(path, mode.Perm())
	}

	size, err := strconv.ParseInt(header.PAXRecords[fullSize], 10, 64)
	if err != nil {
		return err
	}
	data, err := io.ReadAll(files)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(path, data, 0o600), os.Truncate(path, size), os.Chmod(path, mode), os.Chtimes(path, header.ModTime, header.ModTime))
}
