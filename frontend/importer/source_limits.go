package importer

import (
	"context"
	"fmt"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

// checkLimits refuses an edition that the sources or the class of the API key do not allow, before anything is staged.
func (e *Edition) checkLimits(ctx context.Context) error {
	rights := e.state.Rights
	if rights == nil {
		return nil
	}
	limits := auth.SourceLimitsOf(&assertion.APIKey{Name: rights.Name, Sources: rights.Sources, MaxClass: rights.MaxClass})
	if limits == nil {
		return nil
	}

	for _, source := range e.Sources {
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
