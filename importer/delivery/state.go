package delivery

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// State is what a later run may skip.
type State struct {
	Mapping string `json:"mapping"` // fingerprint of what is imported how
	Rows    int    `json:"rows"`    // answered from the first on, without a gap
	Input   string `json:"input"`   // fingerprint of those rows, or of the whole file
	path    string
}

// OpenState reads the state of an earlier run of the same import, which how tells
// from others; there need not be one. Without a path the state is not kept.
// formerly are the forms that how has in the states of older versions.
func OpenState(path string, how any, formerly ...any) (*State, error) {
	var fingerprints []string
	for _, form := range append([]any{how}, formerly...) {
		raw, err := json.Marshal(form)
		if err != nil {
			return nil, fmt.Errorf("fingerprint the mapping: %w", err)
		}
		sum := blake3.Sum256(raw)
		fingerprints = append(fingerprints, fmt.Sprintf("%x", sum[:16]))
	}
	fresh := &State{Mapping: fingerprints[0], path: path}
	if path == "" {
		return fresh, nil
	}
	old, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return fresh, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the state: %w", err)
	}
	known := &State{path: path}
	if err := json.Unmarshal(old, known); err != nil {
		return nil, fmt.Errorf("%s is no import state: %w", path, err)
	}
	if !slices.Contains(fingerprints, known.Mapping) {
		return nil, fmt.Errorf("%s belongs to an import with another mapping, or of another export: remove it to import from the beginning", path)
	}
	known.Mapping = fresh.Mapping
	return known, nil
}

// Save replaces the file as a whole.
func (s *State) Save() error {
	if s.path == "" {
		return nil
	}
	raw, err := json.Marshal(s)
	if err != nil {
		return fmt.Errorf("keep the state: %w", err)
	}
	if err := atomicfile.WriteBytes(s.path, raw); err != nil {
		return fmt.Errorf("keep the state: %w", err)
	}
	return nil
}
