package answers

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"math"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/xuri/excelize/v2"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/terminal"
)

// awkward has values as a person writes them, each with a similar one that must stay different.
var awkward = []struct{ text, other string }{
	{"2100000", "2100001"}, {"1000000", "100000"}, {"-35000000", "35000000"}, {"90210", "90211"}, {"1984", "1948"},
	{"447700900123", "447700900124"}, {"4000123412341234", "4000123412341235"}, {"9007199254740993", "9007199254740992"},
	{"12345678901234567890123", "12345678901234567890124"}, {"0", "0.1"}, {"1234567.89", "1234567.8"}, {"0.00002", "0.0002"},
	{"0.0000003", "0.000003"}, {"0.30000000000000004", "0.3"}, {"-0.75", "0.75"}, {"2e-9", "2e-8"}, {"6E4", "6E5"},
	{"4.50", "4.05"}, {"3.10", "3.1"}, {"12.0", "120"}, {"1.2.10", "1.2.1"}, {"007", "7"}, {"01067", "1067"},
	{"+442079460018", "442079460018"}, {"020 7946 0018", "020 7946 0019"}, {"7,654,321", "7,654,322"}, {"12.5 %", "0.125 %"},
	{"€39.90", "$39.90"}, {"19.90 EUR", "19.09 EUR"}, {"5 mW", "5 MW"}, {"40 × 25 cm", "40 × 26 cm"}, {"1/2", "12"},
	{"10-20", "1020"}, {"<5", ">5"}, {"2024-03-05", "2024-05-03"}, {"14:05", "2:05"}, {"true", "false"},
	{"São Tomé", "San Tomé"}, {"C#", "C"}, {"O'Neil & Sons", "O'Neil & Son"}, {"東京", "京都"},
}

// sample is the subject of all awkward values. Each has a predicate of its own.
const sample = "Sample"

func predicateOf(value int) string { return fmt.Sprintf("field_%c%c", 'a'+value/26, 'a'+value%26) }

// native returns a value as a program or a spreadsheet holds it, which is as a number wherever it can be one.
func native(text string) any {
	var number float64
	if json.Unmarshal([]byte(text), &number) == nil && math.Abs(number) < 1<<53 {
		return number
	}
	return text
}

func TestAwkwardValuesSurviveEveryWayInAndOut(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Setenv("STEMEDB_KEYRING", t.TempDir())
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"defense": "off"}})
	cluster.WaitNodeKeys()
	n := &node{T: t, api: cluster.Client(), url: cluster.URLs()[0]}
	cluster.WaitFor("the newest command format", func() bool { _, err := n.api.RaiseFormat(t.Context()); return err == nil })
	key := filepath.Join(t.TempDir(), "assistant.pem")
	n.typed("keys", "generate", key)
	n.mcp = mcptest.Connect(t, &mcp.CommandTransport{Command: n.stemectl(context.WithoutCancel(t.Context()), "mcp", "--key", key)})
	n.startSDKs()
	n.importAwkwardValues()
	var all []string
	for i, v := range awkward {
		predicate := predicateOf(i)
		n.writeEverywhere(predicate, v.text)
		n.checkAgreement(predicate, v.text)
		n.readEverywhere(predicate, v.text)
		n.checkDifference(predicate, v.text, v.other)
		all = append(all, v.text)
	}
	n.showsValues("the list of disputes", n.typed("disputes", "--verbose", "--limit", "100"))
	n.showsValues("the review desk", n.page("/console/work", nil))
	for i, v := range awkward {
		n.settleInConsole(predicateOf(i), v.text)
	}
	for _, line := range []string{"ask Sample", "answer decisions", "claim feed --limit 1000", "search Sample --limit 100", "answer diff --from 2020 --limit 100"} {
		n.showsValues(line, n.typed(append(strings.Fields(line), "--verbose")...), all...)
	}
	n.showsValues("the page of the subject", n.page("/console/entity", url.Values{"name": {sample}}), all...)
	n.showsValues("the page of decisions", n.page("/console/decisions", nil), all[len(all)-1])
	n.showsValues("the page of memories", n.page("/console/memory", nil))
}

// typed returns what a person sees of a command.
func (n *node) typed(arguments ...string) string {
	n.Helper()
	screen, err := terminal.Run(n.stemectl(n.Context(), arguments...))
	if err != nil {
		n.Fatalf("%q: %v\n%s", arguments, err, screen)
	}
	return screen
}

func (n *node) page(path string, parameters url.Values) string {
	return html.UnescapeString(tags.ReplaceAllString(string(n.get(path, parameters)), " "))
}

func (n *node) answerOn(predicate string) *v1.AnswerResponse {
	got, err := n.api.Answer(n.Context(), client.Query{Subject: sample, Predicate: predicate})
	n.must(nil, err)
	return got
}

// unusualNumber matches an exponent as Go writes it, and grouped digits.
var unusualNumber = regexp.MustCompile(`\de(\+|-0)\d|\d+(,\d{3})+`)

// showsValues checks that an output has some values, and no number in a form that nobody has written.
func (n *node) showsValues(way, output string, texts ...string) {
	n.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) && !strings.Contains(output, respelled(text)) {
			n.Errorf("%s lacks %s:\n%s", way, text, output)
		}
	}
	for _, number := range unusualNumber.FindAllString(output, -1) {
		if !strings.Contains(fmt.Sprint(awkward), number) {
			n.Errorf("%s has %s:\n%s", way, number, output)
		}
	}
}

// respelled returns the number that an answer may show for a text which agrees with it, or else the text.
func respelled(text string) string {
	return cmp.Or(map[string]string{"0.0000003": "3e-7", "7,654,321": "7654321"}[text], text)
}

func (n *node) importAwkwardValues() {
	header := []string{"subject"}
	texts := []string{sample}
	cells := []any{sample}
	for i, v := range awkward {
		header = append(header, predicateOf(i))
		texts = append(texts, v.text)
		cell := native(v.text)
		if len(v.text) > 15 { // a spreadsheet keeps no more digits of a number
			cell = v.text
		}
		cells = append(cells, cell)
	}
	var content strings.Builder
	n.must(nil, csv.NewWriter(&content).WriteAll([][]string{header, texts}))
	folder := n.TempDir()
	n.must(nil, os.WriteFile(filepath.Join(folder, "values.csv"), []byte(content.String()), 0o600))
	book := excelize.NewFile()
	n.must(nil, errors.Join(book.SetSheetRow("Sheet1", "A1", &header), book.SetSheetRow("Sheet1", "A2", &cells),
		book.SaveAs(filepath.Join(folder, "values.xlsx")), book.Close()))
	for _, name := range []string{"values.csv", "values.xlsx"} {
		n.showsValues("import", n.typed("import", filepath.Join(folder, name), "--source", name, "--yes"))
	}
}

func (n *node) writeEverywhere(predicate, text string) {
	n.showsValues("assert", n.typed("assert", "--source", "by hand", "--", sample, predicate, text), text)
	n.showsValues("MCP", n.mcp.Call(fmt.Sprintf(`state {"subject":%q,"predicate":%q,"value":%q,"source":"chat"}`, sample, predicate, text)))
	for _, s := range n.sdks {
		var reply sdkReply
		n.must(nil, json.NewEncoder(s.questions).Encode(map[string]any{"subject": sample, "predicate": predicate, "value": native(text)}))
		n.must(nil, s.replies.Decode(&reply))
		n.showsValues(s.name, fmt.Sprint(texts(reply.Answer.Shown), texts(reply.Answer.Against), reply.Recalled), text)
	}
}

// checkAgreement expects all sources to agree, at the latest once the advice of ask is followed.
func (n *node) checkAgreement(predicate, text string) {
	said := n.typed("ask", sample, predicate)
	n.showsValues("ask", said, text)
	if advice := "names predicate set " + predicate + " --type number"; strings.Contains(said, advice) {
		n.Logf("%s gets advice", text)
		n.typed(strings.Fields(advice)...)
		defer n.typed("names", "predicate", "set", predicate, "--remove")
	}
	if got := n.answerOn(predicate); got.Verdict != v1.VerdictConfirmed || int(got.Voices) != 4+len(n.sdks) {
		n.Errorf("%s is %s with %d sources:\n%s", text, got.Verdict, got.Voices, said)
	}
}

func (n *node) readEverywhere(predicate, text string) {
	question := url.Values{"subject": {sample}, "predicate": {predicate}}
	byHand, err := n.api.Query(n.Context(), client.Query{Subject: sample, Predicate: predicate, Source: new(client.SourceHash("by hand"))})
	n.must(nil, err)
	hash := byHand.Assertions[0].Hash.String()
	winner := n.answerOn(predicate).Shown[0].Text
	fill := strings.NewReplacer("QUESTION", sample+" "+predicate, "PREDICATE", predicate, "HASH", hash)
	for line, want := range map[string]string{
		"history QUESTION": text, "claim list QUESTION": text, "answer skeptic QUESTION": text, "claim show HASH": text, "claim trace HASH": text,
		"answer layered QUESTION": winner, "answer find PREDICATE": winner, "table --show PREDICATE": winner,
	} {
		n.showsValues(line, n.typed(strings.Fields(fill.Replace(line))...), want)
	}
	n.showsValues("MCP", n.mcp.Call(fmt.Sprintf(`ask {"subject":%q,"predicate":%q}`, sample, predicate)), text)
	n.showsValues("the page of the question", n.page("/console/question", question), text)
	question.Set("brief", "true")
	n.showsValues("the evidence of a cell", n.page("/console/question", question), text)
	n.showsValues("the page of the claim", n.page("/console/claim/"+hash, nil), text)
	n.showsValues("the text of the claim", n.page("/console/claim/"+hash+"/text", nil), text)
	n.showsValues("the page of the predicate", n.page("/console/predicate", url.Values{"name": {predicate}}))
	n.showsValues("the table", n.page("/console/table", url.Values{"show": {predicate}}), winner)
}

// checkDifference adds another value, which must not count for the one that was typed.
func (n *node) checkDifference(predicate, text, other string) {
	said := n.typed("assert", "--source", "rival", "--", sample, predicate, other)
	n.showsValues("assert", said, other, `"by hand" still says `+text)
	if got := n.answerOn(predicate); got.Dissent == 0 {
		n.Errorf("%s and %s are %s", text, other, got.Verdict)
	}
}

// settleInConsole types a value into the console, which refuses one that no source gives.
func (n *node) settleInConsole(predicate, text string) {
	response, err := http.PostForm(n.url+"/console/settle", url.Values{"subject": {sample}, "predicate": {predicate}, "value": {text}, "reason": {"checked"}})
	n.must(nil, err)
	defer response.Body.Close()
	if got := n.answerOn(predicate); got.Verdict != v1.VerdictSettled || got.Text != text || got.Shown[0].Voices == 0 {
		n.Errorf("settling on %s gives %s, and the answer %s (%s)", text, response.Status, got.Text, got.Verdict)
	}
}
