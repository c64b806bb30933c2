package webhook

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// The specification's bounds for the bytes of a secret.
const (
	minSecretBytes = 24
	maxSecretBytes = 64
)

// Secrets sign posts as Standard Webhooks specifies. There are several while one replaces another.
type Secrets [][]byte

// ParseSecrets reads secrets of the form whsec_BASE64, separated by white space. Like the
// specification's libraries, it does without the prefix. Its errors do not repeat the text.
func ParseSecrets(text string) (Secrets, error) {
	var secrets Secrets
	for i, field := range strings.Fields(text) {
		secret, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.TrimPrefix(field, "whsec_"), "="))
		if err != nil || len(secret) < minSecretBytes || len(secret) > maxSecretBytes {
			return nil, fmt.Errorf("secret %d is not whsec_ followed by %d to %d bytes in base64", i+1, minSecretBytes, maxSecretBytes)
		}
		secrets = append(secrets, secret)
	}
	if secrets == nil {
		return nil, errors.New("it holds no secret")
	}
	return secrets, nil
}

// sign adds the headers of one attempt. A message keeps its id, but every attempt has its own
// time, because receivers refuse old ones.
func (s Secrets) sign(header http.Header, id string, at time.Time, body []byte) {
	if len(s) == 0 {
		return
	}
	timestamp := strconv.FormatInt(at.Unix(), 10)
	signatures := make([]string, len(s))
	for i, secret := range s {
		mac := hmac.New(sha256.New, secret)
		fmt.Fprintf(mac, "%s.%s.%s", id, timestamp, body)
		signatures[i] = "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	header.Set("Webhook-Id", id)
	header.Set("Webhook-Timestamp", timestamp)
	header.Set("Webhook-Signature", strings.Join(signatures, " "))
}
