package auth

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAClassAllowsItselfAndWeakerOnes(t *testing.T) {
	for i, highest := range assertion.SourceClasses() {
		limits := SourceLimitsOf(&assertion.APIKey{MaxClass: &highest})
		for j, class := range assertion.SourceClasses() {
			if err := limits.CheckClass("it", class); (err == nil) != (j >= i) {
				t.Errorf("%s with the limit %s: %v", class, highest, err)
			}
		}

		if source := assertion.SourceNamed("blog"); !limits.MayCite(source) || limits.Lists(source) {
			t.Error("a key without a list must cite any source, and speak for none")
		}
	}
}

func TestARefusalNamesOnlyTheFirstSources(t *testing.T) {
	var names []string
	for i := range assertion.MaxKeySources {
		names = append(names, fmt.Sprint("s", i))
	}
	key := &assertion.APIKey{ID: "k", Sources: &names}
	limits := SourceLimitsOf(key)

	if !limits.MayCite(assertion.SourceNamed("s99")) || limits.MayCite(assertion.SourceNamed("S99")) {
		t.Error("a name must match exactly")
	}
	if got := limits.RefuseCitation("it", "another").Error(); !strings.HasSuffix(got, `"s9" or 90 more, and it cites another`) {
		t.Errorf("the refusal is %s", got)
	}
	if got := DescribeSourceLimits(key); !strings.HasSuffix(got, `"s98" or "s99", in any class`) {
		t.Errorf("the key %s", got)
	}
}
