package clustertest

import (
	"context"
	"fmt"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/webhook"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestAThinnedNodeIsCopiedAndExported(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	w := newWebhookCopy(t)
	dated := uint64(time.Now().Unix()) - 1000
	update := func(subject string, value int, at uint64) {
		_, err := w.db.Assert(t.Context(), expirytest.Update(subject, float64(value), dated+at))
		w.do(err)
	}
	nextSecond := func() {
		now := time.Now().Unix()
		w.WaitFor("the next second", func() bool { return time.Now().Unix() > now })
	}

	for i := range 60 {
		update("shop/mug", 100*i, uint64(10*i))
		update("shop/pan", 200*i, uint64(10*i))
		if i%20 == 0 {
			nextSecond()
		}
	}
	nextSecond()
	update("shop/mug", 7, 15) // the last event is a late claim, which expires

	_, err := w.db.SetExpiry(t.Context(), v1.ExpiryRequest{Seconds: new(uint64(10))})
	w.do(err)
	w.WaitFor("the late claim to expire", func() bool {
		page, err := w.db.Query(t.Context(), client.Query{Subject: "shop/mug", Predicate: "level"})
		w.do(err)
		return len(page.Thinned) > 0 && page.Assertions[len(page.Assertions)-2].Timestamp > dated+15
	})

	for change, err := range w.db.Watch(t.Context(), "0", client.Query{Subject: "shop/mug"}) {
		w.do(err)
		if change.Event.CompleteFrom == "" {
			t.Error("a watch from the beginning does not say from where it is complete")
		}
		break
	}

	stemectl := func(ctx context.Context, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, Binary(t, "stemectl"), append(args, "--url", w.Nodes[0].URL)...)
		cmd.Env = []string{"HOME=" + t.TempDir()}
		return cmd
	}
	for subject, want := range map[string]map[string]string{
		"shop/*":   {"shop/mug": "5900", "shop/pan": "11800"},
		"shop/mug": {"shop/mug": "5900"},
	} {
		w.rows, w.keys = map[string]webhook.Change{}, map[string]bool{}
		server := httptest.NewServer(w)
		ctx, stop := context.WithCancel(t.Context())
		relay := stemectl(ctx, "watch", "--subject", subject, "--predicate", "level", "--webhook", server.URL, "--copy", "--after", "0")
		relay.Stderr = t.Output()
		w.do(relay.Start())
		w.await(want)

		stop()
		if err := relay.Wait(); !strings.Contains(fmt.Sprint(err), "killed") {
			t.Errorf("the webhook of %s has ended by itself: %v", subject, err)
		}
		server.Close()
	}

	file := filepath.Join(t.TempDir(), "export.ndjson")
	said, err := stemectl(t.Context(), "export", file).CombinedOutput()
	if err != nil || !strings.Contains(string(said), "have expired") {
		t.Fatalf("export: %v\n%s", err, said)
	}
	if said, err := stemectl(t.Context(), "verify", file).CombinedOutput(); err != nil {
		t.Errorf("verify: %v\n%s", err, said)
	}
}
