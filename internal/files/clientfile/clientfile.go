// Package clientfile reads and writes the file that tells a client how to reach a cluster.
// `stemedb prepare` writes it, and `stemectl --client-file` reads it.
//
// The file has lines "url = …", at most one line "api-key = …", comments, and the certificates of the
// authorities in PEM. Readers of PEM skip the other lines, so the file also serves as a CA file.
//
// An error never quotes the file, because any line of it may hold the key.
package clientfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
)

const maxBytes = 1 << 20

// File is the content of a client file.
type File struct {
	URLs   []string
	APIKey string
	// Authorities is empty if those of the system are trusted.
	Authorities []byte
}

// Read reads the file at a path.
func Read(path string) (*File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the client file: %w", err)
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the client file: %w", err)
	}
	f, err := parse(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s is not a client file like the one that `stemedb prepare` writes: %w", path, err)
	}
	return f, nil
}

func parse(text string) (*File, error) {
	if len(text) > maxBytes {
		return nil, errors.New("it is larger than 1 MiB")
	}
	f, inCertificate := &File{}, false
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		line = strings.TrimSpace(line)
		name, value, _ := strings.Cut(line, "=")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		switch {
		case inCertificate || line == "-----BEGIN CERTIFICATE-----":
			f.Authorities = append(f.Authorities, line+"\n"...)
			inCertificate = line != "-----END CERTIFICATE-----"
		case line == "" || line[0] == '#':
		case name == "url" && (strings.HasPrefix(value, "https://") || strings.HasPrefix(value, "http://")):
			f.URLs = append(f.URLs, value)
		case name == "api-key" && f.APIKey == "":
			f.APIKey = value
		case name == "api-key":
			return nil, fmt.Errorf("line %d has a second api-key", i+1)
		default:
			return nil, fmt.Errorf(`line %d is neither "url = https://…", "api-key = …" nor a certificate`, i+1)
		}
	}
	switch {
	case inCertificate:
		return nil, errors.New("its last certificate is cut off")
	case len(f.URLs) == 0:
		return nil, errors.New("it has no url")
	}
	return f, nil
}

// Lists tells whether a URL is one of the file's, and so may be sent its key.
func (f *File) Lists(url string) bool {
	return slices.ContainsFunc(f.URLs, func(own string) bool { return strings.TrimRight(own, "/") == strings.TrimRight(url, "/") })
}

// Bytes is the text of the file.
func (f *File) Bytes() []byte {
	var text bytes.Buffer
	text.WriteString("# For stemectl --client-file. Keep it secret: it holds an API key, which is sent only to these addresses.\n")
	for _, url := range f.URLs {
		fmt.Fprintf(&text, "url = %s\n", url)
	}
	fmt.Fprintf(&text, "api-key = %s\n%s", f.APIKey, f.Authorities)
	return text.Bytes()
}
