package httpapi

import (
	"bytes"
	"encoding"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

var frequentAnswers = []any{
	&v1.AssertResponse{}, &v1.BatchResponse{}, &v1.AssertionDetail{}, &v1.AnswerResponse{}, &v1.SkepticResponse{}, &v1.QueryResponse{}, &v1.Problem{},
}

// drawInto gives random values to all fields but receipts, and leaves some at zero.
func drawInto(t *rapid.T, v reflect.Value, depth int) {
	text := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"a", `<a href="x">&\`, "\b\f\n\x00\x7f", "\u2028\u2029", "caf\xe9 and a long tail"}))
	number := rapid.OneOf(rapid.Float64Range(-math.MaxFloat32, math.MaxFloat32), rapid.SampledFrom([]float64{1e21, 1e-7, 1e20, 0.1, math.Copysign(0, -1)}))
	switch v.Interface().(type) {
	case *v1.Receipt:
		return
	case assertion.ObjectValue:
		v.Set(reflect.ValueOf(rapid.OneOf(rapid.Map(text, assertion.Text), rapid.Map(number, assertion.Number)).Draw(t, "value")))
		return
	case v1.Signers: // which is a string, but holds only ids
		agent := rapid.Map(rapid.Byte(), func(b byte) assertion.AgentID { return assertion.AgentID{b} })
		v.Set(reflect.ValueOf(v1.SignersOf(rapid.SliceOfN(agent, 0, 3).Draw(t, "signers")...)))
		return
	case assertion.SupersessionType: // which has no zero value
		v.SetUint(1)
		return
	case map[string]any: // the parameters of a read
		v.Set(reflect.ValueOf(map[string]any{
			"text": text.Draw(t, "text"), "number": number.Draw(t, "number"), "time": uint64(1), "flag": true, "texts": []string{"a"},
			"hash": assertion.Hash{1}, "pointer": &assertion.Hash{2}, "class": assertion.Observational, "stages": []assertion.Lifecycle{assertion.Approved},
			"a pointer to a class": new(assertion.Observational), "a pointer to a time": new(uint64(3)),
		}))
		return
	case json.RawMessage:
		v.SetBytes([]byte(rapid.SampledFrom([]string{`{"a":"<b>"}`, `{"a": [1, 2]}`}).Draw(t, "raw")))
		return
	}
	if v.Kind() != reflect.Struct && (depth > 6 && (v.Kind() == reflect.Slice || v.Kind() == reflect.Pointer) || rapid.IntRange(0, 3).Draw(t, "zero") == 3) {
		return
	}
	switch {
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				drawInto(t, value, depth)
			}
		}
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		drawInto(t, v.Elem(), depth+1)
	case v.Kind() == reflect.Slice:
		n := rapid.IntRange(0, 2).Draw(t, "length")
		v.Set(reflect.MakeSlice(v.Type(), n, n))
		for i := range n {
			drawInto(t, v.Index(i), depth+2)
		}
	case v.Kind() == reflect.Array:
		drawInto(t, v.Index(0), depth)
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range 2 {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			drawInto(t, key, depth)
			drawInto(t, value, depth+2)
			v.SetMapIndex(key, value)
		}
	case v.Kind() == reflect.String:
		v.SetString(text.Draw(t, "text"))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanFloat():
		v.SetFloat(number.Draw(t, "number"))
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	}
}

// tokensOf lists a document in its order, with numbers as they are spelled. Only escapes and spaces are lost.
func tokensOf(document []byte) (tokens []json.Token) {
	decoder := json.NewDecoder(bytes.NewReader(document))
	decoder.UseNumber()
	for {
		token, err := decoder.Token()
		if err != nil {
			return append(tokens, err.Error())
		}
		tokens = append(tokens, token)
	}
}

func TestBothLibrariesEncodeFrequentAnswersAlike(t *testing.T) {
	for _, empty := range frequentAnswers {
		kind := reflect.TypeOf(empty).Elem()
		t.Run(kind.Name(), rapid.MakeCheck(func(t *rapid.T) {
			answer := reflect.New(kind)
			drawInto(t, answer.Elem(), 0)
			var got, want bytes.Buffer
			if err := encodeAnyAnswer(&want, answer.Interface()); err != nil {
				t.Fatal(err)
			}
			err := encodeAnswer(&got, answer.Interface())
			if err != nil || !isFrequent(answer.Interface()) || !reflect.DeepEqual(tokensOf(got.Bytes()), tokensOf(want.Bytes())) || !bytes.HasSuffix(got.Bytes(), []byte("\n")) {
				t.Fatalf("got  %s, %v\nwant %s", &got, err, &want)
			}
		}))
	}
}

func TestFrequentAnswersUseNothingThatOnlyTheStandardLibraryKnows(t *testing.T) {
	seen := map[reflect.Type]bool{reflect.TypeFor[*v1.Receipt](): true, reflect.TypeFor[map[string]any](): true} // see drawInto
	var walk func(path string, of reflect.Type)
	walk = func(path string, of reflect.Type) {
		if seen[of] || of.Implements(reflect.TypeFor[json.Marshaler]()) || of.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
			return
		}
		seen[of] = true
		switch of.Kind() {
		case reflect.Struct:
			for field := range of.Fields() {
				if strings.Contains(field.Tag.Get("json"), "omitzero") {
					t.Errorf("%s.%s has the option omitzero: take the answer out of isFrequent", path, field.Name)
				}
				if field.Tag.Get("json") != "-" {
					walk(path+"."+field.Name, field.Type)
				}
			}
		case reflect.Pointer, reflect.Slice, reflect.Map:
			walk(path, of.Elem())
		case reflect.Interface:
			t.Errorf("%s may hold anything: take the answer out of isFrequent", path)
		default:
		}
	}
	for _, answer := range frequentAnswers {
		walk(reflect.TypeOf(answer).String(), reflect.TypeOf(answer))
	}
	receipt := &v1.Receipt{}
	for _, answer := range []any{&v1.AnswerResponse{Receipt: receipt}, &v1.SkepticResponse{Receipt: receipt}, &v1.QueryResponse{Receipt: receipt}} {
		if isFrequent(answer) {
			t.Errorf("a %T with a receipt counts as frequent", answer)
		}
	}
}

func TestAFrequentAnswerThatCannotBeEncodedIsAnError(t *testing.T) {
	for _, answer := range []any{&v1.SkepticResponse{ConflictScore: math.NaN()}, &v1.AssertResponse{OwnClaims: []v1.OwnClaim{{}}}} {
		var buffer bytes.Buffer
		if err := encodeAnswer(&buffer, answer); err == nil || buffer.Len() > 0 {
			t.Errorf("%+v was encoded as %s, %v", answer, &buffer, err)
		}
	}
}

func TestNoResponseIsLongerThanTheSDKsRead(t *testing.T) {
	for bytes, sent := range map[int]bool{maxResponseBytes: true, maxResponseBytes + 1: false, 256 << 20: false} {
		if err := checkResponseSize(bytes); (err == nil) != sent {
			t.Errorf("%d bytes: %v", bytes, err)
		}
	}
}
