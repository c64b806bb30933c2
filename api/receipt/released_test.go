package receipt

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

// testdata/README.md says how these receipts were made.
func TestReceiptsOfRelease03Verify(t *testing.T) {
	file, err := os.Open("testdata/version3.ndjson.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	lines, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	count := 0
	for decoder := json.NewDecoder(lines); decoder.More(); count++ {
		var r v1.Receipt
		if err := decoder.Decode(&r); err != nil {
			t.Fatal(err)
		}
		s := &r.Statement
		if s.Version != lens.RulesV3 {
			t.Errorf("line %d has version %d", count+1, s.Version)
		}
		if _, err := Verify(&r); err != nil {
			t.Errorf("line %d, %s of %q by the lens %s: %v", count+1, s.Predicate, s.Subject, s.Lens, err)
		}
	}
	if count != 150 {
		t.Errorf("read %d receipts, want 150", count)
	}
}
