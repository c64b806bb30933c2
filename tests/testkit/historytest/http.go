package historytest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// dependsOnState finds the refusals of valid requests, which depend on the stored claims and schemas, or on the time.
var dependsOnState = regexp.MustCompile(`would then be read as|with many values both would count|does not fit the schema|such a decision cannot end|which has passed`)

// HTTP is the kindtest.Driver of a node, to which it sends what a client would. The node itself slices and sweeps.
type HTTP struct {
	T      testing.TB
	Client *http.Client
	// URL is the node's. APIKey is an administrator's, or empty if the node has no authentication.
	URL, APIKey string
	// Clock returns the node's time.
	Clock func() uint64

	index uint64
}

// OverHTTP returns a profile without what no client can send.
func OverHTTP(p kindtest.Profile) kindtest.Profile {
	return p.Excluding("only a node or a restore writes it", "trust", "truth", "bookkeeping", "tombstone").
		Excluding("a node verifies signatures", "ownerless")
}

func (d *HTTP) must(err error) {
	d.T.Helper()
	if err != nil {
		d.T.Fatal(err)
	}
}

// post reports whether the node has accepted a request. It may refuse one for what it holds, but not as malformed.
func (d *HTTP) post(path string, body any, header http.Header) bool {
	return d.request(http.MethodPost, path, body, header)
}

func (d *HTTP) request(method, path string, body any, header http.Header) bool {
	text, isText := body.([]byte)
	if !isText {
		text = d.encode(body)
	}
	request, err := http.NewRequestWithContext(d.T.Context(), method, d.URL+path, bytes.NewReader(text))
	d.must(err)

	request.Header.Set("Content-Type", "application/json")
	if d.APIKey != "" {
		request.Header.Set(v1.HeaderAPIKey, d.APIKey)
	}
	for name := range header {
		request.Header.Set(name, header[name][0])
	}

	response, err := d.Client.Do(request)
	d.must(err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	d.must(err)

	if response.StatusCode == http.StatusBadRequest && !dependsOnState.Match(answer) || response.StatusCode == http.StatusTooManyRequests || response.StatusCode >= http.StatusInternalServerError {
		d.T.Fatalf("%s %s: %s", path, text, answer)
	}
	if index, err := strconv.ParseUint(response.Header.Get(v1.HeaderIndex), 10, 64); err == nil {
		d.index = max(d.index, index)
	}
	return response.StatusCode < http.StatusMultipleChoices
}

func (d *HTTP) encode(v any) []byte {
	text, err := json.Marshal(v)
	d.must(err)
	return text
}

// Now implements kindtest.Driver.
func (d *HTTP) Now() (time, index uint64) { return d.Clock(), d.index }

// Write implements kindtest.Driver. It makes a request for each entry.
func (d *HTTP) Write(entries ...assertion.Entry) bool {
	stored := d.send(entries[0])
	for _, entry := range entries[1:] {
		d.send(entry)
	}
	return stored
}

func (d *HTTP) send(entry assertion.Entry) bool {
	header, asAdmin := http.Header{}, false
	if admitted, ok := entry.(*assertion.Admitted); ok { // the node makes its own findings
		entry, asAdmin = admitted.Entry, admitted.Admission.Authority != ""
		if member := admitted.Admission.Member; member != nil {
			header.Set(v1.HeaderStage, member.Import.String())
		}
	}

	switch e := entry.(type) {
	case *assertion.Assertion:
		return d.post("/v1/assert", e, header)
	case *assertion.Correction:
		return d.post("/v1/assert", struct {
			*assertion.Assertion
			Supersessions []*assertion.Supersession `json:"supersessions"`
		}{e.Claim, e.Supersessions}, nil)
	case *assertion.Transaction:
		var lines []byte
		for _, claim := range e.Claims {
			lines = append(append(lines, d.encode(claim)...), '\n')
		}
		return d.post(fmt.Sprint("/v1/assert/batch?unchanged_since=", e.Checked), lines, http.Header{"Content-Type": {"application/x-ndjson"}})
	case *assertion.QuarantineReview:
		verdict := map[bool]string{true: "/approve", false: "/reject"}[e.Approved]
		return d.post(fmt.Sprint("/v1/admin/quarantine/", e.Claim, verdict), v1.DecisionRequest{Reason: e.Reason}, nil)
	case *assertion.SourceStatus:
		action := map[bool]string{true: "/retract", false: "/reinstate"}[e.Retracted]
		return d.post(fmt.Sprint("/v1/sources/", e.Source, action), map[string]string{"reason": e.Reason}, nil)
	case *assertion.Settlement:
		return d.post("/v1/decisions", e, http.Header{v1.HeaderVerbatim: {"true"}})
	case *assertion.Schema:
		return d.post("/v1/predicates", e, http.Header{v1.HeaderVerbatim: {"true"}})
	case *assertion.ImportStep:
		return d.post("/v1/imports", v1.ImportStepsRequest{Steps: []assertion.ImportStep{*e}, AsAdmin: asAdmin}, header)
	case *assertion.Publication:
		return d.post("/v1/imports/"+e.Stage.String(), v1.StageRequest{Action: "publish"}, nil)
	case *assertion.Revocation:
		if !e.Signed() {
			return d.post("/v1/admin/revocations", v1.RevokeRequest{AgentID: e.AgentID, After: fmt.Sprint(e.After.Index)}, nil)
		}
	case *assertion.Expiry:
		request := v1.ExpiryRequest{Seconds: &e.Seconds}
		for _, prefix := range e.Prefixes {
			request.Subjects = append(request.Subjects, prefix+"*")
		}
		return d.post("/v1/cluster/expiry", request, nil)
	}

	path, found := routes[entry.Kind()]
	if !found {
		d.T.Fatalf("no route is known for the kind %s: add it here, or exclude its operation in OverHTTP", entry.Kind())
	}
	return d.post(path, entry, header)
}

// routes take an entry as it is.
var routes = map[assertion.Kind]string{
	assertion.KindVote:         "/v1/vote",
	assertion.KindEpoch:        "/v1/epoch",
	assertion.KindSupersession: "/v1/supersede",
	assertion.KindEndorsement:  "/v1/trust/endorsements",
	assertion.KindSource:       "/v1/sources",
	assertion.KindAlias:        "/v1/concepts/aliases",
	assertion.KindLabel:        "/v1/admin/gold",
	assertion.KindSeeds:        "/v1/trust/seeds",
	assertion.KindSuccession:   "/v1/successions",
	assertion.KindRevocation:   "/v1/revocations",
}

// Decide implements kindtest.Driver.
func (d *HTTP) Decide(decision assertion.Entry) bool {
	if change, ok := decision.(kindtest.SchemaChange); ok {
		body := maps.Clone(change.Fields)
		body["name"] = change.Name
		return d.request(http.MethodPatch, "/v1/predicates", body, nil)
	}
	if decision.Kind() == assertion.KindPredicate {
		return d.post("/v1/predicates", decision, nil)
	}
	if decision.Kind() == assertion.KindSettlements {
		return d.post("/v1/decisions/batch", decision, nil)
	}
	return d.post("/v1/decisions", decision, nil)
}

// Erase implements kindtest.Driver.
func (d *HTTP) Erase(claims []assertion.Hash, subjects, prefixes []string) {
	for _, prefix := range prefixes {
		subjects = append(subjects, prefix+"*")
	}
	d.post("/v1/erasures", v1.EraseRequest{Hashes: claims, Subjects: subjects, Reason: "ticket 7"}, nil)
}

// Slice implements kindtest.Driver.
func (*HTTP) Slice(int) {}

// Sweep implements kindtest.Driver.
func (*HTTP) Sweep() {}
