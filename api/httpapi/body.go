package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// mediaType returns the media type of the body if it is one of accepted.
func mediaType(r *http.Request, accepted ...string) (string, error) {
	if encoding := r.Header.Get("Content-Encoding"); encoding != "" && !strings.EqualFold(encoding, "identity") {
		return "", &fault.Error{Code: v1.CodeUnsupportedEncoding, Field: "Content-Encoding",
			Detail: fmt.Sprintf("the encoding %.40q", encoding), Fix: "send the body as it is"}
	}
	given := r.Header.Get("Content-Type")
	for _, want := range accepted {
		if given == want {
			return want, nil
		}
	}
	media, parameters, err := mime.ParseMediaType(given)
	charset, hasCharset := parameters["charset"]
	if err == nil && (!hasCharset || strings.EqualFold(charset, "utf-8")) {
		for _, want := range accepted {
			if media == want {
				return want, nil
			}
		}
	}
	return "", &fault.Error{Code: v1.CodeUnsupportedMediaType, Field: "Content-Type",
		Detail: fmt.Sprintf("the media type %.80q", given), Fix: "send " + strings.Join(accepted, " or ") + " in UTF-8"}
}

// readRecords reads a batch of records into an empty buffer.
func readRecords(buffer *bytes.Buffer, c *call) ([]byte, error) {
	return readBody(buffer, c, v1.MaxBatchBytes, nil)
}

// readBody reads the whole body, at most limit bytes, within the budget for bodies. inspect is that
// of bodies.Body. It may be nil if package assertion decodes the body, which counts lists as it reads them.
func readBody(buffer *bytes.Buffer, c *call, limit int64, inspect func([]byte) (int64, error)) (_ []byte, err error) {
	r := c.Request()
	if r.ContentLength > limit {
		return nil, tooLarge(limit)
	}
	body := bodies.Of(c.Response().Writer, r, limit, c)
	body.Inspect = inspect
	c.memory, err = c.server.config.Bodies.Read(r.Context(), buffer, body)
	c.read = int64(buffer.Len())
	_, over := errors.AsType[*http.MaxBytesError](err)
	_, refused := errors.AsType[*fault.Error](err)
	_, invalid := errors.AsType[*assertion.Error](err)
	switch {
	case over:
		return nil, tooLarge(limit)
	case refused || invalid:
		return nil, err
	case err != nil && r.Context().Err() != nil:
		return nil, r.Context().Err()
	case err != nil:
		return nil, &fault.Error{Code: v1.CodeBodyUnreadable, Detail: "the connection ended or stalled inside the body", Fix: "send the request again"}
	}
	return buffer.Bytes(), nil
}

// jsonBody reads a body for one of the decoders of package assertion.
func jsonBody(c *call, limit int64) ([]byte, error) { return inspectedJSON(c, limit, nil) }

func inspectedJSON(c *call, limit int64, inspect func([]byte) (int64, error)) ([]byte, error) {
	if _, err := mediaType(c.Request(), v1.MediaJSON); err != nil {
		return nil, err
	}
	return readBody(new(bytes.Buffer), c, limit, inspect)
}

// strictBody reads a JSON body and refuses fields that it does not know.
func strictBody(c *call, into any) error { return strictBodyWithin(c, assertion.MaxJSONBytes, into) }

// strictBodyWithin is strictBody for JSON of up to most bytes, with limits on some of its lists.
func strictBodyWithin(c *call, most int, into any, lists ...listLimit) error {
	body, err := inspectedJSON(c, max(int64(most), v1.MaxAssertBytes), func(body []byte) (int64, error) {
		values, err := inspectStrictly(body, most, lists...)
		return bodies.CostOfValues(values), err
	})
	if err != nil {
		return err
	}
	return decodeStrictly(body, into)
}

// listLimit is the most items that a field may have, and the code of the refusal.
type listLimit struct {
	field string
	most  int
	code  string
}

// maxFields is more than any request has.
const maxFields = 256

// checkLists counts the fields and the lists of a body before they are decoded, because three bytes
// of JSON can take hundreds once they are.
func checkLists(body []byte, lists []listLimit) error {
	fields := 0
	for name, items := range bodies.Fields(body) {
		fields++
		if fields > maxFields {
			return &fault.Error{Code: assertion.CodeUnknownField, Field: fault.Excerpt(name),
				Detail: fmt.Sprintf("the body has more than %d fields", maxFields), Fix: "send the fields that /docs lists, with their types"}
		}
		for _, list := range lists {
			if items > list.most && strings.EqualFold(name, list.field) { // as encoding/json matches names
				return &fault.Error{Code: list.code, Field: list.field,
					Detail: fmt.Sprintf("%d items, more than %d", items, list.most), Fix: fmt.Sprintf("send at most %d in one request", list.most)}
			}
		}
	}
	return nil
}

// maxValues bounds the JSON values of a body at any depth, and so the memory that it takes to decode them. It
// leaves room for the longest history of a chat, and for some 100,000 usual schemas.
const maxValues = 500_000

// inspectStrictly refuses what can be seen to be wrong without decoding it, and counts the values of the body.
func inspectStrictly(body []byte, most int, lists ...listLimit) (values int, err error) {
	if err := checkLists(body, lists); err != nil {
		return 0, err
	}

	values = bodies.CountValues(body)
	if values > maxValues {
		return 0, &fault.Error{Code: v1.CodeBodyTooLarge, Detail: fmt.Sprintf("the body has more than %d values", maxValues), Fix: "send less in one request"}
	}
	return values, assertion.CheckPlainJSONWithin(body, most)
}

// decodeStrictly decodes a body that inspectStrictly has let through.
func decodeStrictly(body []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	err := d.Decode(into)
	if err == nil {
		return refuseNullItems(body, into)
	}
	if _, ok := errors.AsType[*assertion.Error](err); ok {
		return err
	}
	f := &fault.Error{Code: assertion.CodeInvalidField, Detail: err.Error(), Fix: "send the fields that /docs lists, with their types"}
	var mistyped *json.UnmarshalTypeError
	if errors.As(err, &mistyped) {
		f.Field, f.Detail = fieldAt(mistyped.Field), "cannot be a JSON "+fault.Excerpt(mistyped.Value)
		if f.Field == "vector" && strings.HasPrefix(mistyped.Value, "number ") { // the value is named only if it overflows
			f.Code, f.Detail, f.Fix = assertion.CodeVectorInvalid, "a component is beyond single precision", "scale the embedding down"
		}
	} else if name, ok := strings.CutPrefix(err.Error(), "json: unknown field "); ok { // the error has no type of its own
		f.Code, f.Field, f.Detail = assertion.CodeUnknownField, fault.Excerpt(strings.Trim(name, `"`)), "no field of this request"
	}
	return f
}

// fieldAt returns the field at a path of package json, such as vector.3. A path also has the Go names of
// embedded structs, and the indexes in lists.
func fieldAt(path string) string {
	isNoField := func(part string) bool {
		return strings.Trim(part, "0123456789") == "" || unicode.IsUpper(rune(part[0]))
	}
	return fault.Excerpt(strings.Join(slices.DeleteFunc(strings.Split(path, "."), isNoField), "."))
}

func tooLarge(limit int64) error {
	return &fault.Error{Code: v1.CodeBodyTooLarge, Detail: fmt.Sprintf("the body has more than %d bytes", limit), Fix: "send less in one request"}
}
