package writers

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// goClient is a client with what it has logged. It takes one call at a time.
type goClient struct {
	*client.Client
	log bytes.Buffer
}

func goDriver(t *testing.T) driver {
	var clients sync.Map
	return driver{"Go", func(c call) (_ reply, err error) {
		known, found := clients.LoadOrStore(c.URL, new(goClient))
		db := known.(*goClient)
		if !found {
			db.Client, err = client.New(strings.Split(c.URL, ","), client.WithLogger(slog.New(slog.NewTextHandler(&db.log, nil))))
			if err != nil {
				return reply{}, err
			}
			t.Cleanup(db.Close)
		}

		db.log.Reset()
		results, err := db.perform(t.Context(), c)
		return withError(reply{Results: results, Warnings: strings.Count(db.log.String(), "\n")}, err)
	}}
}

// withError puts an error that has a code into the reply, and returns any other.
func withError(r reply, err error) (reply, error) {
	if failed, ok := errors.AsType[*client.WriteError](err); ok {
		r.Stored = failed.Stored
	}
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		r.Code = refusal.Code
	}
	if invalid, ok := errors.AsType[*assertion.Error](err); ok {
		r.Code = invalid.Code
	}
	if r.Code == "" {
		return r, err
	}

	r.Message = err.Error()
	return r, nil
}

func (db *goClient) perform(ctx context.Context, c call) ([]result, error) {
	key := ed25519.NewKeyFromSeed(c.Seed[:])
	switch c.Do {
	case "set", "unset", "set_many":
		return db.set(ctx, c, key)
	case "retract":
		return oneResult(db.RetractClaim(ctx, key, c.Hashes[0], ""))
	}

	var claims []*assertion.Assertion
	for _, r := range c.Rows {
		builder := client.NewClaim(r.Subject, r.Predicate, assertion.Text(r.Value.(string))).Source(c.Source, assertion.Observational).Metadata(r.Metadata)
		if r.Timestamp != 0 {
			builder.At(uint64(r.Timestamp))
		}
		claim, err := builder.Sign(key)
		if err != nil {
			return nil, err
		}
		claims = append(claims, claim)
	}

	switch c.Do {
	case "assert":
		return oneResult(db.Assert(ctx, claims[0]))
	case "correct":
		return oneResult(db.CorrectClaim(ctx, key, claims[0], c.Source, "", c.Hashes...))
	}

	batch, err := db.AssertBatch(ctx, claims)
	if err != nil {
		return nil, err
	}
	var results []result
	for _, r := range batch.Results {
		results = append(results, result{Status: r.Status, Hash: *r.Hash, Counts: r.Counts, WhyNot: r.WhyNot})
	}
	return results, nil
}

func (db *goClient) set(ctx context.Context, c call, key ed25519.PrivateKey) ([]result, error) {
	w, err := db.Writer(c.Source, assertion.Observational, key)
	if err != nil {
		return nil, err
	}

	rows := make([]client.Row, len(c.Rows))
	for i, r := range c.Rows {
		rows[i] = client.Row{Subject: r.Subject, Predicate: r.Predicate, Value: r.Value,
			ValidFrom: timeOf(r.ValidFrom), ValidUntil: timeOf(r.ValidUntil), Confidence: r.Confidence, Metadata: r.Metadata}
		if r.Timestamp != 0 {
			rows[i].Timestamp = time.Unix(r.Timestamp, 0)
		}
	}
	if c.Do == "set_many" {
		return rowResults(w.SetMany(ctx, rows))
	}

	r := rows[0]
	options := []client.SetOption{client.Dated(r.Timestamp), client.During(r.ValidFrom, r.ValidUntil)}
	if c.Do == "unset" {
		return rowResult(w.Unset(ctx, r.Subject, r.Predicate, options...))
	}
	return rowResult(w.Set(ctx, r.Subject, r.Predicate, r.Value, options...))
}

func timeOf(bound string) time.Time {
	if bound == "" {
		return time.Time{}
	}
	return time.Unix(*assertion.ValidityBound(bound), 0)
}

func oneResult(r *v1.AssertResponse, err error) ([]result, error) {
	if err != nil {
		return nil, err
	}
	return []result{{Status: r.Status, Hash: r.Hash, Counts: r.Counts, WhyNot: r.WhyNot}}, nil
}

func rowResult(w *client.Written, err error) ([]result, error) {
	if err != nil {
		return nil, err
	}
	return rowResults([]client.Written{*w}, nil)
}

func rowResults(written []client.Written, err error) ([]result, error) {
	if err != nil {
		return nil, err
	}

	var results []result
	for _, w := range written {
		results = append(results, result{Status: w.Status, Hash: w.Hashes[0], Hashes: w.Hashes, Counts: &w.Counts, WhyNot: w.WhyNot, Standing: w.Standing})
	}
	return results, nil
}
