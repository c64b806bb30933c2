package clustertest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

const (
	townsJob = `
name: NAME-towns
sources:
  NAME-register: {file: register.csv, class: Expert, mapping: {subject_column: id, value_columns: [name, people]}}
  NAME-almanac: {file: almanac.csv, class: Expert, mapping: {value_columns: [name, people]}}
match: {by: [name], prefix: NAME-towns/}
`
	townsRegister = "id,name,people\n1,Alderminster,1200\n2,Birchington,4500\n3,Coldharbour,310\n4,Newport,9800\n5,Newport,640\n"
	// The almanac has no ids. It misspells one name, and its Newport fits two towns of the register.
	townsAlmanac = "name,people\nAlderminster,1200\nBirchingtom,4400\nColdharbour,310\nNewport,640\n"
)

// matchedJob has rows that were matched, one that a person split, a pair that a person rejected, and one that waits.
type matchedJob struct{ name string }

// shownMatches is what the version that loaded a matchedJob has shown.
type shownMatches struct{ Table, Pairs [][]string }

func (j matchedJob) file(name string) string { return j.name + "-towns/" + name }

func (j matchedJob) prefix() string { return j.name + "-towns/" }

func (j matchedJob) store(u ctlUser) {
	t := u.c.t
	t.Helper()
	u.write(j.file("job.yaml"), strings.ReplaceAll(townsJob, "NAME", j.name))
	j.load(u, townsRegister)

	register := j.prefix() + j.name + "-register:"
	proposed := j.readPairs(u)
	at := slices.IndexFunc(proposed, func(pair []string) bool { return slices.Contains(pair, register+"4") })
	if at < 0 {
		t.Fatalf("no pair with Newport waits: %q", proposed)
	}
	u.run("names", "pairs", "different", proposed[at][0], proposed[at][1])
	u.run("names", "pairs", "part", register+"3")

	shown := shownMatches{j.readTable(u), j.readPairs(u)}
	// Besides the header and the register's five towns, the almanac's Coldharbour and Newport have rows.
	if len(shown.Table) != 8 || len(shown.Pairs) != 1 {
		t.Fatalf("the job has the table %q and the pairs %q", shown.Table, shown.Pairs)
	}
	u.save(j.file("shown.json"), shown)
}

func (j matchedJob) load(u ctlUser, register string) {
	u.c.t.Helper()
	u.write(j.file("register.csv"), register)
	u.write(j.file("almanac.csv"), townsAlmanac)
	u.run("load", j.file("job.yaml"), "--keyring", j.file("keyring"))
}

func (j matchedJob) readTable(u ctlUser) [][]string {
	u.c.t.Helper()
	return u.csv("table", "--subject", j.prefix(), "--ids", "--verdicts")
}

// readPairs returns the names of the two records of each pair that waits for a person.
func (j matchedJob) readPairs(u ctlUser) (pairs [][]string) {
	u.c.t.Helper()
	for _, row := range u.csv("names", "pairs", "--csv") {
		if strings.HasPrefix(row[1], j.prefix()) {
			pairs = append(pairs, row[1:3])
		}
	}
	return pairs
}

func (j matchedJob) mustHold(where string, u ctlUser) {
	t := u.c.t
	t.Helper()
	old := saved[shownMatches](u, j.file("shown.json"))
	if diff := cmp.Diff(old.Table, j.readTable(u)); diff != "" {
		t.Errorf("%s, the matched table (-old +current):\n%s", where, diff)
	}
	if diff := cmp.Diff(old.Pairs, j.readPairs(u)); diff != "" {
		t.Errorf("%s, the pairs that wait (-old +current):\n%s", where, diff)
	}
}

// mustGoOn loads an edition with one changed cell. The rows keep their keys, and the answers still hold.
// It then joins the pair that waits.
func (j matchedJob) mustGoOn(where string, u ctlUser) {
	t := u.c.t
	t.Helper()
	j.load(u, strings.Replace(townsRegister, "9800", "9900", 1))

	old := saved[shownMatches](u, j.file("shown.json"))
	var want [][]string
	for _, row := range old.Table {
		row = slices.Clone(row)
		at := slices.Index(row, "9800")
		if at >= 0 {
			row[at] = "9900"
		}
		want = append(want, row)
	}
	if diff := cmp.Diff(want, j.readTable(u)); diff != "" {
		t.Errorf("%s, the matched table after another edition (-want +got):\n%s", where, diff)
	}
	u.run("names", "pairs", "same", old.Pairs[0][0], old.Pairs[0][1])
	joined := j.readTable(u)
	if len(joined) != len(want)-1 {
		t.Errorf("%s, the table after the last pair was joined: %q", where, joined)
	}
}

// chatMessages are said in turn by the user and the assistant.
var chatMessages = []string{
	"We moved to Tromso last winter.",
	"How do you like the long nights?",
	"My neighbour owes me forty crowns.",
	"Shall I remind you to ask for them?",
	"No, but find me a ferry to Skjervoy.",
}

// forgottenMessage is the position of the message that the agent is told to forget.
const forgottenMessage = 2

// namedChat is a conversation that an agent has stored over MCP in two calls. It has a claim that
// quotes it, and a message that was forgotten.
type namedChat struct{ name string }

func (chat namedChat) scope() string { return chat.name + "-chat" }

func (chat namedChat) key() string { return chat.name + "-agent.pem" }

func (chat namedChat) store(u ctlUser) {
	t := u.c.t
	t.Helper()
	u.run("keys", "generate", chat.key())
	agent := chat.connect(u)
	defer agent.Close()
	chat.remember(u, agent, 2, map[string]string{"subject": "user", "predicate": "home", "value": "Tromso", "quote": "moved to Tromso"})
	chat.remember(u, agent, 4)
	stored := chat.passages(u)
	if len(stored) != 4 {
		t.Fatalf("four messages were stored as %v", stored)
	}
	agent.Call(fmt.Sprintf(`retract {"hash":%q,"reason":"private"}`, stored[forgottenMessage].hash), "retracted")
}

func (chat namedChat) connect(u ctlUser) *mcptest.Agent {
	u.c.t.Helper()
	cmd := u.command("mcp", "--key", chat.key(), "--scope", chat.scope())
	return mcptest.Connect(u.c.t, &sdk.CommandTransport{Command: cmd})
}

// remember sends the whole history up to so many messages, as agents do at each turn.
func (chat namedChat) remember(u ctlUser, agent *mcptest.Agent, count int, claims ...map[string]string) {
	u.c.t.Helper()
	var history []map[string]string
	for i, text := range chatMessages[:count] {
		history = append(history, map[string]string{"role": chatSpeaker(i), "content": text})
	}
	call := map[string]any{"source": "chat", "conversation": "move", "messages": history}
	if len(claims) > 0 {
		call["claims"] = claims
	}
	arguments, err := json.Marshal(call)
	u.c.do(err)
	agent.Call("remember "+string(arguments), "stored text")
}

func chatSpeaker(position int) string { return []string{"user", "assistant"}[position%2] }

type chatPassage struct{ subject, hash, text string }

// passages returns those of the chat that count, in their order.
func (chat namedChat) passages(u ctlUser) (passages []chatPassage) {
	u.c.t.Helper()
	for claim, err := range u.client().All(u.c.t.Context(), client.Query{Predicate: "stemedb:passage"}) {
		u.c.do(err)
		if strings.HasPrefix(claim.Subject, chat.scope()+"/") {
			text, _ := claim.Object.Text()
			passages = append(passages, chatPassage{claim.Subject, claim.Hash.String(), text})
		}
	}
	slices.SortFunc(passages, func(a, b chatPassage) int { return strings.Compare(a.subject, b.subject) })
	return passages
}

// mustHaveMessages fails the test unless the chat is one text with so many messages, except the forgotten one.
func (chat namedChat) mustHaveMessages(where string, u ctlUser, count int) {
	t := u.c.t
	t.Helper()
	var want, got, texts []string
	for i, text := range chatMessages[:count] {
		if i != forgottenMessage {
			want = append(want, chatSpeaker(i)+": "+text)
		}
	}
	for _, passage := range chat.passages(u) {
		text, _, _ := strings.Cut(passage.subject, "#")
		got = append(got, passage.text)
		texts = append(texts, text)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s, the chat (-said +stored):\n%s", where, diff)
	}
	if len(slices.Compact(texts)) != 1 {
		t.Errorf("%s has the chat in several texts: %v", where, texts)
	}
}

func (chat namedChat) mustHold(where string, u ctlUser) {
	u.c.t.Helper()
	chat.mustHaveMessages(where, u, 4)
	u.c.mustHaveValues(where, u.client(), "home", map[string][]string{chat.scope() + "/user": {"Tromso"}})
}

// mustGoOn sends the history with one more message. Only that one is stored, and search finds old and new ones.
func (chat namedChat) mustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	agent := chat.connect(u)
	defer agent.Close()
	chat.remember(u, agent, len(chatMessages))
	chat.mustHaveMessages(where+" after another message", u, len(chatMessages))
	for word, message := range map[string]string{"nights": chatMessages[1], "ferry": chatMessages[4]} {
		u.c.WaitFor(where+" finds the message with "+word, func() bool {
			found, _ := agent.Try(fmt.Sprintf(`search {"query":%q}`, word))
			return strings.Contains(found, message)
		})
	}
}
