package console

import (
	"context"
	"net/http"
	"net/url"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/example"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

// loadExample stores the example table in a database that has no answers, and shows it.
func (c *Console) loadExample(v *visit, _ url.Values) (*page, error) {
	if !v.Writer() || v.Scoped() {
		return nil, &refusal{http.StatusForbidden, "Loading the example takes the right to write to all subjects."}
	}
	if v.Key.Limited() {
		return nil, &refusal{http.StatusForbidden, "Loading the example takes an API key that may cite any source in any class."}
	}
	ctx, cancel := context.WithTimeout(v.ctx, pageTimeout)
	defer cancel()
	c.loadingExample.Lock()
	defer c.loadingExample.Unlock()
	counts, err := v.api.Verdicts(ctx, client.Query{Limit: 1})
	notice := "demo-not-empty"
	if err == nil && counts.Counts.Total == 0 {
		notice, err = "demo", example.Load(ctx, v.api, uint64(v.now.Unix()))
	} else if err == nil && v.hasJustLoadedExample() {
		notice = "demo"
	}
	if err != nil {
		return nil, err
	}
	v.setNotice(notice)
	return v.redirect(tableview.Path)
}

// hasJustLoadedExample reports whether the example is the newest import, as it is at a second click.
func (v *visit) hasJustLoadedExample() bool {
	made, err := v.imports("", 1)
	return err == nil && len(made.Imports) == 1 && made.Imports[0].File == example.File && made.Imports[0].State == v1.ImportComplete
}
