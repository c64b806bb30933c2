package contention

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Prefix begins the subjects of all counters and devices.
const Prefix = "contended/"

const (
	counter = Prefix + "counter"
	device  = Prefix + "device"

	numberPredicate = "changes"
	holderPredicate = "holder"
)

// Client is one of the competitors. It does one thing at a time.
type Client struct {
	name    string
	db      *client.Client
	writer  *client.Writer
	history *History
	// known is what it has last read or written.
	known map[string]snapshot
}

// snapshot is the state of an object at a log index.
type snapshot struct {
	state
	index uint64
}

// NewClient returns a competitor that records what it does in a history.
func NewClient(name string, db *client.Client, h *History) (*Client, error) {
	writer, err := db.Writer("inventory", assertion.Expert, claimtest.Key("inventory"))
	return &Client{name: name, db: db, writer: writer, history: h, known: map[string]snapshot{}}, err
}

// Step increments the counter, or claims, takes over or releases the device. It mostly reads the object first, and
// otherwise relies on what it knows. An error is an answer that no client may get, and not a fault of the cluster.
func (c *Client) Step(ctx context.Context) error {
	subject := [...]string{counter, device}[rand.IntN(2)]
	if _, knows := c.known[subject]; !knows || rand.IntN(4) > 0 {
		if err := c.read(ctx, subject); err != nil {
			return ifRefused(err)
		}
	}
	return ifRefused(c.write(ctx, subject))
}

// ifRefused returns an error only if a node has said for good that it does not do what was asked.
func ifRefused(err error) error {
	if answer, ok := errors.AsType[*client.Error](err); ok && answer.Status < http.StatusInternalServerError {
		return err
	}
	return nil
}

func (c *Client) read(ctx context.Context, subject string) error {
	begun := time.Now()
	var seen snapshot
	_, err := c.db.Table(ctx, client.TableQuery{Entities: []string{subject}},
		func(header *v1.TableHeader) error {
			seen.index = header.Index
			return nil
		},
		func(row *v1.TableRow) error {
			number, _ := row.Cells[numberPredicate].Value.(float64)
			seen.number = int(number)
			if holder := row.Cells[holderPredicate].Value; holder != nil {
				seen.holder = fmt.Sprint(holder)
			}
			return nil
		})
	if err != nil {
		return err
	}

	c.known[subject] = seen
	c.history.record(subject, begun, operation{outcome: read, seen: seen.state})
	return nil
}

func (c *Client) write(ctx context.Context, subject string) error {
	seen := c.known[subject]
	op := operation{seen: seen.state, next: state{number: seen.number + 1}, since: seen.index}
	rows := []client.Row{{Subject: subject, Predicate: numberPredicate, Value: op.next.number}}
	switch {
	case subject == counter:
	case seen.holder == c.name:
		rows = append(rows, client.Row{Subject: subject, Predicate: holderPredicate, Value: []string{}})
	default:
		op.next.holder = c.name
		rows = append(rows, client.Row{Subject: subject, Predicate: holderPredicate, Value: c.name})
	}

	begun := time.Now()
	written, err := c.writer.UnchangedSince(seen.index).SetMany(ctx, rows)
	switch {
	case err == nil:
		op.outcome = stored
		c.known[subject] = snapshot{op.next, written[0].Index}
	case errors.Is(err, client.Code(v1.CodeChangedSince)):
		op.outcome, err = conflicted, nil
		delete(c.known, subject)
	default:
		op.outcome = unknown
	}
	c.history.record(subject, begun, op)
	return err
}
