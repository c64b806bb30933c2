package console

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/auth"
)

func TestTheKeyGoesOnlyToTheExpectedMember(t *testing.T) {
	for answer, isMember := range map[string]bool{`{"node":"node2"}`: true, `{"node":"other"}`: false, "It works!": false} {
		var gotKey atomic.Bool
		peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get(v1.HeaderAPIKey) != "" {
				gotKey.Store(true)
			}
			w.Header().Set("Content-Type", v1.MediaJSON)
			fmt.Fprint(w, answer)
		}))
		t.Cleanup(peer.Close)
		c := &Console{config: Config{Peers: peer.Client()}}
		v := &visit{r: &http.Request{}, secret: "secret"}
		seen := c.examinePeer(t.Context(), v, v1.Member{Node: "node2", HTTPAddr: peer.Listener.Addr().String()})
		if examined := seen.Health != nil; examined != isMember || gotKey.Load() != isMember {
			t.Errorf("a peer that answers %s: examined %t, got the key %t", answer, examined, gotKey.Load())
		}
	}
}

// keylessAPI knows no API key.
type keylessAPI struct{ API }

func (keylessAPI) Identify(context.Context, string) (*assertion.APIKey, error) {
	return nil, auth.ErrUnknownKey
}

func TestARefusedSignInIsLogged(t *testing.T) {
	var log strings.Builder
	c := &Console{config: Config{API: keylessAPI{}, Logger: slog.New(slog.NewTextHandler(&log, nil))}}
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/console/sign-in", strings.NewReader("key=mistyped"))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if _, err := c.signIn(&visit{w: httptest.NewRecorder(), r: r, ctx: t.Context()}); err != nil {
		t.Fatal(err)
	}
	if got := log.String(); !strings.Contains(got, r.RemoteAddr) || strings.Contains(got, "mistyped") {
		t.Errorf("the log should name the address and not the key: %q", got)
	}
}
