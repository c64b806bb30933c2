package mcp

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
)

// valueText is a value as an agent would state it.
func valueText(v assertion.ObjectValue) string {
	if entity, ok := v.Reference(); ok {
		return entity
	}
	return display.Value(v)
}
