package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// Print shows the outcome of a read. Each item of a list in the response has a line, and the other
// fields share the last one. Hashes appear as the names that they were made from, and answers in short.
func (w *World) Print(response any, err error) string {
	if refusal, ok := errors.AsType[*fault.Error](err); ok {
		return strings.TrimSpace(fmt.Sprintf("error: %s %s", refusal.Code, refusal.Field)) + ": " + refusal.Detail
	}
	if err != nil {
		return "error: " + err.Error()
	}
	if text, ok := response.(string); ok {
		return text
	}
	var lines, rest []string
	eachField(reflect.Indirect(reflect.ValueOf(response)), func(name string, v reflect.Value) {
		if v.Kind() != reflect.Slice {
			rest = append(rest, w.field(name, v))
			return
		}
		lines = append(lines, name+":")
		for i := range v.Len() {
			item := w.value(v.Index(i))
			if strings.HasPrefix(item, "{") {
				item = item[1 : len(item)-1]
			}
			lines = append(lines, indent+item)
		}
	})
	return strings.Join(append(lines, strings.Join(rest, " ")), "\n")
}

// eachField visits the fields of a struct that are not empty, under their names in JSON.
func eachField(v reflect.Value, visit func(name string, field reflect.Value)) {
	for i := range v.NumField() {
		field, declared := v.Field(i), v.Type().Field(i)
		name, _, _ := strings.Cut(declared.Tag.Get("json"), ",")
		switch {
		case field.IsZero() || field.Kind() == reflect.Slice && field.Len() == 0:
		case declared.Anonymous:
			eachField(field, visit)
		default:
			visit(cmp.Or(name, strings.ToLower(declared.Name)), field)
		}
	}
}

func (w *World) field(name string, v reflect.Value) string {
	switch {
	case v.Kind() == reflect.Bool:
		return name
	case name == "next_cursor" && v.Len() > 30:
		return name + "=…"
	}
	return name + "=" + w.value(v)
}

func (w *World) value(v reflect.Value) string {
	switch x := v.Interface().(type) {
	case v1.Answer:
		return w.answer(&x)
	case v1.AnswerValue:
		return x.Text
	case v1.Settled:
		return x.Value.String()
	case assertion.ObjectValue:
		return x.String()
	case assertion.Hash:
		return cmp.Or(w.names[x], "…")
	case assertion.AgentID:
		return cmp.Or(w.names[x], "…")
	case v1.Signers:
		return w.value(reflect.ValueOf(x.List()))
	case float64:
		return strconv.FormatFloat(x, 'g', 4, 64)
	case uint64:
		if x > Start/2 {
			return fmt.Sprintf("T%+d", int64(x)-Start)
		}
	}
	var parts []string
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return "null"
		}
		return w.value(v.Elem())
	case reflect.Struct:
		eachField(v, func(name string, field reflect.Value) { parts = append(parts, w.field(name, field)) })
		return "{" + strings.Join(parts, " ") + "}"
	case reflect.Slice:
		for i := range v.Len() {
			parts = append(parts, w.value(v.Index(i)))
		}
		return "[" + strings.Join(parts, "; ") + "]"
	}
	return fmt.Sprint(v.Interface())
}

// answer leaves out the figures, which the tests of the lenses check.
func (w *World) answer(a *v1.Answer) string {
	notes := []string{a.Verdict}
	for name, values := range map[string][]v1.AnswerValue{"against": a.Against, "compatible": a.Compatible, "previously": a.Previously} {
		if len(values) > 0 {
			notes = append(notes, name+" "+w.value(reflect.ValueOf(values)))
		}
	}
	slices.Sort(notes[1:])
	if a.Unlisted != 0 {
		notes = append(notes, fmt.Sprint(a.Unlisted, " unlisted"))
	}
	if a.Truncated {
		notes = append(notes, "truncated")
	}
	if a.Verdict != v1.VerdictSettled && slices.ContainsFunc(a.Shown, func(v v1.AnswerValue) bool { return len(v.Sources) == 0 }) {
		notes = append(notes, "without sources")
	}
	return fmt.Sprintf("%s: %s (%s)", a.Predicate, a.Text, strings.Join(notes, ", "))
}
