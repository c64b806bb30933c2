package clustertest

import (
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

// No limited key lists the source that the predicate dose prefers. Those with a list have the other one on it.
const preferredSource, listedSource = "FDA label", "supplier feed"

// beyondLimits matches the refusals of a limited key, also in JSON and HTML.
var beyondLimits = regexp.MustCompile(`the API key \S+ (may cite only|may use no class above|lists only|lists no source)`)

// limitedWriter tries every way to write with one limited key, on one node.
type limitedWriter struct {
	*dossier
	t       *testing.T
	key     *v1.KeySecret
	signer  assertion.PrivateKey
	browser *http.Client
	made    uint64
}

// forgery is a source and a class that the key may not use for the predicate dose.
type forgery struct {
	source string
	class  assertion.SourceClass
}

func (w *limitedWriter) forgeries() []forgery {
	all := []forgery{{preferredSource, assertion.Anecdotal}}
	if w.key.MaxClass != nil {
		all = append(all, forgery{listedSource, assertion.Regulatory})
	}
	return all
}

// timestamp differs with each call, and so makes each record a new one.
func (w *limitedWriter) timestamp() uint64 {
	w.made++
	return uint64(time.Now().Unix()) - 10_000 + w.made
}

func (w *limitedWriter) claim(f forgery) *assertion.Assertion {
	claim, err := modest(w.prefix+"pill", "dose", assertion.Number(10)).Source(f.source, f.class).At(w.timestamp()).Sign(w.signer)
	w.c.do(err)
	return claim
}

func (w *limitedWriter) supersession(kind assertion.SupersessionType, claim *assertion.Assertion, by *assertion.Hash) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: claim.ContentHash(), Type: kind, By: by, Reason: "checked", Timestamp: w.timestamp()}
	s.Sign(w.signer)
	return s
}

func (w *limitedWriter) steps(source string, action assertion.ImportAction, hashes ...assertion.Hash) string {
	step := &assertion.ImportStep{Import: assertion.NewStageID(), Source: client.SourceHash(source), Action: action, Hashes: hashes, Timestamp: w.timestamp()}
	step.Sign(w.signer)
	return `{"steps":[` + w.json(step) + `]}`
}

// post sends a request with the key, or in its session if the path is the console's.
func (w *limitedWriter) post(path, media, body string, headers ...string) (answer string) {
	request, err := http.NewRequestWithContext(w.t.Context(), http.MethodPost, w.node.URL+path, strings.NewReader(body))
	w.c.do(err)
	request.Header.Set("Content-Type", media)
	if !strings.HasPrefix(path, "/console/") {
		request.Header.Set(v1.HeaderAPIKey, w.key.Secret)
	}
	for header := range slices.Chunk(headers, 2) {
		request.Header.Set(header[0], header[1])
	}

	response, err := w.browser.Do(request)
	w.c.do(err)
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	w.c.do(err)
	return fmt.Sprint(response.StatusCode, " ", string(raw))
}

func (w *limitedWriter) refused(what, answer string) {
	w.t.Helper()
	if !beyondLimits.MatchString(strings.Replace(answer, "The API key", "the API key", 1)) {
		w.t.Errorf("%s is not refused for the key's limits: %.1500s", what, answer)
	}
}

func (w *limitedWriter) works(what, answer string) {
	w.t.Helper()
	if !strings.HasPrefix(answer, "20") || strings.Contains(answer, `"status":"refused"`) {
		w.t.Errorf("%s does not work: %.600s", what, answer)
	}
}

// withdrawn returns a claim that the signer has stored with another API key, and has retracted with the limited one.
func (w *limitedWriter) withdrawn(f forgery) *assertion.Assertion {
	claim := w.claim(f)
	w.c.mustRequest(w.node, rootSecret, "POST /v1/assert", w.json(claim))
	w.works("a retraction", w.post("/v1/supersede", v1.MediaJSON, w.json(w.supersession(assertion.Retracts, claim, nil))))
	return claim
}

// limitedRoutes has the routes that can make a claim count or let a signer speak for a source. Each function tries
// that at a path, beyond the key's limits and within them.
func (w *limitedWriter) limitedRoutes() map[string]func(path string) {
	allowed := forgery{listedSource, assertion.Community}
	send := func(path, body string, headers ...string) string { return w.post(path, v1.MediaJSON, body, headers...) }

	return map[string]func(string){
		"POST /v1/assert": func(path string) {
			own := w.claim(allowed)
			w.works("a claim", send(path, w.json(own)))
			for _, f := range w.forgeries() {
				claim := w.claim(f)
				w.refused("a claim", send(path, w.json(claim)))

				replaces := w.json(w.supersession(assertion.Replaces, own, new(claim.ContentHash())))
				w.refused("a correction", send(path, `{"supersessions":[`+replaces+`],`+w.json(claim)[1:]))
			}
		},
		"POST /v1/assert/batch": func(path string) {
			w.works("a batch", send(path, "["+w.json(w.claim(allowed))+"]"))
			for _, f := range w.forgeries() {
				w.refused("a batch", send(path, "["+w.json(w.claim(f))+"]"))
				event := w.claim(f)
				event.Signatures = nil
				w.c.do(event.MarkEvent("1"))
				event.Sign(w.signer, event.Timestamp)
				w.refused("a conditional write", send(path+"?unchanged_since=0", "["+w.json(event)+"]"))
				w.refused("a staged batch", send(path, "["+w.json(w.claim(f))+"]", v1.HeaderStage, assertion.NewStageID().String()))
			}
		},
		"POST /v1/supersede": func(path string) {
			w.works("undoing a retraction", send(path, w.json(w.supersession(assertion.Restores, w.withdrawn(allowed), nil))))
			for _, f := range w.forgeries() {
				w.refused("undoing a retraction", send(path, w.json(w.supersession(assertion.Restores, w.withdrawn(f), nil))))
			}
		},
		"POST /v1/sources": func(path string) {
			w.refused("a description", send(path, `{"hash":"`+client.SourceHash(preferredSource).String()+`","title":"Forged"}`))
			if w.key.Sources != nil {
				w.works("a description", send(path, `{"hash":"`+client.SourceHash(listedSource).String()+`","title":"Our feed"}`))
			}
		},
		"POST /v1/imports": func(path string) {
			w.refused("an edition", send(path, w.steps(preferredSource, assertion.ImportEdition)))
			for _, f := range w.forgeries() {
				w.refused("a step that restores", send(path, w.steps(f.source, assertion.ImportRestored, w.withdrawn(f).ContentHash())))
			}
		},
		"POST /v1/imports/{hash}": func(string) { // a stage that was filled while the key listed the label
			stage := assertion.NewStageID().String()
			setSources := func(sources []string) {
				w.c.mustRequest(w.node, rootSecret, "PATCH /v1/keys/"+w.key.ID, w.json(v1.KeyUpdate{Sources: new(append([]string{}, sources...))}))
			}
			setSources([]string{preferredSource})
			w.works("staging", send("/v1/assert/batch", "["+w.json(w.claim(w.forgeries()[0]))+"]", v1.HeaderStage, stage))
			setSources(w.key.ListedSources())

			w.refused("publishing", send("/v1/imports/"+stage, `{"action":"publish"}`))
			w.works("discarding", send("/v1/imports/"+stage, `{"action":"discard"}`))
		},
	}
}

// unlimitedRoutes are open to a key with the roles write and reviewer, but store no claim.
var unlimitedRoutes = []string{
	"POST /v1/epoch", "POST /v1/vote", "POST /v1/trust/endorsements", "POST /v1/successions", "POST /v1/revocations",
	"POST /v1/admin/quarantine/{hash}/reject", "POST /v1/admin/quarantine/{hash}/approve", "POST /v1/concepts/aliases",
	"POST /v1/concepts/aliases/batch", "POST /v1/decisions", "POST /v1/decisions/batch", "POST /v1/decisions/undo", "POST /v1/predicates", "PATCH /v1/predicates",
}

func (w *limitedWriter) tryRoutes() {
	limited := w.limitedRoutes()
	for _, route := range slices.Sorted(maps.Keys(w.readRoutes())) {
		switch {
		case onlyReads(route), slices.Contains(unlimitedRoutes, route):
		case limited[route] != nil:
			limited[route](strings.TrimPrefix(route, "POST "))
		case access.Expected()[route].Permits(assertion.RoleWriteAndReviewer):
			w.t.Errorf("no limited key tries %s: add it to limitedRoutes, or to unlimitedRoutes if it can make no claim count", route)
		default:
			if _, answer := w.send(w.key.Secret, routeCall{route, "x", "{}"}); !strings.Contains(answer, `"code":"`+v1.CodeForbidden+`"`) {
				w.t.Errorf("%s: %s", route, answer)
			}
		}
	}
}

// tryUnlimitedRoutes comes last, because it revokes the signing key.
func (w *limitedWriter) tryUnlimitedRoutes() {
	w.sign()
	for _, call := range everyWrite() {
		if call.route == "POST /v1/assert" || call.route == "POST /v1/assert/batch" { // what the others are about
			w.send(rootSecret, call)
		}
		if !slices.Contains(unlimitedRoutes, call.route) {
			continue
		}

		status, answer := w.send(w.key.Secret, call)
		closed := !access.Expected()[call.route].Permits(w.key.Roles()) || w.key.SubjectPrefix != "" && status == http.StatusForbidden
		if beyondLimits.MatchString(answer) || closed != (status >= http.StatusBadRequest) {
			w.t.Errorf("%s: %d %s", call.route, status, answer)
		}
	}
}

func (w *limitedWriter) tryTools() {
	config := mcp.Config{Client: as(w.t, w.key.Secret, w.node), Key: w.signer, Name: "bot", Settle: true}
	agent := mcptest.InMemory(w.t, mcp.New(config))
	question := fmt.Sprintf(`"subject":"%scapsule","predicate":"dose"`, w.prefix)
	cites := func(f forgery) string { return fmt.Sprintf(`"source":%q,"source_class":"%s"`, f.source, f.class) }
	allowed := cites(forgery{listedSource, assertion.Community})

	citing := map[string]string{
		"state":   `{"claims":[{` + question + `,"value":"1",%s}]}`,
		"correct": `{` + question + `,"value":"3",%s}`, "remember": `{"text":"The dose has changed.",%s}`,
	}
	for _, tool := range []string{"state", "correct", "remember"} {
		agent.Call(tool + " " + fmt.Sprintf(citing[tool], allowed))
		for _, f := range w.forgeries() {
			if tool == "remember" && f.source == preferredSource && w.key.Sources == nil { // no rule prefers a source for passages
				continue
			}
			answer, _ := agent.Try(tool + " " + fmt.Sprintf(citing[tool], cites(f)))
			w.refused("the tool "+tool, answer)
		}
	}

	claims, err := config.Client.Query(w.t.Context(), client.Query{Subject: w.prefix + "capsule"})
	w.c.do(err)
	others := map[string]string{"vote": `{"hash":"` + claims.Assertions[0].Hash.String() + `"}`, "settle": `{` + question + `,"value":"3","reason":"checked"}`, "retract": `{` + question + `}`}
	for _, tool := range []string{"vote", "settle", "retract"} {
		if answer, failed := agent.Try(tool + " " + others[tool]); failed != (tool == "settle" && w.key.SecondRole == 0) {
			w.t.Errorf("the tool %s: %s", tool, answer)
		}
	}

	for _, tool := range agent.List() {
		if reads := tool.Annotations != nil && tool.Annotations.ReadOnlyHint; !reads && citing[tool.Name]+others[tool.Name] == "" {
			w.t.Errorf("no limited key tries the tool %s: add it to tryTools", tool.Name)
		}
	}
}

// unlimitedForms store no claim with a key that is no admin key.
var unlimitedForms = strings.Fields(`access accept-rule approve check correct describe dismiss equal forget import/refused
	imports/{hash}/undo-import imports/{hash}/undo-steps join keep link pair part prefer prefer-always reinstate-source reject reopen
	retract-source revoke-key seen separate settle sign-in sign-out-person undo-decision sign-out`)

const formMedia = "application/x-www-form-urlencoded"

// upload sends a table as an edition.
func (w *limitedWriter) upload(path string, f forgery) string {
	var body strings.Builder
	form := multipart.NewWriter(&body)
	for name, content := range map[string]string{"file": "pill,dose\n" + w.prefix + "tablet,10\n", "signatures": ""} {
		part, err := form.CreateFormFile(name, "doses.csv")
		w.c.do(err)
		io.WriteString(part, content)
	}
	for name, value := range map[string]string{"source": f.source, "source_class": f.class.String(), "edition": "on"} {
		w.c.do(form.WriteField(name, value))
	}
	w.c.do(form.Close())
	return w.post(path, form.FormDataContentType(), body.String())
}

func (w *limitedWriter) tryForms() {
	w.works("signing in", w.post("/console/sign-in", formMedia, "key="+url.QueryEscape(w.key.Secret)))
	for _, path := range []string{"/v1/assert", "/v1/supersede", "/v1/sources", "/v1/imports"} { // as the console's script sends them
		w.limitedRoutes()["POST "+path]("/console/api" + path)
	}

	for _, pattern := range consolePatterns(w.t) {
		switch form, posted := strings.CutPrefix(pattern, "POST /console/"); {
		case !posted, slices.Contains(unlimitedForms, form):
		case form == "import", form == "import/prepare", form == "import/run":
			for _, f := range w.forgeries() {
				w.refused(pattern, w.upload("/console/"+form, f))
			}
		case form == "demo":
			if answer := w.post("/console/demo", formMedia, ""); !strings.HasPrefix(answer, "403") {
				w.t.Errorf("%s: %.300s", pattern, answer)
			}
		default:
			w.t.Errorf("no limited key tries %s: add it to tryForms, or to unlimitedForms if it can make no claim count", pattern)
		}
	}

	outside := w.withdrawn(w.forgeries()[0]).ContentHash().String()
	for _, form := range unlimitedForms {
		w.post("/console/"+strings.Replace(form, "{hash}", outside, 1), formMedia, "hash="+outside+"&value=20")
	}
}

// checkStored looks for what a refused write may have left behind.
func (w *limitedWriter) checkStored(root *client.Client) {
	claims, err := root.Query(w.t.Context(), client.Query{Subject: w.prefix + "*", Predicate: "dose", Limit: v1.MaxLimit})
	w.c.do(err)
	for _, claim := range claims.Assertions {
		if claim.SourceHash != client.SourceHash(listedSource) || claim.SourceClass != assertion.Community {
			w.t.Errorf("a claim counts that is outside the limits: %+v", claim)
		}
	}

	imports, err := root.Imports(w.t.Context(), nil, "", 10)
	w.c.do(err)
	if len(claims.Assertions) == 0 || len(imports.Imports) > 0 {
		w.t.Errorf("there are %d claims, and the imports %+v", len(claims.Assertions), imports.Imports)
	}
}

func TestEveryWayToWriteKeepsToTheLimitsOfAKey(t *testing.T) {
	t.Parallel()
	c := Start(t, Options{Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret, "breakers-enabled": "false"}})
	root := c.Client()
	_, err := root.DescribePredicate(t.Context(), &assertion.Schema{Name: "dose", Values: assertion.ValuesOne, Prefer: []string{preferredSource}})
	c.do(err)
	_, err = root.RegisterSource(t.Context(), &assertion.Source{Hash: client.SourceHash(preferredSource), Title: preferredSource})
	c.do(err)

	sources, class := &[]string{listedSource}, new(assertion.Community)
	for place, node := range map[string]*Node{"leader": c.Leader(), "follower": c.Followers()[0]} {
		for kind, want := range map[string]v1.KeyRequest{
			"sources":  {Role: assertion.RoleWrite, Sources: sources},
			"class":    {Role: assertion.RoleWrite, MaxClass: class},
			"reviewer": {Role: assertion.RoleWriteAndReviewer, Sources: sources, MaxClass: class},
			"team":     {Role: assertion.RoleWrite, Sources: sources, MaxClass: class},
		} {
			t.Run(kind+" on the "+place, func(t *testing.T) {
				d := newDossier(c, node, kind+place)
				want.Name, want.QuotaPerHour = kind, 100_000_000
				want.WriteOnly = new(false) // the console and most tools read
				if kind == "team" {
					want.SubjectPrefix, want.AgentID = d.prefix, new(claimtest.Agent(d.prefix))
				}
				jar, err := cookiejar.New(nil)
				c.do(err)

				w := &limitedWriter{dossier: d, t: t, key: c.newKey(root, want), signer: claimtest.Key(d.prefix), browser: &http.Client{Jar: jar}}
				c.do(as(t, w.key.Secret, node).NameAgent(t.Context(), w.signer, "bot"))
				w.tryRoutes()
				w.tryTools()
				w.tryForms()
				w.tryUnlimitedRoutes()
				w.checkStored(root)
			})
		}
	}
}
