package writers

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
)

func TestChangesOfASchemaThroughSeveralNodesAllHold(t *testing.T) {
	db := clustertest.Start(t, clustertest.Options{Nodes: 3, Settings: map[string]string{"log-level": "warn"}}).Client()
	changes := []map[string]any{{"values": "many"}, {"loose_text": true}, {"decay": "none"}}

	var nodes []*client.Client
	for _, url := range db.Endpoints() {
		node, err := client.New([]string{url})
		must(t, err)
		defer node.Close()
		nodes = append(nodes, node)
	}

	for round := range 10 {
		name := fmt.Sprint("topping", round)
		var all sync.WaitGroup
		for i, node := range nodes {
			all.Go(func() {
				if _, err := node.ChangePredicate(t.Context(), name, changes[i]); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()

		known, err := db.Predicate(t.Context(), name, client.Consistency{})
		must(t, err)
		if d := known.Description; d == nil || d.Values != "many" || !d.LooseText || d.Decay != "none" {
			t.Errorf("round %d: got %+v", round, d)
		}
	}
}
