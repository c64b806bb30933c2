package mcp

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/literal"
)

// valueText is a value as an agent would state it.
func valueText(v assertion.ObjectValue) string {
	if n, ok := v.Number(); ok {
		return literal.NumberText(n)
	}
	if entity, ok := v.Reference(); ok {
		return entity
	}
	return v.String()
}
