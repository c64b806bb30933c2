package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/pharma-ingest/corpus"
	"github.com/stemedb/stemedb/internal/process/exitcode"
)

// ingest signs the corpus and sends it. The report is nil if nothing was
// answered; with an error, it holds what was answered until then.
func ingest(ctx context.Context, o options) (*report, error) {
	entries, err := corpus.Load(o.withConflicts)
	if err != nil {
		return nil, fmt.Errorf("load the corpus: %w", err)
	}
	if o.dryRun {
		return planned(entries), nil
	}
	keys, err := client.OpenKeyring(o.keyring)
	if err != nil {
		return nil, err
	}
	now := uint64(time.Now().Unix())
	claims, err := corpus.Sign(entries, keys.Key, now)
	if err != nil {
		return nil, err
	}
	db, err := client.New(o.urls, client.WithAPIKey(o.apiKey), client.WithLogger(slog.New(slog.DiscardHandler)))
	if err != nil {
		return nil, err
	}
	defer db.Close()
	newly, exist, err := corpus.Describe(ctx, db)
	described := &predicates{Described: newly, Exist: exist, Problem: problem(err)}
	answer, err := db.AssertBatch(ctx, claims)
	if answer == nil || err != nil && len(answer.Results) == 0 {
		return nil, err
	}
	r := answered(entries, answer)
	r.Cluster, r.Predicates = &destination{URLs: db.Endpoints(), From: o.urlsFrom}, described
	if err == nil {
		named, err := corpus.NameAgents(ctx, db, entries, keys.Key, now)
		r.Names = &names{Agents: named, Problem: problem(err)}
	}
	if err == nil && r.Summary.Refused > 0 {
		err = &exitcode.Error{Code: exitRefused, Err: fmt.Errorf("%d of %d claims were refused", r.Summary.Refused, len(entries))}
	}
	return r, err
}

// problem is the text of a failure that is only reported. The claims are of use without descriptions
// and names, which a key may lack the right for.
func problem(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// asCoded gives an error its exit code, if it has none yet.
func asCoded(err error) error {
	var coded *exitcode.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &coded):
		return &exitcode.Error{Code: coded.Code, Err: err}
	case unavailable(err):
		return &exitcode.Error{Code: exitUnavailable, Err: err}
	}
	return &exitcode.Error{Code: exitError, Err: err}
}

// unavailable reports whether the same run may succeed later: nobody answered, or
// the cluster could take no write.
func unavailable(err error) bool {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		switch refusal.Status {
		case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
			return true
		}
		return false
	}
	return errors.Is(err, client.ErrUnreachable) && !errors.Is(err, context.Canceled)
}

// answered reports what the cluster said, claim by claim.
func answered(entries []corpus.Entry, answer *v1.BatchResponse) *report {
	r := &report{}
	for i, result := range answer.Results {
		line := lineOf(entries[i], string(result.Status))
		line.Code, line.Field, line.Detail, line.Fix = result.Code, result.Field, result.Detail, result.Fix
		r.add(line)
	}
	return r
}

// planned reports what a run would send.
func planned(entries []corpus.Entry) *report {
	r := &report{}
	for _, e := range entries {
		r.add(lineOf(e, statusPlanned))
	}
	return r
}
