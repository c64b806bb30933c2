package receipt

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

// testdata/README.md says how these receipts were made.
func TestReceiptsOfReleasesVerify(t *testing.T) {
	files, err := filepath.Glob("testdata/*.ndjson.gz")
	if err != nil {
		t.Fatal(err)
	}

	byRules := map[int]int{}
	for _, file := range files {
		receipts := readReceipts(t, file)
		if len(receipts) != 150 {
			t.Errorf("%s has %d receipts, want 150", file, len(receipts))
		}

		for i, r := range receipts {
			s := &r.Statement
			byRules[s.Version]++
			if _, err := Verify(r); err != nil {
				t.Errorf("%s, line %d, %s of %q by the lens %s and the rules %d: %v", file, i+1, s.Predicate, s.Subject, s.Lens, s.Version, err)
			}
		}
	}

	t.Logf("receipts by the version of their rules: %v", byRules)
	for rules := lens.RulesV1; rules <= lens.RulesV9; rules++ {
		if byRules[rules] == 0 {
			t.Errorf("no receipt has the rules %d", rules)
		}
	}
}

func readReceipts(t *testing.T, path string) (receipts []*v1.Receipt) {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	lines, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}

	for decoder := json.NewDecoder(lines); decoder.More(); {
		r := new(v1.Receipt)
		if err := decoder.Decode(r); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		receipts = append(receipts, r)
	}
	return receipts
}
