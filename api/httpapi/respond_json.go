package httpapi

import (
	"bytes"
	"encoding/json"

	quickjson "github.com/segmentio/encoding/json"

	"github.com/stemedb/stemedb/api/v1"
)

// encodeAnswer adds the JSON of an answer and a newline to a buffer.
func encodeAnswer(buffer *bytes.Buffer, body any) error {
	if !isFrequent(body) {
		return encodeAnyAnswer(buffer, body)
	}
	encoded, err := quickjson.Append(buffer.AvailableBuffer(), body, quickjson.SortMapKeys)
	if err != nil {
		return err
	}
	_, err = buffer.Write(append(encoded, '\n'))
	return err
}

func encodeAnyAnswer(buffer *bytes.Buffer, body any) error {
	encoder := json.NewEncoder(buffer)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(body)
}

// isFrequent reports whether a body is one of the answers that a node gives by the thousand. Another library
// encodes those in less than half the time of encoding/json. It does not know the option omitzero, which
// receipts and some other answers use, so a test compares the two on each type that is listed here.
func isFrequent(body any) bool {
	switch answer := body.(type) {
	case *v1.AssertResponse, *v1.BatchResponse, *v1.AssertionDetail, *v1.Problem:
		return true
	case *v1.AnswerResponse:
		return answer != nil && answer.Receipt == nil
	case *v1.SkepticResponse:
		return answer != nil && answer.Receipt == nil
	case *v1.QueryResponse:
		return answer != nil && answer.Receipt == nil
	}
	return false
}
