package exports

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/lens/measure"
)

// SchemaConflict is the error of a file whose schemas do not go with the cluster's. It wraps
// schemacheck.ErrChangesValues, and has what the caller needs to advise a way on.
type SchemaConflict struct {
	cause error
	// Database is the cluster id of the file.
	Database string
	// Convertible are the predicates that the file has in another unit, to which the cluster's converts.
	Convertible []PredicateUnit
	// Others are the sorted predicates of the file's claims and decisions, without any name of a convertible one.
	Others []string
	// MayBeCopy is false if the import of a mirror is known to change values that did not come from that database.
	MayBeCopy bool
}

// PredicateUnit is a predicate, and its unit as an amount is written with it.
type PredicateUnit struct{ Predicate, Unit string }

func (c *SchemaConflict) Error() string { return c.cause.Error() }

func (c *SchemaConflict) Unwrap() error { return c.cause }

// explainConflict makes a SchemaConflict of a refusal of the file's schemas, and returns any other error as it is.
func (r *run) explainConflict(ctx context.Context, cause error) error {
	if !errors.Is(cause, schemacheck.ErrChangesValues) {
		return cause
	}

	// A file of changes need not have all sources of its database.
	conflict := &SchemaConflict{cause: cause, Database: r.header.ClusterID, MayBeCopy: r.since() > 0 || r.checkOtherSources(ctx) == nil}

	others := maps.Clone(r.foreign.predicates)
	read := schemacheck.Reading(ctx, r.to)
	for _, theirs := range r.foreign.schemas {
		known, err := read(theirs.Name)
		if err != nil {
			return errors.Join(cause, err)
		}

		ours, unit := assertion.DescriptionOf(theirs.Name, known.Description), strings.Trim(theirs.Unit, "{}")
		differs := ours.Unit != "" && unit != "" && ours.Unit != theirs.Unit
		if differs && measure.NewReader(ours).Fits(assertion.Text("1 "+unit)) {
			conflict.Convertible = append(conflict.Convertible, PredicateUnit{theirs.Name, unit})
			maps.DeleteFunc(others, func(name string, _ bool) bool { return name == theirs.Name || slices.Contains(theirs.Aliases, name) })
		}
	}

	conflict.Others = slices.Sorted(maps.Keys(others))
	return conflict
}
