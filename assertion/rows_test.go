package assertion

import "testing"

func TestNamesOfMatchedRecords(t *testing.T) {
	key := RowKey("team/", 12, Hash{1, 2, 3})
	if prefix, round, ok := ParseRowKey(key); prefix != "team/" || round != 12 || !ok {
		t.Errorf("%s is read as %q, %d, %t", key, prefix, round, ok)
	}
	for _, name := range []string{"", "row:1", "row:1-short", key + "x", "arrow:x-aaaaaaaaaaaa"} {
		if IsRowKey(name) {
			t.Errorf("%q passes for a key", name)
		}
	}
	for _, c := range []struct{ name, canonical, source, id string }{
		{"team/atlas:urn:7", key, "atlas", "urn:7"},
		{"atlas:7", key, "", ""},
		{"team/Paris", key, "", ""},
		{RowKey("team/", 13, Hash{}), key, "", ""},
		{"team/atlas:7", "team/Paris", "", ""},
	} {
		source, id, ok := (&Alias{Name: c.name, Canonical: c.canonical}).Record()
		if ok != (c.source != "") || ok && (source != c.source || id != c.id) {
			t.Errorf("%s for %s is the record %q, %q, %t", c.name, c.canonical, source, id, ok)
		}
	}
	pair := PairSubject("atlas:7", "survey:Jane")
	if first, ok := FirstOfPair(pair); first != "atlas:7" || !ok || !IsReservedSubject(pair) || IsReservedSubject("socks/pair:of-red-and-green") {
		t.Errorf("%s is read as %q, %t", pair, first, ok)
	}
}
