package agents

import (
	"strings"
	"testing"
)

func TestMCPAddress(t *testing.T) {
	token := strings.Repeat("t", minMCPTokenLength)
	for given, accepted := range map[[2]string]bool{
		{":1", ""}: true, {"[::1]:1", ""}: true, {"0.0.0.0:1", token}: true,
		{"0.0.0.0:1", ""}: false, {"[::]:1", ""}: false, {":1", "short"}: false, {"18190", ""}: false,
	} {
		if _, err := mcpAddress(given[0], given[1]); (err == nil) != accepted {
			t.Errorf("%q: %v", given, err)
		}
	}
}
