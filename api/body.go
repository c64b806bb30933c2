package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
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

// firstRead is how much memory a body gets before its first byte; a promised
// length alone must not cost more.
const firstRead = 64 << 10

// readBody reads the whole body, at most limit bytes.
func readBody(c *call, limit int64) ([]byte, error) { return readBodyInto(new(bytes.Buffer), c, limit) }

// readBodyInto is readBody with an empty buffer of the caller's.
func readBodyInto(body *bytes.Buffer, c *call, limit int64) (_ []byte, err error) {
	r := c.Request()
	if r.ContentLength > limit {
		return nil, tooLarge(limit)
	}
	body.Grow(int(min(max(r.ContentLength, 0), firstRead)) + bytes.MinRead)
	c.read, err = body.ReadFrom(http.MaxBytesReader(c.Response().Writer, r.Body, limit))
	var over *http.MaxBytesError
	switch {
	case errors.As(err, &over):
		return nil, tooLarge(limit)
	case err != nil && r.Context().Err() != nil:
		return nil, r.Context().Err()
	case err != nil:
		return nil, &fault.Error{Code: v1.CodeBodyUnreadable, Detail: "the connection ended or stalled inside the body", Fix: "send the request again"}
	}
	return body.Bytes(), nil
}

func jsonBody(c *call, limit int64) ([]byte, error) {
	if _, err := mediaType(c.Request(), v1.MediaJSON); err != nil {
		return nil, err
	}
	return readBody(c, limit)
}

// strictBody reads a JSON body and refuses fields that it does not know.
func strictBody(c *call, into any) error { return strictBodyWithin(c, assertion.MaxJSONBytes, into) }

// strictBodyWithin is strictBody for JSON of up to most bytes.
func strictBodyWithin(c *call, most int, into any) error {
	body, err := jsonBody(c, max(int64(most), v1.MaxAssertBytes))
	if err != nil {
		return err
	}
	return decodeStrictly(body, most, into)
}

func decodeStrictly(body []byte, most int, into any) error {
	if err := assertion.CheckPlainJSONWithin(body, most); err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	err := d.Decode(into)
	var refused *assertion.Error
	if err == nil || errors.As(err, &refused) {
		return err
	}
	f := &fault.Error{Code: assertion.CodeInvalidField, Detail: err.Error(), Fix: "send the fields that /docs lists, with their types"}
	var mistyped *json.UnmarshalTypeError
	if errors.As(err, &mistyped) {
		f.Field, f.Detail = mistyped.Field, "cannot be a JSON "+fault.Excerpt(mistyped.Value)
		if f.Field == "vector" && strings.HasPrefix(mistyped.Value, "number ") { // the value is named only if it overflows
			f.Code, f.Detail, f.Fix = assertion.CodeVectorInvalid, "a component is beyond single precision", "scale the embedding down"
		}
	} else if name, ok := strings.CutPrefix(err.Error(), "json: unknown field "); ok { // the error has no type of its own
		f.Code, f.Field, f.Detail = assertion.CodeUnknownField, fault.Excerpt(strings.Trim(name, `"`)), "no field of this request"
	}
	return f
}

func tooLarge(limit int64) error {
	return &fault.Error{Code: v1.CodeBodyTooLarge, Detail: fmt.Sprintf("the body has more than %d bytes", limit), Fix: "send less in one request"}
}
