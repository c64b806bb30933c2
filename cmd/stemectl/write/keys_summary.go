package write

import (
	"fmt"
	"io"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/advice/keyquota"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/series"
)

// apiKeyText names an API key by its id, which the other commands take.
func apiKeyText(k *v1.Key) string {
	if k.Name == "" {
		return "the API key " + k.ID
	}
	return fmt.Sprintf("the API key %s (%s)", series.Quote(k.Name), k.ID)
}

// rightsText says what an API key may do.
func rightsText(k *v1.Key) string {
	parts := []string{fmt.Sprint("has the role ", k.Roles())}
	if k.SubjectPrefix != "" {
		parts = append(parts, "is restricted to "+k.SubjectPrefix+"*")
	}
	if k.AgentID != nil {
		parts = append(parts, "is bound to the agent "+k.AgentID.Short())
	}
	if k.RatePerSecond != 0 {
		parts = append(parts, fmt.Sprintf("has a rate of %d per second", k.RatePerSecond))
	}
	if k.ExpiresAt != 0 {
		parts = append(parts, "expires at "+shell.Moment(k.ExpiresAt))
	}
	return "It " + series.Join(parts, "and") + "."
}

func sayCreatedAPIKey(w io.Writer, k *v1.KeySecret) {
	shell.Say(w, "Created %s. %s", apiKeyText(&k.Key), rightsText(&k.Key))
	sayLimits(w, k.Key)
	sayQuota(w, k.Key)
	saySecret(w, k)
}

// sayLimits says what a key that writes may cite. An admin key can have no limits.
func sayLimits(w io.Writer, k v1.Key) {
	cites := auth.DescribeSourceLimits(&k.APIKey)
	switch {
	case k.Sources != nil:
		shell.Say(w, "It %s.", cites)
	case k.MaxClass != nil:
		shell.Say(w, "It %s, except where a predicate prefers that source. It records no editions.", cites)
	case k.Role == assertion.RoleWrite:
		shell.Say(w, "It %s. To limit that, use --source or --max-class.", cites)
	}

	switch {
	case k.WriteOnly:
		shell.Say(w, "It is write-only, so it reads nothing that other sources say. To change that, use --allow-reads.")
	case k.Sources != nil:
		shell.Say(w, "It can read what other sources say.")
	}
}

func sayQuota(w io.Writer, k v1.Key) {
	for _, sentence := range keyquota.Explain(k) {
		shell.Say(w, "%s", sentence)
	}
}

func sayRotatedAPIKey(w io.Writer, k *v1.KeySecret, overlap time.Duration) {
	old := "no longer works"
	if overlap >= time.Second {
		old = "works until " + shell.Moment(k.PreviousUntil)
	}
	shell.Say(w, "Rotated %s. Its old secret %s.", apiKeyText(&k.Key), old)
	saySecret(w, k)
}

func saySecret(w io.Writer, k *v1.KeySecret) {
	shell.Say(w, "Save this secret now, because it cannot be shown again:")
	shell.Row(w, k.Secret)
}

func sayUpdatedAPIKey(w io.Writer, k *v1.KeyResponse, want v1.KeyUpdate) {
	if want == (v1.KeyUpdate{}) {
		shell.Say(w, "No flag has asked for a change of %s. %s", apiKeyText(&k.Key), rightsText(&k.Key))
	} else {
		shell.Say(w, "Updated %s. %s", apiKeyText(&k.Key), rightsText(&k.Key))
	}
	if k.Limited() || want.Sources != nil || want.MaxClass != nil || want.WriteOnly != nil {
		sayLimits(w, k.Key)
	}
	sayQuota(w, k.Key)
}

func sayRevokedAPIKey(w io.Writer, k *v1.KeyResponse) {
	shell.Row(w, shell.AsSentence(apiKeyText(&k.Key)+" is revoked, and cannot be used again"))
}

func saySignedOut(w io.Writer, got *v1.SignOutResponse) {
	if got.LastSignInAt == 0 {
		shell.Say(w, "Signed out %s, but nobody has signed in with that address in the last 12 hours.", got.Person)
		shell.Say(w, "To check the address, run: stemectl cluster audit --kind sign_in")
		return
	}
	shell.Say(w, "Signed out %s, who last signed in at %s.", got.Person, shell.Moment(got.LastSignInAt))
}

func sayRotatedSigningKey(w io.Writer, stored *v1.AssertResponse, old, next assertion.AgentID, file string, keep bool) {
	if stored.Status == v1.StatusExists {
		sayUnchanged(w, fmt.Sprintf("the signing key %s has succeeded %s already", next.Short(), old.Short()))
		return
	}
	state := "is revoked, and what it has signed stays in effect"
	if keep {
		state = "may still write, until you revoke it"
	}
	shell.Say(w, "The signing key %s in %s succeeds %s. The old key %s.", next.Short(), file, old.Short(), state)
}

func ownRevocationSummary(agent assertion.AgentID) summaryFunc {
	key := "the signing key " + agent.Short()
	return either("Revoked "+key+". What it has signed so far stays in effect.", key+" was revoked already")
}

// keyChangeSummary takes a function that describes the change, in words that can follow "is".
func keyChangeSummary(describe func(v1.SigningKey) string) func(io.Writer, *v1.KeyChangeResponse) {
	return func(w io.Writer, got *v1.KeyChangeResponse) {
		key, state := got.Key.AgentID.Short(), describe(got.Key)
		switch p := got.Preview; {
		case !got.Changed:
			sayUnchanged(w, fmt.Sprintf("the signing key %s was already %s", key, state))
		case p == nil:
			shell.Say(w, "The signing key %s is now %s.", key, state)
		default:
			shell.Say(w, "The signing key %s would be %s.", key, state)
			shell.Say(w, "That would void %s, bring back %d, and change %s.", table.Count(p.Voided, "record"), p.Reinstated, table.Count(len(p.Answers), "answer"))
			printPreview(w, p)
		}
	}
}

func revokedText(key v1.SigningKey) string {
	if key.Revocation == nil {
		return key.State
	}
	return "revoked (" + revocationText(key) + ")"
}

func succeededText(key v1.SigningKey) string {
	if key.Successor == nil {
		return key.State
	}
	return "succeeded by " + key.Successor.AgentID.Short()
}
