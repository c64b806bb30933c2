package texts_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// chatter stores a named conversation with a model, as a client does. Its model reads a message such as
// "update Porto" or "add !Graz" as a claim on one question. It may end with "until" and a date.
type chatter struct {
	*diary
	talk *talk
	// shown is what the model was last shown, and notes are those of the last call.
	shown prose.Material
	notes []string
	// unsent is how many records are left of a request to forget when the client is interrupted.
	unsent int
}

func newChatter(t *testing.T) *chatter {
	c := &chatter{talk: newTalk(t, "trip")}
	c.diary = &diary{Fixture: c.talk.Fixture}
	c.talk.req.Extract, c.talk.req.Replace = true, true
	c.enter("ann/")
	return c
}

func (c *chatter) enter(scope string) { c.Options.Scope, c.subject = scope, scope+"user" }

// historyOf reads messages such as "u add Graz#1; a add Graz", of the user and the assistant, with an id after #.
func historyOf(line string) (history []any) {
	for message := range strings.SplitSeq(line, "; ") {
		text, id, _ := strings.Cut(message[2:], "#")
		history = append(history, map[string]any{"role": map[byte]string{'u': "user", 'a': "assistant", 'A': "Ada", 'B': "Bo"}[message[0]], "content": text, "id": id})
	}
	return history
}

func (c *chatter) say(line string) *v1.TextResponse { return c.sayAll(historyOf(line)) }

func (c *chatter) sayAll(history []any) *v1.TextResponse {
	c.talk.req.History = history
	text := querytest.Run(c.Fixture, texts.PrepareText, c.talk.req)
	c.talk.store(text.Passages...)
	c.notes = text.Notes
	if text.Replaced != nil {
		c.send(text.Replaced.Records)
	}
	for _, part := range slices.Concat(text.Unread, text.Parts) {
		c.extract(part)
	}
	return text
}

func (c *chatter) extract(part []assertion.Hash) {
	req := v1.ExtractRequest{AgentID: owner, Passages: part, Forget: true}
	c.shown = prose.Material{}
	if err := json.Unmarshal([]byte(querytest.Run(c.Fixture, texts.Extract, req).Messages[1].Content), &c.shown); err != nil {
		c.talk.t.Fatal(err)
	}
	items := []map[string]any{}
	for _, passage := range c.shown.Passages {
		_, said, _ := strings.Cut(passage.Text, ": ")
		if words := strings.Fields(said); slices.Contains([]string{prose.Add, prose.Also, prose.Update, prose.Contradict, prose.Forget}, words[0]) {
			value, denies := strings.CutPrefix(words[1], "!")
			_, until, _ := strings.Cut(said, " until ")
			items = append(items, map[string]any{"subject": "user", "predicate": "p", "action": words[0], "value": strings.Split(value, "+"), "denies": denies, "quote": said, "until": until})
		}
	}
	reply, _ := json.Marshal(map[string]any{"claims": items})
	req.Reply = new(string(reply))
	out := querytest.Run(c.Fixture, texts.Extract, req)
	for _, claim := range out.Claims {
		c.state(claim)
	}
	c.forgetRequested(out.Forget)
	c.notes = append(c.notes, out.Notes...)
	c.talk.read(part)
}

// facts has the shown values, and the rivals after ">".
func (c *chatter) facts() string {
	a := querytest.Run(c.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(c.subject, "p"), Lens: query.ParsedDefaultLens})
	sorted := func(values []v1.AnswerValue) string {
		var words []string
		for _, v := range values {
			words = append(words, v.Text)
		}
		return strings.Join(query.SortedSet(words), " ")
	}
	return strings.TrimSuffix(sorted(a.Shown)+" > "+sorted(a.Against), " > ")
}

// transcript has the visible passages, in the order of their subjects.
func (c *chatter) transcript() string {
	claims := querytest.Run(c.Fixture, func(r query.Reader, _ struct{}) ([]*assertion.Claim, error) {
		found, _, _, err := r.View.Claims(query.Under(r.Scope, assertion.PassagePredicate), query.ShortScan, query.ShortScan)
		return found, err
	}, struct{}{})
	var lines []string
	for _, claim := range claims {
		_, number, _ := strings.Cut(claim.Subject, "#")
		_, said, _ := strings.Cut(claim.Object.String(), ": ")
		lines = append(lines, fmt.Sprintf("%s %.20s", number, said))
	}
	slices.Sort(lines)
	return strings.Join(lines, "; ")
}

func TestTheAssistantIsAWitnessButWithdrawsNothingOfAPerson(t *testing.T) {
	c := newChatter(t)
	for i, row := range []struct{ chat, want string }{
		{"u add nuts; a update gluten", "gluten > nuts"},
		{"u add nuts; a add gluten", "nuts > gluten"},
		{"u add nuts; a add gluten; a update gluten", "gluten > nuts"},
		{"u add nuts+soy; a update nuts", "nuts soy"},
		{"a add red; a update green; a update red", "red"},
		{"a add red; a update green; a add red", "green"},
		{"a add red; a update !red; a update red", "red"},
		{"a add red+tan; a update green; a update red+tan", "red tan"},
		{"u add red; a update green; a update red", "red"},
		{"u add red; a update green; a add tan", "green > red tan"},
		{"u add nuts+soy; a update rye", "rye > nuts soy"},
		{"u add nuts; u also soy; a update rye", "rye > nuts soy"},
		{"u add nuts+soy; a update nuts+rye", "nuts rye > soy"},
		{"a update tent; a also stove; u also map", "map stove tent"},
		{"u add nuts; a also gluten", "gluten nuts"},
		{"u add nuts; a add nuts+gluten", "nuts > gluten"},
		{"u add nuts; a update !nuts", "not nuts > nuts"},
		{"u add nuts; a update !nuts; u add nuts", "nuts"},
		{"u add nuts; a update gluten; u add nuts", "nuts"},
		{"u add nuts; a update gluten; u also soy", "nuts soy"},
		{"u add nuts; a update gluten; u update !gluten", "nuts"},
		{"u add Graz; u update Porto; a update Graz", "Graz > Porto"},
		{"u add Graz; u update Porto; a add Graz", "Porto"},
		{"u add Graz; u update Porto; a add !Graz", "Porto"},
		{"u add Graz; u update Porto; a add Graz; u update Graz", "Graz"},
		{"u add LH1; a update LH2; a update LH3", "LH3 > LH1"},
		{"u add LH1; a update LH2; u update LH2", "LH2"},
		{"a add LH1; a update LH2", "LH2"},
		{"a add LH1; u add LH2", "LH2"},
		{"a add tent; a add tent+stove; u also map", "map stove tent"},
	} {
		history := historyOf(row.chat)
		c.enter(fmt.Sprintf("whole%d/", i))
		c.sayAll(history)
		whole := c.facts()
		c.enter(fmt.Sprintf("turns%d/", i))
		for n := range history {
			c.sayAll(history[:n+1])
		}
		if turns := c.facts(); whole != row.want || turns != row.want {
			t.Errorf("%s: %q as a whole and %q turn by turn, want %q", row.chat, whole, turns, row.want)
		}
	}
}

func TestStoringTurnByTurnGivesTheFactsOfTheWholeSession(t *testing.T) {
	c, runs := newChatter(t), 0
	rapid.Check(t, func(t *rapid.T) {
		var messages []string
		for i := range rapid.IntRange(2, 7).Draw(t, "length") {
			pick := func(words string) string { return rapid.SampledFrom(strings.Fields(words)).Draw(t, "word") }
			messages = append(messages, fmt.Sprintf("%s %s %s no%d", pick("u a"), pick("add also update contradict"), pick("Graz Porto Faro !Graz Graz+Faro"), i))
		}
		history := historyOf(strings.Join(messages, "; "))
		runs++
		c.enter(fmt.Sprintf("whole%d/", runs))
		c.sayAll(history)
		whole := c.facts()
		c.enter(fmt.Sprintf("turns%d/", runs))
		for n := range history {
			c.sayAll(history[:n+1])
		}
		if turns := c.facts(); turns != whole {
			t.Fatalf("%q: %q as a whole, but %q turn by turn", messages, whole, turns)
		}
	})
}

func TestARepetitionAddsNothingAndAnErasureNamesIt(t *testing.T) {
	c := newChatter(t)
	first := c.say("u add Graz; a add Graz again; a Grazing is fine")
	c.carryOut(v1.ForgetRequest{AgentID: owner, Subject: c.subject, Predicate: "p"})
	c.talk.req.Conversation = "another"
	second := c.say("a update graz")
	if got := c.facts(); got != "" || !strings.Contains(fmt.Sprint(c.notes), "only repeats") {
		t.Errorf("the forgotten value is back as %q; %v", got, c.notes)
	}
	plan := querytest.Run(c.Fixture, texts.PrepareForget, v1.ForgetRequest{AgentID: owner, Subject: c.subject, Predicate: "p", Erase: true})
	var named []string
	for _, reply := range plan.Replies {
		named = append(named, reply.Subject)
	}
	want := query.SortedSet([]string{first.Passages[1].Subject, second.Passages[0].Subject})
	if !slices.Equal(query.SortedSet(named), want) || !slices.Contains(plan.Texts, second.ID) || plan.MoreReplies {
		t.Errorf("the replies are %v in %v, want %v", named, plan.Texts, want)
	}
}

func TestTheAssistantsOlderWordsYieldAndItsNewerOnesEndNothing(t *testing.T) {
	c := newChatter(t)
	at := func(name string, daysAgo uint64, line string) {
		c.talk.req.Conversation, c.talk.req.Timestamp = name, new(now-daysAgo*86400)
		c.say(line)
	}
	at("a", 1, "a update Faro")
	at("b", 2, "u update Porto")
	at("c", 3, "a update Graz")
	if got := c.facts(); got != "Faro > Porto" {
		t.Errorf("the facts are %q", got)
	}
}

func TestAPersonsOldValueStaysBesideTheAssistantsNewOne(t *testing.T) {
	for _, description := range []assertion.Schema{{}, {Changes: true}, {Decay: "30d"}, {Values: assertion.ValuesMany}} {
		c := newChatter(t)
		description.Name = "p"
		c.Write(&description)
		for i, row := range []struct{ said, source, want string }{
			{"a add gluten", "a chat", "nuts > gluten"},
			{"a add gluten", "another chat", "nuts > gluten"},
			{"a add !nuts", "a chat", "nuts > not nuts"},
			{"a add none", "a chat", "nuts > none"},
			{"a update gluten", "a chat", "gluten > nuts"},
			{"a update gluten", "another chat", "gluten > nuts"},
			{"a update !nuts", "another chat", "not nuts > nuts"},
			{"a update none", "a chat", "none > nuts"},
		} {
			if description.Values == assertion.ValuesMany && strings.HasSuffix(row.said, "gluten") {
				row.want = "gluten nuts" // both can hold
			}
			for _, days := range []uint64{2, 90, 3000} {
				c.enter(fmt.Sprintf("row%d-%d/", i, days))
				c.talk.req.Conversation, c.talk.req.Source, c.talk.req.Timestamp = "then", "a chat", new(now-days*86400)
				c.say("u add nuts")
				c.talk.req.Conversation, c.talk.req.Source, c.talk.req.Timestamp = "now", row.source, nil
				c.say(row.said)
				if got := c.facts(); got != row.want {
					t.Errorf("%s in %s after %d days, with %s: %q, want %q", row.said, row.source, days, querytest.AsJSON(description), got, row.want)
				}
			}
		}
	}
}

func TestNewWordsUnderAnOldIDReplaceTheOldOnes(t *testing.T) {
	long := strings.Repeat("word ", 150)
	c := newChatter(t)
	for i, row := range []struct {
		calls             []string
		facts, transcript string
	}{
		{[]string{"u add peas#1; a Noted#2", "u add peanuts#1; a Fine#3"}, "peanuts", "2 Noted; 3 add peanuts; 4 Fine"},
		{[]string{"u add peas#1; a Noted#2", "u add peanuts#1; a Noted#2"}, "peanuts", "1 add peanuts; 2 Noted"},
		{[]string{"u add peas#1", "u add nuts#1", "u add peas#1", "u add peas#1; a Fine"}, "peas", "1 add peas; 2 Fine"},
		{[]string{"u add Graz#1; u update Porto#2", "u add Graz#1; u I visited Porto#2"}, "Graz", "1 add Graz; 2 I visited Porto"},
		{[]string{"u add Gratz#1; u update Porto#2", "u add Graz#1; u update Porto#2"}, "Porto", "1 add Graz; 2 update Porto"},
		{[]string{"u Book#1; a add LH1#2", "u Book#1; a add LH1 is booked#2"}, "LH1", "1 Book; 2 add LH1 is booked"},
		{[]string{"a Wait#1", "a " + long + "#1", "a " + long + "#1; u Thanks"}, "", "1 word word word word ; 2 word word word word ; 3 Thanks"},
		{[]string{"a Wait#1; u Yes#2", "a " + long + "#1; u Yes#2", "u Yes#2; u Thanks"}, "", "2 Yes; 3 word word word word ; 4 word word word word ; 5 Thanks"},
	} {
		c.enter(fmt.Sprintf("row%d/", i))
		for _, call := range row.calls {
			c.say(call)
		}
		if facts, transcript := c.facts(), c.transcript(); facts != row.facts || transcript != row.transcript {
			t.Errorf("%.80q: %q from %q, want %q from %q", row.calls, facts, transcript, row.facts, row.transcript)
		}
		if again := c.say(row.calls[len(row.calls)-1]); len(again.Passages)+len(again.Unread) > 0 || again.Replaced != nil {
			t.Errorf("%.80q: the last call has an effect the second time: %+v", row.calls, again)
		}
	}
}

func TestAnEditIsFoundFarBackAndWhenAppending(t *testing.T) {
	c := newChatter(t)
	rest := strings.Repeat("; a Yes", 140)
	c.say("u add peas#1" + rest)
	c.say("u add nuts#1" + rest + "; u Good")
	if got := c.facts(); got != "nuts" || len(c.shown.Earlier) < 10 {
		t.Errorf("the facts are %q, after %d earlier messages", got, len(c.shown.Earlier))
	}
	c.talk.req.Append = true
	c.say("u update soy#2")
	c.say("u update rye#2")
	if got := c.facts(); got != "rye" || strings.Contains(c.transcript(), "soy") {
		t.Errorf("after appending, the facts are %q", got)
	}
}

func TestAnAppendedChunkReplacesNoEarlierOne(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Append = true
	for i, row := range []struct{ chunks, want string }{
		{"It is not| refundable| now.", "1 It is not; 2 refundable; 3 now."},
		{"It is not|It is not refundable", "1 It is not refundable"},
	} {
		c.enter(fmt.Sprintf("row%d/", i))
		for chunk := range strings.SplitSeq(row.chunks, "|") {
			c.sayAll([]any{map[string]any{"type": "AIMessageChunk", "id": "run", "content": chunk}})
		}
		if got := c.transcript(); got != row.want {
			t.Errorf("%s is stored as %q, want %q", row.chunks, got, row.want)
		}
	}
}

func TestTheNextCallFinishesAnInterruptedEdit(t *testing.T) {
	c := newChatter(t)
	c.say("u add peas#1; a Noted#2; u Good#3")
	c.talk.req.History = historyOf("u add nuts#1; a Noted#2; u Good#3")
	c.talk.store(querytest.Run(c.Fixture, texts.PrepareText, c.talk.req).Passages...)
	c.say("u Good#3; a Bye#4")
	if facts, transcript := c.facts(), c.transcript(); facts != "nuts" || transcript != "1 add nuts; 2 Noted; 3 Good; 4 Bye" {
		t.Errorf("%q from %q", facts, transcript)
	}
}

func TestNoEditBringsBackErasedWords(t *testing.T) {
	c := newChatter(t)
	secret := c.say("u secret#1; a code#2").Passages
	c.say("u harmless#1; a code#2")
	c.talk.erase(secret...)
	c.say("u secret#1; a code and more#2")
	if got := c.transcript(); got != "1 harmless" || !strings.Contains(fmt.Sprint(c.notes), "not stored again") {
		t.Errorf("%q is stored; %v", got, c.notes)
	}
	c.talk.erase(c.say("u other#1").Passages[0])
	c.say("u other#1; u harmless#1x")
	if got := c.transcript(); strings.Contains(got, "other") {
		t.Errorf("%q is stored", got)
	}
}

func TestChunksThatWereStoredApartStayApart(t *testing.T) {
	namedOrNot(t, func(c *talk) {
		send := func(role string, texts ...string) (stored []assertion.Assertion) {
			c.req.History = []any{"Hi"}
			for _, text := range texts {
				c.req.History = append(c.req.History, map[string]any{"role": role, "content": text})
			}
			c.req.History = append(c.req.History, "Bye")
			return c.prepareHistory()
		}
		c.erase(send("assistant", "The code", " is 7.")[2]) // as version 0.4 stored the chunks
		if again := send("model", "The code", " is 7."); len(again) > 0 && c.req.Conversation != "" || strings.Contains(fmt.Sprint(again), "is 7") {
			c.t.Errorf("stored again: %v", again)
		}
		c.Options.Scope = "bob/"
		if joined := send("model", "The code", " is 7."); len(joined) != 3 {
			c.t.Errorf("a new conversation has %d passages", len(joined))
		}
		c.req.History = append(c.req.History, "More")
		if more := c.prepareHistory(); len(more) != 1 {
			c.t.Errorf("it goes on with %d passages", len(more))
		}
	})
}

// prepareHistory stores what is new in the history of the request.
func (c *talk) prepareHistory() []assertion.Assertion {
	passages := querytest.Run(c.Fixture, texts.PrepareText, c.req).Passages
	c.store(passages...)
	return passages
}

func TestTheModelSeesTheLastMessagesButMayNotQuoteThem(t *testing.T) {
	c := newChatter(t)
	line := "u m0"
	for i := 1; i < 12; i++ {
		line += fmt.Sprintf("; %c m%d", "ua"[i%2], i)
	}
	c.talk.forget(c.say(line).Passages[10])
	last := c.say(line + "; u He has moved")
	got := ""
	for _, message := range c.shown.Earlier {
		got += message.Speaker[:1] + message.Text[strings.Index(message.Text, " m")+2:] + " "
	}
	if want := "p0 a1 p2 a3 p4 a5 p6 a7 p8 a9 a11 "; got != want || c.shown.Passages[0].Speaker != prose.SpeakerPerson {
		t.Errorf("the earlier messages are %q, want %q, before %+v", got, want, c.shown.Passages)
	}
	req := v1.ExtractRequest{AgentID: owner, Passages: last.Parts[0], Instructions: "Keep only moves."}
	if system := querytest.Run(c.Fixture, texts.Extract, req).Messages[0].Content; !strings.HasPrefix(system, prose.Instructions) || !strings.HasSuffix(system, req.Instructions) {
		t.Errorf("the instructions are %q", system)
	}
	req.Reply = reply(`"quote":"m11","predicate":"p","value":"x"`)
	if out := querytest.Run(c.Fixture, texts.Extract, req); len(out.Claims) > 0 {
		t.Errorf("an earlier message was quoted: %+v", out.Claims)
	}
}

func TestTheModelSeesTheFactsThatBearOnTheMessage(t *testing.T) {
	c := newChatter(t)
	c.Write(querytest.Says("ann/user", "works_at", "Acme", "a"), querytest.Says("ann/user", "zodiac", "Leo", "a"), querytest.Says("ann/Teo", "lives_in", "Valencia", "a"))
	var others []assertion.Entry
	for i := range 200 {
		others = append(others, querytest.Says("ann/user", fmt.Sprint("likes_", i), "item", "a"))
	}
	c.Write(others...)
	for _, row := range []struct{ chat, want string }{
		{"u I am working at Birch now", "works_at"},
		{"u I am no Leo after all", "zodiac"},
		{"u Teo rang; a What did he say?", "lives_in"},
		{"u Teo rang; a What did he say?; u He has moved", "lives_in"},
	} {
		c.talk.req.Conversation = row.want
		c.say(row.chat)
		known := slices.ContainsFunc(c.shown.Known, func(line string) bool { return strings.Contains(line, row.want+" = ") })
		if !known || !slices.Contains(c.shown.Predicates, row.want) || len(c.shown.Known) < 60 || len(c.shown.Known) >= 200 {
			t.Errorf("%s: %s is not among %d facts and %v", row.chat, row.want, len(c.shown.Known), c.shown.Predicates)
		}
	}
}

func TestTimesAndTheSpeakersDate(t *testing.T) {
	const hour = 3600
	midnight := now - now%(24*hour)
	written := func(at uint64, zone string) string {
		return time.Unix(int64(at), 0).UTC().Format("2006-01-02T15:04:05") + zone
	}
	c := newChatter(t)
	for i, row := range []struct {
		time     string
		local    int
		at, onAs uint64 // onAs is a time that has the speaker's date in UTC
	}{
		{written(midnight-5*hour, "-07:00"), 0, midnight + 2*hour, midnight - hour},
		{written(midnight+2*hour, "Z"), -7 * hour, midnight + 2*hour, midnight - hour},
		{written(midnight+2*hour, ""), -7 * hour, midnight + 2*hour, midnight},
		{written(now-hour, ""), 5 * hour, now - hour, now - hour},
		{written(now+17*hour, ""), 17 * hour, now, now + 17*hour},
	} {
		for _, ofCall := range []bool{false, true} {
			c.enter(fmt.Sprintf("row%d%t/", i, ofCall))
			message := map[string]any{"role": "user", "content": "Tomorrow", "timestamp": row.time}
			c.talk.req.UTCOffset, c.talk.req.WrittenTime, c.talk.req.Timestamp = row.local, "", nil
			if ofCall {
				read, _ := chat.Read([]any{message})
				c.talk.req.WrittenTime, c.talk.req.Timestamp = row.time, read[0].Timestamp
				delete(message, "timestamp")
			}
			passage := c.sayAll([]any{message}).Passages[0]
			if date := c.shown.Passages[0].Date; passage.Timestamp != row.at || date != chat.Date(row.onAs, 0) {
				t.Errorf("%s at %d: said at %d on %s, want %d on %s", row.time, row.local, passage.Timestamp, date, row.at, chat.Date(row.onAs, 0))
			}
		}
	}
}

func TestALocalTimeIsTheSameWhenItIsNoLongerInTheFuture(t *testing.T) {
	f := querytest.Empty(t)
	req := request("I live in Pune.")
	req.Timestamp, req.UTCOffset, req.WrittenTime = new(now+7200), 7200, time.Unix(int64(now+7200), 0).UTC().Format(time.DateTime)
	first := querytest.Run(f, texts.PrepareText, req).Passages[0]
	sign(f, first)
	f.Options.At += 86400
	req.UTCOffset = -36000
	if again := querytest.Run(f, texts.PrepareText, req).Passages[0]; first.Timestamp != now || again.ContentHash() != first.ContentHash() {
		t.Errorf("it is %+v, and a day later %+v", first, again)
	}
}

// eraseClaims erases the claims with a value, and leaves the passages that they were drawn from.
func (c *chatter) eraseClaims(value string) {
	plan := querytest.Run(c.Fixture, func(r query.Reader, _ struct{}) (*erasure.Plan, error) {
		var req erasure.Request
		claims, _, _, err := r.View.Claims(assertion.Filter{Subject: c.subject}, query.ShortScan, query.ShortScan)
		if err != nil {
			return nil, err
		}
		for _, claim := range claims {
			if claim.Object.String() == value {
				req.Claims = append(req.Claims, claim.Hash)
			}
		}
		planner, err := erasure.NewPlanner(r.Ctx, r.Whole.(erasure.View), req)
		if err != nil {
			return nil, err
		}
		return planner.Next(r.Ctx, r.Whole.(erasure.View))
	}, struct{}{})
	c.Write(&assertion.Erasure{ID: value, Reason: "a test", Claims: plan.Claims, Blocks: plan.Blocks})
}

func TestNoEditBringsBackAnErasedClaim(t *testing.T) {
	c := newChatter(t)
	c.say("u add peas+soy#1")
	c.eraseClaims("peas")
	c.say("u add peas+soy+rye sadly#1")
	if got := c.facts(); got != "rye soy" || !strings.Contains(fmt.Sprint(c.notes), "was erased") {
		t.Errorf("after the edit, the facts are %q; %v", got, c.notes)
	}
	c.say("u add peas+soy+rye sadly#1; u also peas#2")
	if got := c.facts(); got != "peas rye soy" {
		t.Errorf("after a new message, the facts are %q", got)
	}
}
