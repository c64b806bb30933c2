package proof

import (
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/note"

	"github.com/stemedb/stemedb/assertion"
)

// ErrInvalid means that a signature or a proof does not hold; the error says which.
var ErrInvalid = errors.New("the proof does not hold")

// Sign signs a message with a node key.
type Sign func(message []byte) (assertion.AgentID, assertion.SignatureBytes)

// key is the node key that sign uses.
func (sign Sign) key() assertion.AgentID {
	key, _ := sign(nil)
	return key
}

// originPrefix and a cluster's id are the origin of its checkpoints, and the name of its node keys in notes.
const originPrefix = "stemedb/"

// verifierOf returns a node key in the two forms of package note.
func verifierOf(clusterID string, key assertion.AgentID) (text string, v note.Verifier, err error) {
	if text, err = note.NewEd25519VerifierKey(originPrefix+clusterID, key[:]); err == nil {
		v, err = note.NewVerifier(text)
	}
	if err != nil {
		return "", nil, fmt.Errorf("the node key %s of the cluster %.80q: %w", key, clusterID, err)
	}
	return text, v, nil
}

// signer makes a note.Signer of a node key that does not leave its node.
type signer struct {
	note.Verifier
	sign Sign
}

func (s signer) Sign(message []byte) ([]byte, error) {
	_, signature := s.sign(message)
	return signature[:], nil
}

// signNote returns the signed note, and the verifier key for it.
func signNote(text, clusterID string, key assertion.AgentID, sign Sign) (signed, verifierKey string, err error) {
	verifierKey, verifier, err := verifierOf(clusterID, key)
	if err != nil {
		return "", "", err
	}
	raw, err := note.Sign(&note.Note{Text: text}, signer{verifier, sign})
	return string(raw), verifierKey, err
}

// checkNote checks that a note has exactly some text, and is signed by a node key of a cluster.
func checkNote(signed, text, clusterID string, key assertion.AgentID) error {
	_, verifier, err := verifierOf(clusterID, key)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	opened, err := note.Open([]byte(signed), note.VerifierList(verifier))
	if err != nil || !key.Owned() {
		return fmt.Errorf("%w: it has no valid signature by the node key %s", ErrInvalid, key)
	}
	if opened.Text != text {
		return fmt.Errorf("%w: the node has signed %.300q, and not %.300q", ErrInvalid, opened.Text, text)
	}
	return nil
}
