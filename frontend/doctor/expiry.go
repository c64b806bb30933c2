package doctor

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// fewHeld is up to how many held claims are no sign of anything. Each source keeps about as many anyway.
const fewHeld = 20

// sampleExpiry asks the node at endpoint i what has become of the last claims that have passed the horizon.
// It learns nothing unless the client's key is an administrator's.
func (s *Sighting) sampleExpiry(ctx context.Context, c *client.Client, i int) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	var response v1.ExpiryResponse
	body, err := c.Document(ctx, i, "/v1/cluster/expiry?sample=true")
	if err == nil {
		err = json.Unmarshal(body, &response)
	}

	if err != nil && keyProblem(err) == "" {
		s.expiryUnknown = err.Error()
	}
	if err == nil && response.Sample != nil {
		s.expiry = &response
	}
}

// expiry warns if expiry is set, but removes nothing or little.
func (d *Diagnosis) expiry(seen []Sighting) {
	if slices.ContainsFunc(seen, func(s Sighting) bool { return s.Cluster != nil && s.Cluster.Expiry == v1.ExpiryPaused }) {
		d.add("expiry", "", Warn, "if you need none of the old history, `stemectl cluster expiry show` prints the command that resumes it: docs/runbooks/expiry.md",
			"expiry is paused, because this cluster was restored or recovered, so all replaced claims are kept")
		return
	}

	if at := slices.IndexFunc(seen, func(s Sighting) bool { return s.expiry != nil }); at >= 0 {
		d.heldClaims(seen[at].expiry)
		return
	}
	if at := slices.IndexFunc(seen, func(s Sighting) bool { return s.expiryUnknown != "" }); at >= 0 {
		d.unknown("expiry", "", "look with `stemectl cluster expiry show`", "no node has told which claims are held: %s", seen[at].expiryUnknown)
	}
}

func (d *Diagnosis) heldClaims(e *v1.ExpiryResponse) {
	var held uint64
	for _, some := range e.Sample.Held {
		held += some.Claims
	}
	if held <= fewHeld || 2*held <= e.Sample.Passed {
		d.add("expiry", "", OK, "", "expiry runs")
		return
	}

	most := slices.MaxFunc(e.Sample.Held, func(a, b v1.HeldClaims) int { return cmp.Compare(a.Claims, b.Claims) })
	fix := "`stemectl cluster expiry show` counts all held claims: docs/runbooks/expiry.md"
	if e.WideHolds && (most.Reason == "imported" || most.Reason == "aliased") {
		fix = "the setting has the wide holds of version 0.8, and `stemectl cluster expiry show` says how to narrow them: docs/runbooks/expiry.md"
	}
	d.add("expiry", "", Warn, fix, "%d of the last %d claims that have passed the horizon are held, most for the reason %q. %s", held, e.Sample.Passed, most.Reason, most.Detail)
}
