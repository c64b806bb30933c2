package peerbench

import (
	"context"
	"fmt"
	"net/url"
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	applicationJob = "application"
	// applicationQuestions are updated in turn, so record i is an update of question i % applicationQuestions.
	applicationQuestions = 1000

	applicationUpdates = "application: updates, each read back"
	applicationAnswers = "application: current answers"
	// The short forms ask with previously=false.
	shortUpdates = "application: updates, each read back as a short answer"
	shortAnswers = "application: short answers"
	// Full speed spreads what a node does periodically over many requests, so pacedAnswers come at pacedRate.
	pacedAnswers = "application: answers at 200 a second"
	pacedRate    = 200

	// slowestUpdate only ends a load that hangs.
	slowestUpdate = 100 * time.Millisecond
)

// newUpdates returns the dataset of an application that keeps its state in the database. It has one source and one
// signing key, and each update of a question has a new value and is dated a second after the one before.
func newUpdates(valueBytes int) *dataset {
	key, began := claimtest.Key(applicationJob), uint64(time.Now().Add(-24*time.Hour).Unix())

	return &dataset{keys: applicationQuestions, claim: func(i uint64) (*assertion.Assertion, error) {
		subject := fmt.Sprint("device-", i%applicationQuestions)
		date := began + i/applicationQuestions
		claim, err := client.NewClaim(subject, "status", assertion.Text(loadtest.Prose(i, valueBytes))).
			Source("monitor", assertion.Observational).At(date).Build()
		if err != nil {
			return nil, err
		}

		claim.Sign(key, claim.Timestamp)
		return claim, nil
	}}
}

// application gives each question a history, and then measures further updates and the current answers.
func application(ctx context.Context, t *trial) error {
	t.data = t.updates

	const batch = 100
	for range t.config.history { // one version at a time, so that they arrive in order
		version, err := t.writeLoad(applicationQuestions/batch, batch, t.toLeader)
		if err != nil {
			return err
		}

		// All questions get their running sums in the same version. On a small machine, that takes
		// longer than a request may wait behind the others.
		version.Workers = 1
		if _, err := t.measure(ctx, version); err != nil {
			return err
		}
	}

	if err := t.measureUpdates(ctx, applicationUpdates, false); err != nil {
		return err
	}
	if err := t.measureAnswers(ctx, applicationAnswers, false, 0); err != nil {
		return err
	}
	if err := t.measureAnswers(ctx, pacedAnswers, false, pacedRate); err != nil {
		return err
	}

	// These come before the next updates, so that both forms of answers are read from the same data.
	if err := t.measureAnswers(ctx, shortAnswers, true, 0); err != nil {
		return err
	}
	return t.measureUpdates(ctx, shortUpdates, true)
}

// measureAnswers reads so many answers a second, or as many as it can if rate is 0.
func (t *trial) measureAnswers(ctx context.Context, label string, short bool, rate float64) error {
	newest := t.data.records[t.stored-applicationQuestions : t.stored]
	answer := func(ctx context.Context, worker int, k uint64) error {
		return t.toLeader(ctx, worker, t.readCurrent(newest[k*stride%applicationQuestions], short))
	}
	return t.throughput(ctx, label, load{Load: loadtest.Load{Workers: defaultClients, Rate: rate, Do: answer}})
}

// measureUpdates writes the next updates, and after each one reads its question. It goes by their number and not by
// time, because a short load mostly measures the flush of the history that was written before it.
func (t *trial) measureUpdates(ctx context.Context, label string, short bool) error {
	l, err := t.writeLoad(t.config.updates, 1, t.toLeader)
	if err != nil {
		return err
	}
	l.Duration = patience + time.Duration(t.config.updates)*slowestUpdate

	write, records := l.Do, t.data.records[t.stored:]
	var questions [applicationQuestions]sync.Mutex // a stalled update must not be overtaken by the next one
	l.Do = func(ctx context.Context, worker int, k uint64) error {
		question := &questions[k%applicationQuestions]
		question.Lock()
		defer question.Unlock()

		if err := write(ctx, worker, k); err != nil {
			return err
		}
		return t.toLeader(ctx, worker, t.readCurrent(records[k], short))
	}

	before := t.stored
	if err := t.throughput(ctx, label, l); err != nil {
		return err
	}
	if done := t.stored - before; done < t.config.updates {
		return fmt.Errorf("only %d of %d updates were written in %v", done, t.config.updates, l.Duration)
	}
	return nil
}

// readCurrent asks for the current value of a record's question, which must be that of the record.
// etcd has only one form of answer.
func (t *trial) readCurrent(r record, short bool) request {
	if t.cluster.name == nameEtcd {
		return t.cluster.read(r)
	}

	question := url.Values{"subject": {r.claim.Subject}, "predicate": {r.claim.Predicate}}
	if short {
		question.Set("previously", "false")
	}
	return request{path: "/v1/answer?" + question.Encode(), want: `"shown":[{"value":{"type":"Text","value":"` + r.value + `"`}
}

// expectedRecords is how many records each node must hold. etcd counts a key once, however often it was written.
func (t *trial) expectedRecords() int {
	if t.data.keys > 0 && t.cluster.name == nameEtcd {
		return min(t.stored, t.data.keys)
	}
	return t.stored
}
