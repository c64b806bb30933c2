package query

import (
	"bytes"
	"cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/text/citation"
)

// SourcesOf names the sources of claims, and their signers. Each claim is named by itself, so that the title in
// one cannot label another. registered remembers the registered names of the sources of one answer.
func (r Reader) SourcesOf(claims []*assertion.Claim, registered map[assertion.Hash]string) ([]v1.AnswerSource, error) {
	sources := make([]v1.AnswerSource, 0, len(claims))
	for _, c := range claims {
		source := c.NamedSource()
		name, err := r.nameInClaim(source, c.SourceMetadata, registered)
		if err != nil {
			return nil, err
		}

		cited, err := r.cited(source, name, c.SourceMetadata)
		if err != nil {
			return nil, err
		}

		sources = append(sources, v1.AnswerSource{Hash: source, Name: name, Cited: cited, SourceClass: c.SourceClass, Signers: signersOf(c),
			Speaker: extracted.Speaker(&c.Assertion), Claim: c.Hash, Wrote: c.Object, Timestamp: c.Timestamp})
	}
	return sources, nil
}

// nameInClaim is what people call a source in a claim with some metadata, which must be normalised.
func (r Reader) nameInClaim(source assertion.Hash, metadata []byte, registered map[assertion.Hash]string) (string, error) {
	name, known := registered[source]
	if !known {
		var err error
		name, err = r.registeredName(source)
		if err != nil {
			return "", err
		}
		registered[source] = name
	}

	if name != "" && !bytes.Contains(metadata, []byte(`"title"`)) { // nothing else comes before a registered name
		return name, nil
	}
	return v1.SourceName(source, metadata, func() string { return name }), nil
}

// sourceName is what people call a source.
func (r Reader) sourceName(source assertion.Hash) (string, error) {
	name, err := r.registeredName(source)
	return cmp.Or(name, source.Short()), err
}

// registeredName is the title or the URI in the description of a source, or "".
func (r Reader) registeredName(source assertion.Hash) (string, error) {
	record, err := r.View.Source(source)
	if err != nil || record.Source == nil {
		return "", err
	}
	return cmp.Or(record.Source.Entry.Title, record.Source.Entry.URI), nil
}

// cited is what a claim has cited if that is not the name shown. Only then does it read anything. The name that a hash
// was made from may come from another scope's description, as package scope allows.
func (r Reader) cited(source assertion.Hash, shown string, metadata []byte) (string, error) {
	if citation.IsSigned(source, shown) {
		return "", nil
	}

	name, err := r.View.SourceName(source)
	if err != nil {
		return "", err
	}
	return citation.Cited(source, shown, metadata, name), nil
}

// signersOf lists the keys whose signatures on a claim count. A view has dropped the others.
func signersOf(c *assertion.Claim) v1.Signers {
	agents := make([]assertion.AgentID, 0, assertion.MaxSignatures)
	for i := range c.Signatures {
		agents = append(agents, c.Signatures[i].AgentID)
	}
	return v1.SignersOf(agents...)
}
