package proof

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// exportText is what a node signs of an export.
const exportText = "stemedb export v1\ncluster %s\nnode-key %s\nsha256 %s\n"

// MaxSignatureBytes bounds the signature of an export.
const MaxSignatureBytes = 4 << 10

// signatureLine follows the trailer in the answer to a request for a signed export.
type signatureLine struct {
	Note string `json:"stemedb_signature"`
}

const signatureMagic = `{"stemedb_signature":`

// SignExport writes the line with the signature of an export, whose bytes have the SHA-256 sum.
func SignExport(to io.Writer, clusterID string, sum assertion.Hash, sign Sign) error {
	key := sign.key()
	signed, _, err := signNote(fmt.Sprintf(exportText, clusterID, key, sum), clusterID, key, sign)
	if err != nil {
		return err
	}
	return json.NewEncoder(to).Encode(signatureLine{signed})
}

// CheckExport checks the signature of an export of a cluster, whose bytes have the SHA-256 sum. It
// returns the node key that has signed; whether to trust that is the caller's decision.
func CheckExport(signature, clusterID string, sum assertion.Hash) (assertion.AgentID, error) {
	var cluster, named, signedSum string
	_, err := fmt.Sscanf(signature, exportText, &cluster, &named, &signedSum)
	key, unreadable := assertion.ParseAgentID(named)
	if err != nil || unreadable != nil {
		first, _, _ := strings.Cut(exportText, "\n")
		return key, fmt.Errorf("%w: it is no signature of an export, which begins with %q", ErrInvalid, first)
	}
	if signedSum != sum.String() {
		return key, fmt.Errorf("%w: the export has the SHA-256 %s, but the signature is for %.64q: it was changed, or the signature belongs to another export", ErrInvalid, sum, signedSum)
	}
	return key, checkNote(signature, fmt.Sprintf(exportText, clusterID, key, sum), clusterID, key)
}

// SignedExport reads the answer to a request for a signed export, and keeps the signature back.
type SignedExport struct {
	in     *bufio.Reader
	rest   []byte // of the line that is being handed on
	inLine bool   // rest is not the end of its line
	// Signature is set at the end of the export. It stays empty if the node sent none.
	Signature string
}

// SplitExport returns a reader of the export alone.
func SplitExport(answer io.Reader) *SignedExport {
	return &SignedExport{in: bufio.NewReaderSize(answer, 16*MaxSignatureBytes)}
}

// Read implements io.Reader.
func (s *SignedExport) Read(p []byte) (n int, err error) {
	for len(s.rest) == 0 {
		part, err := s.in.ReadSlice('\n')
		if len(part) == 0 || err != nil && !errors.Is(err, bufio.ErrBufferFull) && !errors.Is(err, io.EOF) {
			return 0, err
		}
		if s.inLine || !bytes.HasPrefix(part, []byte(signatureMagic)) {
			s.rest, s.inLine = part, err != nil
			break
		}
		var line signatureLine
		if err := json.Unmarshal(part, &line); err != nil {
			return 0, fmt.Errorf("read the signature of the export: %w", err)
		}
		s.Signature = line.Note
	}
	n = copy(p, s.rest)
	s.rest = s.rest[n:]
	return n, nil
}
