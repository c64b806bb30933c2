package peerbench

import (
	"context"
	"net/http"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// stemedb stores each record as a signed claim, and reads it by its hash.
type stemedb struct {
	canonical bool // batches are canonical bytes instead of JSON
}

// notAccepted are the statuses of claims that no answer would count.
var notAccepted = []string{`"status":"refused"`, `"status":"quarantined"`}

func (stemedb) schema() []request { return nil }

func (s stemedb) write(records []record) request {
	lastHash := records[len(records)-1].hash.String()
	if len(records) == 1 {
		return request{path: "/v1/assert", body: records[0].encoded, want: lastHash, faults: notAccepted}
	}
	batch := request{path: "/v1/assert/batch", mediaType: v1.MediaNDJSON, want: lastHash, faults: notAccepted}
	for _, r := range records {
		if s.canonical {
			batch.mediaType, batch.body = v1.MediaClaims, r.claim.AppendLine(batch.body, "")
		} else {
			batch.body = append(append(batch.body, r.encoded...), '\n')
		}
	}
	return batch
}

// negotiate chooses the form of batches as the Go client does: by what the answer to a batch of JSON offers.
func negotiate(ctx context.Context, node endpoint, records []record) (s stemedb, err error) {
	batch := s.write(records)
	batch.noteHeader = func(h http.Header) { s.canonical = strings.Contains(h.Get(v1.HeaderAcceptPost), v1.MediaClaims) }
	err = node.send(ctx, batch)
	return s, err
}

func (stemedb) read(r record) request {
	return request{path: "/v1/assertions/" + r.hash.String() + "?consistency=linearizable", want: r.value}
}

// anySearch waits for the search index for up to two seconds, and ends the pause that indexing
// makes after a load. It matches nothing.
var anySearch = request{path: "/v1/search?q=0x0"}

func (stemedb) status(ctx context.Context, node endpoint) (status, error) {
	var health v1.Health
	if err := node.decode(ctx, request{path: "/v1/health"}, &health); err != nil {
		return status{}, err
	}
	metrics, err := node.fetch(ctx, request{path: "/metrics"})
	if err != nil {
		return status{}, err
	}
	s := status{leader: health.Role == "leader", records: int(health.AssertionsCount)}
	if indexed, err := loadtest.MetricIn(metrics, "stemedb_search_applied_index"); err == nil {
		s.hasSearch, s.searchBehind = true, uint64(indexed) < health.Index
	}
	return s, nil
}
