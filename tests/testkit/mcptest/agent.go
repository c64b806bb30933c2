package mcptest

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

// Agent is a client's session. It ends with the test.
type Agent struct {
	*sdk.ClientSession
	t testing.TB
}

// Connect opens a session over a transport.
func Connect(t testing.TB, transport sdk.Transport) *Agent {
	t.Helper()
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test", Version: "1"}, nil).Connect(t.Context(), transport, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := session.Close(); err != nil {
			t.Errorf("close the session: %v", err)
		}
	})
	return &Agent{session, t}
}

// InMemory connects to a server in this process.
func InMemory(t testing.TB, server *sdk.Server) *Agent {
	t.Helper()
	near, far := sdk.NewInMemoryTransports()
	if _, err := server.Connect(t.Context(), far, nil); err != nil {
		t.Fatal(err)
	}
	return Connect(t, near)
}

// OverHTTP connects to a URL with a bearer token, which may be empty.
func OverHTTP(t testing.TB, url, token string) *Agent {
	t.Helper()
	return Connect(t, &sdk.StreamableClientTransport{Endpoint: url, HTTPClient: &http.Client{Transport: bearer(token)}})
}

type bearer string

func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+string(b))
	return http.DefaultTransport.RoundTrip(r)
}

// List returns the listed tools.
func (a *Agent) List() []*sdk.Tool {
	a.t.Helper()
	list, err := a.ListTools(a.t.Context(), nil)
	if err != nil {
		a.t.Fatal(err)
	}
	return list.Tools
}

// Try makes a call that is written as answers write it: the tool, a space, JSON.
func (a *Agent) Try(call string) (text string, failed bool) {
	a.t.Helper()
	tool, arguments, _ := strings.Cut(call, " ")
	result, err := a.CallTool(a.t.Context(), &sdk.CallToolParams{Name: tool, Arguments: json.RawMessage(arguments)})
	if err != nil {
		a.t.Fatalf("%.300s: %v", call, err)
	}
	if len(result.Content) != 1 {
		a.t.Fatalf("%.300s: the answer is not one text: %+v", call, result)
	}
	text = result.Content[0].(*sdk.TextContent).Text
	var structured any
	_ = json.Unmarshal([]byte(text), &structured) // stays nil for plain text

	// The MCP library decodes numbers in its own way, so both sides go through encoding/json.
	encoded, err := json.Marshal(result.StructuredContent)
	if err != nil {
		a.t.Fatal(err)
	}
	var received any
	if err := json.Unmarshal(encoded, &received); err != nil {
		a.t.Fatal(err)
	}
	if !reflect.DeepEqual(structured, received) {
		a.t.Fatalf("%.300s: the structured content differs from the text:\n%.2000s", call, text)
	}
	return text, result.IsError
}

// Call makes a call that must succeed with an answer that contains each of want.
func (a *Agent) Call(call string, want ...string) string {
	a.t.Helper()
	return a.expect(call, false, want)
}

// Refused makes a call that must fail with an error that contains each of want.
func (a *Agent) Refused(call string, want ...string) {
	a.t.Helper()
	a.expect(call, true, want)
}

func (a *Agent) expect(call string, failure bool, want []string) string {
	a.t.Helper()
	text, failed := a.Try(call)
	if failed != failure {
		a.t.Fatalf("%.300s: isError is %v:\n%.2000s", call, failed, text)
	}
	for _, part := range want {
		if !strings.Contains(text, part) {
			a.t.Errorf("%.300s: the answer lacks %q:\n%.2000s", call, part, text)
		}
	}
	return text
}

// After returns the rest of the first line that starts with prefix, such as "More: ".
func After(text, prefix string) string {
	for line := range strings.SplitSeq(text, "\n") {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			return rest
		}
	}
	return ""
}
