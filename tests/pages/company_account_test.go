package pages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/idptest"
)

const (
	companyLink = "Sign in with SSO"
	// adaAddress is longer than the id of an API key, and than the name of a reviewer could be in 0.2.
	adaAddress = "augusta.ada.king-noel.countess-of-lovelace@analytical-engines.example.com"
)

func ada(groups ...string) idptest.Behaviour {
	return idptest.Behaviour{Token: idptest.Claims{"email": adaAddress, "name": "Ada Byron", "groups": groups}}
}

func withProvider(idp *idptest.Provider) []string {
	return []string{"oidc-issuer", idp.URL, "oidc-client-id", idptest.ClientID, "oidc-client-secret", idptest.ClientSecret,
		"oidc-roles", "qa=reviewer,editors=write,sales=read-only:sales/*,legal=reviewer:legal/", "log-level", "debug"}
}

func TestAPersonSignsInWithACompanyAccountAndDecides(t *testing.T) {
	t.Parallel()
	idp := idptest.Start(t)
	idp.Behave(idptest.Behaviour{Down: true})
	s := start(t, 3, withProvider(idp)...)
	address := s.dispute("Wegovy")
	b := s.visitor()
	b.open(address).click(companyLink).status(http.StatusServiceUnavailable).shows("cannot be used now", "API key")
	idp.Behave(idptest.Behaviour{Denies: true})
	b.open(address).click(companyLink).status(http.StatusForbidden).shows("access_denied")
	idp.Behave(ada("guests"))
	b.open(address).click(companyLink).status(http.StatusForbidden).shows("your groups: guests")

	// One node begins the sign-in, and another finishes it.
	idp.Behave(ada("editors", "qa"))
	var callback url.URL
	b.http.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		if strings.HasSuffix(r.URL.Path, "/callback") {
			callback, r.URL.Host = *r.URL, strings.TrimPrefix(s.Nodes[1].URL, "http://")
		}
		return nil
	}
	b.open(address).click(companyLink).status(http.StatusOK).shows("Wegovy", "State a claim")
	b.open(callback.RequestURI()).status(http.StatusForbidden).shows("start it again")
	s.visitor().open(callback.RequestURI()).status(http.StatusForbidden).shows("start it again")

	b.at(s.Nodes[2]).open("/console/key").shows("Ada Byron", adaAddress, "write and reviewer")
	b.open("/console/access").status(http.StatusForbidden).shows(adaAddress + " has the role write and reviewer, this takes auditor or admin")
	b.open(address).press("Settle", "value", "20", "reason", "the label counts").shows(`by "Ada Byron" (` + adaAddress + ")")

	s.signIn(rootKey).open("/console/audit").shows("Ada Byron", adaAddress)

	copied := b.copied()
	b.signOut()
	s.WaitFor("the sign-out to reach the first node", func() bool { return copied.at(s.Nodes[0]).answer() == http.StatusUnauthorized })
	idp.Behave(ada("sales"))
	b.open(address).click(companyLink).status(http.StatusForbidden).shows(`subjects that begin with "sales/"`)
	for _, page := range []string{"/console/import", "/console/state"} {
		b.open(page).shows(adaAddress, "Your account may not write").lacks("API key")
	}
	if idp.Asked().Get("prompt") != "login" {
		t.Errorf("after a sign-out the provider is not told to ask again: %v", idp.Asked())
	}
	idp.Behave(ada("sales", "legal"))
	b.open("/console/sign-in/company").click("legal/").status(http.StatusOK)
	b.open("/console/key").shows("reviewer", "begin with legal/")
	idp.Behave(ada("legal"))
	b.open("/").click("sales/").status(http.StatusForbidden).shows(`has a role in "sales/*"`)
	for _, n := range s.Nodes {
		if log := s.Log(n); strings.Contains(log, idptest.ClientSecret) || strings.Contains(log, callback.Query().Get("code")) {
			t.Errorf("the log of %s holds the secret or a code", n.Name)
		}
	}
}

func TestErasingAPersonWhoSignedIn(t *testing.T) {
	t.Parallel()
	idp := idptest.Start(t)
	idp.Behave(ada("qa"))
	s := start(t, 1, withProvider(idp)...)
	settle := func(subject string) {
		b, address := s.visitor(), s.dispute(subject)
		b.open(address).click(companyLink).press("Settle", "value", "20", "reason", "the label counts").shows(adaAddress)
		b.signOut()
	}
	erase := func(name string) []string {
		erased, err := s.api.Erase(t.Context(), v1.EraseRequest{Subjects: []string{name}, Reason: "ticket 1"})
		s.must(nil, err)
		return erased.Kept
	}
	expect := func(when, want string) {
		t.Helper()
		if got := fmt.Sprint(s.recordsWith(adaAddress), s.recordsWith("Ada Byron")); got != want {
			t.Errorf("%s, her address and her name are in %s, not in %s", when, got, want)
		}
	}
	settle("Wegovy")
	s.must(s.api.SignOutPerson(t.Context(), adaAddress))
	erase("Analytical Engines")
	expect("after the erasure of her company", "[settlement act] [settlement act]")
	erase(adaAddress)
	expect("after the erasure of her address", "[] []")
	s.signIn(rootKey).open("/console/decisions").shows("Wegovy", "the label counts", assertion.ErasedText)

	settle("Ozempic")
	if kept := erase("Ada Byron"); !slices.Contains(kept, adaAddress) {
		t.Errorf("the erasure of her name does not say that her address stays: %v", kept)
	}
	expect("after another decision and the erasure of her name", "[settlement act] []")
}

// recordsWith checks the history as verify-log does, and returns the kinds of the records that hold a text.
func (s *site) recordsWith(text string) (kinds []assertion.Kind) {
	body, err := s.api.LogRecords(s.t.Context(), client.Consistency{})
	s.must(nil, err)
	defer body.Close()
	var lines bytes.Buffer
	_, report, err := proof.CheckRecords(io.TeeReader(body, &lines), func(uint64) {})
	s.must(nil, err)
	s.must(nil, report.Err())
	for line := range bytes.Lines(lines.Bytes()) {
		var r struct {
			Kind      assertion.Kind
			Authority string
			Record    []byte
		}
		s.must(nil, json.Unmarshal(line, &r))
		if strings.Contains(r.Authority+string(r.Record), text) {
			kinds = append(kinds, r.Kind)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
