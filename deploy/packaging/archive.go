package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"time"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
)

const (
	readable   = 0o644
	executable = 0o755
)

// file is an entry of an archive, a package or an image.
type file struct {
	name  string // ends in a slash for a folder
	mode  int64
	owner int // user and group
	data  []byte
}

// readFiles reads what the patterns match in dir, and keeps only the base names.
func readFiles(dir string, mode int64, patterns ...string) ([]file, error) {
	var files []file
	for _, pattern := range patterns {
		names, err := fs.Glob(os.DirFS(dir), pattern)
		if err != nil {
			return nil, err
		}
		if len(names) == 0 {
			return nil, fmt.Errorf("%s has no file %s", dir, pattern)
		}
		for _, name := range names {
			data, err := fs.ReadFile(os.DirFS(dir), name)
			if err != nil {
				return nil, err
			}
			files = append(files, file{name: path.Base(name), mode: mode, data: data})
		}
	}
	return files, nil
}

// readTree reads the files with these extensions in and below dir, named by their paths in it.
func readTree(dir string, extensions ...string) (files []file, err error) {
	tree := os.DirFS(dir)
	err = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !slices.Contains(extensions, path.Ext(name)) {
			return err
		}
		data, err := fs.ReadFile(tree, name)
		files = append(files, file{name: name, mode: readable, data: data})
		return err
	})
	return files, err
}

// below returns the files as they are named inside a folder.
func below(folder string, files []file) []file {
	files = slices.Clone(files)
	for i := range files {
		files[i].name = folder + "/" + files[i].name
	}
	return files
}

func writeTar(w io.Writer, files []file, modified time.Time) error {
	archive := tar.NewWriter(w)
	for _, f := range files {
		header := &tar.Header{Name: f.name, Mode: f.mode, Uid: f.owner, Gid: f.owner, Size: int64(len(f.data)), ModTime: modified}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(f.data); err != nil {
			return err
		}
	}
	return archive.Close()
}

func writeTarGz(w io.Writer, files []file, modified time.Time) error {
	compressor := newGzipWriter(w)
	return errors.Join(writeTar(compressor, files, modified), compressor.Close())
}

func writeZip(w io.Writer, files []file, modified time.Time) error {
	archive := zip.NewWriter(w)
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, flate.DefaultCompression) })
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: modified}
		header.SetMode(fs.FileMode(f.mode))
		entry, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		if _, err := entry.Write(f.data); err != nil {
			return err
		}
	}
	return archive.Close()
}

func gzipped(data []byte) ([]byte, error) {
	var compressed bytes.Buffer
	compressor := newGzipWriter(&compressed)
	_, err := compressor.Write(data)
	err = errors.Join(err, compressor.Close())
	return compressed.Bytes(), err
}

func newGzipWriter(w io.Writer) *gzip.Writer {
	compressor := gzip.NewWriter(w)
	compressor.ModTime = time.Unix(0, 0) // gzip's value for "no time"
	return compressor
}
