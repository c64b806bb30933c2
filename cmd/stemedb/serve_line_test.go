package main

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

func TestOnlyAnEmbeddedNodeHasNoLine(t *testing.T) {
	for _, embedded := range []bool{false, true} {
		p := &process{log: slog.New(slog.DiscardHandler)}
		if embedded {
			p.private = new(localnode.Node)
		}

		line, closeLine := p.openLine(prometheus.NewRegistry(), httpapi.DefaultMaxConnections)
		closeLine()
		if (line == nil) != embedded {
			t.Errorf("embedded is %t, and the line is %v", embedded, line)
		}
	}
}
