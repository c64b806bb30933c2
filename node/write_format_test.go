package node

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// A cluster cannot show this while the floor is the newest format, because no node serves an older one.
func TestAnEntryIsRefusedUntilTheClusterWritesItsFormat(t *testing.T) {
	t.Parallel()
	entries := []assertion.Entry{
		&assertion.Alias{Name: "NYC", Canonical: "New York"},
		&assertion.Admitted{Entry: &assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "country"}, Admission: assertion.Admission{Authority: "root"}},
	}
	_, err := encodeEntries(entries, assertion.ValueAliasFormat-1)
	if !errors.Is(err, cluster.ErrFormat) || !strings.Contains(err.Error(), "this alias needs format 7") {
		t.Errorf("in the format before: %v", err)
	}
	records, err := encodeEntries(entries, assertion.ValueAliasFormat)
	if err != nil || len(records) != len(entries) {
		t.Errorf("in its own format: %d records, %v", len(records), err)
	}
}
