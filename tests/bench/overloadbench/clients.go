package overloadbench

import (
	"context"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// clients are those of one SDK.
type clients interface {
	// send returns the error of a request once its client has ended it.
	send(context.Context, request) error
	close() error
}

// request is a write if it has a claim, and otherwise asks for the status of its subject.
type request struct {
	Client  int                  `json:"client"`
	Subject string               `json:"subject"`
	Claim   *assertion.Assertion `json:"claim,omitempty"`
}

// clientSetup says how the clients of an application behave.
type clientSetup struct {
	sdk      string
	count    int
	retries  bool
	patience time.Duration
}

// endpoints returns those of each client. A client without retries knows only one, so that the load stays even.
func (s clientSetup) endpoints(urls []string) [][]string {
	all := make([][]string, s.count)
	for i := range all {
		first := i % len(urls)
		all[i] = urls[first : first+1]
		if s.retries {
			all[i] = slices.Concat(urls[first:], urls[:first])
		}
	}
	return all
}

func (s clientSetup) start(ctx context.Context, c *cluster, urls []string) (clients, error) {
	if s.sdk == noSDK {
		return newPlainClients(c, urls, c.key, s.patience)
	}
	if s.sdk != goSDK {
		return startDriver(ctx, s, c, urls)
	}

	options := []client.Option{client.StartAt(0)}
	if !s.retries {
		options = append(options, client.WithAttempts(1))
	}

	started := &goClients{setup: s}
	for _, endpoints := range s.endpoints(urls) {
		db, err := c.client(endpoints, options...)
		if err != nil {
			return nil, err
		}
		started.all = append(started.all, db)
	}
	return started, nil
}

type goClients struct {
	setup clientSetup
	all   []*client.Client
}

func (g *goClients) send(ctx context.Context, r request) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	if g.setup.retries { // the SDK divides a deadline among its attempts
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(ctx, g.setup.patience)
		defer stop()
	} else { // with a deadline, the SDK would give up shortly before it
		defer time.AfterFunc(g.setup.patience, cancel).Stop()
	}

	db := g.all[r.Client]
	if r.Claim != nil {
		_, err := db.Assert(ctx, r.Claim)
		return err
	}
	_, err := db.Answer(ctx, client.Query{Subject: r.Subject, Predicate: "status"})
	return err
}

func (g *goClients) close() error {
	for _, db := range g.all {
		db.Close()
	}
	return nil
}
