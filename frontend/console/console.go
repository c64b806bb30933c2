package console

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/gzhttp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/console/openid"
	"github.com/stemedb/stemedb/frontend/doctor"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// API is the node's HTTP API, with what the console needs to sign people in.
type API interface {
	http.Handler
	// SignIn returns the token of a new session for the holder of an API key's secret.
	SignIn(ctx context.Context, secret string, lifetime time.Duration) (token string, err error)
	// SignInPerson does the same for a person whom the console has identified.
	SignInPerson(ctx context.Context, person auth.Person) (token string, err error)
	// MakeLink returns a token that UseLink trades for that of a session, once and on any node.
	MakeLink(ctx context.Context, secret string) (token string, err error)
	UseLink(ctx context.Context, token string) (sessionToken string, err error)
	// OpenSession returns the API key that a token stands for, and the API as that session
	// may use it.
	OpenSession(ctx context.Context, token string) (*assertion.APIKey, http.Handler, error)
	// SignOut ends the session of a token, if there is one.
	SignOut(ctx context.Context, token string) error
	// ChargeOnce makes all reads under a context count as one against the limits.
	ChargeOnce(ctx context.Context) context.Context
	// HoldAudit keeps the reads under a context out of the audit log until end says that they are shown.
	HoldAudit(ctx context.Context) (_ context.Context, end func(shown bool) error)
	// MarkScan marks the reads under a context, for the audit log, as ones whose claims the visitor does not see.
	MarkScan(ctx context.Context) context.Context
	// CountKept says how many cells of a plain import the node would refuse, because another signing key keeps their values.
	CountKept(ctx context.Context, key *assertion.APIKey, cells []*assertion.Assertion) (int, error)
	// Members are those of the cluster, whoever asks.
	Members(ctx context.Context) []v1.Member
	// HandOver makes a query under a context store its answer instead of sending it.
	HandOver(ctx context.Context, into *v1.QueryResponse) context.Context
}

// Config is what a Console needs.
type Config struct {
	API API
	// Bodies is the memory that forms share with the bodies of the API.
	Bodies *bodies.Budget
	// AuthEnabled says that the API demands keys, so visitors must sign in.
	AuthEnabled bool
	// RefusesKeys says that the node stores no API keys, because its settings neither demand nor waive them.
	RefusesKeys bool
	// Private says that this is the embedded node of a folder, which is part of no cluster.
	Private bool
	// Overruling lets an administrator's corrections and retractions under a context apply to anybody's claims.
	Overruling func(context.Context) context.Context
	// OpenID signs people in with their company account, unless it is nil.
	OpenID *openid.Provider
	// Examine asks a member, which may be this node, for its report over the node port.
	Examine func(ctx context.Context, node string) (*doctor.Report, error)
	Logger  *slog.Logger
	// TempDir is where uploaded files are unpacked; empty for the system's folder.
	TempDir string
}

// Console is the http.Handler for / and everything below /console.
type Console struct {
	config    Config
	templates sync.Map // by name, the function that returns the parsed template
	handler   http.Handler
	uploads   chan struct{} // a slot for each file that is being read

	submitted      sync.Map // by the hash of each form that is being served, a channel that is closed afterwards
	loadingExample sync.Mutex
}

const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// New makes a Console.
func New(config Config) (*Console, error) {
	c := &Console{config: config, uploads: make(chan struct{}, concurrentUploads)}
	mux := http.NewServeMux()
	for pattern, handler := range c.routes() {
		mux.Handle(pattern, gzhttp.GzipHandler(handler))
	}
	for _, route := range scriptRoutes {
		method, path, _ := strings.Cut(route, " ")
		mux.Handle(method+" "+scriptAPI+path, http.StripPrefix(scriptAPI, http.HandlerFunc(c.forward)))
	}
	// Browsers add the cookie by themselves, so not even the origins that may use the API may post here.
	protection := http.NewCrossOriginProtection()
	protection.SetDenyHandler(c.public(refuse(http.StatusForbidden,
		"The request came from another site, so nothing was changed. Open the console and try again there.")))
	c.handler = protection.Handler(mux)
	return c, nil
}

func (c *Console) routes() map[string]http.Handler {
	return map[string]http.Handler{
		"GET /{$}":                       c.page(findPage),
		"GET /console/memory":            c.page(memoryPage),
		"GET /console/question":          c.filtered(questionPage, "subject", "predicate", "history", "exact"),
		"GET /console/receipt":           c.page(downloadReceipt),
		"GET /console/work":              c.filtered(workPage, "kind"),
		"GET /console/table":             c.page(unlessInternal("show", tablePage)),
		"GET /console/table/file":        c.page(c.tableFile),
		"GET /console/sources":           c.page(unlessInternal("predicate", sourcesPage)),
		"GET /console/prefer":            c.page(preferPage),
		"GET /console/rules":             c.page(rulesPage),
		"GET /console/decisions":         c.filtered(decisionsPage),
		"GET /console/entity":            c.page(entityPage),
		"GET /console/predicate":         c.page(unlessInternal("name", predicatePage)),
		"GET /console/claim/{hash}":      c.page(claimPage),
		"GET /console/claim/{hash}/text": c.page(claimTextPage),
		"GET /console/source/{hash}":     c.page(sourcePage),
		"GET /console/agent/{hash}":      c.page(agentPage),
		"GET /console/cluster":           c.page(c.clusterPage),
		"GET /console/audit":             c.filtered(auditPage),
		"GET /console/runbook/{name}":    c.page(runbookPage),
		"GET /console/state":             c.page(statePage),
		"GET /console/key":               c.page(keyPage),

		"POST /console/settle":           c.decision(settle),
		"POST /console/keep":             c.decision(keepDecision),
		"POST /console/reopen":           c.decision(reopen),
		"POST /console/undo-decision":    c.decision(undoDecision),
		"POST /console/prefer":           c.decision(preferSource),
		"POST /console/prefer-always":    c.action(preferAlways),
		"POST /console/accept-rule":      c.action(acceptRule),
		"POST /console/approve":          c.action(approve),
		"POST /console/reject":           c.action(reject),
		"POST /console/join":             c.action(joinNames),
		"POST /console/separate":         c.action(separateNames),
		"POST /console/equal":            c.form(pairForm(makeEqual)),
		"POST /console/pair":             c.form(pairForm(answerPair)),
		"POST /console/part":             c.action(partRecord),
		"POST /console/demo":             c.form(c.loadExample),
		"POST /console/correct":          c.editMemory(correctMemory),
		"POST /console/forget":           c.editMemory(forgetMemory),
		"POST /console/describe":         c.action(describePredicate),
		"POST /console/retract-source":   c.action(retractSource),
		"POST /console/reinstate-source": c.action(reinstateSource),
		"POST /console/dismiss":          c.action(dismissNames),
		"POST /console/seen":             c.action(markSeen),

		"GET /console/import":          c.page(importPage),
		"POST /console/import":         c.preview(),
		"POST /console/import/prepare": c.upload(prepareImport),
		"POST /console/import/run":     c.upload(runImport),
		"POST /console/import/refused": c.upload(downloadRefusals),

		"GET /console/access":      c.page(c.accessPage),
		"POST /console/access":     c.form(createKey),
		"POST /console/revoke-key": c.action(revokeKey),

		"POST /console/sign-out-person": c.form(signOutPerson),

		"GET " + beginPath:    c.public(c.beginCompanySignIn),
		"GET " + CallbackPath: c.public(c.finishCompanySignIn),

		"GET /console/imports":                     c.page(importsPage),
		"GET /console/imports/{hash}":              c.page(importedPage),
		"POST /console/imports/{hash}/undo-steps":  c.page(undoSteps),
		"POST /console/imports/{hash}/undo-import": c.action(undoAsAdmin),

		"GET /console/proof":       c.page(downloadProof),
		"GET /console/check":       c.page(checkPage),
		"POST /console/check":      c.page(c.checkProof),
		"GET /console/state/names": c.page(completeField),
		"GET /console/state/near":  c.page(nearQuestions),

		"GET /console/sign-in":       c.public(c.signInPage),
		"POST /console/sign-in":      c.public(c.signIn),
		"POST /console/sign-out":     c.public(c.signOut),
		"POST /console/link":         c.public(c.makeLink),
		"GET /console/link":          c.public(c.followLink),
		"GET /console/static/{name}": http.HandlerFunc(serveStatic),
		"GET /console/{$}":           http.RedirectHandler("/", http.StatusSeeOther),
		"/console/":                  c.public(refuse(http.StatusNotFound, "The console has no page at this address.")),
	}
}

func (c *Console) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Content-Security-Policy", contentSecurityPolicy)
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Referrer-Policy", "same-origin")
	header.Set("Cache-Control", "no-store")
	c.handler.ServeHTTP(w, r)
}
