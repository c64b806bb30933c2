package httpapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// refuseNullItems refuses null as an item of a list, at any depth of a body that has been decoded into a value.
// Package json takes it for the item's zero value, such as an empty name or a hash of zeros.
// What may be any JSON, or decodes itself, is not looked at.
func refuseNullItems(body []byte, into any) error {
	if !bytes.Contains(body, []byte("null")) {
		return nil
	}
	return checkItems(json.NewDecoder(bytes.NewReader(body)), reflect.TypeOf(into), "", false)
}

// checkItems reads the next value, which is of the type t and belongs to the field at path.
func checkItems(d *json.Decoder, t reflect.Type, path string, isItem bool) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Interface || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return d.Decode(new(json.RawMessage))
	}

	token, err := d.Token()
	if err != nil {
		return err
	}
	if token == nil && isItem {
		return &fault.Error{Code: assertion.CodeInvalidField, Field: fault.Excerpt(path), Detail: "contains null", Fix: "give each item a value, or leave it out"}
	}
	if _, opens := token.(json.Delim); !opens {
		return nil
	}

	for d.More() {
		if token == json.Delim('[') {
			err = checkItems(d, t.Elem(), path, true)
		} else {
			err = checkItemsOfField(d, t, path)
		}
		if err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}

// checkItemsOfField reads the next name and value of an object.
func checkItemsOfField(d *json.Decoder, object reflect.Type, path string) error {
	token, err := d.Token()
	if err != nil {
		return err
	}
	name, _ := token.(string)
	return checkItems(d, typeOfField(object, name), strings.TrimPrefix(path+"."+name, "."), false)
}

// typeOfField is the type that a field of a JSON object has in a map or struct.
func typeOfField(object reflect.Type, name string) reflect.Type {
	if object.Kind() == reflect.Map {
		return object.Elem()
	}
	for _, field := range reflect.VisibleFields(object) {
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if strings.EqualFold(tag, name) { // as package json matches names
			return field.Type
		}
	}
	return reflect.TypeFor[any]()
}
