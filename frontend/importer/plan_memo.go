package importer

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/sealed"
)

// readingFile returns where the keyring's folder keeps the last reading of a source's file.
func readingFile(plan *mapping.Plan, keyring string) (*sealed.File, error) {
	secret, err := plan.Secret()
	name := blake3.Sum256([]byte(plan.Mapping().Source))
	return &sealed.File{Path: filepath.Join(keyring, "import-readings", fmt.Sprintf("%x", name[:16])), Secret: secret}, err
}

// ReadUnlessKnown reads the rows of a plan, unless the keyring's folder remembers how the same content was read
// by the same mapping. The comparison then reads them if the cluster may lack something.
func ReadUnlessKnown(ctx context.Context, plan *mapping.Plan, keyring string) error {
	file, err := readingFile(plan, keyring)
	if err != nil {
		return err
	}
	var reading mapping.Reading
	if keyring != "" && file.Read(&reading) {
		if known, err := plan.Assume(ctx, &reading); known || err != nil {
			return err
		}
	}
	return plan.Read(ctx)
}

// rememberReading may fail, as with a keyring that is read-only. The file is then read again.
func rememberReading(plan *mapping.Plan, keyring string) {
	file, err := readingFile(plan, keyring)
	if reading := plan.Reading(); reading != nil && err == nil {
		_ = file.Write(reading)
	}
}
