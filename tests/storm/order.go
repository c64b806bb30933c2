package storm

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// ErrOrder means that a line of a batch was stored before an earlier one, or without it.
var ErrOrder = errors.New("OUT OF ORDER")

// batch is what a client knows of a batch that it has sent.
type batch struct {
	name  string
	lines []assertion.Hash
	// failures counts the tries that ended with an error.
	failures int
	// acked is how many of the first lines were acknowledged, and index is the log index of that answer.
	acked int
	index uint64
}

// positions says where in the log each claim was stored.
type positions map[assertion.Hash]assertion.Position

// check compares a batch with a log that reaches up to an index. The log must have the first
// lines of the batch in their order, and among them all that were acknowledged by then.
func (b *batch) check(log positions, upTo uint64) error {
	stored := 0
	for i, line := range b.lines {
		at, ok := log[line]
		switch {
		case !ok:
			continue
		case i > stored:
			return fmt.Errorf("%w: line %d of %s is stored at %s, but line %d is not stored", ErrOrder, i+1, b.name, v1.FormatPosition(at), stored+1)
		case i > 0 && at.Compare(log[b.lines[i-1]]) <= 0:
			return fmt.Errorf("%w: line %d of %s is stored at %s, and line %d at %s",
				ErrOrder, i+1, b.name, v1.FormatPosition(at), i, v1.FormatPosition(log[b.lines[i-1]]))
		}
		stored++
	}
	if stored < b.acked && b.index <= upTo {
		return fmt.Errorf("%w: %d lines of %s were acknowledged, and %d are stored", ErrLost, b.acked, b.name, stored)
	}
	return nil
}

// positionsAt reads where a node has the claims of the bulk. An export has the void ones too.
func positionsAt(ctx context.Context, n *node) (positions, error) {
	file, err := n.db.Export(ctx, client.ExportQuery{Subject: bulkPrefix + "*"})
	if err != nil {
		return nil, err
	}
	defer file.Close()
	log := positions{}
	report, err := export.Read(file, export.Options{Trusted: true, Each: func(records []export.Record, _ int) error {
		for _, r := range records {
			if r.Kind != assertion.KindAssertion {
				continue
			}
			if _, twice := log[r.Hash]; twice {
				return fmt.Errorf("%w: claim %s is there twice", ErrDoubled, r.Hash)
			}
			log[r.Hash] = r.Commit.Position
		}
		return nil
	}})
	if err != nil {
		return nil, err
	}
	return log, report.Err()
}
