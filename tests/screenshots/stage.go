package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const subject = "Semaglutide:Obesity:2.4mg"

// stage loads what the pictures show.
func (o options) stage(ctx context.Context, node, keys string) error {
	ingest := exec.CommandContext(ctx, filepath.Join(o.bin, "pharma-ingest"), "--api-url", node, "--keyring", keys, "--with-conflicts")
	if output, err := ingest.CombinedOutput(); err != nil {
		return fmt.Errorf("%w\n%s", err, output)
	}
	c, err := client.New([]string{node})
	if err != nil {
		return err
	}
	defer c.Close()
	ring, err := client.OpenKeyring(keys)
	if err != nil {
		return err
	}
	_, err = c.Settle(ctx, &assertion.Settlement{
		Subject: subject, Predicate: "weight_change_percent", Value: new(assertion.Number(-14.9)), By: "Pharmacy", Reason: "We quote the pivotal trial.",
	})
	if err != nil {
		return err
	}
	products, err := c.Query(ctx, client.Query{Predicate: "approval_date"})
	if err != nil {
		return err
	}
	s := &scene{ctx: ctx, client: c, ring: ring}
	for i := range products.Assertions {
		s.prices(products.Assertions[i].Subject, i)
	}
	return s.err
}

// prices states made-up prices of the nth product. No source of the corpus shares enough questions
// with others to be judged, while these do. The last two make the same mistakes.
func (s *scene) prices(product string, n int) {
	for _, list := range []struct {
		name      string
		class     assertion.SourceClass
		wrongEach int
		by        float64
	}{
		{"National price register", assertion.Regulatory, 100, 0},
		{"Hospital formulary", assertion.Expert, 13, 4},
		{"Wholesaler's catalogue", assertion.Expert, 7, 9},
		{"Price comparison site", assertion.Community, 3, 15},
		{"Discount newsletter", assertion.Community, 3, 15},
	} {
		price := float64(80 + 23*n)
		if (n+1)%list.wrongEach == 0 {
			price += list.by
		}
		s.state(list.name, madeUp(product, "list_price", assertion.Number(price), list.name, list.class))
	}
}

func madeUp(subject, predicate string, value assertion.ObjectValue, source string, class assertion.SourceClass) *client.ClaimBuilder {
	return client.NewClaim(subject, predicate, value).Source(source, class).Confidence(0.7).
		Metadata(map[string]string{"title": source, "note": "made up for this picture"})
}

// scene stores claims until the first error.
type scene struct {
	ctx    context.Context
	client *client.Client
	ring   *client.Keyring
	err    error
}

func (s *scene) state(author string, draft *client.ClaimBuilder) {
	key, err := s.ring.Key(author)
	if s.err = errors.Join(s.err, err); s.err != nil {
		return
	}
	claim, err := draft.Sign(key)
	if s.err = err; err != nil {
		return
	}
	_, s.err = s.client.Assert(s.ctx, claim)
}
