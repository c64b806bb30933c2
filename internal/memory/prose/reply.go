package prose

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// What a model may do with a claim.
const (
	Add        = "add"
	Also       = "also"
	Contradict = "contradict"
	Update     = "update"
	Forget     = "forget"
)

// MaxValues bounds the values in one reply. It is more than the passages of one prompt can state, since each value
// takes a token and a separator.
const MaxValues = maxPartTokens

// maxJSONValues is more than claims with MaxValues values need. A longer reply is not decoded.
const maxJSONValues = 30 * MaxValues

var errTooManyValues = fmt.Errorf("it has more than %d values", MaxValues)

// Item is one claim of a reply, which may have several values.
type Item struct {
	Action, Subject, Predicate, Quote string
	Values                            []assertion.ObjectValue
	Denies                            bool
	// Replaces, unless it is empty, limits an update to these earlier values.
	Replaces []assertion.ObjectValue
	// Lasting says that the fact matters however old it is.
	Lasting bool
	// Until is when the fact ends, as the model has written it, or "".
	Until string
	// Fault says why the item cannot be used, if it cannot.
	Fault error
}

// End returns the first second at which the fact no longer holds, or nil if Until is no date or time. A day, a month or
// a year is included, and is in UTC.
func (item *Item) End() *int64 {
	for _, period := range []struct {
		layout       string
		months, days int
	}{{time.DateOnly, 0, 1}, {"2006-01", 1, 0}, {"2006", 12, 0}, {time.RFC3339, 0, 0}, {"2006-01-02T15:04:05", 0, 0}} {
		start, err := time.Parse(period.layout, item.Until)
		if err == nil && start.Year() < 9999 {
			return new(start.AddDate(0, period.months, period.days).Unix())
		}
	}
	return nil
}

// ReadReply reads the claims in the final answer of a reply. An error means that the reply is
// malformed: it has no list of claims, or none that can be read.
func ReadReply(reply string) ([]Item, error) {
	claims, err := finalAnswer(reply)
	if err != nil {
		return nil, err
	}
	var items []Item
	usable, values := false, 0
	for _, raw := range claims {
		var item Item
		item.Fault = item.read(raw)
		values += max(len(item.Values)+len(item.Replaces), 1)
		if values > MaxValues {
			return nil, errTooManyValues
		}
		items, usable = append(items, item), usable || item.Fault == nil
	}
	if len(items) > 0 && !usable {
		return nil, fmt.Errorf("claim 1: %w", items[0].Fault)
	}
	return items, nil
}

func (item *Item) read(raw json.RawMessage) (err error) {
	var given struct {
		Action, Subject, Predicate, Quote string
		Value, Replaces                   json.RawMessage
		Denies                            bool
		Lasting, Until                    any // a slip in these must not cost the claim
	}
	if json.Unmarshal(raw, &given) != nil {
		return errors.New("it is no object whose action, subject, predicate and quote are strings")
	}
	*item = Item{Action: cmp.Or(strings.ToLower(strings.TrimSpace(given.Action)), Add), Denies: given.Denies,
		Subject: strings.TrimSpace(given.Subject), Predicate: strings.TrimSpace(given.Predicate), Quote: strings.TrimSpace(given.Quote)}
	item.Lasting = strings.EqualFold(fmt.Sprint(given.Lasting), "true")
	if given.Until != nil {
		item.Until = strings.TrimSpace(fmt.Sprint(given.Until))
	}
	if item.Values, err = readValues(given.Value); err != nil {
		return fmt.Errorf("value: %w", err)
	}
	if item.Replaces, err = readValues(given.Replaces); err != nil {
		return fmt.Errorf("replaces: %w", err)
	}
	switch {
	case item.Subject == "" || item.Predicate == "" || item.Quote == "" || len(item.Values) == 0:
		return errors.New("it needs a subject, a predicate, a value and a quote")
	case !slices.Contains([]string{Add, Also, Contradict, Update, Forget}, item.Action):
		return fmt.Errorf("the action %.20q is none of add, also, contradict and update", item.Action)
	}
	return nil
}

// readValues reads a value or an array of them. Null and an empty string are no value.
func readValues(raw json.RawMessage) (values []assertion.ObjectValue, _ error) {
	var given any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	_ = decoder.Decode(&given) // it was decoded before, or it is absent
	list, isList := given.([]any)
	if !isList {
		list = []any{given}
	}
	for _, value := range list {
		switch value := value.(type) {
		case nil:
		case bool:
			values = append(values, assertion.Boolean(value))
		case string:
			if text := strings.TrimSpace(value); text != "" {
				values = append(values, assertion.Text(text))
			}
		case json.Number:
			if n, err := value.Float64(); err == nil && math.Abs(n) < 1<<53 {
				values = append(values, assertion.Number(n))
			} else { // as a number it would lose digits
				values = append(values, assertion.Text(value.String()))
			}
		default:
			return nil, errors.New("it must be a string, a number, a boolean or an array of those")
		}
	}
	return values, nil
}
