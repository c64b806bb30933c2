package main

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// everything stands for all subjects in cache.stale.
const everything = ""

// cache is a copy of all prices. One goroutine marks what has changed, and another reads it again, so
// a burst of changes costs one read for up to a hundred products.
type cache struct {
	db   *client.Client
	wake chan struct{}

	mu     sync.Mutex
	prices map[string]price // by subject; nil until they are loaded
	stale  map[string]bool
}

func newCache(db *client.Client) *cache {
	return &cache{db: db, wake: make(chan struct{}, 1), stale: map[string]bool{}}
}

// run keeps the copy up to date until ctx ends. After an error, such as a restore of the cluster, it starts afresh.
func (c *cache) run(ctx context.Context) {
	for {
		group, running := errgroup.WithContext(ctx)
		group.Go(func() error { return c.watch(running) })
		group.Go(func() error { return c.refreshStale(running) })
		err := group.Wait()
		c.replace(nil)

		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
			slog.Warn("loading the prices again", "error", err)
		}
	}
}

// watch takes its position before the prices are loaded, so that no change falls in between.
func (c *cache) watch(ctx context.Context) error {
	start, err := c.db.Query(ctx, client.Query{Subject: prefix + "*", Limit: 1})
	if err != nil {
		return err
	}
	c.markStale(everything)

	prices := client.Query{Subject: prefix + "*", Predicate: "price", AllEvents: true}
	for change, err := range c.db.Watch(ctx, strconv.FormatUint(start.Index, 10), prices) {
		if err != nil {
			return err
		}
		if change.Event.Questions == nil {
			c.markStale(everything)
			continue
		}
		for _, question := range *change.Event.Questions {
			c.markStale(question.Subject)
		}
	}
	return ctx.Err()
}

func (c *cache) refreshStale(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-c.wake:
		}
		if err := c.refresh(ctx, c.takeStale()); err != nil {
			return err
		}
	}
}

func (c *cache) refresh(ctx context.Context, subjects map[string]bool) error {
	if subjects[everything] {
		prices, err := readPrices(ctx, c.db, prefix+"*")
		if err != nil {
			return err
		}
		c.replace(prices)
		return nil
	}

	for some := range slices.Chunk(slices.Collect(maps.Keys(subjects)), v1.MaxTableEntities) {
		prices, err := readPrices(ctx, c.db, some...)
		if err != nil {
			return err
		}
		c.update(some, prices)
	}
	return nil
}

func (c *cache) markStale(subject string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stale[subject] = true
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *cache) takeStale() map[string]bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	stale := c.stale
	c.stale = map[string]bool{}
	return stale
}

func (c *cache) replace(prices map[string]price) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.prices = prices
}

// update stores what was read of some subjects. Those without a price are deleted.
func (c *cache) update(subjects []string, prices map[string]price) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.prices == nil {
		return
	}

	for _, subject := range subjects {
		delete(c.prices, subject)
	}
	maps.Copy(c.prices, prices)
}

func (c *cache) all() map[string]price {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.prices)
}
