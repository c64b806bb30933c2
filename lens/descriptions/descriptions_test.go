package descriptions

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnEditKeepsNeitherInheritedNorLostAliases(t *testing.T) {
	described := func(name string, aliases ...string) *assertion.Schema {
		return &assertion.Schema{Name: name, Aliases: aliases}
	}
	colour := described("colour", "hue", "tint")
	known := map[string]*v1.Predicate{
		"colour": {Name: "colour", Description: colour, Written: described("colour", "hue", "tone")},
		"hue":    {Name: "hue", Description: colour, Written: described("hue", "tint")},
		"tint":   {Name: "tint", Description: colour},
		"sound":  {Name: "sound", Description: described("sound", "tone")},
		"size":   {Name: "size"},
	}

	for name, want := range map[string]string{"colour": "colour hue", "hue": "colour hue", "tint": "colour hue", "sound": "sound tone", "size": "size"} {
		d, err := Editable(known[name], func(name string) (*v1.Predicate, error) { return known[name], nil })
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(d.Names(), " "); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
