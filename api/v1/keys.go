package v1

import "github.com/stemedb/stemedb/assertion"

// KeyRequest is the body of POST /v1/keys.
//
//schema:closed
type KeyRequest struct {
	// Name is a label for people, up to 128 bytes.
	Name string         `json:"name,omitempty"`
	Role assertion.Role `json:"role"`
	// ExpiresAt is when the API key expires, in Unix seconds. If it is 0 or absent, the key never
	// expires.
	ExpiresAt uint64 `json:"expires_at,omitempty"`
	// AgentID binds the API key to an agent: what it writes must be signed by this agent.
	AgentID *assertion.AgentID `json:"agent_id,omitempty"`
	// SubjectPrefix restricts the API key to subjects that begin with it.
	SubjectPrefix string `json:"subject_prefix,omitempty" constraint:"minLength=1"`
	// RatePerSecond bounds the API key's requests over the whole cluster. If it is 0 or absent,
	// there is no bound.
	RatePerSecond uint64 `json:"rate_per_second,omitempty"`
	// QuotaPerHour is how many units the API key may use in an hour. It then pays for all that it
	// sends, whoever has signed. If it is 0 or absent, the default quota applies.
	QuotaPerHour uint64 `json:"quota_per_hour,omitempty" constraint:"maximum=assertion.MaxKeyQuota"`
	// Sources are the only sources that the API key may cite, each by its name or its hash. A name that
	// ends in * is a prefix of names. It needs the role write.
	Sources *[]string `json:"sources,omitempty" constraint:"minItems=1,maxItems=assertion.MaxKeySources"`
	// MaxClass is the strongest class that the API key's claims may have. It needs the role write.
	// Unless such a key lists a source, it may not cite it where a predicate prefers it, record its
	// editions or replace its description.
	MaxClass *assertion.SourceClass `json:"max_class,omitempty"`
	// WriteOnly lets the API key read only what its own writes and imports need. That is
	// the default for a key with just the role write and a list of sources. With false, such a key reads all sources.
	WriteOnly *bool `json:"write_only,omitempty"`
}

// KeyUpdate is the body of PATCH /v1/keys/{id}. A field that is absent keeps its value.
//
//schema:closed
type KeyUpdate struct {
	Name *string         `json:"name,omitempty"`
	Role *assertion.Role `json:"role,omitempty"`
	// ExpiresAt is when the API key expires, in Unix seconds; 0 means never.
	ExpiresAt *uint64 `json:"expires_at,omitempty"`
	// RatePerSecond bounds the API key's requests over the whole cluster; 0 means no bound.
	RatePerSecond *uint64 `json:"rate_per_second,omitempty"`
	// QuotaPerHour is how many units the API key may use in an hour where requests are charged to
	// it; 0 means the default quota.
	QuotaPerHour *uint64 `json:"quota_per_hour,omitempty" constraint:"maximum=assertion.MaxKeyQuota"`
	// Sources replace the list of sources that the API key may cite. An empty list clears that limit.
	Sources *[]string `json:"sources,omitempty" constraint:"maxItems=assertion.MaxKeySources"`
	// MaxClass is the strongest class that the API key's claims may have, such as Community. An empty
	// text clears that limit.
	MaxClass *string `json:"max_class,omitempty"`
	// WriteOnly lets the API key read only what its own writes and imports need. A new role ends that too, but a
	// change of the sources does not.
	WriteOnly *bool `json:"write_only,omitempty"`
}

// KeyRotation is the body of POST /v1/keys/{id}/rotate.
//
//schema:closed
type KeyRotation struct {
	// OverlapSeconds is how long the old secret stays valid alongside the new one, at most 30 days.
	// If it is 0 or absent, the old secret ends at once.
	OverlapSeconds uint64 `json:"overlap_seconds" constraint:"optional,maximum=MaxKeyOverlap"`
}

// MaxKeyOverlap bounds KeyRotation.OverlapSeconds.
const MaxKeyOverlap = 30 * 24 * 3600

// Key is an API key without its secret.
type Key struct {
	assertion.APIKey
	// SecondRole is reviewer for an API key that has the roles write and reviewer. Its role is then write,
	// which programs for earlier versions can read.
	SecondRole assertion.Role `json:"second_role,omitempty"`
	// LastUsedAt is when a node last saw the API key, in Unix seconds, as far as the answering node
	// has heard. It survives restarts, and is absent if no use is known.
	LastUsedAt uint64 `json:"last_used_at,omitempty"`
	// Quota is what the API key may use in this hour, as far as the answering node has heard. Only the list of keys
	// has it, and not for admin keys, for revoked keys, or if the node meters nothing.
	Quota *Quota `json:"quota,omitempty"`
	// RefusedWith is the error code with which a limit of the answering node is refusing the API key, such as
	// quota_exceeded. It stays until a minute after the refusal's Retry-After, or until the key is changed.
	RefusedWith string `json:"refused_with,omitempty"`
}

// Roles returns the role of the key together with its second one.
func (k Key) Roles() assertion.Role { return k.Role.With(k.SecondRole) }

// KeyRights says what the API key of a request may store.
type KeyRights struct {
	// Write allows claims and imports.
	Write bool `json:"write"`
	// Review allows aliases and decisions.
	Review bool `json:"review"`
	// Describe allows descriptions of predicates.
	Describe bool `json:"describe"`
	// Admin allows taking a source over.
	Admin bool `json:"admin"`
	// SubjectPrefix is what the key is restricted to.
	SubjectPrefix string `json:"subject_prefix,omitempty"`
	// Name is the label of the key.
	Name string `json:"name,omitempty"`
	// Sources are the only sources that the key may cite, each by its name or its hash.
	Sources *[]string `json:"sources,omitempty"`
	// SourcePrefixes says that those of them which end in * are prefixes of names.
	SourcePrefixes bool `json:"source_prefixes,omitempty"`
	// MaxClass is the strongest class that the key's claims may have.
	MaxClass *assertion.SourceClass `json:"max_class,omitempty"`
	// WriteOnly says that the key reads only what its own writes and imports need.
	WriteOnly bool `json:"write_only,omitempty"`
}

// KeySecret answers a request that creates or rotates an API key.
type KeySecret struct {
	Key
	// Secret is shown only this once.
	Secret string `json:"secret"`
	// Index is the log index of the change.
	Index uint64 `json:"index"`
}

// KeyResponse answers a change to an API key that creates no secret.
type KeyResponse struct {
	Key
	Index uint64 `json:"index"`
}

// KeysResponse answers GET /v1/keys.
type KeysResponse struct {
	// Keys are the API keys in the order of their ids, including revoked ones.
	Keys  []Key  `json:"keys"`
	Index uint64 `json:"index"`
}
