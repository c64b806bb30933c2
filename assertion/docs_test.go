package assertion

import (
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func readDoc(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "docs", filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

const signingScript = "examples/sign-with-openssl.sh"

// TestSigningDocExample: the bytes of the worked example are those of its
// vector.
func TestSigningDocExample(t *testing.T) {
	doc := readDoc(t, "reference/signing.md")
	_, rest, _ := strings.Cut(doc, "```cbor\n")
	block, _, found := strings.Cut(rest, "```")
	if !found {
		t.Fatal("docs/reference/signing.md has no cbor block")
	}
	var content strings.Builder
	for line := range strings.Lines(block) {
		content.WriteString(strings.Fields(line)[0])
	}
	for _, vector := range readVectors(t) {
		if vector.Name != "number" {
			continue
		}
		if content.String() != vector.Content {
			t.Errorf("the example says\n%s, the vector\n%s", content.String(), vector.Content)
		}
		var compact strings.Builder
		for line := range strings.Lines(string(vector.Input)) {
			compact.WriteString(strings.TrimSpace(line))
		}
		input := strings.ReplaceAll(compact.String(), `": `, `":`)
		for what, text := range map[string]string{"input": input, "hash": vector.Hash.String(),
			"agent": vector.Signatures[0].AgentID.String(), "signature": vector.Signatures[0].Signature.String()} {
			if !strings.Contains(doc, text+"\n```") {
				t.Errorf("the example does not show the vector's %s %s", what, text)
			}
		}
	}
}

// TestSigningDocOfKeysThatNobodyOwns: the page lists the ids of small order, and its
// vector is refused for its key alone.
func TestSigningDocOfKeysThatNobodyOwns(t *testing.T) {
	_, section, found := strings.Cut(readDoc(t, "reference/signing.md"), "### Keys that nobody owns\n")
	if !found {
		t.Fatal("docs/reference/signing.md has no section on keys that nobody owns")
	}
	block := func(kind string) string {
		_, rest, _ := strings.Cut(section, "```"+kind+"\n")
		text, _, _ := strings.Cut(rest, "```")
		return text
	}
	listed, want := strings.Fields(block("text")), smallOrderPoints()
	slices.Sort(listed)
	slices.Sort(want)
	if !slices.Equal(listed, want) {
		t.Errorf("the page lists\n%s", strings.Join(listed, "\n"))
	}
	vector, err := DecodeJSON([]byte(block("json")))
	if err != nil {
		t.Fatal(err)
	}
	if err := bothVerdicts(t, vector); codeOf(t, err) != CodeAgentOwnerless {
		t.Errorf("the vector: %v", err)
	}
	if err := vector.Verify(VerifyOptions{AcceptOwnerless: true}); err != nil {
		t.Errorf("the vector has another fault: %v", err)
	}
}

// TestSigningDocIsComplete: the page has the contexts of the code.
func TestSigningDocIsComplete(t *testing.T) {
	doc := readDoc(t, "reference/signing.md")
	for _, context := range []string{contentContext, voteContext, epochContext, supersessionContext, endorsementContext} {
		if !strings.Contains(doc, "| `"+context+"` |") {
			t.Errorf("the context %q is not in docs/reference/signing.md", context)
		}
	}
}

// TestSigningScriptSigns runs the script against a server that prepares and
// verifies with this package.
func TestSigningScriptSigns(t *testing.T) {
	suite.NeedPrograms(t, "bash", "curl")
	suite.NeedOpenSSLWithEd25519(t)

	stored := make(chan Hash, 1)
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/assert/prepare", func(w http.ResponseWriter, r *http.Request) {
		a := decodeRequest(w, r)
		if a == nil {
			return
		}
		hash := a.ContentHash()
		reply(w, map[string]string{"hash": hash.String(), "content": hex.EncodeToString(a.ContentBytes()), "sign": hash.String()})
	})
	mux.HandleFunc("POST /v1/assert", func(w http.ResponseWriter, r *http.Request) {
		a := decodeRequest(w, r)
		if a == nil {
			return
		}
		if err := a.Verify(VerifyOptions{}); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		stored <- a.ContentHash()
		reply(w, map[string]any{"hash": a.ContentHash(), "status": "created", "index": 1})
	})
	server := httptest.NewServer(mux)
	defer server.Close()

	command := exec.CommandContext(t.Context(), "bash", filepath.Join("..", "docs", filepath.FromSlash(signingScript)), server.URL)
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	select {
	case hash := <-stored:
		if !strings.Contains(string(out), hash.String()) {
			t.Errorf("the script does not show the hash %s:\n%s", hash, out)
		}
	default:
		t.Errorf("the script stored nothing:\n%s", out)
	}
}

// decodeRequest answers 400 and returns nil on a claim that this package refuses.
func decodeRequest(w http.ResponseWriter, r *http.Request) *Assertion {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxJSONBytes))
	if err == nil {
		var a *Assertion
		if a, err = DecodeJSON(body); err == nil {
			if err = a.Validate(); err == nil {
				err = a.CheckTimestamp(uint64(time.Now().Unix()))
			}
			if err == nil {
				return a
			}
		}
	}
	http.Error(w, err.Error(), http.StatusBadRequest)
	return nil
}

func reply(w http.ResponseWriter, value any) {
	if err := json.NewEncoder(w).Encode(value); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}
