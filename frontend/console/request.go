package console

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

const (
	// attempts rides out an election without keeping a person waiting for long.
	attempts = 3
	// pageTimeout leaves time to say what went wrong before the server cuts the connection.
	pageTimeout = 40 * time.Second
)

// visit is one request by one person. Templates use its exported members.
type visit struct {
	w      http.ResponseWriter
	r      *http.Request
	ctx    context.Context
	params url.Values
	now    time.Time

	bodies *bodies.Budget
	memory bodies.Hold // of its form

	overruling func(context.Context) context.Context

	server API
	api    *client.Client // nil unless the visitor is let in
	// Key is the visitor's API key, nil if the node demands none.
	Key *assertion.APIKey
	// Leaderless says that the page shows this node's own state, which may be behind.
	Leaderless bool
	// Private says that the node is that of a folder.
	Private bool

	// OtherNodes are the other members, if the visitor may see them.
	OtherNodes []otherNode

	// state is that of the node, and shown is the version of a page that asks for itself again (live.go).
	state, shown version
	// unchanged says that such a page was told nothing new.
	unchanged bool

	// filterNote says why the subject of a filter selects nothing, or that a subject hides a row.
	filterNote string
	// warnings are added to the notice of an action that has succeeded.
	warnings []string
	// firstIndex is the log index of the visit's first read.
	firstIndex atomic.Uint64
	// edited, unless it is nil, says which fields of a refused form keep what was sent. The others show what is stored.
	edited func(name string) bool

	caughtUp   bool
	predicates map[string]v1.Predicate
	units      map[string]string // by predicate
	labels     map[string]string // by the key of a row
	keyNames   map[string]string // by id
	sources    map[assertion.Hash]*v1.Source
	agents     map[assertion.AgentID]*agent
}

// pageFunc builds a page. It returns neither page nor error if it has answered by itself.
type pageFunc func(*visit) (*page, error)

// public serves a page that needs no sign-in.
func (c *Console) public(build pageFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := &visit{
			w: w, r: r, ctx: c.config.API.ChargeOnce(r.Context()), params: r.URL.Query(), now: time.Now(),
			server:     c.config.API,
			overruling: c.config.Overruling,
			shown:      shownVersion(r),
			bodies:     c.config.Bodies,
			Private:    c.config.Private,
			predicates: map[string]v1.Predicate{},
			units:      map[string]string{},
			sources:    map[assertion.Hash]*v1.Source{},
			agents:     map[assertion.AgentID]*agent{},
		}
		defer v.memory.Release()
		if r.Method != http.MethodPost {
			ctx, cancel := context.WithTimeout(v.ctx, pageTimeout)
			defer cancel()
			v.ctx = ctx
		}
		if v.shown != (version{}) {
			defer c.holdAudit(v)()
		}
		p, err := build(v)
		if err != nil {
			p = problemPage(v, err)
		}
		if p != nil {
			c.render(v, p)
		}
	})
}

// page serves a page to those who are signed in, and sends others to do so.
func (c *Console) page(build pageFunc) http.Handler {
	return c.public(func(v *visit) (*page, error) {
		key, api, err := c.session(v.r)
		if signedOut(err) && v.r.Method == http.MethodPost {
			return unsavedPage(v)
		}
		if signedOut(err) {
			return v.redirect(address("/console/sign-in", "back", v.Here()))
		}
		if err != nil {
			return nil, err
		}
		v.Key = key
		local := inprocess.Client(api, v.r)
		local.Transport = &warningCollector{next: firstRead{local.Transport, &v.firstIndex}, visit: v}
		v.api, err = client.New([]string{inprocess.URL}, client.WithHTTPClient(local), client.WithAttempts(attempts),
			client.WithLogger(slog.New(slog.DiscardHandler)),
			client.WithMaxWork(0)) // a node must not do the work that it demands of visitors
		if err != nil {
			return nil, err
		}
		health, err := v.api.Health(v.ctx, 0)
		if err != nil {
			return nil, err
		}

		v.observe(health)
		if v.showsCurrentState() {
			v.sendUnchanged(v.shown)
			return nil, nil
		}

		p, err := build(v)
		if err == nil {
			v.nameAgents()
		}
		return p, err
	})
}

// consistency is linearizable for the first read of a page. That brings this node up to
// date, so the following reads need not ask the leader.
func (v *visit) consistency() client.Consistency {
	if v.caughtUp || v.Leaderless {
		return client.Consistency{Level: "local"}
	}
	v.caughtUp = true
	return client.Consistency{}
}

// list is the query for up to limit entries, from the cursor in the page's address.
func (v *visit) list(limit int) client.Query {
	return client.Query{Limit: limit, Cursor: v.params.Get("cursor"), Consistency: v.consistency()}
}

// about is the query for up to limit values or claims of a question.
func (v *visit) about(q question, limit int) client.Query {
	return client.Query{
		Subject: q.Subject, Predicate: q.Predicate, Limit: limit, Consistency: v.consistency(),
	}
}

// scanning is the context for the reads from which the console takes only names or counts, as for a chooser.
// The audit log does not say that the visitor has read their claims, but only that the visitor may have.
func (v *visit) scanning() context.Context { return v.server.MarkScan(v.ctx) }

// largeQuery is api.Query without the cost of JSON, for up to v1.MaxLimit claims.
func (v *visit) largeQuery(query client.Query) (*v1.QueryResponse, error) {
	query.Limit = v1.MaxLimit
	return v.queryInProcess(v.ctx, query)
}

// queryInProcess is api.Query without the cost of JSON.
func (v *visit) queryInProcess(ctx context.Context, query client.Query) (*v1.QueryResponse, error) {
	answer := new(v1.QueryResponse)
	_, err := v.api.Query(v.server.HandOver(ctx, answer), query)
	return answer, err
}

// hash is the full hash for the one in the page's path, which may be shortened.
func (v *visit) hash(kind v1.HashKind) (assertion.Hash, error) {
	return v.api.ExpandHash(v.ctx, kind, v.r.PathValue("hash"))
}

func (v *visit) redirect(to string) (*page, error) {
	if v.Refused() != nil { // the next page would not say that the form has failed
		return &page{Template: "problem", Title: "That did not work", Data: problemView{Detail: "its page has moved", Back: to}}, nil
	}
	http.Redirect(v.w, v.r, to, http.StatusSeeOther)
	return nil, nil
}

// SignedIn reports whether the visitor was let in, with a key or because none is needed.
func (v *visit) SignedIn() bool { return v.api != nil }

// Admin and the four methods after it decide only which forms and links are shown; the API
// decides what is allowed.
func (v *visit) Admin() bool { return auth.May(v.Key, auth.Admin) }

func (v *visit) Writer() bool { return auth.May(v.Key, auth.Write) }

func (v *visit) Reviewer() bool { return auth.May(v.Key, auth.Review) }

func (v *visit) Describer() bool { return auth.May(v.Key, auth.Describe) && !v.Scoped() }

// Overrules reports whether the visitor can retract anybody's claim. Without API keys, the node lets only signers do so.
func (v *visit) Overrules() bool { return v.Key != nil && v.Admin() }

// Who names the person or the API key that has signed in.
func (v *visit) Who() string {
	if assertion.IsPerson(v.Key.ID) {
		return v.Key.ID
	}
	return keyName(v.Key.ID, v.Key.Name)
}

// keyName is what pages call an API key. The name of the root key only says how it was made.
func keyName(id, name string) string {
	if name == "" || id == auth.RootID {
		return id
	}
	if strings.EqualFold(name, auth.RootID) { // it must not pass for that key
		return name + " (" + id + ")"
	}
	return name
}

// KeyCalled names the API key with an id. Only those who may list the keys learn the names of others.
func (v *visit) KeyCalled(id string) string {
	if v.Key == nil || id == "" || assertion.IsPerson(id) {
		return id
	}

	if v.keyNames == nil {
		v.keyNames = map[string]string{v.Key.ID: v.Key.Name}
		if v.Auditor() && !v.Leaderless {
			if listed, err := v.api.APIKeys(v.ctx); err == nil { // the id will do otherwise
				for _, key := range listed.Keys {
					v.keyNames[key.ID] = key.Name
				}
			}
		}
	}
	return keyName(id, v.keyNames[id])
}

// WhyNoWriter tells a visitor who may not write what to do about it.
func (v *visit) WhyNoWriter() string {
	if assertion.IsPerson(v.Key.ID) {
		return "Your account may not write claims. Ask an administrator for the role write."
	}
	return "Your API key may not write claims. Sign in with one that has the role write."
}

func (v *visit) Auditor() bool { return auth.May(v.Key, auth.Audit) }

// Scoped reports whether the visitor's key is restricted to some subjects.
func (v *visit) Scoped() bool { return v.Key != nil && v.Key.SubjectPrefix != "" }

// scope is the subject pattern of a restricted key, "" for others.
func (v *visit) scope() string {
	if v.Scoped() {
		return v.Key.SubjectPrefix + "*"
	}
	return ""
}

// Param is a parameter of the page's address.
func (v *visit) Param(name string) string { return v.params.Get(name) }

// Here is the address to come back to: the page's own, or that of the page a form was on.
func (v *visit) Here() string {
	if v.r.Method == http.MethodPost {
		return localAddress(v.r.PostForm.Get("back"))
	}
	return v.r.URL.RequestURI()
}

// With is the page's address with parameters, given as names and values, replaced.
func (v *visit) With(pairs ...string) string {
	var all []string
	for name := range v.params {
		all = append(all, name, v.params.Get(name))
	}
	return address(v.r.URL.Path, append(all, pairs...)...)
}

// next is the address of the following page of a list, "" at its end.
func (v *visit) next(cursor string) string {
	if cursor == "" {
		return ""
	}
	return v.With("cursor", cursor, "page", "")
}

// address adds parameters, given as names and values, to a path. Empty ones are left out.
func address(path string, pairs ...string) string {
	params := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		params.Del(pairs[i])
		if pairs[i+1] != "" {
			params.Set(pairs[i], pairs[i+1])
		}
	}
	if len(params) == 0 {
		return path
	}
	return path + "?" + params.Encode()
}
