package limits_test

import (
	"testing"

	"github.com/stemedb/stemedb/guard/limits"
)

func TestANodeWithoutKeysIsLenientUnlessItMetersOrDemandsWork(t *testing.T) {
	for config, want := range map[limits.Config]bool{
		{}:                               true,
		{Breakers: limits.NewBreakers()}: true,
		{Meter: limits.NewMeter()}:       false,
		{Work: true}:                     false,
	} {
		if got := config.Lenient(nil); got != want {
			t.Errorf("%+v: %t", config, got)
		}
	}
}
