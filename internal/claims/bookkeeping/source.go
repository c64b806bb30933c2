package bookkeeping

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// IsSource reports whether a name is that of an internal source.
func IsSource(name string) bool { return strings.HasPrefix(name, assertion.MatchesOf) }
