package pages

import (
	"bytes"
	"encoding/hex"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/clustertest"
)

// copied returns another browser with the same session, as somebody has who stole the cookie.
func (b *browser) copied() *browser {
	address, err := url.Parse(b.node)
	b.must(nil, err)
	other := b.visitor()
	other.http.Jar.SetCookies(address, b.http.Jar.Cookies(address))
	return other
}

func (b *browser) at(n *clustertest.Node) *browser {
	b.node = n.URL
	return b
}

// answer is the status of a read in the browser's session.
func (b *browser) answer() int { return b.open("/console/api/v1/query?consistency=local").StatusCode }

func (b *browser) signOut() { b.open("/console/key").press("Sign out").shows("Sign in") }

func TestSigningOutEndsEveryCopyOfASession(t *testing.T) {
	t.Parallel()
	s := start(t, 3)
	b, colleague := s.signIn(rootKey), s.signIn(rootKey)
	thief := b.copied()
	for _, n := range s.Nodes {
		thief.at(n).open("/console/work").shows("Review desk")
	}
	watch, err := thief.http.Get(thief.node + "/console/api/v1/watch")
	s.must(nil, err)
	defer watch.Body.Close()

	follower := s.Followers()[0]
	b.at(follower).signOut()
	if got := thief.at(follower).answer(); got != http.StatusUnauthorized {
		t.Errorf("the node of the sign-out answers the ended session with %d", got)
	}
	for _, n := range s.Nodes { // on a busy machine, the log may take longer than a sign-out waits for it
		s.WaitFor("the sign-out to reach "+n.Name, func() bool { return thief.at(n).answer() == http.StatusUnauthorized })
		if got := colleague.at(n).answer(); got != http.StatusOK {
			t.Errorf("%s answers another session of the same key with %d", n.Name, got)
		}
	}
	s.dispute("afterwards")
	if sent, _ := io.ReadAll(watch.Body); watch.StatusCode != http.StatusOK || bytes.Contains(sent, []byte("afterwards")) {
		t.Errorf("the watch of the ended session: %s, %s", watch.Status, sent)
	}
}

func TestSigningInAgainEndsThePreviousSession(t *testing.T) {
	t.Parallel()
	b := start(t, 1).signIn(rootKey)
	previous := b.copied()
	b.open("/console/sign-in").press("Sign in", "key", "mistyped").status(http.StatusForbidden)
	if got := previous.answer(); got != http.StatusOK {
		t.Errorf("after a refused sign-in, the session is answered with %d", got)
	}
	b.open("/console/sign-in").press("Sign in", "key", rootKey).status(http.StatusOK)
	if old, current := previous.answer(), b.answer(); old != http.StatusUnauthorized || current != http.StatusOK {
		t.Errorf("the previous session is answered with %d, and the new one with %d", old, current)
	}
}

func TestASignInBeyondTheQuotaIsRefused(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	secret := s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, QuotaPerHour: 1}).Secret // less than one read
	b := s.visitor()
	b.open("/console/sign-in").press("Sign in", "key", secret).status(http.StatusTooManyRequests).shows("left in this hour")
	if got := b.answer(); got != http.StatusUnauthorized {
		t.Errorf("after the refusal, a read is answered with %d", got)
	}
}

// Sessions can be made with the private key of a node, so it must not be in the state, which is
// what snapshots and backups hold.
func TestTheKeyThatSignsSessionsStaysInItsFile(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.signIn(rootKey).signOut()
	s.Stop(s.Nodes[0])
	keyFile := filepath.Join(s.Nodes[0].DataDir, "node.key")
	text, err := os.ReadFile(keyFile)
	s.must(nil, err)
	text = bytes.TrimSpace(text)
	seed, err := hex.DecodeString(string(text))
	s.must(nil, err)
	s.must(nil, filepath.WalkDir(s.Dir, func(path string, file os.DirEntry, err error) error {
		if err != nil || file.IsDir() || path == keyFile {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, seed) || bytes.Contains(content, text) || bytes.Contains(content, []byte(rootKey)) {
			t.Errorf("%s holds the node's key or the API key", path)
		}
		return err
	}))
}

func TestSessionsWithoutALeader(t *testing.T) {
	t.Parallel()
	s := prepare(t, 3, "raft-heartbeat-timeout", "1s", "raft-election-timeout", "1s", "raft-leader-lease", "800ms")
	first := s.Nodes[0]
	s.run()
	restartAlone := func() {
		s.KillAll()
		s.must(nil, first.Start())
		s.WaitFor("the node to show its sign-in page", func() bool {
			response, err := s.visitor().http.Get(first.URL + "/console/key")
			return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
		})
	}

	// The log cannot take this sign-out, so the node has to keep it through a restart.
	restartAlone()
	b := s.signIn(rootKey)
	early := b.copied()
	b.signOut()
	restartAlone()

	b, staying := s.signIn(rootKey), s.signIn(rootKey)
	b.open("/console/cluster").shows("This node has no leader").in("nodes").shows(" free")
	leaderless := b.copied()
	b.signOut()
	for name, ended := range map[string]*browser{"before the restart": early, "without a leader": leaderless} {
		if got := ended.at(first).answer(); got != http.StatusUnauthorized {
			t.Errorf("a session that was signed out %s is answered with %d", name, got)
		}
	}

	for _, n := range s.Nodes[1:] {
		s.must(nil, n.Start())
	}
	s.WaitReady()
	for _, n := range s.Nodes {
		s.WaitFor("the sign-outs to reach "+n.Name, func() bool {
			return early.at(n).answer() == http.StatusUnauthorized && leaderless.at(n).answer() == http.StatusUnauthorized &&
				staying.at(n).answer() == http.StatusOK
		})
	}
}

func TestANodeWithoutKeysObeysNoOtherSite(t *testing.T) {
	t.Parallel()
	s := start(t, 1, "auth-enabled", "false", "allowed-hosts", "notes.test")
	s.dispute("diary")
	b := s.visitor()
	for _, path := range []string{"/", "/console/work", "/console/api/v1/query", "/v1/export", "/mcp", "/metrics"} {
		b.send(http.MethodGet, path, "", "Host", "rebound.example").status(http.StatusForbidden).shows("STEMEDB_ALLOWED_HOSTS").lacks("diary")
	}
	b.send(http.MethodGet, "/readyz", "", "Host", "rebound.example").status(http.StatusOK)
	b.send(http.MethodGet, "/console/table", "", "Host", "notes.test:8443").status(http.StatusOK).shows("diary")
	for _, path := range []string{"/v1/cluster/purge", "/v1/erasures", "/console/settle", "/console/api/v1/vote", "/mcp"} {
		b.send(http.MethodPost, path, "", "Origin", "https://other.example").status(http.StatusForbidden).shows("STEMEDB_ALLOWED_ORIGINS")
	}
	b.send(http.MethodPost, "/v1/cluster/purge", "", "Origin", b.node).status(http.StatusOK)
}

func TestASessionOpensTheReferenceAndNoOtherRoute(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "sales/"}).Secret)
	b.open("/docs").status(http.StatusOK)
	b.open("/openapi.json").status(http.StatusOK)
	b.open("/v1/lenses").status(http.StatusUnauthorized)
	b.send(http.MethodGet, "/docs", "", "X-API-Key", "wrong").status(http.StatusUnauthorized)

	stale := b.copied()
	b.signOut()
	stale.open("/docs").status(http.StatusUnauthorized).shows("sign in at /console")
}
