package basis

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/lens/measure"
)

// ClusterLookup reads from the cluster what is needed to interpret one file. It caches its answers, and is not
// safe for concurrent use.
type ClusterLookup struct {
	// Node may be nil, which stands for an empty cluster.
	Node *client.Client
	// Adopt says that names stand for their spellings in use.
	Adopt bool
	// Descriptions are those of the job.
	Descriptions []*assertion.Schema

	described map[string]*assertion.Schema
	signers   map[assertion.Hash]*assertion.AgentID
	cache     *sourceCache
}

// Description returns the description of a predicate as it will be once the job is loaded, or nil.
func (b *ClusterLookup) Description(ctx context.Context, predicate string) (*assertion.Schema, error) {
	if d, known := b.described[predicate]; known {
		return d, nil
	}
	d, err := b.describe(ctx, predicate)
	err = unlessRefused(err)
	if err != nil {
		return nil, fmt.Errorf("read the description of %s: %w", table.Quote(predicate), err)
	}
	b.keep(predicate, d)
	return d, nil
}

// Preferred returns the sources that a predicate will prefer once the job is loaded. A job need not state them,
// since stored rules stay, and those of a name that it takes over are copied.
func (b *ClusterLookup) Preferred(ctx context.Context, predicate string) ([]assertion.Hash, error) {
	d, err := b.Description(ctx, predicate)
	if err != nil {
		return nil, err
	}
	if b.Node == nil || !slices.Contains(b.Descriptions, d) {
		return d.Preferred(), nil
	}

	write, err := PrepareDescription(ctx, b.Node, d)
	if err != nil {
		return nil, err
	}
	return write.Description.Keeping(write.Replaces).Preferred(), nil
}

// PrepareDescription says what a cluster would make of a description.
func PrepareDescription(ctx context.Context, node *client.Client, d *assertion.Schema) (*descriptions.Write, error) {
	write, err := descriptions.Prepare(d, func(name string) (*v1.Predicate, error) { return node.Predicate(ctx, name, client.Consistency{}) })
	if err != nil {
		return nil, fmt.Errorf("read the description of %s: %w", table.Name(d.Name), err)
	}
	return write, nil
}

func (b *ClusterLookup) keep(predicate string, d *assertion.Schema) {
	if b.described == nil {
		b.described = map[string]*assertion.Schema{}
	}
	b.described[predicate] = d
}

// ReadDescriptions reads those of several predicates together, so that Description need not ask for each.
// If the node refuses one of the names, Description does ask for each.
func (b *ClusterLookup) ReadDescriptions(ctx context.Context, predicates []string) error {
	unknown := slices.DeleteFunc(slices.Clone(predicates), func(name string) bool {
		_, known := b.described[name]
		return known || name == "" || len(name) > assertion.MaxNameBytes || b.ofJob(name) != nil
	})
	if b.Node == nil || b.Adopt || len(unknown) < 2 { // with Adopt, the spelling of each is looked up first
		return nil
	}
	stored, err := b.Node.PredicatesNamed(ctx, unknown)
	err = unlessRefused(err)
	if err != nil {
		return fmt.Errorf("read the descriptions of the predicates: %w", err)
	}
	for _, p := range stored {
		b.keep(p.Name, b.unlessReplaced(p.Description))
	}
	return nil
}

// ofJob returns the job's description of a predicate, or nil.
func (b *ClusterLookup) ofJob(predicate string) *assertion.Schema {
	for _, d := range b.Descriptions {
		if !d.Removed && d.Has(predicate) {
			return d
		}
	}
	return nil
}

// unlessReplaced returns a stored description, or nil if the job replaces or removes it.
func (b *ClusterLookup) unlessReplaced(stored *assertion.Schema) *assertion.Schema {
	if stored != nil && slices.ContainsFunc(b.Descriptions, func(d *assertion.Schema) bool { return d.Name == stored.Name }) {
		return nil
	}
	return stored
}

// Described returns a fingerprint of each description that has been asked for.
func (b *ClusterLookup) Described() map[string]string {
	all := map[string]string{}
	for predicate, d := range b.described {
		all[predicate] = fingerprint(d)
	}
	return all
}

// StillDescribes reports whether the predicates are described as they were when Described was called.
func (b *ClusterLookup) StillDescribes(ctx context.Context, described map[string]string) (bool, error) {
	if err := b.ReadDescriptions(ctx, slices.Sorted(maps.Keys(described))); err != nil {
		return false, err
	}
	for predicate, then := range described {
		if d, err := b.Description(ctx, predicate); err != nil || fingerprint(d) != then {
			return false, err
		}
	}
	return true, nil
}

func fingerprint(d *assertion.Schema) string {
	raw, _ := json.Marshal(d) // a valid description always encodes
	return string(raw)
}

func (b *ClusterLookup) describe(ctx context.Context, predicate string) (*assertion.Schema, error) {
	names := client.Names{Predicate: predicate}
	if err := b.spell(ctx, &names); err != nil {
		return nil, err
	}
	if d := b.ofJob(names.Predicate); d != nil {
		return d, nil
	}
	if b.Node == nil || predicate == "" {
		return nil, nil
	}
	stored, err := b.Node.Predicate(ctx, names.Predicate, client.Consistency{})
	if err != nil {
		return nil, err
	}
	return b.unlessReplaced(stored.Description), nil
}

// Describe reads the description of a predicate, and has a column follow it.
func (b *ClusterLookup) Describe(ctx context.Context, c *table.Column, predicate string, byDefault bool) error {
	d, err := b.Description(ctx, predicate)
	Follow(c, d, byDefault)
	return err
}

// Follow tells a column what its predicate's description says, if there is one. That decides its type if the
// type is table.Auto, or if byDefault says that nobody chose it.
func Follow(c *table.Column, d *assertion.Schema, byDefault bool) {
	if d == nil || d.Type == "" {
		return
	}
	c.Described = &table.Description{DecimalComma: d.DecimalComma}
	if c.Type != table.Auto && !byDefault {
		return
	}
	c.Described.Type, c.Described.Literal = string(d.Type), byDefault
	types := map[assertion.ValueType]table.Type{assertion.TypeNumber: table.Number, assertion.TypeInteger: table.Number, assertion.TypeBoolean: table.Boolean}
	c.Type = cmp.Or(types[d.Type], table.Text)
	reader := measure.NewReader(d)
	if c.Type != table.Text || d.Type == assertion.TypeDate {
		c.Described.Fits = func(text string) bool { return reader.Fits(assertion.Text(text)) }
	}
}

// Values returns what the last edition of a source states on a question, newest first.
func (b *ClusterLookup) Values(ctx context.Context, names client.Names) ([]table.Value, error) {
	claims, err := b.claims(ctx, names)
	err = unlessRefused(err)
	if err != nil {
		return nil, fmt.Errorf("read the last edition of the source %s: %w", table.Quote(names.Source), err)
	}
	var values []table.Value
	for _, a := range claims {
		if number, ok := a.Object.Number(); ok {
			values = append(values, table.Value{Type: table.Number, Number: number})
		} else if truth, ok := a.Object.Boolean(); ok {
			values = append(values, table.Value{Type: table.Boolean, Boolean: truth})
		} else if text, ok := a.Object.Text(); ok {
			values = append(values, table.Value{Type: table.Text, Text: text})
		}
	}
	return values, nil
}

func (b *ClusterLookup) claims(ctx context.Context, names client.Names) ([]v1.Assertion, error) {
	if b.Node == nil || names.Source == "" || names.Predicate == "" {
		return nil, nil
	}
	if err := b.spell(ctx, &names); err != nil {
		return nil, err
	}
	source := client.SourceHash(names.Source)
	signer, err := b.signer(ctx, source)
	if signer == nil {
		return nil, err
	}
	// The node would also return the claims under other names of the predicate.
	if d := b.described[names.Predicate]; d == nil || len(d.Aliases) == 0 {
		all, cached, err := b.cachedClaims(ctx, &source, signer)
		if cached || err != nil {
			return slices.DeleteFunc(all, func(a v1.Assertion) bool { return a.Subject != names.Subject || a.Predicate != names.Predicate }), err
		}
	}
	page, err := b.Node.Query(ctx, client.Query{Subject: names.Subject, Predicate: names.Predicate, Source: &source, Agent: signer, NoAliases: true, IncludeRetracted: true})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(page.Assertions, func(a v1.Assertion) bool { return a.Subject != names.Subject }), nil // which may end in *
}

// signer returns the key of a source's last edition, or else of its last import, or nil.
func (b *ClusterLookup) signer(ctx context.Context, source assertion.Hash) (*assertion.AgentID, error) {
	signer, known := b.signers[source]
	if known {
		return signer, nil
	}
	_, err := EachImport(ctx, b, &source, func(made *v1.Import) (bool, error) {
		of := &made.Sources[0]
		if made.State == v1.ImportUndone {
			return true, nil
		}
		if of.Edition != nil || signer == nil {
			signer = &of.AgentID
		}
		return of.Edition == nil, nil
	})
	if err != nil {
		return nil, err
	}
	if b.signers == nil {
		b.signers = map[assertion.Hash]*assertion.AgentID{}
	}
	b.signers[source] = signer
	return signer, nil
}

// spell gives names the spellings under which an import stores them.
func (b *ClusterLookup) spell(ctx context.Context, names *client.Names) error {
	if _, isDOI := spelling.DOI(names.Source); b.Node == nil || !b.Adopt && !isDOI {
		return nil
	}
	_, err := b.Node.AdoptSpellings(ctx, client.Spelling{Exact: !b.Adopt}, names)
	return err
}

// unlessRefused drops the error for a name that is invalid or outside the prefix of the API key. The
// import refuses such rows itself, and explains a cluster that is too old.
func unlessRefused(err error) error {
	if refusal, ok := errors.AsType[*client.Error](err); ok &&
		slices.Contains([]int{http.StatusBadRequest, http.StatusForbidden, http.StatusNotFound, http.StatusGone}, refusal.Status) {
		return nil
	}
	return err
}
