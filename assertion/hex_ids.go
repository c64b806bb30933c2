package assertion

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// Hash is a BLAKE3-256 hash: the identity of an assertion, a vote, an epoch, a
// supersession, a source or an object value. Its text form is 64 lower-case
// hexadecimal digits.
type Hash [32]byte

// AgentID is an Ed25519 public key, the identity of a signer. Its text form is
// 64 lower-case hexadecimal digits.
type AgentID [32]byte

// VisualHash is a perceptual hash of an image that shows the claim. Its text
// form is 16 lower-case hexadecimal digits.
type VisualHash [8]byte

// SignatureBytes is an Ed25519 signature, R then S. Its text form is 128
// lower-case hexadecimal digits.
type SignatureBytes [64]byte

// ParseHash reads the text form of a Hash; the error is an *Error with the code
// hash_invalid.
func ParseHash(s string) (Hash, error) {
	var h Hash
	return h, decodeHex(h[:], s)
}

// ParseAgentID reads the text form of an AgentID; the error is an *Error with
// the code hash_invalid. Whether the bytes are a point on the curve is known
// only when a signature is verified.
func ParseAgentID(s string) (AgentID, error) {
	var a AgentID
	return a, decodeHex(a[:], s)
}

func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// IsZero reports whether every byte is zero, which no BLAKE3 hash of a known
// input is.
func (h Hash) IsZero() bool { return h == Hash{} }

// MarshalText returns the text form.
func (h Hash) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

// UnmarshalText reads the text form.
func (h *Hash) UnmarshalText(text []byte) error { return decodeHex(h[:], text) }

func (a AgentID) String() string { return hex.EncodeToString(a[:]) }

// IsZero reports whether every byte is zero.
func (a AgentID) IsZero() bool { return a == AgentID{} }

// MarshalText returns the text form.
func (a AgentID) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, a[:]), nil }

// UnmarshalText reads the text form.
func (a *AgentID) UnmarshalText(text []byte) error { return decodeHex(a[:], text) }

func (v VisualHash) String() string { return hex.EncodeToString(v[:]) }

// MarshalText returns the text form.
func (v VisualHash) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, v[:]), nil }

// UnmarshalText reads the text form.
func (v *VisualHash) UnmarshalText(text []byte) error { return decodeHex(v[:], text) }

func (s SignatureBytes) String() string { return hex.EncodeToString(s[:]) }

// MarshalText returns the text form.
func (s SignatureBytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, s[:]), nil }

// UnmarshalText reads the text form.
func (s *SignatureBytes) UnmarshalText(text []byte) error { return decodeHex(s[:], text) }

const lowerHex = "0123456789abcdef"

// decodeHex fills dst from exactly twice as many lower-case digits. Upper case
// is refused so that a value has one text form: text is compared, sorted and
// used in URLs.
func decodeHex[T string | []byte](dst []byte, s T) error {
	if len(s) != 2*len(dst) {
		return &Error{Code: CodeHashInvalid,
			Detail: fmt.Sprintf("%d characters where %d hexadecimal digits are wanted", len(s), 2*len(dst)),
			Fix:    fmt.Sprintf("send %d bytes as lower-case hexadecimal", len(dst))}
	}
	for i := range dst {
		hi, lo := hexValues[s[2*i]], hexValues[s[2*i+1]]
		if hi|lo > 15 {
			return &Error{Code: CodeHashInvalid,
				Detail: fmt.Sprintf("the characters %q at position %d are no lower-case hexadecimal digits", s[2*i:2*i+2], 2*i),
				Fix:    "use the digits 0-9 and a-f only"}
		}
		dst[i] = hi<<4 | lo
	}
	return nil
}

// hexValues maps a lower-case digit to its value, and any other byte to 0xff.
var hexValues = func() (values [256]byte) {
	for c := range values {
		values[c] = byte(strings.IndexByte(lowerHex, byte(c)))
	}
	return values
}()
