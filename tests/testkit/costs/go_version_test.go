package costs

import (
	"os"
	"strings"
	"testing"
)

// The budgets of memory would otherwise go unchecked once releases are built by a later Go.
func TestTheBudgetsAreForTheGoOfReleases(t *testing.T) {
	released, err := os.ReadFile("../../../scripts/go-version")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix("go"+string(released), budgetedGo+".") {
		t.Errorf("the budgets are for %s, and releases are built by Go %s", budgetedGo, released)
	}
}
