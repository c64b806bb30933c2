package prooffile

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/bodies"
	"github.com/stemedb/stemedb/lens"
)

// ErrAltered means that a file is not the proof of the receipt in it.
var ErrAltered = errors.New("the file differs from what was signed")

// ErrNoProof means that a file has no receipt where a proof has it.
var ErrNoProof = errors.New("the file is not a proof")

// content is what a proof embeds, as JSON in base64.
type content struct {
	Receipt *v1.Receipt `json:"receipt"`
	// SourceNames are texts whose hashes are those of sources.
	SourceNames []string `json:"source_names,omitempty"`
}

var embedded = regexp.MustCompile(`<template id="stemedb-receipt" data-version="(\d{1,9})">([A-Za-z0-9+/=\n]*)</template>`)

// Claims is what Make needs of a client, to learn the names of sources.
type Claims interface {
	Get(ctx context.Context, claim assertion.Hash, want client.Consistency) (*v1.AssertionDetail, error)
}

// Make returns the proof of an answer that was asked for with a receipt.
func Make(ctx context.Context, node Claims, answer *v1.AnswerResponse) ([]byte, error) {
	if answer.Receipt == nil {
		return nil, errors.New("the answer has no receipt to make a proof of")
	}
	c, seen := content{Receipt: answer.Receipt}, map[assertion.Hash]bool{}
	for i := range c.Receipt.Evidence.Claims {
		claim := &c.Receipt.Evidence.Claims[i]
		if seen[claim.SourceHash] {
			continue
		}
		seen[claim.SourceHash] = true
		// Unlike the source's own route, this one serves restricted API keys.
		detail, err := node.Get(ctx, claim.Hash, client.Consistency{Level: "local", MinIndex: answer.Index})
		if err != nil {
			return nil, fmt.Errorf("read the name of the source %s: %w", claim.SourceHash.Short(), err)
		}
		if detail.Source == nil {
			continue
		}
		names := []string{detail.Source.Title, detail.Source.URI}
		if at := slices.IndexFunc(names, func(name string) bool { return client.SourceHash(name) == claim.SourceHash }); at >= 0 {
			c.SourceNames = append(c.SourceNames, names[at])
		}
	}
	var raw bytes.Buffer
	encoder := json.NewEncoder(&raw)
	encoder.SetEscapeHTML(false) // source_metadata must stay as it was signed
	if err := encoder.Encode(c); err != nil {
		return nil, fmt.Errorf("encode the receipt: %w", err)
	}
	// The file is made from what Verify will read, and never from a receipt that it would refuse.
	read, report, err := open(raw.Bytes())
	if err != nil {
		return nil, err
	}
	return render(read, report, raw.Bytes())
}

// render goes by the receipt's rules and not by the version in a file, so that nobody can hide an end behind the first template.
func render(c *content, report *receipt.Report, raw []byte) ([]byte, error) {
	if c.Receipt.Statement.Version < lens.RulesV9 {
		return renderV1(c, raw)
	}
	return renderV2(c, report.Resolution.Judgement, raw)
}

func open(raw []byte) (*content, *receipt.Report, error) {
	c := new(content)
	if err := json.Unmarshal(raw, c); err != nil || c.Receipt == nil {
		return nil, nil, fmt.Errorf("%w: the receipt in it cannot be read", ErrAltered)
	}
	report, err := receipt.Verify(c.Receipt)
	return c, report, err
}

// Is reports whether a file, or one of that name, must be checked as a proof. A browser would show
// a receipt in JSON as a page too if it had such a name, with whatever text was put into it.
func Is(name string, file []byte) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, ".html") || strings.HasSuffix(name, ".htm") || strings.HasPrefix(normal(file[:min(len(file), 64)]), "<")
}

func normal(file []byte) string {
	return strings.TrimSpace(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(string(file), "\ufeff")))
}

// Values is about how many JSON values the receipt in a file has, and so a measure of the memory that Verify needs.
func Values(file []byte) int {
	found := embedded.FindStringSubmatch(normal(file))
	if found == nil {
		return 0
	}
	raw, _ := base64.StdEncoding.DecodeString(found[2]) // Verify reports the damage
	return bodies.CountValues(raw)
}

// Verify checks the receipt in a proof, and that the file shows that and nothing else. Whose key has
// signed it is for the caller to check, with v1.NodeKeysResponse.NodeOf.
func Verify(file []byte) (*v1.Receipt, *receipt.Report, error) {
	given := normal(file)
	found := embedded.FindStringSubmatch(given)
	if found == nil {
		return nil, nil, fmt.Errorf("%w, or a program has rewritten it: use the HTML file as it was downloaded", ErrNoProof)
	}
	if found[1] != "1" && found[1] != "2" {
		return nil, nil, fmt.Errorf("the proof is of version %s, which is not known here: check it with a newer StemeDB", found[1])
	}
	raw, err := base64.StdEncoding.DecodeString(found[2])
	if err != nil {
		return nil, nil, fmt.Errorf("%w: the receipt in it is damaged", ErrAltered)
	}
	c, report, err := open(raw)
	if err != nil {
		return nil, nil, err
	}
	signed, err := render(c, report, raw)
	if err == nil {
		err = difference(given, normal(signed))
	}
	if err != nil {
		return nil, nil, err
	}
	return c.Receipt, report, nil
}

// difference names the first place at which two files differ.
func difference(given, signed string) error {
	if given == signed {
		return nil
	}
	at := 0
	for at < min(len(given), len(signed)) && given[at] == signed[at] {
		at++
	}
	const before, after = 30, 50
	from := max(strings.LastIndexByte(given[:at], '\n')+1, at-before)
	around := func(text string) string {
		line, _, _ := strings.Cut(text[from:min(len(text), at+after)], "\n")
		return strings.ToValidUTF8(line, "")
	}
	return fmt.Errorf("%w: line %d has %q where the receipt gives %q", ErrAltered, strings.Count(given[:at], "\n")+1, around(given), around(signed))
}
