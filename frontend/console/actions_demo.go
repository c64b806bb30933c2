package console

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/corpus"
)

// demoFile is what the list of imports calls the demonstration corpus.
const demoFile = "Demonstration corpus"

// loadDemo stores the demonstration corpus in a database that has no answers. Its signing keys are
// made for this one request and then forgotten, so that nobody can sign more in their names.
func (c *Console) loadDemo(v *visit) (*page, error) {
	if _, err := v.readForm(); err != nil {
		return nil, err
	}
	if !v.Writer() || v.Scoped() {
		return nil, &refusal{http.StatusForbidden, "Loading the corpus takes an API key that may write to all subjects."}
	}
	// A second click abandons the first request, which must still finish before the second looks.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(v.ctx), pageTimeout)
	defer cancel()
	c.loadingDemo.Lock()
	defer c.loadingDemo.Unlock()
	counts, err := v.api.Verdicts(ctx, client.Query{Limit: 1})
	if err != nil {
		return nil, err
	}
	notice := "demo-not-empty"
	if counts.Counts.Total == 0 {
		if notice = "demo-undescribed"; v.Describer() {
			notice = "demo"
			_, _, err = corpus.Describe(ctx, v.api)
		}
		if err == nil {
			err = sendDemo(ctx, v.api, uint64(v.now.Unix()))
		}
		if err != nil {
			return nil, err
		}
	}
	v.setCookie(noticeCookie, notice, time.Minute)
	return v.redirect("/")
}

func sendDemo(ctx context.Context, api *client.Client, now uint64) error {
	made := map[string]ed25519.PrivateKey{}
	keys := func(organisation string) (_ ed25519.PrivateKey, err error) {
		if made[organisation] == nil {
			made[organisation], err = client.GenerateKey()
		}
		return made[organisation], err
	}
	entries, err := corpus.Load(true)
	if err != nil {
		return err
	}
	claims, err := corpus.Sign(entries, keys, now)
	if err != nil {
		return err
	}
	answer, err := api.AssertBatch(ctx, claims)
	if err != nil {
		return err
	}
	var id assertion.Hash
	_, _ = rand.Read(id[:]) // it never fails
	var steps []assertion.ImportStep
	refused, restores := "", false
	for i, result := range answer.Results {
		if result.Status == v1.StatusRefused {
			refused = result.Detail
			continue
		}
		step := assertion.ImportStep{
			Import: id, Source: claims[i].SourceHash, Action: assertion.ImportAdded, Hashes: []assertion.Hash{claims[i].ContentHash()},
			Timestamp: now, Last: i == len(claims)-1, File: demoFile,
		}
		if result.Existing != nil && result.Existing.Withdrawn {
			step.Action, restores = assertion.ImportRestored, true
		}
		step.Sign(made[entries[i].Organisation])
		steps = append(steps, step)
	}
	// As an import, the corpus can be undone. The keys of an earlier load are gone, so only an
	// administrator can bring that back.
	imports, err := api.Imports(ctx, nil, "", 1)
	if err == nil && imports.Recorded && len(steps) > 0 {
		_, err = api.RecordImport(ctx, steps, restores)
	}
	if err != nil {
		return err
	}
	if refused != "" {
		return &refusal{http.StatusConflict, fmt.Sprintf("%d of the %d claims of the corpus were refused: %s.", len(claims)-len(steps), len(claims), refused)}
	}
	_, err = corpus.NameAgents(ctx, api, entries, keys, now)
	return err
}
