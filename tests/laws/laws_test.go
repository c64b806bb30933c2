package laws

import (
	"flag"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/clustertest"
)

var (
	runs = flag.Int("runs", 8, "how many random worlds to try")
	seed = flag.Int("seed", 1, "the seed of the first; each further one takes the next number")
)

// runsOfANode keeps the node small, so that late runs cost no more than early ones.
const runsOfANode = 20

func startNode(t *testing.T) *clustertest.Cluster {
	t.Helper()
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"search-enabled": "false"}})
	api := cluster.Client()
	cluster.WaitFor("the newest command format", func() bool { _, err := api.RaiseFormat(t.Context()); return err == nil })
	return cluster
}

func TestLaws(t *testing.T) {
	for first, end := *seed, *seed+*runs; first < end; first += runsOfANode {
		t.Run(fmt.Sprint("from ", first), func(t *testing.T) {
			cluster := startNode(t)
			api := cluster.Client()
			for number := first; number < min(first+runsOfANode, end); number++ {
				t.Run(fmt.Sprint(number), func(t *testing.T) {
					t.Parallel()
					r := &run{T: t, dice: diceOf(number), number: number, url: cluster.URLs()[0], api: api}
					w := r.world(r.oneIn(3))
					defer func() {
						if t.Failed() {
							t.Logf("-seed %d -runs 1 repeats this world:\n%s", number, w)
						}
					}()
					if turn := number % (len(ways) + 1); turn < len(ways) {
						r.checkJob(w, ways[turn])
					} else {
						r.checkTools(w)
					}
				})
			}
		})
	}
}

// way is a way to run a job. Files get other modification times in each.
type way struct {
	name    string
	deliver func(d *delivery, w *world)
}

var ways = []way{
	{"twice, with the rows in another order", func(d *delivery, w *world) {
		w = w.clone()
		for i := range w.sources {
			w.sources[i].rows = shuffled(d.dice, w.sources[i].rows)
		}
		d.stateNotes(w)
		d.load(w, w.sources...)
		d.decide(w)
		d.load(w, w.sources...)
	}},
	{"source by source in another order, before the job", func(d *delivery, w *world) {
		var inJob []source
		for _, s := range shuffled(d.dice, w.sources) {
			if d.oneIn(3) {
				inJob = append(inJob, s)
				d.load(w, inJob...)
			} else {
				d.importFile(w, s, fmt.Sprint("--edition=", !d.oneIn(3)))
			}
		}
		d.stateNotes(w)
		d.load(w, w.sources...)
		d.decide(w)
	}},
	{"through earlier editions", func(d *delivery, w *world) {
		if d.oneIn(3) { // it comes back to a file that it had before
			d.load(w, w.sources...)
		}
		earlier := d.earlier(w)
		d.load(earlier, shuffled(d.dice, earlier.sources)...)
		d.stateNotes(w)
		d.load(w, w.sources...)
		d.decide(w)
	}},
	{"with other loads that are interrupted or undone", func(d *delivery, w *world) {
		other := d.earlier(w)
		d.interrupt(pick(d.dice, w, other))
		d.load(w, w.sources...)
		d.stateNotes(w)
		if id := d.load(other, shuffled(d.dice, other.sources)...); id != "" {
			d.stemectl("imports", "undo", id, "--keyring", d.keyring())
		}
		d.decide(w)
	}},
	{"with other signing keys, before and after the decisions", func(d *delivery, w *world) {
		earlier := d.earlier(w)
		d.load(earlier, earlier.sources...)
		d.keys = "colleague"
		d.load(w, w.sources...)
		d.stateNotes(w)
		d.decide(w)
		d.keys = "successor"
		d.load(w, w.sources...)
	}},
	{"through the console, before the job takes over", func(d *delivery, w *world) {
		d.load(w)
		earlier := d.earlier(w)
		d.upload(earlier, pick(d.dice, earlier.sources...))
		for _, s := range shuffled(d.dice, w.sources) {
			d.upload(w, s)
		}
		d.stateNotes(w)
		d.decide(w)
		d.keys = "job"
		d.load(w, w.sources...)
	}},
	{"after claims, decisions, rules and keys that no longer count", deliverAfterStrays},
}

func (r *run) checkJob(w *world, other way) {
	plain := r.delivery()
	plain.load(w, w.sources...)
	plain.stateNotes(w)
	plain.decide(w)
	want := plain.table(w)
	r.checkVerdicts(w, plain.answers())

	d := r.delivery()
	other.deliver(d, w)
	if got := d.table(w); got != want {
		r.Errorf("an accident: run %s, the job gives\n%s\ninstead of\n%s", other.name, got, want)
	}

	if r.oneIn(3) {
		plain.checkEvent(w, want)
		return
	}
	edited, q, added := r.edit(w)
	failed := r.Failed()
	defer func() {
		if r.Failed() && !failed {
			r.Logf("that was after this edit of the files:\n%s", cmp.Diff(w.String(), edited.String()))
		}
	}()
	plain.load(edited, edited.sources...)
	r.checkSideEffects(fmt.Sprint("changing ", q), only(q), want, plain.table(w))
	answers := plain.answers()
	r.checkVerdicts(edited, answers)
	r.checkChallenge(edited, q, added, answers[q])
}

func calm(a *v1.Answer) bool {
	return a.Verdict == v1.VerdictConfirmed || a.Verdict == v1.VerdictSingleSource
}

// checkVerdicts compares the answers with what the world states. A calm one has no rival, and one on
// which everybody agrees is calm.
func (r *run) checkVerdicts(w *world, answers map[question]*v1.Answer) {
	for _, p := range w.predicates {
		for _, subject := range subjects {
			given, denied := w.stated(subject, p)
			a := answers[question{subject, p.name}]
			switch {
			case len(given) == 0:
				continue
			case a == nil:
				r.Errorf("%s of %s has no answer", p.name, subject)
				continue
			case a.Settled != nil:
				continue
			}
			agreed := p.many() || !slices.ContainsFunc(given, func(other []int) bool { return !slices.Equal(other, given[0]) })
			contradicted := slices.ContainsFunc(slices.Concat(given...), func(meaning int) bool { return slices.Contains(denied, meaning) })
			if rival := !agreed || contradicted; rival && calm(a) && !p.changes() { // an outdated value is no rival
				r.Errorf("a hidden rival: %s of %s is %q, %s", p.name, subject, a.Text, a.Verdict)
			} else if !rival && !calm(a) && !p.chained {
				r.Errorf("a false dispute: %s of %s is %q, %s", p.name, subject, a.Text, a.Verdict)
			}
		}
	}
}

// checkChallenge wants a decision to be challenged if a source has begun to give a rival.
func (r *run) checkChallenge(w *world, q question, added []string, a *v1.Answer) {
	p := w.predicates[0]
	for _, one := range w.decisions {
		rival := slices.ContainsFunc(added, func(value string) bool { return value != unknown && p.meaning(value) != p.meaning(one.value) })
		if one.question == q && rival && !p.many() && a.Verdict != v1.VerdictChallenged {
			r.Errorf("a hidden rival: %v is %q, %s, although %q came after the decision", q, a.Text, a.Verdict, added)
		}
	}
}
