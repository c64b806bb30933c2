package auth

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/stemedb/stemedb/assertion"
)

// ErrNoSession means that a session has expired, was signed out, or is not one of this cluster.
var ErrNoSession = errors.New("the session has ended")

// ErrSignInRefused is wrapped by the reasons for which somebody gets no session, apart from a wrong secret.
var ErrSignInRefused = errors.New("you cannot sign in")

// SessionLifetime is how long a sign-in to the console lasts.
const SessionLifetime = 12 * time.Hour

// sessionContext keeps the signature of a session apart from all else that a node signs.
const sessionContext = "stemedb 2026 console session v2"

// Session says who has signed in to the console, and what they may do until when. Nothing
// in it is derived from a secret, so its token need not be encrypted.
type Session struct {
	Ref assertion.SessionRef `cbor:"1,keyasint"`
	// Identity is who has signed in. After a sign-in with an API key it is the key's id, and
	// otherwise the address of a person.
	Identity      string         `cbor:"2,keyasint"`
	Role          assertion.Role `cbor:"3,keyasint"`
	SubjectPrefix string         `cbor:"4,keyasint,omitempty"`
	// KeyRevision is the revision that the API key had at the sign-in, or 0 if the session
	// rests on no key. PreviousSecret says that the older of its two secrets was given.
	KeyRevision    uint64 `cbor:"5,keyasint,omitempty"`
	PreviousSecret bool   `cbor:"6,keyasint,omitempty"`
	// Name is the full name of a person.
	Name string `cbor:"7,keyasint,omitempty"`

	// The rest is set for a person only, and not by version 0.3.

	// Settings is the fingerprint of the identity provider and the rules that gave the role.
	Settings string `cbor:"8,keyasint,omitempty"`
	// Began is the time of the sign-in, in unix milliseconds.
	Began int64 `cbor:"9,keyasint,omitempty"`
	// After is the mark of the last time that the person was signed out everywhere before the
	// sign-in. See SignOutEverywhere.
	After uint64 `cbor:"10,keyasint,omitempty"`
}

// SignsOutAs is the identity under which the end of the session is stored. No erasure reaches
// sign-outs, so that of a person is a hash of their address.
func (s *Session) SignsOutAs() string {
	if assertion.IsPerson(s.Identity) {
		return fmt.Sprintf("@%x", sha256.Sum256([]byte(s.Identity)))
	}
	return s.Identity
}

func newSessionRef(until uint64) assertion.SessionRef {
	ref := assertion.SessionRef{ExpiresAt: until}
	_, _ = rand.Read(ref.ID[:]) // it never fails
	return ref
}

// SignIn makes a session for the holder of a secret. Times are unix seconds, and the errors
// are those of Identify, and ErrSignInRefused.
func (r *Keyring) SignIn(secret string, now, until uint64) (*Session, error) {
	key, err := r.Identify(secret, now)
	if err != nil {
		return nil, err
	}
	if key.WriteOnly {
		return nil, fmt.Errorf("%w: the key %s is write-only, and the console takes a key that may read", ErrSignInRefused, key.ID)
	}
	if !May(key, Read) {
		return nil, fmt.Errorf("%w: the key %s has the role %s, and the console takes %s", ErrSignInRefused, key.ID, key.Role, Read.Holders())
	}
	return &Session{
		Ref: newSessionRef(until), Identity: key.ID, Role: key.Role, SubjectPrefix: key.SubjectPrefix,
		KeyRevision: key.Revision, PreviousSecret: HashSecret(secret) != key.Secret,
	}, nil
}

// Resume returns the API key that the requests of a session act as. A session that rests on
// a key lasts as long as the secret that it was opened with is valid, and never has a right that
// the key lacks now or lacked at the sign-in. It ends if neither role includes the other.
//
// Errors: ErrNoSession, and those of Identify.
func (r *Keyring) Resume(s *Session, now uint64) (*assertion.APIKey, error) {
	if now >= s.Ref.ExpiresAt {
		return nil, ErrNoSession
	}
	if s.KeyRevision == 0 {
		return &assertion.APIKey{ID: s.Identity, Name: s.Name, Role: s.Role, SubjectPrefix: s.SubjectPrefix}, nil
	}
	states := r.states[s.Identity]
	at := slices.IndexFunc(states, func(k *assertion.APIKey) bool { return k.Revision == s.KeyRevision })
	if at < 0 {
		return nil, ErrUnknownKey
	}
	given := &states[at].Secret
	if s.PreviousSecret {
		given = states[at].Previous
	}
	if given == nil {
		return nil, ErrNoSession
	}
	key, err := r.identify(s.Identity, *given, now)
	if err != nil {
		return nil, err
	}
	acting := *key
	switch {
	case includes(key.Role, s.Role):
		acting.Role = s.Role
	case !includes(s.Role, key.Role):
		return nil, fmt.Errorf("%w: the key %s has another role now", ErrNoSession, key.ID)
	}
	return &acting, nil
}

// Token returns what a browser keeps of a session: the public key of the node that vouches
// for it, that node's signature, and the session. It is valid in one cluster only. A backup
// holds no private key of a node, so it does not help to make a token.
func (s *Session) Token(clusterID string, sign func([]byte) (assertion.AgentID, assertion.SignatureBytes)) (string, error) {
	return signToken(sessionContext, clusterID, s, sign)
}

// ReadToken returns the session in a token and the key that has signed it, or ErrNoSession.
// Anybody can sign a token, so the caller must check that the signer is a node of the cluster.
func ReadToken(token, clusterID string) (*Session, assertion.AgentID, error) {
	return readToken[Session](sessionContext, clusterID, token)
}

func signToken(purpose, clusterID string, content any, sign func([]byte) (assertion.AgentID, assertion.SignatureBytes)) (string, error) {
	payload, err := cbor.Marshal(content)
	if err != nil {
		return "", fmt.Errorf("encode a session: %w", err)
	}
	signer, signature := sign(tokenMessage(purpose, clusterID, payload))
	return base64.RawURLEncoding.EncodeToString(slices.Concat(signer[:], signature[:], payload)), nil
}

func readToken[Content any](purpose, clusterID, token string) (_ *Content, signer assertion.AgentID, _ error) {
	const head = ed25519.PublicKeySize + ed25519.SignatureSize
	raw, err := base64.RawURLEncoding.Strict().DecodeString(token)
	if err != nil || len(raw) < head {
		return nil, signer, ErrNoSession
	}
	signer = assertion.AgentID(raw)
	signature, payload, content := raw[len(signer):head], raw[head:], new(Content)
	if !ed25519.Verify(signer[:], tokenMessage(purpose, clusterID, payload), signature) || cbor.Unmarshal(payload, content) != nil {
		return nil, signer, ErrNoSession
	}
	return content, signer, nil
}

func tokenMessage(purpose, clusterID string, payload []byte) []byte {
	return append([]byte(purpose+"\x00"+clusterID+"\x00"), payload...)
}
