package answers

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/clustertest"
)

func (n *node) stemectl(ctx context.Context, arguments ...string) *exec.Cmd {
	return exec.CommandContext(ctx, clustertest.Binary(n.T, "stemectl"), append([]string{"--url", n.url}, arguments...)...)
}

// parameters are the question as a user writes it.
func (h *history) parameters() url.Values {
	q := h.question()
	parameters := url.Values{"subject": {q.Subject}, "predicate": {q.Predicate}}
	if h.asOf != nil {
		parameters.Set("as_of", h.asOfText)
	}
	return parameters
}

func (h *history) questionJSON() string {
	fields := map[string]string{}
	for name, values := range h.parameters() {
		fields[name] = values[0]
	}
	text, err := json.Marshal(fields)
	h.must(nil, err)
	return string(text)
}

func (n *node) get(path string, parameters url.Values) []byte {
	response, err := http.Get(n.url + path + "?" + parameters.Encode())
	n.must(nil, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	n.must(nil, err)
	if response.StatusCode != http.StatusOK {
		n.Fatalf("%s %v: %s %s", path, parameters, response.Status, body)
	}
	return body
}

// prints checks that a front end shows each of some texts.
func (h *history) prints(way, output string, texts ...string) {
	h.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			h.Errorf("%s lacks %q:\n%s", way, text, output)
		}
	}
}

var (
	consoleWords = map[string]string{
		v1.VerdictConfirmed: "Confirmed", v1.VerdictSingleSource: "Single source", v1.VerdictLeading: "Leading", v1.VerdictDisputed: "Disputed",
		v1.VerdictTied: "Tied", v1.VerdictSettled: "Settled", v1.VerdictChallenged: "Challenged",
	}
	tags = regexp.MustCompile(`<[^>]*>`)
)

func (h *history) checkFrontEnds(want *v1.Answer) {
	if want.Verdict == v1.VerdictNone {
		return
	}
	q := h.question()
	printed, err := h.stemectl(h.Context(), "ask", q.Subject, q.Predicate, "--as-of="+h.asOfText).CombinedOutput()
	h.must(nil, err)
	h.prints("stemectl ask", strings.Join(strings.Fields(string(printed)), " "), want.Text, want.Verdict, want.Reason)

	said := strings.ReplaceAll(h.mcp.Call("ask "+h.questionJSON()), `"`, "")
	headline, _, _ := strings.Cut(said, "\n")
	h.prints("MCP", headline, want.Verdict)
	for _, v := range want.Shown {
		h.prints("MCP", headline, v.Text)
	}

	markup := h.get("/console/question", h.parameters())
	h.prints("the console", html.UnescapeString(tags.ReplaceAllString(string(markup), "")), want.Text, consoleWords[want.Verdict], want.Reason)
}

// checkExport finds one row for each shown value, under the main name.
func (n *node) checkExport(answers map[*history]*v1.Answer) {
	table, err := n.stemectl(n.Context(), "export", "-", "--answers", "--format", "ndjson").Output()
	n.must(nil, err)
	rows := map[string][]string{}
	for line := range bytes.Lines(table) {
		var row struct {
			Subject, Type, Verdict string
			Value                  any
		}
		n.must(nil, json.Unmarshal(line, &row))
		rows[row.Subject] = append(rows[row.Subject], fmt.Sprint(row.Value, " ", row.Verdict))
	}
	for h, answer := range answers {
		var want []string
		for _, v := range answer.Shown {
			cell := strings.TrimPrefix(v.Value.String(), "→")
			if v.Denied {
				cell = v.Text
			}
			want = append(want, cell+" "+answer.Verdict)
		}
		if got := rows[h.subjects[0]]; strings.Join(got, "|") != strings.Join(want, "|") {
			n.Errorf("the export has %q for %s, want %q\n%s", got, h.subjects[0], want, h.told)
		}
		delete(rows, h.subjects[0])
	}
	for subject := range rows {
		n.Errorf("the export has %s, which is no main name", subject)
	}
}

// checkWebhook has everything posted that has changed since before the first history.
func (n *node) checkWebhook(answers map[*history]*v1.Answer) {
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer receiver.Close()
	waiting := map[string]*history{}
	for h, answer := range answers {
		if answer.Verdict != v1.VerdictNone {
			waiting[h.subjects[0]] = h
		}
	}
	// The relay makes a diff for each second in which the histories were written.
	ctx, stop := context.WithTimeout(n.Context(), 2*time.Minute+time.Since(n.began))
	defer stop()
	// Without --copy it would not post the new text of a value that an alias has only renamed.
	relay := n.stemectl(ctx, "watch", "--webhook", receiver.URL, "--copy", "--state", filepath.Join(n.TempDir(), "state"), "--since", fmt.Sprint(n.began.Unix()-10))
	relay.Stderr = n.Output()
	posted, err := relay.StdoutPipe() // it prints what the receiver has accepted
	n.must(nil, err)
	n.must(nil, relay.Start())
	for changes := json.NewDecoder(bufio.NewReader(posted)); len(waiting) > 0; {
		var change v1.QuestionDiff
		if err := changes.Decode(&change); err != nil {
			for _, h := range waiting {
				n.Errorf("%q (%s) was not posted: %v\n%s", answers[h].Text, answers[h].Verdict, err, h.told)
			}
			break
		}
		// The last second may come in a later post, so an earlier state of a question is no fault.
		if h := waiting[change.Subject]; h != nil && change.After.Answer.Text == answers[h].Text &&
			change.After.Answer.Verdict == answers[h].Verdict {
			delete(waiting, change.Subject)
		}
	}
	stop()
	_ = relay.Wait() // it was killed
}
