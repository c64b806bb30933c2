package clustertest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

const (
	// ponds is the number of small questions that are loaded first.
	ponds = 40
	// lakeClaims is what an import adds to a large question. Nodes treat questions with more than 200 differently.
	lakeClaims = 210
	// brooks is the number of questions that begin with brookClaims, and get two more from each import. So they pass
	// the sizes at which versions differ in whether they keep sums, while the nodes change their versions.
	brooks, brookClaims = 6, 24
	// manyForged is more claims than one slice of a revocation takes from cluster version 6 on.
	manyForged = 1100
	// tarns is the number of rows in each edition of the job.
	tarns = 10
	// betweenRounds leaves the processor to the nodes. A round starts seven processes, and all that it
	// writes is read back after each phase. A restart still takes long enough to meet a round.
	betweenRounds = 500 * time.Millisecond
)

// oldWriter writes in rounds with the stemectl of the previous version. All its questions are about
// water levels: lakes have hundreds of claims, and ponds and wells have a few.
type oldWriter struct {
	c       *Cluster
	program string
	// since is the timestamp of the first round. Each later round is dated a second later.
	since  int64
	rounds atomic.Int64
	// stop lets the round end that has begun, and waits for it.
	stop func()

	mu       sync.Mutex // is held during a round
	imports  int
	editions int
	claims   []assertion.Hash // all that were acknowledged
	// keyChanges are the revocations and rotations so far.
	keyChanges []*keyChanges
	// mentions has, for some words, the subjects that have a value with that word.
	mentions map[string]map[string]bool
}

// startOldWriter loads a cluster, and goes on writing until it is stopped.
func startOldWriter(c *Cluster) *oldWriter {
	w := &oldWriter{
		c: c, program: BinaryOf(c.t, versions.Previous, "stemectl"), since: time.Now().Add(-24 * time.Hour).Unix(),
		mentions: map[string]map[string]bool{"overflowing": {}, "frozen": {}},
	}
	w.run("keys", "generate", w.key("ana"))
	w.run("keys", "generate", w.key("ben"))
	w.run("alias", "Old Mere", "lake-mixed")
	w.importTable()
	w.loadEdition(w.program)
	ctx, cancel := context.WithCancel(c.t.Context())
	var wg sync.WaitGroup
	w.stop = func() { cancel(); wg.Wait() }
	wg.Go(func() {
		for pause(ctx, betweenRounds) && !c.t.Failed() {
			w.round()
		}
	})
	return w
}

func (w *oldWriter) key(name string) string { return filepath.Join(w.c.Dir, name+".pem") }

func (w *oldWriter) checkpoint() string { return filepath.Join(w.c.Dir, "checkpoint.json") }

func (w *oldWriter) run(args ...string) (output string) {
	output, exit := runCtl(w.c, w.program, w.c.Nodes, args...)
	if exit != 0 {
		w.c.t.Errorf("stemectl %v of the old version: exit code %d, %s", args, exit, output)
	}
	return output
}

// round writes one record of every kind, on old questions and on a new one.
func (w *oldWriter) round() {
	w.mu.Lock()
	defer w.mu.Unlock()
	round := w.rounds.Load()
	at, number := strconv.FormatInt(w.since+round, 10), strconv.FormatInt(round%3, 10)
	state := func(signer, subject, source string, value ...string) assertion.Hash {
		output := w.run(append([]string{
			"assert", "-o", "json", "--key", w.key(signer), "--subject", subject, "--predicate", "level",
			"--source", fmt.Sprint(source, "-", round%5), "--class", "Expert", "--timestamp", at,
		}, value...)...)
		var answer v1.AssertResponse
		start := max(strings.Index(output, "{"), 0) // during an election, a note on trying again comes first
		if err := json.NewDecoder(strings.NewReader(output[start:])).Decode(&answer); err != nil {
			w.c.t.Errorf("%v in %s", err, output)
		}
		if signer == "ana" { // ben only signs her claims
			w.claims = append(w.claims, answer.Hash)
		}
		return answer.Hash
	}
	pond, well := fmt.Sprint("pond-", round%ponds), fmt.Sprint("well-", round)
	state("ana", pond, "warden", "--type", "text", "--value", "overflowing since the storm")
	state("ana", well, "warden", "--type", "text", "--value", "frozen to the bottom")
	w.mentions["overflowing"][pond], w.mentions["frozen"][well] = true, true
	state("ana", "lake-plain", "warden", "--type", "number", "--value", number)
	state("ben", "lake-plain", "warden", "--type", "number", "--value", number)
	denial := state("ana", "lake-mixed", "diver", "--type", "number", "--value", number, "--denies")
	aliased := state("ana", "Old Mere", "warden", "--type", "number", "--value", number)
	switch round % 4 {
	case 0:
		w.run("supersede", "--key", w.key("ana"), "--reason", "misread", "--by", aliased.String(), denial.String())
	case 1:
		w.run("supersede", "--key", w.key("ana"), "--reason", "misread", aliased.String())
	case 2:
		w.run("settle", "--subject", pond, "--predicate", "level", "--type", "number", "--value", "1", "--reason", "measured again")
	case 3:
		w.run("alias", fmt.Sprint("Spring ", round), well)
	}
	w.rounds.Add(1)
}

// nextRound waits until the round that has begun is over, and ends the test if a command has failed.
func (w *oldWriter) nextRound() {
	w.c.t.Helper()
	done := w.rounds.Load()
	w.c.WaitFor("the writer goes on", func() bool { return w.rounds.Load() > done || w.c.t.Failed() })
	if w.c.t.Failed() {
		w.c.t.FailNow()
	}
}

// importTable adds claims in batches: to every pond and brook and the two old lakes, and to a new lake.
func (w *oldWriter) importTable() {
	w.mu.Lock()
	defer w.mu.Unlock()
	rows := []string{"subject,source,class,level"}
	add := func(subject string, count int) {
		for i := range count {
			class := []string{"Community", "Observational", "Expert"}[i%3]
			rows = append(rows, fmt.Sprintf("%s,gauge-%d,%s,%d", subject, i+w.imports, class, (i*i+w.imports)%7))
		}
	}
	old, brook := lakeClaims, brookClaims
	if w.imports > 0 {
		old, brook = 20, 2
	}
	for i := range brooks {
		add(fmt.Sprint("brook-", i), brook)
	}
	add("lake-plain", old)
	add("lake-mixed", old)
	add(fmt.Sprint("lake-", w.imports), lakeClaims)
	for i := range ponds {
		add(fmt.Sprint("pond-", i), 1+i%2)
	}
	file, at := filepath.Join(w.c.Dir, fmt.Sprintf("levels-%d.csv", w.imports)), uint64(w.since)-1000+uint64(w.imports)
	w.c.do(os.WriteFile(file, []byte(strings.Join(rows, "\n")), 0o600))
	w.run("import", file, "--keyring", filepath.Join(w.c.Dir, "keyring"), "--timestamp", strconv.FormatUint(at, 10), "--batch", "100",
		"--subject-column", "subject", "--source-column", "source", "--class-column", "class", "--value-columns", "level", "--object-type", "number")
	w.imports++

	// An import prints no hashes, so its claims are recognised by their timestamp.
	want := len(w.claims) + len(rows) - 1
	for claim, err := range w.c.Client().All(w.c.t.Context(), client.Query{AsOf: &at, Limit: v1.MaxLimit}) {
		w.c.do(err)
		if claim.Timestamp == at {
			w.claims = append(w.claims, claim.Hash)
		}
	}
	if len(w.claims) != want {
		w.c.t.Fatalf("%d claims after the import of %s, want %d", len(w.claims), file, want)
	}
}

// tarnsTable is the table of the current edition. From one to the next, a tarn goes, one comes, and every other one changes.
func (w *oldWriter) tarnsTable() string {
	table := "subject,depth\n"
	for i := w.editions; i < w.editions+tarns; i++ {
		table += fmt.Sprintf("tarn-%02d,%d\n", i, 100*i+i%2*w.editions)
	}
	return table
}

// loadEdition loads the next edition of a job with the stemectl of either version.
func (w *oldWriter) loadEdition(program string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	const spec = `
sources:
  soundings: {file: tarns.csv, mapping: {subject_column: subject, value_columns: [depth], object_type: number}}
predicates:
  depth: {type: number, decay: none}
`
	c, job := w.c, filepath.Join(w.c.Dir, "tarns.yaml")
	w.editions++
	c.do(os.WriteFile(job, []byte(spec), 0o600))
	c.do(os.WriteFile(filepath.Join(c.Dir, "tarns.csv"), []byte(w.tarnsTable()), 0o600))
	c.ctlOf(program, c.Nodes...)("load", job, "--keyring", filepath.Join(c.Dir, "keyring"))
	for claim, err := range c.Client().All(c.t.Context(), client.Query{Predicate: "depth"}) {
		c.do(err)
		if !slices.Contains(w.claims, claim.Hash) {
			w.claims = append(w.claims, claim.Hash)
		}
	}
}

// changeKeys revokes a key and rotates another. The first revoked key has many claims.
func (w *oldWriter) changeKeys() {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, forged := w.c, 3
	if len(w.keyChanges) == 0 {
		forged = manyForged
	}
	changes := changeKeys(c.user(w.program, c.Nodes...), c.Client(), fmt.Sprint("yard-", len(w.keyChanges)), forged)
	w.keyChanges, w.claims = append(w.keyChanges, changes), append(w.claims, changes.claims...)
}

// subjects are those whose answers are compared: the old and the newest lakes, the brooks, and some ponds and wells.
func (w *oldWriter) subjects() []string {
	last := w.rounds.Load() - 1
	subjects := []string{
		"lake-plain", "lake-mixed", "Old Mere", "lake-0", fmt.Sprint("lake-", w.imports-1),
		"pond-0", "pond-1", "pond-2", fmt.Sprint("pond-", last%ponds), "well-0", fmt.Sprint("well-", last),
	}
	for i := range brooks {
		subjects = append(subjects, fmt.Sprint("brook-", i))
	}
	return subjects
}
