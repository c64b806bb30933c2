package read

import (
	"context"
	"fmt"
	"io"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
	"github.com/stemedb/stemedb/internal/text/citation"
	"github.com/stemedb/stemedb/internal/text/display"
)

// maxNamedSources bounds the requests for the names of sources. Further ones are named by their metadata or hash.
const maxNamedSources = 200

// registeredNames returns what is registered about the sources of some claims, without their texts. One that cannot be read is nil.
func registeredNames(ctx context.Context, c *client.Client, claims []v1.Assertion, want client.Consistency) map[assertion.Hash]*v1.Source {
	names := map[assertion.Hash]*v1.Source{}
	for i := range claims {
		hash := claims[i].SourceHash
		if _, known := names[hash]; known || len(names) == maxNamedSources {
			continue
		}
		names[hash] = nil
		source, err := c.Source(ctx, hash, client.Query{Consistency: want})
		if err == nil {
			source.Content = ""
			names[hash] = &source.Source
		}
	}
	return names
}

// listClaims prints claims for a person.
func listClaims(w io.Writer, claims []v1.Assertion, sources map[assertion.Hash]*v1.Source) {
	shell.Headings(w, "CLAIM", "SUBJECT", "PREDICATE", shell.Text("VALUE"), shell.Text("SOURCE"), shell.Text("CITED AS"), "DATE", shell.Text("NOTE"))
	for i := range claims {
		c := &claims[i]
		source, cited := citation.OfClaim(c, sources[c.SourceHash])
		shell.Row(w, c.Hash.Short(), shell.Shorten(c.Subject, 40), shell.Shorten(c.Predicate, 40), eventtext.ClaimValue(c), source, cited, shell.Day(c.Timestamp), claimNote(c))
	}
}

// claimNote says what is unusual about a claim.
func claimNote(c *v1.Assertion) string {
	var notes []string
	note := func(applies bool, text string) {
		if applies {
			notes = append(notes, text)
		}
	}
	note(c.Superseded, "superseded")
	note(c.SourceRetracted, "source retracted")
	note(c.Void, "signing key revoked")
	note(c.Lifecycle != assertion.Proposed, strings.ToLower(c.Lifecycle.String()))
	note(c.Review != "", fmt.Sprint("review: ", c.Review))
	note(c.SignatureVersion == assertion.SignatureV1, "value not signed")
	note(c.SignatureValid != nil && !*c.SignatureValid, "nobody owns its key")
	note(len(c.Findings) > 0, shell.FindingList(c.Findings))
	return strings.Join(notes, ", ")
}

// showClaim prints one claim for a person.
func showClaim(w io.Writer, claim *v1.AssertionDetail, names shell.AgentNames) {
	value := display.Value(claim.Object)
	if claim.Signed().Qualifiers().Denies {
		value = "not " + value
	}
	shell.Row(w, "claim", claim.Hash.Short())
	shell.Row(w, "subject", claim.Subject)
	shell.Row(w, "predicate", claim.Predicate)
	shell.Paragraph(w, "value", value)
	source, cited := citation.OfClaim(&claim.Assertion, claim.Source)
	shell.Row(w, "source", fmt.Sprintf("%s (%s, confidence %v)%s", source, claim.SourceClass, claim.Confidence, citedText(cited)))
	shell.Row(w, "date", shell.Day(claim.Timestamp))
	shell.Row(w, "signed by", names.Signers(claim.Signatures))
	if claim.ParentHash != nil {
		shell.Row(w, "parent", claim.ParentHash.Short())
	}
	for _, h := range claim.DerivedFrom {
		shell.Row(w, "derived from", h.Short())
	}
	if note := claimNote(&claim.Assertion); note != "" {
		shell.Row(w, "note", note)
	}
}
