package backup

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// A manifest has only one valid layout, so it can be read line by line. That lets a reader pass over the
// erasure records in a manifest of version 2, which can take hundreds of megabytes.
const (
	erasuresFirstLine = "  \"erasures\": [\n"
	erasuresLastLine  = "  ],\n"
	sealLineStart     = `  "blake3": `
)

// ReadMetadata reads the manifest of the backup in a folder, and what a log backup continues.
//
// Errors: ErrNotBackup, ErrVersion, ErrDamaged.
func ReadMetadata(backup fs.FS) (*Metadata, error) {
	m, err := readManifest(backup, discard)
	if err != nil {
		return nil, err
	}

	m.Previous, err = readPrevious(backup, m)
	if err != nil {
		return nil, err
	}
	return m, nil
}

// DecodeMetadata reads a manifest and accepts only bytes that were written by
// this package.
//
// Errors: ErrVersion, ErrDamaged.
func DecodeMetadata(raw []byte) (*Metadata, error) {
	return decodeManifest(bytes.NewReader(raw), discard)
}

// inlineErasures returns the erasure records in a manifest of version 2.
func inlineErasures(backup fs.FS) (records [][]byte, err error) {
	array := []byte{'['}
	_, err = readManifest(backup, func(line []byte) { array = append(array, line...) })
	if err != nil {
		return nil, err
	}

	if err := json.Unmarshal(append(array, ']'), &records); err != nil {
		return nil, fmt.Errorf("%w: the erasures in %s: %w", ErrDamaged, MetadataName, err)
	}
	return records, nil
}

func readManifest(backup fs.FS, erasure func(line []byte)) (*Metadata, error) {
	file, err := backup.Open(MetadataName)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: there is no %s: a backup is a folder with one; an unfinished backup has none", ErrNotBackup, MetadataName)
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()

	return decodeManifest(file, erasure)
}

// decodeManifest hands the line of each erasure record to a function, and keeps none of them.
func decodeManifest(r io.Reader, erasure func(line []byte)) (*Metadata, error) {
	scanned, err := scanManifest(r, erasure)
	if err != nil {
		return nil, err
	}

	var version struct {
		FormatVersion int `json:"format_version"`
	}
	if err := json.Unmarshal(scanned.rest, &version); err != nil {
		return nil, fmt.Errorf("%w: %s is no JSON: %w", ErrDamaged, MetadataName, err)
	}
	if version.FormatVersion < FormatVersion || version.FormatVersion > erasureListVersion {
		return nil, fmt.Errorf("%w: %d, this software reads %d to %d: use the version of StemeDB that wrote it, or a newer one", ErrVersion, version.FormatVersion, FormatVersion, erasureListVersion)
	}

	m := &Metadata{ErasureCount: scanned.erasures}
	if err := json.Unmarshal(scanned.rest, m); err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrDamaged, MetadataName, err)
	}
	if m.ErasureList != nil {
		m.ErasureCount = m.ErasureList.Records
	}

	again, err := m.plain()
	if err != nil {
		return nil, err
	}
	if m.Seal != scanned.seal || !bytes.Equal(scanned.rest, again) {
		return nil, fmt.Errorf("%w: %s does not match its own checksum", ErrDamaged, MetadataName)
	}
	return m, m.check()
}

// scannedManifest is a manifest from which the erasure records were taken out.
type scannedManifest struct {
	rest     []byte
	erasures int
	// seal is the one that the whole manifest should have.
	seal assertion.Hash
}

func scanManifest(r io.Reader, erasure func(line []byte)) (scanned scannedManifest, err error) {
	sum := blake3.New()
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, maxMetadataBytes)
	lines.Split(wholeLines)

	inErasures := false
	for len(scanned.rest) <= maxMetadataBytes && lines.Scan() {
		line := lines.Bytes()
		switch {
		case !inErasures && string(line) == erasuresFirstLine:
			inErasures = true
		case !inErasures:
			scanned.rest = append(scanned.rest, line...)
		case string(line) == erasuresLastLine:
			inErasures = false
		default:
			scanned.erasures++
			erasure(line)
		}

		if bytes.HasPrefix(line, []byte(sealLineStart)) {
			line = fmt.Appendf(nil, "%s\"%064d\"\n", sealLineStart, 0)
		}
		_, _ = sum.Write(line) // a hash never fails
	}
	if len(scanned.rest) > maxMetadataBytes || errors.Is(lines.Err(), bufio.ErrTooLong) {
		return scanned, fmt.Errorf("%w: %s has more than %d bytes", ErrDamaged, MetadataName, maxMetadataBytes)
	}
	if err := lines.Err(); err != nil {
		return scanned, fmt.Errorf("read %s: %w", MetadataName, err)
	}

	scanned.seal = assertion.Hash(sum.Sum(nil))
	return scanned, nil
}

// wholeLines is a bufio.SplitFunc that keeps the line endings, which the seal covers.
func wholeLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	if end := bytes.IndexByte(data, '\n'); end >= 0 {
		return end + 1, data[:end+1], nil
	}
	if atEOF && len(data) > 0 {
		return len(data), data, nil
	}
	return 0, nil, nil
}
