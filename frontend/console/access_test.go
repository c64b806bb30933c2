package console

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// keylessAPI knows no API key.
type keylessAPI struct{ API }

func (keylessAPI) SignIn(context.Context, string, time.Duration) (string, error) {
	return "", auth.ErrUnknownKey
}

func TestARefusedSignInIsLogged(t *testing.T) {
	var log strings.Builder
	c := &Console{config: Config{API: keylessAPI{}, Bodies: bodies.ForProcess(), Logger: slog.New(slog.NewTextHandler(&log, nil))}}
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/console/sign-in", strings.NewReader("key=mistyped"))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if _, err := c.signIn(&visit{w: httptest.NewRecorder(), r: r, ctx: t.Context()}); err != nil {
		t.Fatal(err)
	}
	if got := log.String(); !strings.Contains(got, r.RemoteAddr) || strings.Contains(got, "mistyped") {
		t.Errorf("the log should name the address and not the key: %q", got)
	}
}
