package sealed

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// File is a path with the secret that its content is sealed with.
type File struct {
	Path   string
	Secret [32]byte
}

func (f *File) cipher() (cipher.AEAD, error) {
	block, err := aes.NewCipher(f.Secret[:])
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// Write stores the JSON of a value, and makes the file's folder if that is missing.
func (f *File) Write(value any) error {
	seal, err := f.cipher()
	if err != nil {
		return err
	}
	raw, err := json.Marshal(value)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(f.Path, seal.Seal(nil, nil, raw, nil))
}

// Read decodes what Write has stored, and reports whether that is there.
func (f *File) Read(into any) bool {
	seal, err := f.cipher()
	var raw []byte
	if err == nil {
		raw, err = os.ReadFile(f.Path)
	}
	if err == nil {
		raw, err = seal.Open(nil, nil, raw, nil)
	}
	return err == nil && json.Unmarshal(raw, into) == nil
}
