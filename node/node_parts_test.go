package node

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// partsOfNode lists the fields of Node that are parts, from the bottom up.
func partsOfNode() (parts []reflect.StructField) {
	whole := reflect.TypeFor[Node]()
	for field := range whole.Fields() {
		if !field.Anonymous && field.Type.PkgPath() == whole.PkgPath() {
			parts = append(parts, field)
		}
	}
	return parts
}

func TestThePictureShowsThePartsInTheirOrder(t *testing.T) {
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var shown, want []string
	for line := range strings.Lines(string(doc)) {
		if row, found := strings.CutPrefix(line, "//\t"); found {
			shown = append(strings.Fields(row)[1:], shown...)
		}
	}
	for _, part := range partsOfNode() {
		want = append(want, part.Type.Name())
	}
	if !slices.Equal(shown, want) {
		t.Errorf("doc.go shows\n%v\nand Node has\n%v", shown, want)
	}
}

func TestEachPartIsWiredOnlyToPartsBelowIt(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		whole := reflect.ValueOf(startCluster(t, 1, nil).leader()).Elem()
		parts := partsOfNode()
		for rank, part := range parts {
			for field, value := range whole.FieldByIndex(part.Index).Fields() {
				if kind := value.Kind(); kind != reflect.Pointer && kind != reflect.Interface {
					continue
				}
				if field.Type == reflect.TypeFor[*Node]() {
					t.Errorf("%s has a pointer to Node", part.Name)
				}
				other := slices.IndexFunc(parts, func(p reflect.StructField) bool { return p.Name == field.Name })
				_, service := reflect.TypeFor[services]().FieldByName(field.Name)
				_, store := reflect.TypeFor[storage]().FieldByName(field.Name)
				if (other >= 0 || service || store) && value.IsNil() {
					t.Errorf("%s is not given %s", part.Name, field.Name)
				}
				if other > rank && (part.Name != "reader" || field.Name != "writer") {
					t.Errorf("%s calls %s, which is above it", part.Name, field.Name)
				}
			}
		}
	})
}
