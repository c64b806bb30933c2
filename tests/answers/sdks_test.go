package answers

import (
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// sdk is a running script of testdata. It reads a question from each line, and prints an sdkReply.
// If the line has a value, it stores that first.
type sdk struct {
	name      string
	questions io.Writer
	replies   *json.Decoder
}

type sdkReply struct {
	Answer v1.Answer
	// Recalled is what Memory recalls for the words of the question, unless that has as_of.
	Recalled []struct {
		Subject, Text, Verdict string
		Shown, Against         []string
	}
}

// startSDKs starts those that are built. A subtest reports each of the others as skipped.
func (n *node) startSDKs() {
	const python, sources, built = "../../.cache/sdk-python/", "../../sdk/python/src", "../../sdk/typescript/dist"
	for _, s := range []struct{ name, needs, code, program, script string }{
		{"python", python + ".complete", sources, python + "bin/python", "testdata/ask.py"},
		{"typescript", built + "/index.js", built, "node", "testdata/ask.mjs"},
	} {
		if _, err := os.Stat(s.needs); err != nil {
			n.Run(s.name, func(t *testing.T) {
				suite.Missing(t, "the SDK is not built; run make test-sdk-"+s.name+": "+err.Error())
			})
			continue
		}
		n.dependOn(s.code)
		n.dependOn(s.script)
		script := exec.CommandContext(n.Context(), s.program, s.script, n.url)
		script.Env, script.Stderr = append(os.Environ(), "PYTHONPATH="+sources, "PYTHONDONTWRITEBYTECODE=1"), os.Stderr
		questions, err := script.StdinPipe()
		n.must(nil, err)
		replies, err := script.StdoutPipe()
		n.must(nil, err)
		n.must(nil, script.Start())
		n.Cleanup(func() { _ = script.Wait() }) // it was killed
		n.sdks = append(n.sdks, &sdk{s.name, questions, json.NewDecoder(replies)})
	}
}

// dependOn looks at files, so that go test does not reuse its result once they have changed.
func (n *node) dependOn(root string) {
	n.must(nil, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			_, err = os.Stat(path)
		}
		return err
	}))
}

func (h *history) checkSDKs(want *v1.Answer) {
	question := h.questionJSON()
	for _, s := range h.sdks {
		var reply sdkReply
		h.must(io.WriteString(s.questions, question+"\n"))
		if err := s.replies.Decode(&reply); err != nil {
			h.Fatalf("the %s SDK gave no reply to %s: %v", s.name, question, err)
		}
		h.same("the "+s.name+" SDK", want, &reply.Answer)
		found := 0
		for _, fact := range reply.Recalled {
			if !slices.Contains(h.subjects, fact.Subject) {
				continue
			}
			found++
			if fact.Text != want.Text || fact.Verdict != want.Verdict || !slices.Equal(fact.Shown, texts(want.Shown)) || !slices.Equal(fact.Against, texts(want.Against)) {
				h.Errorf("%s recalls %+v, want %q, %s, against %q", s.name, fact, want.Text, want.Verdict, texts(want.Against))
			}
		}
		if h.asOf == nil && want.Status != "NoClaims" && found != 1 {
			h.Errorf("%s recalls %s %d times: %+v", s.name, question, found, reply.Recalled)
		}
	}
}

func texts(values []v1.AnswerValue) (out []string) {
	for _, v := range values {
		out = append(out, v.Text)
	}
	return out
}
