package mcp

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/unixtime"
	"github.com/stemedb/stemedb/lens/literal"
)

// maxListItems bounds a list argument, and so the claims of one call of state.
const maxListItems = 100

// arguments are the decoded arguments of a call. Those left out have no entry.
type arguments map[string]any

func argument[T any](a arguments, name string, fallback T) T {
	if value, ok := a[name].(T); ok {
		return value
	}
	return fallback
}

func (a arguments) text(name string) string   { return argument(a, name, "") }
func (a arguments) list(name string) []string { return argument[[]string](a, name, nil) }

// instant reads how far to look back, as unix seconds; nil if it was left out.
func (a arguments) instant(name string) (*uint64, error) {
	if a.text(name) == "" {
		return nil, nil
	}
	span, err := unixtime.Parse(a.text(name), time.Now())
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return new(span.LocalStart()), nil
}

// refuseSmallNumbers refuses numbers such as 3 and 100, which as unix seconds would lie in 1970.
func (a arguments) refuseSmallNumbers(names ...string) error {
	for _, name := range names {
		n, err := strconv.ParseUint(a.text(name), 10, 64)
		if err != nil {
			continue
		}
		const secondsOf1970 = 365 * 24 * 60 * 60
		if span, err := unixtime.Parse(a.text(name), time.Now()); err == nil && n < secondsOf1970 && span.Start() == n {
			return fmt.Errorf("%s: %d would be read as unix seconds, in 1970; give a date such as 2026-01-31", name, n)
		}
	}
	return nil
}

// decodeArguments is lenient about form and strict about meaning. It takes numbers as
// text, null or "" for what is left out, spaces around strings, and one item for a list.
// It refuses unknown names, because an ignored filter would widen the answer.
//
// It reads the raw JSON: the protocol library's decoder rounds integers above 2^53.
func decodeArguments(params []param, raw json.RawMessage) (arguments, error) {
	var given map[string]json.RawMessage
	if len(raw) > 0 && json.Unmarshal(raw, &given) != nil {
		return nil, errors.New("expected a JSON object")
	}
	maps.DeleteFunc(given, func(_ string, value json.RawMessage) bool { return plainText(value) == "" })
	if first := params[0]; first.kind == objectsKind && given[first.name] == nil && given[first.fields[0].name] != nil {
		given = map[string]json.RawMessage{first.name: raw} // one item without the list around it
	}
	names := make([]string, len(params))
	for i, p := range params {
		names[i] = p.name
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("unknown argument %.40q; the arguments are %s", name, strings.Join(names, ", "))
		}
	}
	// encoding/json silently replaces broken Unicode, which must not be signed. A list of
	// claims may be too large for this check, which each of them gets by itself.
	if len(given) > 0 && params[0].kind != objectsKind {
		if err := assertion.CheckPlainJSON(withoutProse(params, given, raw)); err != nil {
			return nil, err
		}
	}
	args := arguments{}
	for _, p := range params {
		switch value, ok := given[p.name]; {
		case ok:
			decoded, err := p.decode(value)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", p.name, err)
			}
			args[p.name] = decoded
		case p.required:
			return nil, fmt.Errorf("%s is missing", p.name)
		}
	}
	return args, nil
}

// withoutProse returns the JSON of a call without the arguments that are prose.
func withoutProse(params []param, given map[string]json.RawMessage, raw json.RawMessage) json.RawMessage {
	rest := maps.Clone(given)
	for _, p := range params {
		if p.prose {
			delete(rest, p.name)
		}
	}
	if len(rest) < len(given) {
		raw, _ = json.Marshal(rest) // they were read from JSON
	}
	return raw
}

// plainText is a JSON string without surrounding spaces, "" for null, and any other
// JSON value as it was written.
func plainText(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) != nil {
		text = string(raw)
	}
	return strings.TrimSpace(text)
}

func (p param) decode(raw json.RawMessage) (any, error) {
	text := plainText(raw)
	switch p.kind {
	case jsonKind:
		return text, nil
	case numberKind:
		return literal.Number(text)
	case integerKind:
		n, err := literal.Number(text)
		if err != nil || n < 0 || n != math.Trunc(n) {
			return nil, fmt.Errorf("%.40q is not a whole number of 0 or more", text)
		}
		return int(min(n, math.MaxInt32)), nil
	case booleanKind:
		return literal.Boolean(text)
	case listKind:
		list, err := decodeList(raw, maxListItems, decodeText)
		return slices.DeleteFunc(list, func(item string) bool { return item == "" }), err
	case objectsKind:
		return decodeList(raw, max(p.maxItems, maxListItems), func(item json.RawMessage) (arguments, error) {
			return decodeArguments(p.fields, json.RawMessage(plainText(item)))
		})
	case valuesKind:
		one := param{kind: valueKind}
		if raw[0] != '[' {
			return one.decode(raw)
		}
		values, err := decodeList(raw, maxListItems, func(item json.RawMessage) (string, error) {
			value, err := one.decode(item)
			text, _ := value.(string)
			return text, err
		})
		if err == nil && (len(values) == 0 || slices.Contains(values, "")) {
			err = errors.New("the list or one of its values is empty")
		}
		return values, err
	case valueKind:
		// A JSON number is meant as a number however it is spelled: 4.20, 1e3.
		if n, err := literal.ExactNumber(string(raw)); err == nil {
			return display.Value(assertion.Number(n)), nil
		}
	}
	return decodeText(raw)
}

func decodeText(raw json.RawMessage) (string, error) {
	if raw[0] == '{' || raw[0] == '[' {
		return "", errors.New("expected a string")
	}
	return plainText(raw), nil
}

// decodeList takes a list, a list encoded as a string, or a single item.
func decodeList[T any](raw json.RawMessage, most int, decode func(json.RawMessage) (T, error)) ([]T, error) {
	list := []byte(plainText(raw))
	if list[0] != '[' || !json.Valid(list) {
		list = fmt.Appendf(nil, "[%s]", raw)
	}
	decoder := json.NewDecoder(bytes.NewReader(list))
	if _, err := decoder.Token(); err != nil {
		return nil, err
	}
	var items []T
	for decoder.More() {
		if len(items) == most {
			return nil, fmt.Errorf("more than %d items; split them over several calls", most)
		}
		var next json.RawMessage
		if err := decoder.Decode(&next); err != nil {
			return nil, err
		}
		item, err := decode(next)
		if err != nil {
			return nil, fmt.Errorf("item %d: %w", len(items)+1, err)
		}
		items = append(items, item)
	}
	return items, nil
}
