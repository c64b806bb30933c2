package assertion

import (
	"encoding/hex"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var _ = APIKey{} == APIKey{} // programs for released versions may compare keys

func numberedSources(n int) *[]string {
	names := make([]string, n)
	for i := range names {
		names[i] = "source " + strconv.Itoa(i)
	}
	return &names
}

func TestWhichLimitsAKeyCanHave(t *testing.T) {
	for name, c := range map[string]struct {
		key   APIKey
		field string
	}{
		"a class":            {APIKey{Role: RoleWrite, MaxClass: new(Community)}, ""},
		"the most sources":   {APIKey{Role: RoleWriteAndReviewer, Sources: numberedSources(MaxKeySources)}, ""},
		"the longest name":   {APIKey{Role: RoleWrite, Sources: &[]string{strings.Repeat("n", maxSourceName)}}, ""},
		"too many sources":   {APIKey{Role: RoleWrite, Sources: numberedSources(MaxKeySources + 1)}, "sources"},
		"an empty list":      {APIKey{Role: RoleWrite, Sources: &[]string{}}, "sources"},
		"an empty name":      {APIKey{Role: RoleWrite, Sources: &[]string{"a", ""}}, "sources[1]"},
		"too long a name":    {APIKey{Role: RoleWrite, Sources: &[]string{strings.Repeat("n", maxSourceName+1)}}, "sources[0]"},
		"a NUL":              {APIKey{Role: RoleWrite, Sources: &[]string{"a\x00"}}, "sources[0]"},
		"a name and a hash":  {APIKey{Role: RoleWrite, Sources: &[]string{"a", SourceNamed("a").String()}}, "sources[1]"},
		"an unknown class":   {APIKey{Role: RoleWrite, MaxClass: new(SourceClass(NumTiers))}, "max_class"},
		"a limited admin":    {APIKey{Role: RoleAdmin, MaxClass: new(Community)}, "role"},
		"a limited reviewer": {APIKey{Role: RoleReviewer, Sources: numberedSources(1)}, "role"},
	} {
		c.key.ID = "k"
		field := ""
		if refusal, ok := errors.AsType[*Error](c.key.Validate()); ok {
			field = refusal.Field
		}
		if field != c.field {
			t.Errorf("%s: the field %q is refused, want %q", name, field, c.field)
		}
		if format := FormatOf(&c.key); format != 9 {
			t.Errorf("%s: the format is %d", name, format)
		}
	}
}

func TestAKeyWithoutLimitsKeepsItsRecord(t *testing.T) {
	key := &APIKey{ID: "k", Revision: 1, Role: RoleWrite}
	record, _ := key.MarshalBinary()
	want := "8e616b016002" + "5820" + strings.Repeat("00", 32) + "f6000000f6600000f4"
	if got := hex.EncodeToString(record[1:]); got != want || FormatOf(key) != 1 {
		t.Errorf("the record is %s in the format %d", got, FormatOf(key))
	}

	record[1]++ // one more element, with two empty lists
	if err := key.UnmarshalBinary(append(record, 0x82, 0x80, 0x80)); err == nil {
		t.Error("a second encoding of the same key was read")
	}
}

func TestAnyListedSourceCanBeRedactedByItself(t *testing.T) {
	stored := APIKey{Name: "feed", Sources: numberedSources(MaxKeySources)}
	for i, name := range *numberedSources(MaxKeySources) {
		key := stored
		Redact(&key, FieldOfListedSource(i))

		want := *numberedSources(MaxKeySources)
		want[i] = SourceNamed(name).String()
		if !slices.Equal(*key.Sources, want) || key.Name != "feed" {
			t.Fatalf("without source %d, the key %q has %q", i, key.Name, *key.Sources)
		}
	}
}

func TestAWriteOnlyKeyHasOneRecordInFormat11(t *testing.T) {
	for _, sources := range []*[]string{nil, numberedSources(2)} {
		key := &APIKey{ID: "k", Revision: 1, Role: RoleWrite, Sources: sources, WriteOnly: true}
		record, _ := key.MarshalBinary()
		var read APIKey
		if err := read.UnmarshalBinary(record); err != nil || !read.WriteOnly || !slices.Equal(read.ListedSources(), key.ListedSources()) || FormatOf(key) != 11 {
			t.Errorf("read %+v in the format %d: %v", read, FormatOf(key), err)
		}

		record[len(record)-1]-- // false
		if read.UnmarshalBinary(record) == nil {
			t.Error("a second encoding of a key that may read was read")
		}
	}
}

func TestOnlyANewListHasPrefixes(t *testing.T) {
	for _, writeOnly := range []bool{false, true} {
		key := APIKey{ID: "k", Revision: 1, Role: RoleWrite, Sources: &[]string{"trials/*"}, WriteOnly: writeOnly}
		if key.HasPrefixOf("trials/1") {
			t.Error("a stored name has become a prefix")
		}

		key.SetSources(key.Sources)
		record, _ := key.MarshalBinary()
		var read APIKey
		if err := read.UnmarshalBinary(record); err != nil {
			t.Fatal(err)
		}
		if !read.HasPrefixOf("trials/1") || read.HasPrefixOf("trials") || read.WriteOnly != writeOnly || FormatOf(&read) != 11 {
			t.Errorf("the key is read as %+v, in the format %d", read, FormatOf(&read))
		}
	}
}
