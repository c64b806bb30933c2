package match

import "testing"

func TestHowTwoValuesRelate(t *testing.T) {
	// The result has a sign for each feature: missing, equal, similar or different.
	const signs = "-=~X"
	for _, c := range []struct{ columns, a, b, want string }{
		{"name", "Ada Lee", "LEE, Ada", "==="},
		{"name", "Ada Lee", "", "---"},
		{"name", "Ada", "Tom", "X~X"},
		{"name", "Ada Lee", "Tom Lee", "~~X"},
		{"name", "Ada Lee", "A. Lee", "~~~"},
		{"name", "Ada Lee", "Ada May Lee", "~~~"},
		{"name", "Cochin", "Kochi", "~~~"},
		{"name", "Phone 12", "Phone 13", "~XX"},
		{"name", "Phone 12 smart", "new Phone 13 black", "~XX"},
		{"name", "Phone 64GB", "128GB Phone", "~XX"},
		{"name", "Rocky II", "Rocky III", "~X~"},
		{"name", "Agent 007", "Agent 7", "~~X"},
		{"name", "Phone 12", "Phone 12 5G", "~~~"},
		{"name", "Camera 8", "Camera 226420", "~~X"},
		{"name", "Camera 8 pink", "Camera blue 12", "~~X"},
		{"first|last", "Ada|Lee", "Lee|Ada", "======"},
		{"born", "1980-03-25", "25/03/1980", "="},
		{"born", "1980-03-25", "1980-03-26", "~"},
		{"born", "1980-03-25", "1951-05-02", "X"},
		{"year", "1984", "1985", "~X"},
		{"year", "1984", "2021", "XX"},
		{"price", "10.5", "10.6", "~"},
		{"price", "10.5", "12.5", "X"},
		{"lat|lon", "48.85|2.35", "48.851|2.35", "="},
		{"lat|lon", "48.85|2.35", "48.95|2.35", "~"},
		{"lat|lon", "48.85|2.35", "49.85|2.35", "X"},
	} {
		m := matcherOf(c.columns, "a|"+c.a, "b|"+c.b)
		var got, back string
		for _, f := range featuresOf(m.columns) {
			got += string(signs[m.relate(m.row(0), m.row(1), f)])
			back += string(signs[m.relate(m.row(1), m.row(0), f)])
		}
		if got != c.want || back != c.want {
			t.Errorf("%s and %s: got %s and %s, want %s", c.a, c.b, got, back, c.want)
		}
	}
}
