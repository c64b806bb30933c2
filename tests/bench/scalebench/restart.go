package scalebench

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

func (b *benchmark) measureRestarts(ctx context.Context) error {
	if err := b.restart(ctx, "after a restart", func() error { return b.large.Stop(stopWithin) }); err != nil {
		return err
	}
	return b.restart(ctx, "after a kill", b.large.Kill)
}

// restart ends the node once it is idle, and starts it again. It must then list as many disputes as before.
func (b *benchmark) restart(ctx context.Context, when string, end func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	n := b.large
	if err := n.finishBackgroundWork(ctx, b.idleFor); err != nil {
		return err
	}
	before, err := harness.AwaitDisputes(ctx, n.Node)
	if err != nil {
		return err
	}
	n.memory() // because the peak of a process ends with it
	if err := end(); err != nil {
		return err
	}
	began := time.Now()
	if err := n.Start(); err != nil {
		return err
	}
	var (
		prover    sync.WaitGroup
		proofTook time.Duration
		proofErr  error
	)
	prover.Go(func() {
		proofErr = harness.Retry(ctx, n.Node, func(db *client.Client) error { return b.prove(ctx, db) })
		proofTook = time.Since(began)
	})
	after, err := harness.AwaitDisputes(ctx, n.Node)
	disputesTook := time.Since(began)
	prover.Wait()
	if err := errors.Join(err, proofErr); err != nil {
		return err
	}
	if after != before {
		return fmt.Errorf("%s the node lists %d disputes instead of %d", when, after, before)
	}
	b.judge("the first page of disputes "+when, disputesTook.Seconds(), restartGoal)
	b.judge("the first proof "+when, proofTook.Seconds(), restartGoal)
	return nil
}

// prove fetches a checkpoint, and the proof that it includes a claim from the middle of the load.
func (b *benchmark) prove(ctx context.Context, db *client.Client) error {
	claim, err := b.corpus.claim(b.claims / 2)
	if err != nil {
		return err
	}
	answer, err := db.Checkpoint(ctx, client.Consistency{})
	if err != nil {
		return err
	}
	_, err = db.ProveInclusion(ctx, claim.ContentHash(), answer.Checkpoint.Size, client.Consistency{})
	return err
}
