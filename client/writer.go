package client

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// standingParameter asks for the denials and announced periods that stay. Nodes that do not know
// complete values refuse it, and so store nothing that they would misread.
const standingParameter = "standing"

// Writer writes facts for one signer on one source. Each value or list replaces what that signer, or
// one of its predecessor keys, has said before. It is safe for concurrent use.
type Writer struct {
	client *Client
	source string
	class  assertion.SourceClass
	key    ed25519.PrivateKey
	// unchangedSince is nil unless its writes have a condition.
	unchangedSince *uint64
	clusterID      string
}

// Writer returns a handle for the source with a name or URL. If key is nil, it reads the key in
// SigningKeyVariable. It never makes a key, because all replicas of a service must sign with the same one.
func (c *Client) Writer(source string, class assertion.SourceClass, key ed25519.PrivateKey) (*Writer, error) {
	if source == "" || len(source) > assertion.MaxURIBytes || !utf8.ValidString(source) {
		return nil, &assertion.Error{Code: assertion.CodeSourceInvalid, Field: "source",
			Detail: fmt.Sprintf("%.80q cannot name a source", source), Fix: fmt.Sprintf("give 1 to %d bytes of UTF-8", assertion.MaxURIBytes)}
	}

	if key == nil {
		var err error
		key, err = KeyFromEnvironment()
		if err != nil {
			return nil, fmt.Errorf("a writer needs a signing key, the same in all replicas: %w", err)
		}
	}
	if len(key) != ed25519.PrivateKeySize {
		return nil, fmt.Errorf("the signing key has %d bytes, not %d: use LoadKey or ed25519.NewKeyFromSeed", len(key), ed25519.PrivateKeySize)
	}

	return &Writer{client: c, source: source, class: class, key: key}, nil
}

// Set states that the source gives this value or list, and no other. Row says what a value may be,
// and SetMany what the errors are.
func (w *Writer) Set(ctx context.Context, subject, predicate string, value any, options ...SetOption) (*Written, error) {
	row := Row{Subject: subject, Predicate: predicate, Value: value}
	for _, option := range options {
		option(&row)
	}

	results, err := w.SetMany(ctx, []Row{row})
	if err != nil {
		return nil, err
	}
	return &results[0], nil
}

// Unset states that the source gives no value any more, so that other sources answer. The signer's
// denials and announced periods stay, and the result names them.
func (w *Writer) Unset(ctx context.Context, subject, predicate string, options ...SetOption) (*Written, error) {
	return w.Set(ctx, subject, predicate, []any{}, options...)
}

// SetMany sets any number of rows in their order, and returns a result for each.
//
// If a row is invalid, nothing is sent, and the error wraps an *assertion.Error. If a row is refused or
// quarantined, or a request fails, the error is a *WriteError. So it is, with v1.CodeOtherSigner, if a row cannot replace
// what another signing key says for the source. UnchangedSince makes the rows one transaction.
func (w *Writer) SetMany(ctx context.Context, rows []Row) ([]Written, error) {
	now := uint64(time.Now().Unix())
	statements := make([]*statement, len(rows))
	for i := range rows {
		s, err := w.statementOf(&rows[i], now)
		if err != nil {
			return nil, fmt.Errorf("row %d: %w", i, err)
		}
		statements[i] = s
	}

	if w.unchangedSince != nil {
		return w.writeTogether(ctx, statements)
	}

	results := make([]Written, 0, len(rows))
	for len(results) < len(rows) {
		part, err := w.write(ctx, nextRequest(statements[len(results):]))
		if err != nil {
			return results, newWriteError(results, fmt.Errorf("row %d and those after it may not be stored: %w", len(results), err))
		}
		results = append(results, part...)
	}

	for i := range results {
		if results[i].Err != nil {
			return results, newWriteError(results, fmt.Errorf("row %d (%q, %q): %w", i, rows[i].Subject, rows[i].Predicate, results[i].Err))
		}
	}
	return results, contradiction(statements, results)
}

// nextRequest returns the first statements that fit into one request, so that no list is split.
func nextRequest(statements []*statement) []*statement {
	claims, size := 0, 0
	for i, s := range statements {
		claims += len(s.claims)
		size += s.size
		if claims > v1.MaxBatchClaims || size > RequestBytes {
			return statements[:i]
		}
	}
	return statements
}

// write stores the statements of one request, and then once more those that need it.
func (w *Writer) write(ctx context.Context, statements []*statement) ([]Written, error) {
	if err := w.send(ctx, statements); err != nil {
		return nil, err
	}

	unchecked := slices.DeleteFunc(slices.Clone(statements), func(s *statement) bool { return s.result.reason() != v1.ReasonUnchecked })
	if len(unchecked) > 0 { // the node may be behind
		w.client.leave(int(w.client.preferred.Load()))
	}
	if err := w.send(ctx, unchecked); err != nil {
		return nil, err
	}

	redated, err := redateBlocked(statements)
	if err != nil {
		return nil, err
	}
	if err := w.send(ctx, redated); err != nil {
		return nil, err
	}

	results := make([]Written, len(statements))
	for i, s := range statements {
		results[i] = s.outcome()
		w.warn(ctx, &results[i])
	}
	return results, nil
}

// warn logs what is wrong with a row, unless the caller gets that as an error.
func (w *Writer) warn(ctx context.Context, result *Written) {
	if result.Err == nil && result.reason() != v1.ReasonOtherSigner {
		w.client.warnings.note(ctx, result.WhyNot, result.Warnings)
	}
}

// redateBlocked finds the undated statements that a faster clock is in the way of, and dates them so that
// they win. Later statements on their questions move with them, to keep the order of the rows.
func redateBlocked(statements []*statement) ([]*statement, error) {
	var redated []*statement
	winsAt := map[assertion.Question]uint64{}
	for _, s := range statements {
		if s.dated || s.result.Err != nil {
			continue
		}

		question := assertion.Question{Subject: s.template.Subject, Predicate: s.template.Predicate}
		if s.result.reason() == v1.ReasonSlowerClock {
			winsAt[question] = max(winsAt[question], s.result.WhyNot.WinsAt)
		}
		if winsAt[question] == 0 {
			continue
		}

		if err := s.makeClaims(winsAt[question]); err != nil {
			return nil, err
		}
		redated = append(redated, s)
	}
	return redated, nil
}

// send signs statements, stores them in one request, and gives each its result. With none, it sends nothing.
func (w *Writer) send(ctx context.Context, statements []*statement) error {
	var claims []*assertion.Assertion
	now := uint64(time.Now().Unix())
	for _, s := range statements {
		for _, claim := range s.claims {
			signed := *claim
			signed.Sign(w.key, now)
			claims = append(claims, &signed)
		}
	}

	ctx = context.WithValue(ctx, withoutHintsKey{}, nil) // a writer depends on what the node reports
	ctx = context.WithValue(ctx, batchQueryKey{}, w.query())
	batch, err := w.client.assertBatch(ctx, claims, map[assertion.Hash]string{SourceHash(w.source): w.source}, true)
	if err != nil {
		return cmp.Or(errors.Unwrap(err), err) // without the numbers of the claims, which are not those of the rows
	}

	lines := batch.Results
	for _, s := range statements {
		s.result = writtenOf(lines[:len(s.claims)], batch.Index)
		lines = lines[len(s.claims):]
	}
	return nil
}
