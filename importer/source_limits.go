package importer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/fault"
)

// limitsOf returns the limits of an API key, or nil if it has none or there is no key.
func limitsOf(rights *v1.KeyRights) *auth.SourceLimits {
	if rights == nil {
		return nil
	}
	return auth.SourceLimitsOf(&assertion.APIKey{Name: rights.Name, Sources: rights.Sources, SourcePrefixes: rights.SourcePrefixes, MaxClass: rights.MaxClass})
}

// PreviewLimits is for the dry run of a plain import. It moves the claims that the limits of an API key forbid from the
// plan's claims to its refusals. Like the import, it first gives them the spellings and the class that are in use.
func PreviewLimits(ctx context.Context, plan *mapping.Plan, keys *client.Keyring, rights *v1.KeyRights, o Options) error {
	forbidden, first, err := findForbidden(ctx, plan, folderFor(keys, o), rights, o)
	if err != nil {
		return err
	}

	plan.Claims, plan.Refused = plan.Claims-forbidden, plan.Refused+forbidden
	plan.FirstRefusals = append(plan.FirstRefusals, first...)
	return nil
}

// Forbidden counts the claims that the prefix and the limits of the API key forbid, and returns the first refusals.
func (k *Remote) Forbidden(ctx context.Context, plan *mapping.Plan, o Options) (int, []mapping.Refusal, error) {
	if err := k.begin(ctx, &o); err != nil {
		return 0, nil, err
	}

	rights, err := ReadRights(ctx, o.Node)
	if err != nil {
		return 0, nil, err
	}
	return findForbidden(ctx, plan, k, rights, o)
}

func findForbidden(ctx context.Context, plan *mapping.Plan, keys signers, rights *v1.KeyRights, o Options) (forbidden int, first []mapping.Refusal, _ error) {
	if rights == nil || limitsOf(rights) == nil && rights.SubjectPrefix == "" {
		return 0, nil, nil
	}

	check := newClaimCheck(o.Node, rights)
	adapted := &adopter{plan: plan, options: o, keys: keys, earlier: o.Node}
	err := adapted.each(ctx, nil, func(row *mapping.MappedRow) {
		row.Refusals = nil // the plan has those
		for i := range row.Claims {
			if err := check.claim(ctx, &row.Claims[i]); err != nil {
				row.RefuseClaim(&row.Claims[i], v1.CodeOutOfScope+": "+fault.Of(err).Detail)
				forbidden++
			}
		}
		if len(first) < shownRefusals {
			first = append(first, row.Refusals...)
		}
	})
	return forbidden, first[:min(len(first), shownRefusals)], cmp.Or(err, check.failed)
}

// shownRefusals is how many of the claims that limits forbid a dry run lists.
const shownRefusals = 5

// claimCheck foresees what a node makes of the claims of a limited API key.
type claimCheck struct {
	prefix string
	// limits is nil if the key has only a prefix.
	limits  *auth.SourceLimits
	cluster basis.ClusterLookup
	// failed is why a schema could not be read.
	failed error
}

func newClaimCheck(node *client.Client, rights *v1.KeyRights) *claimCheck {
	return &claimCheck{prefix: rights.SubjectPrefix, limits: limitsOf(rights), cluster: basis.ClusterLookup{Node: node}}
}

// claim returns the refusal of a claim, or nil.
func (c *claimCheck) claim(ctx context.Context, u *mapping.Unsigned) error {
	if outside := OutsideScope(c.prefix, "this claim", u.Claim.Subject); outside != nil {
		return &fault.Error{Code: outside.Code, Detail: outside.Detail, Fix: outside.Fix}
	}
	if c.limits == nil {
		return nil
	}

	source := u.Claim.SourceHash
	if err := c.limits.CheckClass("this claim", u.Claim.SourceClass); err != nil {
		return err
	}

	c.limits.Learn(u.Source)
	if !c.limits.MayCite(source) {
		return c.limits.RefuseCitation("this claim", table.Quote(u.Source))
	}
	if c.limits.Lists(source) {
		return nil
	}

	var schema *assertion.Schema
	if c.failed == nil {
		schema, c.failed = c.cluster.Description(ctx, u.Claim.Predicate)
	}
	if schema != nil && slices.Contains(schema.Preferred(), source) {
		return c.limits.RefuseUnlisted(fmt.Sprintf("cite %s for %s, which prefers that source", table.Quote(u.Source), table.Quote(u.Claim.Predicate)))
	}
	return nil
}

// checkLimits refuses an edition that the sources or the class of the API key do not allow, before anything is staged.
func (e *Edition) checkLimits(ctx context.Context) error {
	rights := e.state.Rights
	limits := limitsOf(rights)
	if limits == nil {
		return nil
	}

	for _, source := range e.Sources {
		limits.Learn(source.Name)
		if source.NeedsEdition && !limits.Lists(source.Hash) {
			return asRefusal(limits.RefuseUnlisted("record an edition of " + table.Quote(source.Name)))
		}
	}
	if rights.MaxClass == nil || e.NewClaims == 0 {
		return nil
	}

	var refusal error
	err := e.adopter.each(ctx, e.Keep, func(row *mapping.MappedRow) {
		for _, u := range row.Claims {
			if refusal == nil && u.Claim.SourceClass.Tier() < rights.MaxClass.Tier() {
				refusal = limits.CheckClass(fmt.Sprintf("line %d of %s", u.Line, table.Quote(u.Source)), u.Claim.SourceClass)
			}
		}
	})
	if err != nil {
		return err
	}
	if refusal != nil {
		return asRefusal(refusal)
	}
	return nil
}

// asRefusal returns the error that the node would answer with, as the reason why no edition is begun.
func asRefusal(err error) error {
	f := fault.Of(err)
	problem := v1.Problem{Status: http.StatusForbidden, Code: f.Code, Detail: f.Detail, Fix: f.Fix}
	return fmt.Errorf("%w: %w", ErrNoEdition, &client.Error{Problem: problem})
}
