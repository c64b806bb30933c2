package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// This file turns the names in a search of the audit log into what its records hold, and asks the other nodes.

const (
	// maxSoughtClaims bounds the claims on a subject that reads are compared with.
	maxSoughtClaims = 10_000
	// auditPatience is how long a search waits for another node.
	auditPatience = 5 * time.Second
)

// typedName reads a filter of the audit log.
func (q *queryString) typedName(parameter string) string {
	return unicode15.NFC(strings.TrimSpace(q.Get(parameter)))
}

// keysCalled returns the ids of the API keys that have ever had a name, whatever its case.
func keysCalled(states []*assertion.APIKey, name string) (ids []string) {
	for _, key := range states {
		if name != "" && auditlog.Covers(strings.ToLower(name), strings.ToLower(key.Name)) {
			ids = append(ids, key.ID)
		}
	}
	return slices.Compact(ids)
}

// keysOutside returns the ids of the API keys whose prefix has never included one of some subjects.
func keysOutside(states []*assertion.APIKey, subjects []string) (ids []string) {
	inside := map[string]bool{}
	for _, key := range states {
		ids = append(ids, key.ID)
		if slices.ContainsFunc(subjects, func(subject string) bool { return auditlog.Overlap(key.SubjectPrefix+"*", subject) }) {
			inside[key.ID] = true
		}
	}
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return inside[id] })
}

// namesOfSubject returns a subject with its other spellings and all their aliases. A prefix has none.
func namesOfSubject(v View, subject string) ([]string, error) {
	if subject == "" {
		return nil, nil
	}
	if strings.HasSuffix(subject, "*") {
		return []string{subject}, nil
	}

	spellings, err := v.SubjectSpellings(subject)
	if err != nil {
		return nil, err
	}

	var all []string
	for _, spelling := range append([]string{subject}, spellings[subject]...) {
		names, _, err := v.Aliases(spelling)
		if err != nil {
			return nil, err
		}
		all = append(all, names...)
	}
	return slices.Compact(slices.Sorted(slices.Values(all))), nil
}

// readFilter selects the reads of a key or person, and those of a subject. Either may be empty.
func (s *Server) readFilter(c *call, by, subject string) (f auditlog.Filter, _ error) {
	if by == "" && subject == "" {
		return f, nil
	}

	err := s.withView(c.waitContext(), cluster.Consistency{Level: cluster.Local}, func(v View) error {
		keys, err := v.APIKeyStates()
		if err != nil {
			return err
		}
		if by != "" {
			f.Readers = append(keysCalled(keys, by), by)
		}

		f.Subjects, err = namesOfSubject(v, subject)
		if err != nil {
			return err
		}
		f.Outsiders = keysOutside(keys, f.Subjects)
		if err := addBroaderAliases(v, &f); err != nil {
			return err
		}
		return addSoughtClaims(v, &f)
	})
	return f, err
}

// addBroaderAliases adds the names under which an answer lists the subjects of a filter as narrower ones.
func addBroaderAliases(v View, f *auditlog.Filter) error {
	for _, broader := range auditlog.Broader(f.Subjects) {
		names, _, err := v.Aliases(broader)
		if err != nil {
			return err
		}
		f.BroaderAliases = append(f.BroaderAliases, names...)
	}
	return nil
}

// addSoughtClaims adds the claims on the subjects of a filter, whatever has become of them.
func addSoughtClaims(v View, f *auditlog.Filter) error {
	for _, name := range f.Subjects {
		every := assertion.Filter{Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Void: true}
		every.Subject, every.SubjectPrefix = strings.CutSuffix(name, "*")
		complete, err := v.Walk(every, maxSoughtClaims, func(claim *assertion.Claim) bool {
			f.Claims = append(f.Claims, claim.Hash)
			return len(f.Claims) < maxSoughtClaims
		})

		f.MoreClaims = !complete || len(f.Claims) >= maxSoughtClaims
		if err != nil || f.MoreClaims {
			return err
		}

		f.MoreClaims, err = hasExpiredClaims(v, name)
		if err != nil || f.MoreClaims {
			return err
		}
	}
	return nil
}

// hasExpiredClaims reports whether a subject, or one with a prefix, has lost claims that an earlier read may cite.
func hasExpiredClaims(v View, pattern string) (found bool, _ error) {
	noLimit := func() error { return nil }
	err := v.WalkLackedPasts(strings.TrimSuffix(pattern, "*"), 0, noLimit, func(q assertion.Question) bool {
		found = auditlog.Covers(pattern, q.Subject)
		return false // the subject itself comes before those that begin with it
	})
	return found, err
}

// SearchAudit answers what another node has sent through its Config.SearchAudit.
func (s *Server) SearchAudit(ctx context.Context, request []byte) ([]byte, error) {
	var search auditlog.Search
	if err := json.Unmarshal(request, &search); err != nil {
		return nil, fmt.Errorf("read a search of the audit log: %w", err)
	}

	log := s.audit.Load()
	if log == nil {
		return json.Marshal(auditlog.Found{Node: v1.AuditNode{Node: s.node(), Problem: "it records no reads; switch that on with STEMEDB_AUDIT_ENABLED=true"}})
	}

	found, err := log.Search(ctx, s.node(), search, s.reachOf)
	if err != nil {
		return nil, err
	}
	return json.Marshal(found)
}

// searchAllNodes returns a page for each member. That of a member which has not answered says why.
func (s *Server) searchAllNodes(c *call, search auditlog.Search) ([]auditlog.Found, error) {
	request, err := json.Marshal(search)
	if err != nil {
		return nil, fmt.Errorf("encode a search of the audit log: %w", err)
	}

	ctx, cancel := context.WithTimeout(c.Request().Context(), auditPatience)
	defer cancel()

	nodes := []string{s.node()}
	for _, member := range c.store.Cluster(ctx).Members {
		nodes = append(nodes, member.Node)
	}
	nodes = slices.Compact(slices.Sorted(slices.Values(nodes)))

	pages := make([]auditlog.Found, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() {
			answer, err := s.askForAudit(ctx, node, request)
			if err == nil {
				err = json.Unmarshal(answer, &pages[i])
			}
			if err != nil {
				pages[i] = auditlog.Found{Node: v1.AuditNode{Node: node, Problem: err.Error()}}
			}
		})
	}
	asking.Wait()
	return pages, nil
}

func (s *Server) askForAudit(ctx context.Context, node string, request []byte) ([]byte, error) {
	switch {
	case node == s.node():
		return s.SearchAudit(ctx, request)
	case s.config.SearchAudit == nil:
		return nil, errors.New("this node has no connection to it")
	}
	return s.config.SearchAudit(ctx, node, request)
}

// nameReaders adds the present names of their API keys to some reads. The log holds none, so no erasure has to find them.
func nameReaders(c *call, reads []v1.AuditRecord) error {
	view, err := c.store.ReadAccess(c.waitContext())
	if err != nil {
		return err
	}

	keys, err := view.APIKeys()
	names := map[string]string{}
	for _, key := range keys {
		names[key.ID] = key.Name
	}
	for i := range reads {
		reads[i].KeyName = names[reads[i].KeyID]
	}
	return errors.Join(err, view.Close())
}
