package client

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strconv"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// unknownValue is lens.UnknownValue. Importing that package would add the rules for answers to every client.
const unknownValue = "stemedb:unknown"

// valuesOf reads Row.Value. It returns at least one value, since an empty list stands for "unknown".
func valuesOf(value any) ([]assertion.ObjectValue, error) {
	list := reflect.ValueOf(value)
	if list.Kind() != reflect.Slice || list.Type().Elem().Kind() == reflect.Uint8 { // bytes are not meant as a list of numbers
		list = reflect.ValueOf([]any{value})
	}
	if list.Len() == 0 {
		return []assertion.ObjectValue{assertion.Reference(unknownValue)}, nil
	}
	if list.Len() > v1.MaxBatchClaims {
		return nil, listTooLarge()
	}

	values := make([]assertion.ObjectValue, list.Len())
	for i := range values {
		object, err := objectOf(list.Index(i).Interface())
		if err != nil {
			return nil, err
		}
		values[i] = object
	}
	return values, nil
}

func objectOf(value any) (assertion.ObjectValue, error) {
	switch value := value.(type) {
	case assertion.ObjectValue:
		return value, nil
	case time.Time:
		return assertion.Text(value.UTC().Format(time.RFC3339Nano)), nil
	case json.Number:
		return numberOf(value.String())
	}

	v := reflect.ValueOf(value)
	switch {
	case v.Kind() == reflect.String:
		return assertion.Text(v.String()), nil
	case v.Kind() == reflect.Bool:
		return assertion.Boolean(v.Bool()), nil
	case v.CanFloat(): // as it prints, so that float32(19.99) is not 19.989999771118164
		return numberOf(strconv.FormatFloat(v.Float(), 'e', -1, v.Type().Bits()))
	case v.CanInt():
		return numberOf(strconv.FormatInt(v.Int(), 10))
	case v.CanUint():
		return numberOf(strconv.FormatUint(v.Uint(), 10))
	default:
		return assertion.ObjectValue{}, invalidValue(fmt.Sprintf("got %T", value), "give a string, a number, a bool, a time or a slice of them, or call Unset")
	}
}

// numberOf reads a decimal number, and refuses an integer that a float64 cannot hold.
func numberOf(text string) (assertion.ObjectValue, error) {
	number, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return assertion.ObjectValue{}, invalidValue(fmt.Sprintf("%.80q cannot be stored as a number", text), "give it as a string")
	}

	if losesDigits(text, number) {
		return assertion.ObjectValue{}, invalidValue(text+" would lose digits", "give it as a string")
	}
	return assertion.Number(number), nil
}

// losesDigits reports whether a text is a whole number, in any notation, and its float64 prints as another one.
func losesDigits(text string, number float64) bool {
	if math.Abs(number) < 1<<53 {
		return false
	}

	exact, ok := new(big.Rat).SetString(text)
	return ok && exact.IsInt() && exact.Num().String() != strconv.FormatFloat(number, 'f', -1, 64)
}

func invalidValue(detail, fix string) error {
	return &assertion.Error{Code: assertion.CodeObjectInvalid, Field: "value", Detail: detail, Fix: fix}
}

func listTooLarge() error {
	return &assertion.Error{Code: assertion.CodeTooLarge, Field: "value",
		Detail: "a list must fit into one request, of 1,000 values and 1 MiB", Fix: "spread it over several subjects"}
}
