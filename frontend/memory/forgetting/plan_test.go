package forgetting_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/forgetting"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// plans are the cases that the SDKs pass too. sdk/conformance/README.md describes them.
type plans struct {
	Claims map[string]struct {
		Hash    assertion.Hash
		Content json.RawMessage
	}
	Cases []struct {
		Name      string
		Forget    v1.ForgetRequest
		Exchanges []exchange
		Faulty    bool
		Restored  []string
	}
}

type exchange struct {
	Request string
	Status  int
	Body    map[string]any
	Claims  []string
	Records []struct {
		Type, Claim, Superseded, Replacement, Cause string
		Age                                         int64
	}
}

func readPlans(t *testing.T) *plans {
	t.Helper()
	raw, err := os.ReadFile("../../../sdk/conformance/client/forget_plans.json")
	p := new(plans)
	if err := errors.Join(err, json.Unmarshal(raw, p)); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p *plans) nameOf(h assertion.Hash) string {
	for name, claim := range p.Claims {
		if claim.Hash == h {
			return name
		}
	}
	return h.Short()
}

func (p *plans) body(e exchange) map[string]any {
	if e.Records == nil {
		return e.Body
	}
	var records, claims []any
	for _, r := range e.Records {
		records = append(records, map[string]any{"type": r.Type, "superseded": p.Claims[cmp.Or(r.Superseded, r.Claim)].Hash, "timestamp": time.Now().Unix() - r.Age,
			"claim": p.Claims[r.Claim].Content, "replacement": p.Claims[r.Replacement].Content, "cause": p.Claims[r.Cause].Content})
	}
	for _, name := range e.Claims {
		claims = append(claims, p.Claims[name].Hash)
	}
	page := map[string]any{"records": records, "claims": claims}
	maps.Copy(page, e.Body)
	return page
}

// describe names a request as the cases do, and checks the supersession in it.
func (p *plans) describe(t *testing.T, r *http.Request) string {
	t.Helper()
	var body struct{ Supersessions []assertion.Supersession }
	var err error
	switch r.URL.Path {
	case "/v1/assert":
		err = json.NewDecoder(r.Body).Decode(&body)
	case "/v1/supersede":
		body.Supersessions = make([]assertion.Supersession, 1)
		err = json.NewDecoder(r.Body).Decode(&body.Supersessions[0])
	}
	text := r.URL.Path
	for _, s := range body.Supersessions {
		if err := errors.Join(err, s.Validate(), s.Verify()); err != nil || (s.Reason == "asked") != (s.Type == assertion.Retracts) {
			t.Errorf("%+v: %v", s, err)
		}
		text += fmt.Sprint(" ", s.Type, " ", p.nameOf(s.Superseded))
	}
	return text
}

// play makes a request of a node that gives these answers, and checks what the node is sent.
func (p *plans) play(t *testing.T, req v1.ForgetRequest, exchanges []exchange) (done forgetting.Done, err error) {
	t.Helper()
	var mu sync.Mutex
	rest := exchanges
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if got := p.describe(t, r); len(rest) == 0 || rest[0].Request != got {
			t.Errorf("unexpected request %q", got)
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		w.Header()[v1.HeaderScope] = r.Header[v1.HeaderScope]
		w.WriteHeader(cmp.Or(rest[0].Status, http.StatusOK))
		_ = json.NewEncoder(w).Encode(p.body(rest[0]))
		rest = rest[1:]
	}))
	api, err := client.New([]string{node.URL})
	if err != nil {
		t.Fatal(err)
	}
	plan, err := forgetting.Prepare(t.Context(), api, "ann/", req)
	if err == nil {
		done, err = plan.CarryOut(t.Context(), api, claimtest.Key("ann"), "asked")
	}
	node.Close()
	if len(rest) > 0 {
		t.Errorf("%q was not sent: %v", rest[0].Request, err)
	}
	return done, err
}

func TestOnlyWhatWasAskedForIsSigned(t *testing.T) {
	p := readPlans(t)
	for _, c := range p.Cases {
		t.Run(c.Name, func(t *testing.T) {
			if c.Forget.Subject != "" {
				c.Forget.Subject = "ann/" + c.Forget.Subject
			}
			done, err := p.play(t, c.Forget, c.Exchanges)
			var restored []string
			for _, h := range done.Restored {
				restored = append(restored, p.nameOf(h))
			}
			if (err != nil) != c.Faulty || errors.Is(err, forgetting.ErrFaultyPlan) != c.Faulty || !slices.Equal(restored, c.Restored) {
				t.Errorf("restored %q: %v", restored, err)
			}
		})
	}
}

func exchangesOf(t *testing.T, text string) (exchanges []exchange) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &exchanges); err != nil {
		t.Fatal(err)
	}
	return exchanges
}

func TestAPassageTakesOnlyItsOwnClaimsAlong(t *testing.T) {
	p := readPlans(t)
	req := v1.ForgetRequest{Passage: new(p.Claims["passage"].Hash)}
	done, err := p.play(t, req, exchangesOf(t, `[
		{"request": "/v1/forget/prepare", "claims": ["Porto", "passage"], "records": [{"type": "Retracts", "claim": "Porto"}, {"type": "Retracts", "claim": "passage"}]},
		{"request": "/v1/supersede Retracts Porto", "body": {}},
		{"request": "/v1/supersede Retracts passage", "status": 403, "body": {"code": "not_owner"}}]`))
	if done.Retracted != 1 || !errors.Is(err, client.Code(v1.CodeNotOwner)) {
		t.Errorf("retracted %d: %v", done.Retracted, err)
	}
	_, err = p.play(t, req, exchangesOf(t, `[{"request": "/v1/forget/prepare", "claims": ["second passage"], "records": [{"type": "Retracts", "claim": "second passage"}]}]`))
	if !errors.Is(err, forgetting.ErrFaultyPlan) {
		t.Errorf("another passage of the same text: %v", err)
	}
}
