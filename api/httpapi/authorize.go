package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// AuthConfig says who needs an API key.
type AuthConfig struct {
	// Enabled demands a key for every route but the probes.
	Enabled bool
	// OpenDocs and OpenMetrics take the demand back for documentation and
	// metrics.
	OpenDocs, OpenMetrics bool
	// CheckUser, if not nil, is asked once for each connection whether its user may be served. See Server.Guard.
	CheckUser func(net.Conn) error
	// MayServe, if not nil, says whether a node that demands no key may serve its database. It is asked only
	// once the Store is attached, and not for routes about the node itself or the state of the cluster.
	MayServe func(context.Context) error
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

// authorize lets a request through, or refuses it before anything of it is
// read.
func (s *Server) authorize(c *call, r *route) error {
	if s.config.Auth.open(r.access) {
		if err := s.mayServe(c, r); err != nil {
			return err
		}
		return r.inScope(c)
	}
	key, err := s.identify(c.Request())
	if err != nil {
		return err
	}
	c.key = key
	s.noteUse(key)
	if !c.prepaid {
		if err := s.limits.AdmitKey(key, s.liveMembers(c.Request().Context(), key)); err != nil {
			return err
		}
	}
	if key.WriteOnly && r.access == auth.Read {
		if err := r.checkWriteOnly(c); err != nil {
			return err
		}
	} else if !auth.May(key, r.access) {
		return &fault.Error{Code: v1.CodeForbidden, Detail: fmt.Sprintf("%s has the role %s, this takes %s", auth.Holder(key), key.Role, r.access.Holders()), Fix: "use a key with such a role"}
	}
	return r.inScope(c)
}

// mayServe applies AuthConfig.MayServe. Operators can still find out why a node does not serve.
func (s *Server) mayServe(c *call, r *route) error {
	if s.config.Auth.MayServe == nil || c.store == nil || r.tag == tagOperations || r.access == auth.Probe || r.access == auth.Status {
		return nil
	}
	return s.config.Auth.MayServe(c.Request().Context())
}

// noteUse remembers the last use of an API key. A person has none.
func (s *Server) noteUse(key *assertion.APIKey) {
	if !assertion.IsPerson(key.ID) {
		s.config.LastUsed.Use(key.ID, s.config.Now())
	}
}

// stillAllowed is nil as long as the key that a long request was let through with
// is good.
func (s *Server) stillAllowed(c *call) error {
	if c.key == nil {
		return nil
	}
	key, err := s.identify(c.Request())
	if err == nil && key.WriteOnly {
		return auth.RefuseRead(key)
	}
	return err
}

// scopeCheck refuses a request of a restricted API key that asks about subjects outside the key's prefix.
type scopeCheck func(c *call) error

// inScope refuses a read that goes beyond the subjects of a restricted API key. Package ingest
// does the same for writes, once it knows what they store.
func (r *route) inScope(c *call) error {
	switch err := c.readScope(); {
	case err != nil:
		return err
	case c.scope == "", r.access.Writes(), r.access == auth.Docs, r.access == auth.Probe:
		return nil
	case !r.access.Reads() && auth.Scope(c.key) == "": // the header binds neither an administrator nor a reviewer
		return nil
	case r.access == auth.Describe:
		return fault.OutOfScope("", c.restriction()+", and all subjects share the description of a predicate", "use a reviewer or admin key without a scope")
	case r.scope == nil:
		return fault.OutOfScope("", c.restriction()+", and this answers for others too", "ask by subject, or use a key without a scope")
	}
	return r.scope(c)
}

// noSubject is the scope of a route that tells nothing of any subject.
func noSubject(*call) error { return nil }

// checkedWhenStored is the scope of a route whose entries package ingest checks against the scope.
func checkedWhenStored(*call) error { return nil }

// byHash is the scope of a route that looks things up by hash, and finds only those
// within the scope.
func byHash(*call) error { return nil }

// keptByReader is the scope of a route whose read leaves out what belongs to other scopes.
func keptByReader(*call) error { return nil }

// oneSubject is the scope of a route that answers for the parameter subject.
func oneSubject(c *call) error { return checkSubject(c, "subject") }

// subjectOrAll is the scope of a route whose parameter subject selects all subjects by default. It
// makes that all of the scope.
func subjectOrAll(c *call) error {
	if c.query.Values == nil {
		c.query.Values = url.Values{}
	}
	if !c.query.Has("subject") || c.query.Get("subject") == "*" {
		c.query.Set("subject", c.scope+"*")
		c.query.wholeScope = true
	}
	return oneSubject(c)
}

// checkSubject refuses a subject, or a prefix of subjects, outside the scope of the API key.
func checkSubject(c *call, param string) error {
	return c.checkInScope("subject", strings.TrimSuffix(c.query.Get(param), "*"))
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
func optionalPrefix(c *call) error { return checkOptionalPrefix(c, "subject") }

func checkOptionalPrefix(c *call, param string) error {
	if strings.TrimSuffix(c.query.Get(param), "*") == "" {
		return nil
	}
	return checkSubject(c, param)
}

// subjectPrefix reads the parameter subject as a prefix. It defaults to the key's scope.
func (c *call) subjectPrefix() string {
	return cmp.Or(unicode15.NFC(strings.TrimSuffix(c.query.Get("subject"), "*")), c.scope)
}

func subjectPrefixParam() paramDoc {
	return paramDoc{in: inQuery, name: "subject", schema: `{"type":"string"}`, example: "Sema*",
		description: "Only subjects with this prefix; a final `*` is optional. Default: all in the key's scope."}
}
