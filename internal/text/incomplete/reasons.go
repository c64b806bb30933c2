package incomplete

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// A Reason says what a response lacks, and why.
type Reason string

// The reasons for which a response can be incomplete.
const (
	Expired   Reason = "rows or values may be missing or out of order, because their history at that time has expired"
	Thinned   Reason = "replaced claims that have expired are left out"
	Truncated Reason = "the result is truncated at a limit, so rows may be missing, or values may rest on only the newest claims"
	// TruncatedCells is the reason of a table, whose rows are not limited in number.
	TruncatedCells Reason = "some answers are truncated, so they rest on only the newest claims"
)

// A table and a search by conditions have some of their marks only as notes. These patterns match the end of a
// note, because names stand before that.
var (
	expiredNote   = regexp.MustCompile(`has expired$`)
	truncatedNote = regexp.MustCompile(`only the newest \d+ claims$`)
)

// Own returns the reasons that a response marks in its own fields.
func Own(response any) []Reason { return find(reflect.ValueOf(response), false) }

// All returns those of Own, and those of the entries of a response, such as its answers. A reason may be repeated.
func All(response any) []Reason { return find(reflect.ValueOf(response), true) }

func find(v reflect.Value, deep bool) (found []Reason) {
	switch v.Kind() {
	case reflect.Pointer:
		return find(v.Elem(), deep)
	case reflect.Struct:
		return ofStruct(v, deep)
	case reflect.Slice:
		if kind := v.Type().Elem().Kind(); kind != reflect.Struct && kind != reflect.Pointer {
			return nil
		}
		for i := range v.Len() {
			found = append(found, find(v.Index(i), deep)...)
		}
	}
	return found
}

func ofStruct(v reflect.Value, deep bool) []Reason {
	var own, inner []Reason
	for i := range v.NumField() {
		field, value := v.Type().Field(i), v.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		own = append(own, marked(name, value)...)
		if field.IsExported() && (deep || field.Anonymous) {
			inner = append(inner, find(value, deep)...)
		}
	}

	// An expired past is also marked as truncated, for older clients.
	if slices.Contains(own, Truncated) && (slices.Contains(own, Expired) || keepsItsRows(v.Interface())) {
		own = slices.DeleteFunc(own, func(reason Reason) bool { return reason == Truncated })
	}
	return append(own, inner...)
}

// keepsItsRows reports whether the mark truncated of a response, or of an entry, is about something other than its rows.
func keepsItsRows(response any) bool {
	switch r := response.(type) {
	case v1.SearchResponse: // only the total is an estimate
		return r.NextCursor != ""
	case v1.QuestionDiff: // only its lists of claims are cut, or else the whole diff is marked too
		return true
	default:
		return false
	}
}

// marked returns the reasons that one field marks.
func marked(name string, value reflect.Value) (found []Reason) {
	isTrue := value.Kind() == reflect.Bool && value.Bool()
	switch {
	case name == "expired" && isTrue, name == "history_expired" && !value.IsZero():
		return []Reason{Expired}
	case name == "truncated" && isTrue:
		return []Reason{Truncated}
	case name == "thinned" && value.Kind() == reflect.Slice && value.Len() > 0:
		return []Reason{Thinned}
	case name != "notes":
		return nil
	}

	notes, _ := value.Interface().([]string)
	if slices.ContainsFunc(notes, expiredNote.MatchString) {
		found = append(found, Expired)
	}
	if slices.ContainsFunc(notes, truncatedNote.MatchString) {
		found = append(found, TruncatedCells)
	}
	return found
}

// Loss is the error of an output that would lack a value without saying so.
type Loss struct {
	// Detail says what would be lost, and Instead how to get it whole.
	Detail, Instead string
	// Expired says that the cause is an expired past.
	Expired bool
}

// Fix says what to do, given how an interface accepts a loss.
func (l *Loss) Fix(option string) string { return l.Instead + ", or accept the loss with " + option }

// Error names the flag of stemectl. The API and the SDK word their own errors.
func (l *Loss) Error() string { return l.Detail + "; " + l.Fix("--strict=false") }

// Refuse returns a *Loss for the first of some reasons that is about answers, or nil.
func Refuse(reasons []Reason) error {
	for _, reason := range reasons {
		switch reason {
		case Expired:
			return &Loss{Detail: string(reason), Instead: "ask about a later time", Expired: true}
		case Truncated, TruncatedCells:
			return &Loss{Detail: string(reason), Instead: "narrow the request"}
		default:
		}
	}
	return nil
}

// Warner warns once of each reason in the responses of one read.
type Warner struct {
	// Log takes a warning.
	Log  func(Reason)
	told []Reason
}

// Warn takes the reasons of a response.
func (w *Warner) Warn(reasons ...Reason) {
	for _, reason := range reasons {
		if !slices.Contains(w.told, reason) {
			w.told = append(w.told, reason)
			w.Log(reason)
		}
	}
}
