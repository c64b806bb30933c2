package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/trust"
)

// AuthConfig says who needs an API key.
type AuthConfig struct {
	// Enabled demands a key for every route but the probes.
	Enabled bool
	// OpenDocs and OpenMetrics take the demand back for documentation and
	// metrics.
	OpenDocs, OpenMetrics bool
}

// open reports whether a request needs no key.
func (a AuthConfig) open(demand auth.Access) bool {
	switch demand {
	case auth.Probe:
		return true
	case auth.Docs:
		return !a.Enabled || a.OpenDocs
	case auth.Metrics:
		return !a.Enabled || a.OpenMetrics
	}
	return !a.Enabled
}

// accessStateAge is how long a node relies on the keys and the trust that it has
// read. A change takes effect on a node this long after the node has applied it, at
// most.
const accessStateAge = 250 * time.Millisecond

// gate is the state of authorization.
type gate struct {
	cached   atomic.Pointer[accessState]
	reading  sync.Mutex // one request at a time reads the keys
	watching watchers
}

// authorize lets a request through, or refuses it before anything of it is
// read.
func (s *Server) authorize(c *call, r *route) error {
	if s.config.Auth.open(r.access) {
		return nil
	}
	key, err := s.identify(c.Request())
	if err != nil {
		return err
	}
	c.key = key
	s.config.LastUsed.Use(key.ID, s.config.Now())
	if !c.prepaid {
		if err := s.limits.AdmitKey(key, s.liveMembers(c.Request().Context(), key)); err != nil {
			return err
		}
	}
	if !r.access.Permits(key.Role) {
		return &fault.Error{Code: v1.CodeForbidden, Detail: fmt.Sprintf("the key %s has the role %s, this takes %s", key.ID, key.Role, r.access.Role()), Fix: "use a key with that role"}
	}
	return r.inScope(c)
}

// stillAllowed is nil as long as the key that a long request was let through with
// is good.
func (s *Server) stillAllowed(c *call) error {
	if c.key == nil {
		return nil
	}
	_, err := s.identify(c.Request())
	return err
}

// presented is the secret that a request brings, "" if none.
func presented(r *http.Request) string {
	if secret := r.Header.Get(v1.HeaderAPIKey); secret != "" {
		return secret
	}
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(secret)
	}
	return ""
}

// keyFault is the refusal of a secret. An error that says nothing about the secret stays as it is.
func keyFault(err error) error {
	f := &fault.Error{Code: v1.CodeAPIKeyUnknown, Field: v1.HeaderAPIKey, Detail: err.Error(), Fix: "check the key; `stemectl keys list` shows those of the cluster"}
	switch {
	case errors.Is(err, auth.ErrRevokedKey):
		f.Code, f.Fix = v1.CodeAPIKeyRevoked, "ask an administrator for a new key"
	case errors.Is(err, auth.ErrExpiredKey):
		f.Code, f.Fix = v1.CodeAPIKeyExpired, "use the newer secret, or ask an administrator for a new key"
	case errors.Is(err, auth.ErrNoSession):
		f.Code, f.Field, f.Fix = v1.CodeAPIKeyMissing, "", "sign in again"
	case !errors.Is(err, auth.ErrUnknownKey):
		return err
	}
	return f
}

// scope refuses a request of a restricted key that asks about other subjects than
// the key's.
type scope func(c *call) error

// inScope holds a read of a restricted key to its subjects. Writes are held to
// them when what they store is known (mayStore).
func (r *route) inScope(c *call) error {
	switch {
	case c.key.SubjectPrefix == "", r.access == auth.Write, r.access == auth.Docs, r.access == auth.Metrics:
		return nil
	case r.scope == nil:
		return fault.OutOfScope("", fmt.Sprintf("%v: the key %s is restricted to subjects that begin with %q, and this answers for others too", auth.ErrOutOfScope, c.key.ID, c.key.SubjectPrefix), "ask by subject, or use a key without a scope")
	}
	return r.scope(c)
}

// noSubject is the scope of a route that tells nothing of any subject.
func noSubject(*call) error { return nil }

// byHash is the scope of a route that looks things up by hash, and finds only those
// within the scope.
func byHash(*call) error { return nil }

// oneSubject is the scope of a route that answers for the parameter subject.
func oneSubject(c *call) error {
	if c.query.Get("aliases") != "false" {
		return fault.OutOfScope("aliases", fmt.Sprintf("%v: the key %s is restricted to subjects that begin with %q, and aliases may lead to others", auth.ErrOutOfScope, c.key.ID, c.key.SubjectPrefix), "ask with aliases=false")
	}
	return checkSubject(c, "subject")
}

// checkSubject holds a parameter that names a subject, or a prefix of subjects, to
// the scope of the key.
func checkSubject(c *call, param string) error {
	if err := auth.CheckSubject(c.key, norm.NFC.String(strings.TrimSuffix(c.query.Get(param), "*"))); err != nil {
		return fault.OutOfScope("subject", err.Error(), "name a subject, or a prefix of subjects, in the scope of the key")
	}
	return nil
}

// accessState is the cluster's keys and the trust in agents as this node knows them.
type accessState struct {
	ring   *auth.Keyring
	scores *trust.Scores
	at     time.Time
}

// accessState is at most accessStateAge old.
func (s *Server) accessState(ctx context.Context) (*accessState, error) {
	fresh := func() *accessState {
		if cached := s.gate.cached.Load(); cached != nil && time.Since(cached.at) < accessStateAge {
			return cached
		}
		return nil
	}
	if cached := fresh(); cached != nil {
		return cached, nil
	}
	s.gate.reading.Lock()
	defer s.gate.reading.Unlock()
	if cached := fresh(); cached != nil {
		return cached, nil
	}
	now := &accessState{at: time.Now()} // before the view, which may be older than the time after it
	err := s.viewing(ctx, cluster.Consistency{Level: cluster.Local}, func(v View) error {
		keys, err := v.APIKeyStates()
		if err != nil {
			return err
		}
		now.ring = auth.NewKeyring(keys)
		now.scores, err = s.engine.Scores(v)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.gate.cached.Store(now)
	return now, nil
}

// forgetAccessState makes the next request read the keys anew.
func (s *Server) forgetAccessState() {
	s.gate.reading.Lock() // a reading that is under way may have an older view
	defer s.gate.reading.Unlock()
	s.gate.cached.Store(nil)
}

// liveMembers is how many nodes share the rate of a key, if it has one.
func (s *Server) liveMembers(ctx context.Context, key *assertion.APIKey) (n int) {
	store, err := s.store()
	if err != nil || key.RatePerSecond == 0 {
		return 1
	}
	for _, m := range store.Cluster(ctx).Members {
		if m.State == "alive" {
			n++
		}
	}
	return max(n, 1)
}

// optionalPrefix is the scope of a route that reads subjectPrefix.
func optionalPrefix(c *call) error {
	if strings.TrimSuffix(c.query.Get("subject"), "*") == "" {
		return nil
	}
	return checkSubject(c, "subject")
}

// subjectPrefix reads the parameter subject as a prefix. It defaults to the key's scope.
func (c *call) subjectPrefix() string {
	return cmp.Or(norm.NFC.String(strings.TrimSuffix(c.query.Get("subject"), "*")), auth.Scope(c.key))
}

func subjectPrefixParam() paramDoc {
	return paramDoc{in: inQuery, name: "subject", schema: `{"type":"string"}`, example: "Sema*",
		description: "Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope."}
}

// trust is the trust in agents that this node had at most accessStateAge ago.
func (s *Server) trust(ctx context.Context) (*trust.Scores, error) {
	state, err := s.accessState(ctx)
	if err != nil {
		return nil, err
	}
	return state.scores, nil
}
