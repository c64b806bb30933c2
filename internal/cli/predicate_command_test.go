package cli_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cli"
)

// A field that the line leaves out would be lost by whoever runs it.
func TestAPredicateCommandRepeatsEveryField(t *testing.T) {
	stays := []string{"Prefer", "Lens", "Removed"}
	plain := cli.PredicateCommand(&assertion.Predicate{Name: "height"})
	for field := range reflect.TypeFor[assertion.Predicate]().Fields() {
		d := &assertion.Predicate{Name: "height"}
		switch value := reflect.ValueOf(d).Elem().FieldByIndex(field.Index); value.Kind() {
		case reflect.Bool:
			value.SetBool(true)
		case reflect.Slice:
			value.Set(reflect.ValueOf([]string{"other"}))
		default:
			value.SetString(assertion.ValuesMany)
		}

		if line := cli.PredicateCommand(d); (line == plain) != slices.Contains(stays, field.Name) {
			t.Errorf("with %s, the line is %s", field.Name, line)
		}
	}
}
