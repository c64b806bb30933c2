package mcp

import (
	"bytes"
	"io"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

func TestABadLineGetsAnErrorAndTheSessionGoesOn(t *testing.T) {
	const ping = `{"jsonrpc":"2.0","id":"after","method":"ping"}`
	for line, want := range map[string]string{
		"npm warn: old lockfile":          `"code":-32700`,
		`{"jsonrpc":"2.0","id":3,"meth`:   `"id":null`,
		ping + " and more":                `"code":-32700`,
		"\xff\x00":                        `"code":-32700`,
		`{"jsonrpc":"1.0","id":4}`:        `"id":4`,
		`{"jsonrpc":"2.0","id":{"a":[]}}`: `"id":null`,
		"42":                              `"code":-32600`,
		"null":                            `"code":-32600`,
		"[]":                              `"code":-32600`,
		`["a"]`:                           `"code":-32600`,
		" \r":                             "",
		"\ufeff" + `{"jsonrpc":"2.0","id":5,"method":"ping"} `: `"id":5,"result"`,
		`[{"jsonrpc":"2.0","id":6,"method":"ping"}]`:           `[{"jsonrpc":"2.0","id":6,"result"`,
		strings.Repeat("x", sdk.DefaultMaxLineLength+1):        "split the call",
	} {
		var out bytes.Buffer
		err := New(Config{}).Run(t.Context(), Stdio{In: io.NopCloser(strings.NewReader(line + "\n" + ping)), Out: &out})
		if err != nil || !strings.Contains(out.String(), want) || !strings.Contains(out.String(), `"id":"after","result"`) {
			t.Errorf("%.60q: %v, and the output lacks %s or the next answer:\n%s", line, err, want, &out)
		}
	}
}
