package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/importer/restoring"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestARestoreKeepsTheChallengesOfDecisions(t *testing.T) {
	origin, other := startGuardedNode(t), startGuardedNode(t)
	c, err := client.New([]string{origin.url}, client.WithAPIKey(rootSecret))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	settle := func(subject string, beds float64, reason string) {
		if _, err := c.Settle(t.Context(), &assertion.Settlement{Subject: subject, Predicate: "beds", Value: new(assertion.Number(beds)), Reason: reason}); err != nil {
			t.Fatal(err)
		}
	}
	key, backups := filepath.Join(origin.dir, "key.pem"), filepath.Join(origin.dir, "backups")
	origin.run(rootSecret, "keys generate "+key, 0, ".")
	for _, subject := range []string{"Mill", "Barn", "Loft"} {
		settle(subject, 1, "counted")
		origin.run(rootSecret, fmt.Sprintf("assert --key %s --subject %s --predicate beds --value 2 --source guide", key, subject), 0, ".")
	}
	settle("Barn", 1, "counted again")
	settle("Loft", 3, "a slip")
	settle("Loft", 1, assertion.RestoredReason("counted", "undone"))
	row := assertion.RowKey("", 1, assertion.Hash{})
	change := func(record string, removed bool) {
		if _, err := c.SetAlias(t.Context(), &assertion.Alias{Name: record, Canonical: row, Removed: removed}); err != nil {
			t.Fatal(err)
		}
	}
	change("atlas:1", false)
	change("guide:1", false)
	settle(row, 1, "before the split")
	change("guide:1", true)
	origin.run(rootSecret, "backup create --dir "+backups, 0, ".")
	made, _ := filepath.Glob(filepath.Join(backups, "stemedb-backup-*"))
	other.run(rootSecret, "restore --yes "+made[0], 0, `there already +0\b`)
	other.run(rootSecret, "restore --yes "+made[0], 0, `added +0\b`)
	for _, n := range []guardedNode{origin, other} {
		n.run(rootSecret, "table --verdicts", 0, `(?s)Barn,1,settled.*Loft,1,challenged.*Mill,1,challenged.*row:1-\w+,1,challenged`)
	}
}

// copyCommands makes a backup and an export of a node, and returns the commands that copy each into another.
func (n guardedNode) copyCommands() map[string]string {
	backups, export := filepath.Join(n.dir, "backups"), filepath.Join(n.dir, "all.ndjson")
	n.run(rootSecret, "export "+export, 0, ".")
	n.run(rootSecret, "backup create --dir "+backups, 0, ".")
	made, err := filepath.Glob(filepath.Join(backups, "stemedb-backup-*"))
	if err != nil || len(made) != 1 {
		n.Fatalf("backups %v, %v", made, err)
	}
	return map[string]string{"the restore": "restore --yes " + made[0], "the import": "import " + export}
}

// interrupt runs a command, and cancels it when the node has carried out a number of its writes. The
// command never gets the last answer.
func (n guardedNode) interrupt(line string, writes int64) {
	ctx, cancel := context.WithCancel(n.Context())
	defer cancel()
	target, err := url.Parse(n.url)
	if err != nil {
		n.Fatal(err)
	}
	var seen atomic.Int64
	node := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost || seen.Add(1) != writes {
			node.ServeHTTP(w, r)
			return
		}
		node.ServeHTTP(httptest.NewRecorder(), r)
		cancel()
		<-r.Context().Done()
	}))
	defer proxy.Close()
	root := rootCommand()
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	if err := grammar.Run(ctx, root, append(strings.Fields(line), "--url", proxy.URL, "--api-key", rootSecret)); err == nil {
		n.Fatalf("%s ended before its write number %d", line, writes)
	}
}

// reviewer works on the decisions of a node, and fails the test at any error.
type reviewer struct {
	*testing.T
	db *client.Client
}

func (n guardedNode) reviewer() reviewer {
	db, err := client.New([]string{n.url}, client.WithAPIKey(rootSecret))
	if err != nil {
		n.Fatal(err)
	}
	n.Cleanup(func() { db.Close() })
	return reviewer{n.T, db}
}

func (r reviewer) must(_ any, err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r reviewer) answer(q assertion.Question) *v1.AnswerResponse {
	answer, err := r.db.Answer(r.Context(), client.Query{Subject: q.Subject, Predicate: q.Predicate})
	r.must(answer, err)
	return answer
}

// undo takes back the last decision on a question, if it has one.
func (r reviewer) undo(q assertion.Question) {
	if last := r.answer(q).LastDecision; last != 0 {
		r.must(r.db.UndoDecision(r.Context(), v1.UndoDecisionRequest{Subject: q.Subject, Predicate: q.Predicate, LogIndex: last, Reason: "a slip"}))
	}
}

// account lists the answers to some questions and all decisions, without what differs between clusters.
func (r reviewer) account(questions ...assertion.Question) (lines []string) {
	for _, q := range questions {
		answer := r.answer(q)
		lines = append(lines, fmt.Sprintf("%v is %s: %s", q, answer.Verdict, answer.Text))
	}
	for query := (client.HistoryQuery{Query: client.Query{Limit: v1.MaxLimit}}); ; {
		page, err := r.db.DecisionHistory(r.Context(), query)
		r.must(page, err)
		for _, d := range page.Decisions {
			lines = append(lines, fmt.Sprintf("%s %s %v because %q, one of %d, last %t", d.Subject, d.Predicate, d.Values(), d.Reason, d.Together, d.Last))
		}
		if page.NextCursor == "" {
			return lines
		}
		query.Cursor = page.NextCursor
	}
}

// writeRandomHistory states, retracts, decides, undoes and joins names at random. There are few values
// and reasons, so that decisions repeat each other.
func (r reviewer) writeRandomHistory(random *rand.Rand, questions []assertion.Question, steps int) {
	ctx := client.Vouch(r.Context())
	var stated []assertion.Hash
	for step := range steps {
		at := random.IntN(len(questions))
		q, value := questions[at], assertion.Number(float64(random.IntN(2)))
		switch kind := random.IntN(10); {
		case kind < 3 || len(stated) == 0:
			claim, err := client.NewClaim(q.Subject, q.Predicate, value).Source(fmt.Sprint("source ", step), assertion.Expert).At(1_700_000_000).Sign(claimtest.Key("ann"))
			r.must(claim, err)
			r.must(r.db.Assert(ctx, claim))
			stated = append(stated, claim.ContentHash())
		case kind < 7:
			all := &assertion.Settlements{Reason: "checked"}
			for _, q := range []assertion.Question{q, questions[(at+len(questions)/2)%len(questions)]}[:1+random.IntN(2)] {
				decision := assertion.ConditionalSettlement{Subject: q.Subject, Predicate: q.Predicate, LastDecision: r.answer(q).LastDecision}
				if random.IntN(4) > 0 {
					decision.Value = &value
				}
				all.Decisions = append(all.Decisions, decision)
			}
			r.must(r.db.SettleAll(ctx, all))
		case kind == 7:
			r.undo(q)
		case kind == 8:
			retraction := &assertion.Supersession{Superseded: stated[random.IntN(len(stated))], Type: assertion.Retracts, Reason: "wrong", Timestamp: 1_700_000_001}
			retraction.Sign(claimtest.Key("ann"))
			r.must(r.db.Supersede(ctx, retraction))
		default:
			number := q.Subject[len("kiln"):]
			r.must(r.db.SetAlias(ctx, &assertion.Alias{Name: "oven" + number, Canonical: "kiln" + number, Removed: random.IntN(3) == 0}))
		}
	}
}

// Both ways of copying give the original's answers, challenges and history of decisions, although each
// is interrupted twice. Undoing then does the same in the copies as in the original.
func TestRandomHistoriesSurviveBothWaysOfCopying(t *testing.T) {
	var questions []assertion.Question
	for number := range 6 {
		for _, name := range []string{"kiln", "oven"} {
			for _, predicate := range []string{"heat", "loads"} {
				questions = append(questions, assertion.Question{Subject: fmt.Sprint(name, number), Predicate: predicate})
			}
		}
	}
	origin, random := startGuardedNode(t), rand.New(rand.NewPCG(77, 3))
	original := origin.reviewer()
	original.must(original.db.DescribePredicate(t.Context(), &assertion.Schema{Name: "loads", Values: assertion.ValuesMany}))
	original.writeRandomHistory(random, questions, 300)
	commands := origin.copyCommands()
	undoAll := func(r reviewer) []string {
		for _, q := range questions {
			r.undo(q)
		}
		return r.account(questions...)
	}
	want, wantUndone := original.account(questions...), undoAll(original)
	if all := strings.Join(want, "\n"); !strings.Contains(all, " is challenged") || !strings.Contains(all, " is settled") {
		t.Fatalf("the history lacks a challenged or a settled question:\n%s", all)
	}
	for way, command := range commands {
		copied := startGuardedNode(t)
		copied.interrupt(command, 3)
		copied.interrupt(command, 6)
		copied.run(rootSecret, command, 0, `refused +0\b`)
		copied.run(rootSecret, command, 0, `(added|created) +0\b`)
		if diff := cmp.Diff(want, copied.reviewer().account(questions...)); diff != "" {
			t.Errorf("after %s (-original +copy):\n%s", way, diff)
		}
		if diff := cmp.Diff(wantUndone, undoAll(copied.reviewer())); diff != "" {
			t.Errorf("after %s and the undos (-original +copy):\n%s", way, diff)
		}
	}
}

func TestAHistoryOf5000DecisionsSurvivesBothWaysOfCopying(t *testing.T) {
	suite.System(t, suite.Slow)
	const decisions, inOneEntry = 5000, 25 // as if many reviewers had worked at once, which saves the test's time
	question := assertion.Question{Subject: "kiln", Predicate: "heat"}
	origin := startGuardedNode(t)
	original := origin.reviewer()
	sender := restoring.NewSender(original.db, func([]restoring.Record, *v1.RestoreResponse) {})
	for i := range decisions {
		decision := &assertion.Settlement{Subject: question.Subject, Predicate: question.Predicate, Value: new(assertion.Number(float64(i % 2))), Reason: fmt.Sprint("reading ", i)}
		original.must(nil, sender.Add(t.Context(), restoring.Record{Entry: decision, LogIndex: uint64(1 + i/inOneEntry)}))
	}
	original.must(nil, sender.Flush(t.Context()))
	origin.run(rootSecret, "assert kiln heat 2 --source gauge", 0, ".")
	want := original.account(question)
	if len(want) != 1+decisions || !strings.Contains(want[0], " is challenged") {
		t.Fatalf("the original has %d decisions, and %s", len(want)-1, want[0])
	}
	for way, command := range origin.copyCommands() {
		copied := startGuardedNode(t)
		copied.interrupt(command, 5)
		copied.run(rootSecret, command, 0, `refused +0\b`)
		if diff := cmp.Diff(want, copied.reviewer().account(question)); diff != "" {
			t.Errorf("after %s (-original +copy):\n%s", way, diff)
		}
	}
}

func TestOnlyTheImportOfANewerDecisionOverrulesTheClusters(t *testing.T) {
	origin, other := startGuardedNode(t), startGuardedNode(t)
	settle := func(n guardedNode, subject string, heat float64) {
		r := n.reviewer()
		r.must(r.db.Settle(t.Context(), &assertion.Settlement{Subject: subject, Predicate: "heat", Value: new(assertion.Number(heat)), Reason: "read"}))
	}
	expect := func(after, want string) {
		t.Helper()
		var got []string
		for _, subject := range []string{"kiln", "oven", "stove"} {
			got = append(got, other.reviewer().answer(assertion.Question{Subject: subject, Predicate: "heat"}).Text)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("after %s, the answers are %q, want %s", after, got, want)
		}
	}

	settle(other, "kiln", 1)
	decided := time.Now().Unix()
	wait.For(t, "the next second", func() bool { return time.Now().Unix() > decided })
	for _, subject := range []string{"kiln", "oven", "cooker"} {
		settle(origin, subject, 0)
	}
	settle(other, "oven", 1)
	settle(other, "stove", 1)

	commands := origin.copyCommands()
	other.run(rootSecret, commands["the restore"], 0, `keeps its own +2\b`)
	expect("the restore", "1 1 1")
	other.run(rootSecret, commands["the import"], 0, `(?s)keeps its newer ones +1\b.*has overruled +1\b`)
	expect("the import", "0 1 1")

	// The copy of a decision is as new as its import, but is not the cluster's own.
	settle(origin, "kiln", 2)
	settle(origin, "range", 2)
	origin.run(rootSecret, "names alias range stove", 0, ".")
	settle(other, "stove", 3)
	origin.run(rootSecret, "export "+filepath.Join(origin.dir, "later.ndjson"), 0, ".")
	other.run(rootSecret, "import "+filepath.Join(origin.dir, "later.ndjson"), 0, `keeps its newer ones +2\b`)
	expect("the next import", "2 1 3")
}

func TestARestoreChangesNoAmount(t *testing.T) {
	origin, other := startGuardedNode(t), startGuardedNode(t)
	origin.run(rootSecret, "names predicate set note --type number --unit g", 0, ".")
	origin.run(rootSecret, "names predicate set mass --type number --unit g --alias weight", 0, ".")
	origin.run(rootSecret, origin.importing("supplier", "whisk,150\n"), 0, ".")
	restore := origin.copyCommands()["the restore"]

	other.run(rootSecret, "names predicate set note --type number --unit kg", 0, ".")
	other.run(rootSecret, "names predicate set weight --type number --unit kg --many", 0, ".")
	other.run(rootSecret, "assert pan weight 1.2 --source shop", 0, ".")
	other.run(rootSecret, restore, 1, `nothing was added: .*read as 1.2 kg, and would then be read as 1.2 g`)

	other.run(rootSecret, "names predicate set weight --unit=", 0, ".")
	other.run(rootSecret, restore, 1, `nothing was added: .*in the file, .*read as 150 g, and would then be read as 150 kg`)

	other.run(rootSecret, "names predicate set note --unit g", 0, ".")
	other.run(rootSecret, restore, 0, `there already +1\b`)
	other.run(rootSecret, "names predicate list", 0, `mass +many +number g`)

	// After a correction here, the backup has nothing to add.
	other.run(rootSecret, "names predicate set note --unit=", 0, ".")
	other.run(rootSecret, "names predicate set note --unit mg", 0, ".")
	other.run(rootSecret, restore, 0, `added +0\b`)
}

func TestARestoreWithKeysCanKeepALeakedKeyOut(t *testing.T) {
	origin := startGuardedNode(t)
	leaked := origin.writeKey(nil)
	backups := filepath.Join(origin.dir, "backups")
	early := origin.run(rootSecret, "backup create --dir "+backups, 0, `stemedb-backup-[\d-]+`)
	origin.run(rootSecret, "keys revoke "+auth.IDOf(leaked), 0, ".")
	origin.run(rootSecret, "backup create --dir "+backups, 0, ".")
	restore := "backup restore --yes " + filepath.Join(backups, early)

	other := startGuardedNode(t)
	other.run(rootSecret, restore+" --apply-api-key-changes", 2, "needs --with-keys")
	other.run(rootSecret, restore+" --with-keys --apply-api-key-changes=false", 0, `was revoked by the API key root .* it is valid again`)
	other.run(leaked, "subjects", 0, ".")
	other.run(rootSecret, restore+" --with-keys", 0, `was revoked by the API key root .* the restore applies that`)
	other.run(leaked, "subjects", 4, "api_key_revoked")

	admin := origin.run(rootSecret, "keys create --name newer --role admin", 0, `stemedb_\w+`)
	origin.run(admin, "keys revoke root", 0, ".")
	origin.run(admin, "backup create --dir "+backups, 0, ".")
	other.run(rootSecret, restore+" --with-keys --apply-api-key-changes", 1, "no admin key would remain")
	other.run(rootSecret, restore+" --with-keys", 1, "(?s)no admin key would remain.*was revoked by")
	other.run(rootSecret, "keys list", 0, "root")
}
