package webhook

import (
	"bytes"
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

func secretOf(fill byte, length int) string {
	return "whsec_" + base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{fill}, length))
}

type post struct {
	header http.Header
	body   []byte
}

// deliverTwice returns both attempts to deliver a change whose first one fails.
func deliverTwice(t *testing.T, secrets Secrets) []post {
	t.Helper()
	posts := make(chan post, 2)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		posts <- (post{r.Header, body})
		if len(posts) == 1 {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	defer server.Close()
	relay := Relay{URL: server.URL, Secrets: secrets, Out: io.Discard, Log: io.Discard}
	if err := relay.deliver(t.Context(), &Change{At: 7, Text: "Straße / width: 100 % → 4 m"}); err != nil {
		t.Fatal(err)
	}
	return []post{<-posts, <-posts}
}

func TestTheSpecificationsLibraryVerifiesPosts(t *testing.T) {
	current, former, other := secretOf(0xfb, 32), secretOf(2, 24), secretOf(3, 64)
	secrets, err := ParseSecrets(current + "\r\n" + strings.TrimPrefix(former, "whsec_") + "\n")
	if err != nil {
		t.Fatal(err)
	}
	unsigned := deliverTwice(t, nil)[0]
	if unsigned.header.Get("Webhook-Signature") != "" {
		t.Errorf("signed without a secret: %v", unsigned.header)
	}
	key := unsigned.header.Get("Idempotency-Key")
	for _, p := range deliverTwice(t, secrets) {
		if p.header.Get("Webhook-Id") != key || p.header.Get("Idempotency-Key") != key || !bytes.Equal(p.body, unsigned.body) {
			t.Errorf("signing or retrying changes the post: %v %s", p.header, p.body)
		}
		for secret, valid := range map[string]bool{current: true, former: true, other: false} {
			receiver, err := standardwebhooks.NewWebhook(secret)
			if err != nil {
				t.Fatal(err)
			}
			if err := receiver.Verify(p.body, p.header); (err == nil) != valid {
				t.Errorf("with %s: %v", secret, err)
			}
			if receiver.Verify(append(p.body, ' '), p.header) == nil {
				t.Error("another body is verified")
			}
		}
	}
}

func TestBadSecretsAreRefused(t *testing.T) {
	for _, text := range []string{" \n", "whsec_", "hunter2!", secretOf(1, 23), secretOf(1, 65), secretOf(1, 32) + " whsec_c2hvcnQ="} {
		if _, err := ParseSecrets(text); err == nil || len(text) > len("whsec_") && strings.Contains(err.Error(), text) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
