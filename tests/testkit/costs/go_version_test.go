package costs

import (
	"os"
	"strings"
	"testing"
)

// CI checks every change with the Go that go.mod names. The budgets of memory would go unchecked once that is a later one.
func TestTheBudgetsAreForTheGoOfTheModule(t *testing.T) {
	module, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(string(module), "\ngo "+strings.TrimPrefix(budgetedGo, "go")+".") {
		t.Errorf("the budgets are for %s, and go.mod names another Go", budgetedGo)
	}
}
