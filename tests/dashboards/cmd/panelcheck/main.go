// Command panelcheck puts the query of every panel of the given dashboards to a
// Prometheus, and fails if one has no answer.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/stemedb/stemedb/tests/dashboards"
)

func main() {
	base := flag.String("prometheus", "", "URL of the Prometheus")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	empty, queries := 0, 0
	for _, path := range flag.Args() {
		panels, err := dashboards.Panels(path)
		if err != nil {
			fail(err)
		}
		for _, p := range panels {
			for _, t := range p.Targets {
				queries++
				// A query that hides its zeros must have an answer with them. Some have no series while all is well.
				found, err := dashboards.Ask(ctx, *base, dashboards.WithZeros(t.Expr))
				if err != nil || len(found) == 0 && p.Title != "Snapshots being sent" {
					fmt.Fprintf(os.Stderr, "%s, panel %q: %s: no number in the answer (%v)\n", path, p.Title, t.Expr, err)
					empty++
				}
			}
		}
	}
	if empty > 0 || queries == 0 {
		fail(fmt.Errorf("%d of %d queries have no answer", empty, queries))
	}
	fmt.Printf("%d queries, all answered\n", queries)
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "panelcheck:", err)
	os.Exit(1)
}
