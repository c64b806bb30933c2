package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestSchemasAreCurrent(t *testing.T) {
	generated, err := generate("../..")
	if err != nil {
		t.Fatal(err)
	}
	committed, err := os.ReadFile("../httpapi/schemas.json")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(generated, committed) {
		t.Error("api/httpapi/schemas.json does not match the Go types and their comments: run make generate")
	}
}

func TestConstraintTags(t *testing.T) {
	s, err := readSource("../..", "assertion")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ tag, options, problem string }{
		{"optional,enum=|a|b,default=a", "optional enum= enum=a enum=b default=a", ""},
		{"minimum=0.5,maxItems=MaxVectorLen,maximum=assertion.MaxWorkBits", "minimum=0.5 maxItems=4096 maximum=40", ""},
		{"maxItems=MaxVector", "maxItems=MaxVector", "neither a number nor a constant"},
		{"max=1", "", `unknown constraint "max"`},
	} {
		g := generator{source: s}
		field := reflect.StructField{Name: "Title", Tag: reflect.StructTag(`constraint:"` + test.tag + `"`)}
		options := strings.Join(g.options(reflect.TypeFor[assertion.Source](), field), " ")
		if err := errors.Join(g.errs...); options != test.options || (err == nil) != (test.problem == "") || !strings.Contains(fmt.Sprint(err), test.problem) {
			t.Errorf("%s became %q, %v; want %q, %s", test.tag, options, err, test.options, test.problem)
		}
	}
}

func TestCommentsBecomeDescriptions(t *testing.T) {
	s, err := readSource("../..", "assertion")
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ comment, description, problem string }{
		{"", "", ""},
		{"Title is the title\nof the source.\n", "The title of the source.", ""},
		{"Title says that it has one.", "It has one.", ""},
		{"Title says why.", "Why.", ""},
		{"Title isolates it.", "Isolates it.", ""},
		{"Title is short.\n\nUse Normalize first.", "Short.", ""},
		{"Title is at most MaxNameBytes bytes, or 1 KiB.", "At most 512 bytes, or 1 KiB.", ""},
		{"Title depends on SourceClass and Content. Content may be empty.", "Depends on `source_class` and `content`. Content may be empty.", ""},
		{"URI and Title are for people.", "", "must begin with its name"},
		{"Title is read by DecodeJSON.", "", "mentions the Go name DecodeJSON"},
	} {
		s.comments["assertion.Source.Title"] = test.comment
		got, err := s.describe(reflect.TypeFor[assertion.Source](), "Title")
		if test.problem != "" && (err == nil || !strings.Contains(err.Error(), test.problem)) || test.problem == "" && (err != nil || got != test.description) {
			t.Errorf("%q became %q, %v; want %q, %s", test.comment, got, err, test.description, test.problem)
		}
	}
}
