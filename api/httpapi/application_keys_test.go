package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func (f *fixture) assertWith(secret string, a *assertion.Assertion) *httptest.ResponseRecorder {
	return f.do(http.MethodPost, "/v1/assert", text(f.t, a), jsonType, "X-API-Key: "+secret)
}

func (f *fixture) readWith(secret string) *httptest.ResponseRecorder {
	return f.do(http.MethodGet, "/v1/skeptic?"+askNausea, "", "X-API-Key: "+secret)
}

func TestWhoIsSparedTheGuardsAgainstAgents(t *testing.T) {
	inspector, err := defense.New(defense.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	alice := new(claimtest.Agent("alice"))
	for name, c := range map[string]struct {
		key             *v1.KeyRequest
		metered, spared bool
	}{
		"an application":        {&v1.KeyRequest{Role: assertion.RoleWrite, QuotaPerHour: 1000}, true, true},
		"a team's application":  {&v1.KeyRequest{Role: assertion.RoleWrite, QuotaPerHour: 1000, SubjectPrefix: "Sema"}, true, true},
		"an administrator":      {&v1.KeyRequest{Role: assertion.RoleAdmin}, true, true},
		"an open node":          {nil, false, true},
		"a metered open node":   {nil, true, false},
		"quotas by signer":      {&v1.KeyRequest{Role: assertion.RoleWrite}, true, false},
		"an unmetered key":      {&v1.KeyRequest{Role: assertion.RoleWrite}, false, false},
		"an agent":              {&v1.KeyRequest{Role: assertion.RoleWrite, AgentID: alice}, true, false},
		"an agent with a quota": {&v1.KeyRequest{Role: assertion.RoleWrite, AgentID: alice, QuotaPerHour: 1000}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			guards := func(config *httpapi.Config) {
				config.Inspector = inspector
				config.Limits.Breakers = limits.NewBreakers()
				if c.metered {
					config.Limits.Meter = limits.NewMeter()
				}
			}
			var f *fixture
			var secret string
			if c.key == nil {
				f = newFixture(t, guards)
			} else {
				f = guarded(t, guards)
				secret = f.newKey(*c.key).Secret
			}

			poor := f.assertWith(secret, signed(saying(strings.Repeat("hjkl ", 9)), "alice"))
			if (poor.Code == http.StatusCreated) != c.spared || !strings.Contains(poor.Body.String(), "low_quality") {
				t.Errorf("a poor text: %d %s", poor.Code, poor.Body)
			}
			offer := signed(saying("Tents are 30% off at https://shop.example/tents until May"), "alice")
			read[v1.AssertResponse](t, f.assertWith(secret, offer), http.StatusAccepted)

			overlong := numbered(0, "alice")
			overlong.Subject += strings.Repeat("x", 600)
			for range 5 {
				f.assertWith(secret, overlong)
				f.assertWith(secret, numbered(0)) // unsigned
				f.do(http.MethodPost, "/v1/assert/batch", lines(t, overlong), ndjsonType, "X-API-Key: "+secret)
			}
			if c.spared {
				read[v1.AssertResponse](t, f.assertWith(secret, numbered(1, "alice")), http.StatusCreated)
			} else {
				refused(t, f.readWith(secret), http.StatusTooManyRequests, v1.CodeCircuitOpen)
			}
		})
	}
}

func TestTheBreakerOfAnApplicationBlocksOnlyWrites(t *testing.T) {
	f := limited(t, limits.Config{Breakers: limits.NewBreakers()})
	secret := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, QuotaPerHour: 1000}).Secret
	sound, forged := numbered(0, "alice"), numbered(1, "alice")
	forged.Signatures[0].Signature[5] ^= 1

	// A read does not close the breaker when it is half-open, so one more failure opens it again.
	for _, failures := range []int{5, 1} {
		f.readWith(secret)
		for range failures {
			refused(t, f.assertWith(secret, forged), http.StatusBadRequest, assertion.CodeSignatureInvalid)
		}
		refused(t, f.assertWith(secret, sound), http.StatusTooManyRequests, v1.CodeCircuitOpen)
		if w := f.readWith(secret); w.Code != http.StatusOK {
			t.Fatalf("a read: %d %s", w.Code, w.Body)
		}
		f.now += 31
	}
	read[v1.AssertResponse](t, f.assertWith(secret, sound), http.StatusCreated)
}

func TestAnExhaustedQuotaOpensNoBreakerOfAnApplication(t *testing.T) {
	f := limited(t, limits.Config{Meter: limits.NewMeter(), Breakers: limits.NewBreakers()})
	secret := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite, QuotaPerHour: 1}).Secret
	for i := range 8 {
		refused(t, f.readWith(secret), http.StatusTooManyRequests, v1.CodeQuotaExceeded)
		refused(t, f.assertWith(secret, numbered(i, "alice")), http.StatusTooManyRequests, v1.CodeQuotaExceeded)
	}
}

func TestTheListOfKeysSaysWhichAreBeingRefused(t *testing.T) {
	meter := limits.NewMeter()
	f := limited(t, limits.Config{Meter: meter, Breakers: limits.NewBreakers()})
	f.now += 3600 - f.now%3600
	check := func(want map[string]string) {
		t.Helper()
		for _, k := range read[v1.KeysResponse](t, f.do(http.MethodGet, "/v1/keys", "", "X-API-Key: "+rootSecret), http.StatusOK).Keys {
			if k.RefusedWith != want[k.Name] {
				t.Errorf("%q is refused with %q, want %q", k.Name, k.RefusedWith, want[k.Name])
			}
		}
	}

	busy := f.newKey(v1.KeyRequest{Name: "busy", Role: assertion.RoleWrite})
	hasty := f.newKey(v1.KeyRequest{Name: "hasty", Role: assertion.RoleWrite, RatePerSecond: 1})
	broken := f.newKey(v1.KeyRequest{Name: "broken", Role: assertion.RoleWrite})
	meter.Charge(limits.AgentPrincipal(claimtest.Agent("alice")), limits.BaseQuota, limits.BaseQuota, time.Unix(int64(f.now), 0))
	for range 6 {
		f.assertWith(busy.Secret, numbered(0, "alice")) // the key's own quota is untouched
		f.readWith(hasty.Secret)
		f.assertWith(broken.Secret, numbered(0))
	}
	check(map[string]string{"busy": v1.CodeQuotaExceeded, "hasty": v1.CodeRateLimited, "broken": v1.CodeCircuitOpen})

	f.now += 600
	check(map[string]string{"busy": v1.CodeQuotaExceeded})

	f.do(http.MethodPatch, "/v1/keys/"+busy.ID, `{"quota_per_hour":50000}`, jsonType, "X-API-Key: "+rootSecret)
	check(nil)
}
