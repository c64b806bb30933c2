package records

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// sampledClaims is how many claims a list of predicates looks at for each.
const sampledClaims = 200

// PredicatesRequest asks for a page of the predicates after a name, or for only some of them.
type PredicatesRequest struct {
	Limit int
	After string
	Only  []string
}

// Predicates lists predicates with their descriptions, and what their newest claims show.
func Predicates(r query.Reader, req PredicatesRequest) (*v1.PredicatesResponse, error) {
	names := req.Only
	if len(names) == 0 {
		var err error
		if names, err = predicatesInScope(r, req.After, req.Limit+1); err != nil {
			return nil, err
		}
	}
	predicates, err := paging.Fill(names, req.Limit, func(name string) (*v1.Predicate, error) { return describedPredicate(r, name) })
	if err != nil {
		return nil, err
	}
	out := &v1.PredicatesResponse{Predicates: paging.Present(predicates), Index: r.Index()}
	if len(predicates) < len(names) {
		out.Next = names[len(predicates)-1]
	}
	return out, nil
}

// predicatesInScope is PredicatesInUse without those that only other scopes have.
func predicatesInScope(r query.Reader, after string, limit int) (own []string, _ error) {
	for len(own) < limit {
		names, err := r.PredicatesInUse(after, limit)
		if err != nil {
			return nil, err
		}
		kept, err := paging.Keep(names, limit-len(own), r.Inside.HasPredicate)
		own = append(own, kept...)
		if err != nil || len(names) < limit {
			return own, err
		}
		after = names[len(names)-1]
	}
	return own, nil
}

// describedPredicate is what is known of a predicate.
func describedPredicate(r query.Reader, name string) (*v1.Predicate, error) {
	out, err := r.Descriptions(name)
	if err != nil {
		return nil, err
	}
	description := out.Description
	out.Types = map[string]int{}

	claims, more, err := sample(r, name)
	if err != nil {
		return nil, err
	}
	out.Claims, out.More = len(claims), more
	values, subjects, seen := measure.NewChecker(description), map[string]bool{}, map[assertion.ObjectValue]bool{}
	for _, claim := range claims {
		subjects[claim.Subject] = true
		out.Types[claim.Object.Kind().String()]++
		if description == nil || seen[claim.Object] || len(out.Misfits) == v1.MaxMisfits || !r.ShowsClaim(&claim.Assertion) {
			continue
		}
		seen[claim.Object] = true
		if values.Misfit(claim.Object) != "" {
			out.Misfits = append(out.Misfits, claim.Object)
		}
	}
	out.Subjects = len(subjects)
	return out, r.Meter.Drop()
}

// sample returns some claims of the scope on a predicate, and whether there may be more.
func sample(r query.Reader, predicate string) ([]*assertion.Claim, bool, error) {
	f := assertion.Filter{Predicate: predicate}
	if r.Scope != "" {
		return r.ClaimsInScope(f, sampledClaims)
	}
	claims, _, more, err := r.View.Claims(f, sampledClaims, sampledClaims)
	return claims, more, err
}
