package assertion

import "github.com/zeebo/blake3"

// A line is how a claim travels in a batch of canonical bytes: the CBOR array of its record, as a byte
// string, and the text of its source, which may be empty. Such a batch is a sequence of lines.

// AppendLine appends the line of a claim for which FitsLine holds.
func (a *Assertion) AppendLine(b []byte, source string) []byte {
	record, _ := a.MarshalBinary() // which never fails
	return appendText(appendBytes(appendArray(b, 2), record), source)
}

// FitsLine reports whether a line can hold the claim as it is. JSON can hold others too, which a node
// then normalises, or refuses with the field at fault.
func (a *Assertion) FitsLine() bool {
	for i := range a.Signatures {
		if i == MaxSignatures || a.Signatures[i].Version > SignatureV2 {
			return false
		}
	}
	return a.Validate() == nil
}

// CutLine returns the first line of a batch without looking into its two parts, so that a fault in them
// is that line's alone. The error is an *Error with the code record_invalid.
func CutLine(batch []byte) (line, rest []byte, err error) {
	r := cborReader{b: batch}
	r.array(2, 2)
	r.bytes()
	r.take(int(min(r.head(cborText), uint64(len(batch)))))
	return batch[:r.off], batch[r.off:], r.err
}

// DecodeLine reads a line, and accepts only the bytes that AppendLine writes. Any error is an *Error. The
// claim shares no memory with line, but source is a part of it. Call Validate, CheckTimestamp and Verify
// before trusting the claim: unlike DecodeJSON, this does not normalise it.
func DecodeLine(line []byte) (_ *Assertion, source []byte, _ error) {
	r := cborReader{b: line}
	r.array(2, 2)
	record := r.bytes()
	source = r.textBytes()
	if err := r.done(); err != nil {
		return nil, nil, err
	}
	a := new(Assertion)
	if _, err := a.decodeRecord(record); err != nil {
		return nil, nil, err
	}
	if len(source) > 0 && blake3.Sum256(source) != a.SourceHash {
		return nil, nil, &Error{Code: CodeSourceInvalid, Field: "source", Detail: "source_hash is not the BLAKE3-256 of source", Fix: "send an empty text in its place"}
	}
	return a, source, nil
}
