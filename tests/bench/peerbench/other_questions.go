package peerbench

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// questionsJobs begins the names of the jobs that read other questions than the application's, which suit a cache less.
const questionsJobs = "questions"

// questionShape describes questions that are written once, and then read in both forms.
type questionShape struct {
	label   string
	sources int
	class   assertion.SourceClass
	// readOnce says that no question is asked twice. There are then as many as -updates for each form.
	readOnce bool
}

var (
	questionsReadOnce = questionShape{"questions that are read once", 1, assertion.Observational, true}
	withThreeSources  = questionShape{"questions with three sources", 3, assertion.Observational, false}
	// The support of this class, which is the default of the Python SDK, falls with each second.
	ofDefaultClass = questionShape{"questions of the default class", 1, assertion.Anecdotal, false}
)

// dataset has a claim of the first source for each question, then one of the next. The sources agree.
func (s questionShape) dataset(questions, valueBytes int) *dataset {
	date := uint64(time.Now().Add(-24 * time.Hour).Unix())

	return &dataset{keys: questions, claim: func(i uint64) (*assertion.Assertion, error) {
		question, source := i%uint64(questions), fmt.Sprint("monitor-", i/uint64(questions))
		return client.NewClaim(fmt.Sprint("device-", question), "status", assertion.Text(loadtest.Prose(question, valueBytes))).
			Source(source, s.class).At(date).Sign(claimtest.Key(source))
	}}
}

func (s questionShape) run(ctx context.Context, t *trial) error {
	const batch = 100
	questions := applicationQuestions
	if s.readOnce {
		questions = (2*t.config.updates + batch - 1) / batch * batch
	}

	t.data = s.dataset(questions, t.config.valueBytes)
	claims, err := t.writeLoad(s.sources*questions/batch, batch, t.toLeader)
	if err != nil {
		return err
	}
	claims.Workers, claims.Duration = 1, time.Duration(s.sources*questions)*slowestUpdate
	if _, err := t.measure(ctx, claims); err != nil {
		return err
	}

	for i, form := range []string{"current answers", "short answers"} {
		asked, reads := t.data.records[:questions], load{Load: loadtest.Load{Workers: defaultClients}}
		if s.readOnce {
			asked = asked[i*questions/2:][:questions/2]
			reads.Count = uint64(len(asked))
		}

		reads.Do = func(ctx context.Context, worker int, k uint64) error {
			return t.toLeader(ctx, worker, t.readCurrent(asked[k*stride%uint64(len(asked))], i == 1))
		}
		if err := t.throughput(ctx, s.label+": "+form, reads); err != nil {
			return err
		}
	}
	return nil
}
