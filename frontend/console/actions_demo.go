package console

import (
	"context"
	"net/http"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
	"github.com/stemedb/stemedb/frontend/example"
)

// loadExample stores the example table in a database that has no answers, and shows it.
func (c *Console) loadExample(v *visit) (*page, error) {
	if _, err := v.readForm(); err != nil {
		return nil, err
	}
	if !v.Writer() || v.Scoped() {
		return nil, &refusal{http.StatusForbidden, "Loading the example takes the right to write to all subjects."}
	}
	if v.Key.Limited() {
		return nil, &refusal{http.StatusForbidden, "Loading the example takes an API key that may cite any source in any class."}
	}
	// A second click abandons the first request, which must still finish before the second looks.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(v.ctx), pageTimeout)
	defer cancel()
	c.loadingExample.Lock()
	defer c.loadingExample.Unlock()
	counts, err := v.api.Verdicts(ctx, client.Query{Limit: 1})
	notice := "demo-not-empty"
	if err == nil && counts.Counts.Total == 0 {
		notice, err = "demo", example.Load(ctx, v.api, uint64(v.now.Unix()))
	}
	if err != nil {
		return nil, err
	}
	v.setCookie(noticeCookie, notice, time.Minute)
	return v.redirect(tableview.Path)
}
