package job

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// PredicateChange is a description that differs from the stored one.
type PredicateChange struct {
	// Before is nil if the predicate has no description.
	Before *assertion.Schema `json:"before"`
	After  *assertion.Schema `json:"after"`
}

// readPredicates returns the fields that the job names, by their predicates.
func readPredicates(specs map[string]map[string]yaml.Node) (map[string]descriptions.Fields, error) {
	all := map[string]descriptions.Fields{}
	owners := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(specs)) {
		p, fields, err := readPredicate(table.CleanName(name), specs[name])
		if err != nil {
			return nil, fmt.Errorf("predicate %s: %w", table.Name(name), err)
		}
		for _, each := range p.Names() {
			if owner, taken := owners[each]; taken {
				return nil, fmt.Errorf("the predicates %s and %s both have the name %s: leave it to one",
					table.Quote(owner), table.Quote(name), table.Quote(each))
			}
			owners[each] = name
		}
		all[p.Name] = fields
	}
	return all, nil
}

// readPredicate goes through the JSON form, so that a job has the keys and the checks of the HTTP API.
func readPredicate(name string, keys map[string]yaml.Node) (*assertion.Schema, descriptions.Fields, error) {
	fields := map[string]any{"name": name}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		node := keys[key]
		if key == "name" {
			return nil, nil, fmt.Errorf(`line %d: its name is the key that it stands under: leave "name" out`, node.Line)
		}
		var err error
		kinds := descriptionKinds()
		switch kind, known := kinds[key]; {
		case key == assertion.ValuesMany || key == assertion.ValuesOne:
			return nil, nil, fmt.Errorf(`line %d: unknown key %q: write "values: %[2]s"`, node.Line, key)
		case !known:
			return nil, nil, fmt.Errorf("line %d: unknown key %s: the keys are %s", node.Line, table.Quote(key), strings.Join(slices.Sorted(maps.Keys(kinds)), ", "))
		case kind == reflect.Slice && strings.Contains(node.Value, ","): // a flag would split it
			return nil, nil, errComma(key, &node)
		case key == "aliases" || key == "allow":
			fields[key], err = decodeAs[mapping.OneOrMore](&node)
		case key == "prefer":
			var sources mapping.OneOrMore
			sources, err = decodeAs[mapping.OneOrMore](&node)
			fields[key] = slices.DeleteFunc(append([]string{}, sources...), func(name string) bool { return name == "" })
		case kind == reflect.Bool:
			if fields[key], err = decodeAs[bool](&node); err != nil {
				return nil, nil, fmt.Errorf("line %d: %s takes true or false", node.Line, key)
			}
		default: // a tolerance is text, however much it looks like a number
			fields[key], err = decodeAs[string](&node)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("line %d: %s has a list or keys where a value belongs", node.Line, table.Name(key))
		}
	}
	raw, err := json.Marshal(fields)
	if err != nil {
		return nil, nil, err
	}
	p, err := assertion.DecodeSchemaJSON(raw)
	if err != nil {
		return nil, nil, err
	}

	delete(fields, "name")
	if p.Validate() != nil && descriptions.CheckChange(name, fields) == nil { // such as a unit for a type that is stored
		return p, fields, nil
	}
	return p, fields, descriptions.Check(p)
}

// descriptionKinds has the keys of a description in a job, and what they take.
func descriptionKinds() map[string]reflect.Kind {
	kinds := map[string]reflect.Kind{}
	for field := range reflect.TypeFor[assertion.Schema]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "name" {
			kinds[name] = field.Type.Kind()
		}
	}
	return kinds
}

func decodeAs[T any](node *yaml.Node) (value T, _ error) {
	err := node.Decode(&value)
	return value, err
}

// patchPredicates sets j.predicates to the schemas that the job makes of the stored ones. node is nil for an empty cluster.
func (j *Job) patchPredicates(ctx context.Context, node *client.Client) (err error) {
	if len(j.fields) == 0 {
		return nil
	}

	read, own := schemacheck.Undescribed, map[string][]string{}
	if node != nil {
		read = schemacheck.Reading(ctx, node)
		own, err = j.ownFields(ctx, node)
		if err != nil {
			return err
		}
	}

	for i, name := range slices.Sorted(maps.Keys(j.fields)) {
		// Standing rules stay until somebody clears them.
		stale := slices.DeleteFunc(own[name], func(field string) bool { return field == "prefer" || field == "lens" })
		p, err := descriptions.Patch(name, j.fields[name], stale, read)
		if err != nil {
			return fmt.Errorf("predicate %s: %w", table.Name(name), err)
		}

		if i == len(j.predicates) {
			j.predicates = append(j.predicates, new(assertion.Schema))
		}
		*j.predicates[i] = *p // the sources share these
	}
	return nil
}

// checkUntouched fails if somebody has changed a schema that the load is about to replace, while it was staged.
func (l *load) checkUntouched(ctx context.Context) error {
	for _, change := range l.report.Predicates {
		write, err := basis.PrepareDescription(ctx, l.node, change.After)
		if err != nil {
			return err
		}
		if !reflect.DeepEqual(write.Replaces, change.Before) && !write.Unchanged {
			return fmt.Errorf("somebody has changed the schema of %s meanwhile; run the command again", table.Name(change.After.Name))
		}
	}
	return nil
}

// comparePredicates reports the descriptions that the cluster lacks, with the standing rules that they copy from
// the names that they take over. So a dry run shows those too.
func (l *load) comparePredicates(ctx context.Context) error {
	if err := l.patchPredicates(ctx, l.node); err != nil { // again, since reading the files may have taken long
		return err
	}

	r := &l.report
	r.Predicates = []PredicateChange{}
	for _, p := range l.wantedDescriptions() {
		write, err := basis.PrepareDescription(ctx, l.node, p)
		if err != nil {
			return err
		}
		if write.Unchanged {
			continue
		}

		r.Predicates = append(r.Predicates, PredicateChange{write.Replaces, write.Description})
		for _, warning := range write.Warnings {
			if warning.Field == v1.WarningRules || warning.Name != p.Name { // the change itself shows what p's own name loses
				r.Warnings = append(r.Warnings, warning.Message)
			}
		}
	}
	return nil
}
