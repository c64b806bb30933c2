package assertion

import (
	"fmt"
	"strings"
)

// APIKey is one state of an API key. The newest of an id counts; a state
// replaces the one whose revision is one less, and a revoked key has no later
// state. The secret is not in it, only its hash.
type APIKey struct {
	// ID names the key in requests, answers and logs: 1 to 32 characters of a-z,
	// 0-9 and -. It is no secret.
	ID string `json:"id"`
	// Revision is 1 for a new key and grows by one with each change.
	Revision uint64 `json:"revision"`
	// Name is a label for people, up to 128 bytes.
	Name string `json:"name"`
	Role Role   `json:"role"`
	// Secret is the hash of the secret (package auth), and Previous is that of the one before.
	Secret   Hash  `json:"-"`
	Previous *Hash `json:"-"`
	// PreviousUntil is the time until which the secret from before the last rotation is accepted,
	// in Unix seconds.
	PreviousUntil uint64 `json:"previous_until,omitempty"`
	// CreatedAt is when the API key was created, in Unix seconds.
	CreatedAt uint64 `json:"created_at"`
	// ExpiresAt is the time from which the API key is refused, in Unix seconds. If it is 0 or
	// absent, the key never expires.
	ExpiresAt uint64 `json:"expires_at,omitempty"`
	// AgentID binds the key: what it writes must be signed by this agent.
	AgentID *AgentID `json:"agent_id,omitempty"`
	// SubjectPrefix restricts the key to subjects that begin with it.
	SubjectPrefix string `json:"subject_prefix,omitempty"`
	// RatePerSecond bounds the API key's requests over the whole cluster. If it is 0 or absent,
	// there is no bound.
	RatePerSecond uint64 `json:"rate_per_second,omitempty"`
	// QuotaPerHour is how many units the API key may use in an hour, also for claims that exceed
	// the quota of their agent. If it is 0 or absent, the default quota applies.
	QuotaPerHour uint64 `json:"quota_per_hour,omitempty" constraint:"maximum=MaxKeyQuota"`
	Revoked      bool   `json:"revoked,omitempty"`
	// Sources are the only sources that the key may cite, each by its name or its hash. Without them
	// it may cite any.
	//
	// It is a pointer so that keys can be compared. Copies of a key share the list, so do not change it in place.
	Sources *[]string `json:"sources,omitempty" constraint:"maxItems=MaxKeySources"`
	// SourcePrefixes says that a name in Sources which ends in * stands for all names that begin like it. Without
	// it, as in keys from before cluster version 11, every name is literal.
	SourcePrefixes bool `json:"source_prefixes,omitempty"`
	// MaxClass is the strongest class that the key's claims may have. Without it they may have any.
	MaxClass *SourceClass `json:"max_class,omitempty"`
	// WriteOnly says that the key reads only what its own writes and imports need, and nothing that other sources say.
	WriteOnly bool `json:"write_only,omitempty"`
}

const (
	maxKeyID   = 32
	maxKeyName = 128
	// MaxActor bounds the bytes that name who has acted: the id of an API key, or a person's address.
	MaxActor = 254
	// MaxKeyRate bounds APIKey.RatePerSecond.
	MaxKeyRate = 1_000_000
	// MaxKeyQuota bounds APIKey.QuotaPerHour.
	MaxKeyQuota = 1_000_000_000_000
)

// Kind implements Entry.
func (*APIKey) Kind() Kind { return KindAPIKey }

// Expired tells whether the key is good for nothing any more at a time, in unix
// seconds.
func (k *APIKey) Expired(now uint64) bool { return k.ExpiresAt != 0 && now >= k.ExpiresAt }

// Validate checks a key against the rules of its fields; the error is an *Error with
// the code api_key_invalid.
func (k *APIKey) Validate() error {
	refuse := func(field, detail, fix string) error {
		return &Error{Code: CodeAPIKeyInvalid, Field: field, Detail: detail, Fix: fix}
	}
	switch {
	case k.ID == "" || len(k.ID) > maxKeyID || strings.Trim(k.ID, "abcdefghijklmnopqrstuvwxyz0123456789-") != "":
		return refuse("id", "not 1 to 32 characters of a-z, 0-9 and -", "leave it to the server")
	case !k.Role.fitsKey():
		return refuse("role", "no role", useARole)
	case len(k.Name) > maxKeyName:
		return refuse("name", fmt.Sprintf("%d bytes, more than %d", len(k.Name), maxKeyName), "shorten it")
	case k.RatePerSecond > MaxKeyRate:
		return refuse("rate_per_second", fmt.Sprintf("more than %d", MaxKeyRate), "leave it out for no limit")
	case k.QuotaPerHour > MaxKeyQuota:
		return refuse("quota_per_hour", fmt.Sprintf("more than %d", MaxKeyQuota), "leave it out for what everybody has")
	case k.AgentID != nil && !k.Revoked && !k.AgentID.Owned(): // whatever it is bound to, a key can be revoked
		return refuse("agent_id", "no public key that anyone owns", "give an agent's Ed25519 public key")
	case k.AgentID != nil && k.Role != RoleReadOnly && k.Role != RoleWrite:
		return refuse("agent_id", "a key with the role "+k.Role.String()+" is not bound to an agent: what it does needs no signature", "leave agent_id out, or use the role write")
	case k.SubjectPrefix != "" && !k.Role.Restrictable():
		return refuse("subject_prefix", "a key with the role "+k.Role.String()+" has no scope: what it does bears on every subject",
			"leave subject_prefix out, or use the role read-only, write or reviewer")
	}
	if err := k.validateLimits(); err != nil {
		return err
	}
	if k.Name != "" {
		if err := checkName(k.Name, CodeAPIKeyInvalid, "name"); err != nil {
			return err
		}
	}
	if k.SubjectPrefix != "" {
		return checkName(k.SubjectPrefix, CodeAPIKeyInvalid, "subject_prefix")
	}
	return nil
}

// MarshalBinary returns the record, the array of the fields in the order of
// the type; the error is always nil. The fields from Sources on are one last element, which only a key with any of them has.
func (k *APIKey) MarshalBinary() ([]byte, error) {
	elements := 14
	if k.hasLimitsElement() {
		elements++
	}

	b := appendArray(beginRecord(192+len(k.Name)+len(k.SubjectPrefix)), elements)
	b = appendText(b, k.ID)
	b = appendUint(b, k.Revision)
	b = appendText(b, k.Name)
	b = appendUint(b, uint64(k.Role))
	b = appendBytes(b, k.Secret[:])
	b = appendOptionalHash(b, k.Previous)
	b = appendUint(b, k.PreviousUntil)
	b = appendUint(b, k.CreatedAt)
	b = appendUint(b, k.ExpiresAt)
	b = appendOptionalHash(b, (*Hash)(k.AgentID))
	b = appendText(b, k.SubjectPrefix)
	b = appendUint(b, k.RatePerSecond)
	b = appendUint(b, k.QuotaPerHour)
	b = appendBool(b, k.Revoked)
	if k.hasLimitsElement() {
		b = k.appendLimits(b)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary
// writes; the error is an *Error with the code record_invalid.
func (k *APIKey) UnmarshalBinary(b []byte) error {
	var d APIKey
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	elements := r.array(14, 15)
	d.ID = r.text()
	d.Revision = r.uint()
	d.Name = r.text()
	d.Role = Role(r.small(uint8(RoleWriteAndReviewer)))
	if d.Role != 0 && !d.Role.fitsKey() {
		r.fail("the unknown role %d", d.Role)
	}
	r.fixed(d.Secret[:])
	d.Previous = r.optionalHash()
	d.PreviousUntil = r.uint()
	d.CreatedAt = r.uint()
	d.ExpiresAt = r.uint()
	d.AgentID = (*AgentID)(r.optionalHash())
	d.SubjectPrefix = r.text()
	d.RatePerSecond = r.uint()
	d.QuotaPerHour = r.uint()
	d.Revoked = r.bool()
	if elements == 15 {
		d.readLimits(r)
	}
	if err := r.done(); err != nil {
		return err
	}
	*k = d
	return nil
}

// IsPerson reports whether an actor is a person who has signed in with a company account. The
// address of a person contains an @, and the id of an API key never does.
func IsPerson(actor string) bool { return strings.Contains(actor, "@") }
