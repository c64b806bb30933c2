package ingest

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// APIKeyChange is a new state of an API key, which this node has applied.
type APIKeyChange struct {
	Key *assertion.APIKey
	// Secret is set if the key has a new one. Only its hash is stored.
	Secret string
	Index  uint64
}

// severalPrefixes matches the end of a prefix that is followed by a separator, as in "sales/, legal/".
var severalPrefixes = regexp.MustCompile(`[/*][\s,;]|:[,;]`)

// CreateAPIKey makes a new API key.
func (w *Writer) CreateAPIKey(ctx context.Context, req Request, want v1.KeyRequest) (APIKeyChange, error) {
	if want.SubjectPrefix == "*" { // as from "$TEAM*" with a variable that is not set
		return APIKeyChange{}, &fault.Error{Code: assertion.CodeAPIKeyInvalid, Field: "subject_prefix", Detail: "nothing stands before the *",
			Fix: "give a prefix such as sales/*, or leave it out for a key for all subjects"}
	}

	if severalPrefixes.MatchString(want.SubjectPrefix) {
		return APIKeyChange{}, &fault.Error{Code: assertion.CodeAPIKeyInvalid, Field: "subject_prefix", Detail: fmt.Sprintf("%.80q is a list, and a key has only one prefix", want.SubjectPrefix),
			Fix: "create a key for each prefix, or give the beginning that they share"}
	}

	id, err := auth.NewID()
	if err != nil {
		return APIKeyChange{}, err
	}
	secret, err := auth.NewSecret(id)
	if err != nil {
		return APIKeyChange{}, err
	}
	key := &assertion.APIKey{ID: id, Revision: 1, Name: want.Name, Role: want.Role, Secret: auth.HashSecret(secret), CreatedAt: w.config.Now(),
		ExpiresAt: want.ExpiresAt, AgentID: want.AgentID, SubjectPrefix: strings.TrimSuffix(want.SubjectPrefix, "*"), RatePerSecond: want.RatePerSecond, QuotaPerHour: want.QuotaPerHour,
		MaxClass: want.MaxClass, WriteOnly: isWriteOnly(want)}
	key.SetSources(inNFC(want.Sources))

	return w.begin(ctx, req).storeAPIKey(key, secret)
}

// isWriteOnly says whether a new API key is write-only. That is the default for a supplier's.
func isWriteOnly(want v1.KeyRequest) bool {
	if want.WriteOnly != nil {
		return *want.WriteOnly
	}
	return want.Role == assertion.RoleWrite && want.Sources != nil
}

// UpdateAPIKey changes the fields of an API key that want has.
func (w *Writer) UpdateAPIKey(ctx context.Context, req Request, id string, want v1.KeyUpdate) (APIKeyChange, error) {
	var maxClass *assertion.SourceClass
	if want.MaxClass != nil && *want.MaxClass != "" {
		class, err := assertion.ParseSourceClass(*want.MaxClass)
		if err != nil {
			return APIKeyChange{}, fault.InField("max_class", err)
		}
		maxClass = &class
	}

	var sources *[]string
	if want.Sources != nil && len(*want.Sources) > 0 {
		sources = inNFC(want.Sources)
	}

	return w.begin(ctx, req).changeAPIKey(id, "", func(key *assertion.APIKey) {
		setIfGiven(&key.Name, want.Name)
		setIfGiven(&key.Role, want.Role)
		setIfGiven(&key.ExpiresAt, want.ExpiresAt)
		setIfGiven(&key.RatePerSecond, want.RatePerSecond)
		setIfGiven(&key.QuotaPerHour, want.QuotaPerHour)
		key.WriteOnly = key.WriteOnly && key.Role == assertion.RoleWrite
		setIfGiven(&key.WriteOnly, want.WriteOnly)
		if want.Sources != nil {
			key.SetSources(sources)
		}
		if want.MaxClass != nil {
			key.MaxClass = maxClass
		}
	})
}

// inNFC returns a normalised copy of a list, which may be nil.
func inNFC(names *[]string) *[]string {
	if names == nil {
		return nil
	}

	normal := make([]string, len(*names))
	for i, name := range *names {
		normal[i] = unicode15.NFC(name)
	}
	return &normal
}

func setIfGiven[T any](into, value *T) {
	if value != nil {
		*into = *value
	}
}

// RevokeAPIKey revokes an API key for good.
func (w *Writer) RevokeAPIKey(ctx context.Context, req Request, id string) (APIKeyChange, error) {
	return w.begin(ctx, req).changeAPIKey(id, "", func(key *assertion.APIKey) { key.Revoked = true })
}

// RotateAPIKey gives an API key a new secret. The old one stays valid for the overlap.
func (w *Writer) RotateAPIKey(ctx context.Context, req Request, id string, want v1.KeyRotation) (APIKeyChange, error) {
	if want.OverlapSeconds > v1.MaxKeyOverlap {
		return APIKeyChange{}, &fault.Error{Code: assertion.CodeAPIKeyInvalid, Field: "overlap_seconds", Detail: fmt.Sprintf("more than %d", v1.MaxKeyOverlap), Fix: "let the old secret end within 30 days"}
	}
	secret, err := auth.NewSecret(id)
	if err != nil {
		return APIKeyChange{}, err
	}
	return w.begin(ctx, req).changeAPIKey(id, secret, func(key *assertion.APIKey) {
		previous := key.Secret
		key.Secret, key.Previous, key.PreviousUntil = auth.HashSecret(secret), nil, 0
		if want.OverlapSeconds > 0 {
			key.Previous, key.PreviousUntil = &previous, w.config.Now()+want.OverlapSeconds
		}
	})
}

// changeAPIKey stores the next revision of an API key. It refuses to give up the last admin key
// that does not expire, because nothing would bring one back.
func (w *write) changeAPIKey(id, secret string, change func(*assertion.APIKey)) (none APIKeyChange, _ error) {
	var keys []*assertion.APIKey
	err := w.config.Open.With(w.waitContext(), cluster.Consistency{}, func(v View) (err error) {
		keys, err = v.APIKeys()
		return err
	})
	if err != nil {
		return none, err
	}
	i := slices.IndexFunc(keys, func(k *assertion.APIKey) bool { return k.ID == id })
	if i < 0 {
		return none, &fault.Error{Code: v1.CodeNotFound, Field: "id", Detail: "there is no API key of this id", Fix: "list them with GET /v1/keys"}
	}
	current, next := keys[i], *keys[i]
	if current.Revoked {
		return none, &fault.Error{Code: v1.CodeKeyConflict, Field: "id", Detail: fmt.Sprintf("the key %s was revoked, for good", id), Fix: "create a new key"}
	}
	next.Revision++
	change(&next)
	lastingAdmin := func(k *assertion.APIKey) bool { return k.Role == assertion.RoleAdmin && !k.Revoked && k.ExpiresAt == 0 }
	another := func(k *assertion.APIKey) bool { return k != current && lastingAdmin(k) }
	if lastingAdmin(current) && !lastingAdmin(&next) && !slices.ContainsFunc(keys, another) {
		return none, &fault.Error{Code: v1.CodeKeyConflict, Field: "id", Detail: "this is the last admin key that does not expire", Fix: "create another one first"}
	}
	return w.storeAPIKey(&next, secret)
}

// storeAPIKey stores a state of an API key, and waits until this node has applied it.
func (w *write) storeAPIKey(key *assertion.APIKey, secret string) (none APIKeyChange, _ error) {
	if err := key.Validate(); err != nil {
		return none, err
	}
	if key.ExpiresAt != 0 && key.ExpiresAt <= w.config.Now() && !key.Revoked {
		return none, &fault.Error{Code: assertion.CodeAPIKeyInvalid, Field: "expires_at", Detail: "that time has passed", Fix: "give a time ahead, or revoke the key"}
	}
	result, err := w.store([]assertion.Entry{key})
	if err != nil {
		return none, err
	}
	if result.Results[0].Outcome == cluster.Outdated {
		return none, &fault.Error{Code: v1.CodeKeyConflict, Field: "id", Detail: "the key was changed meanwhile", Fix: "look at it again, then repeat the change"}
	}
	if err := w.config.Store.WaitApplied(w.waitContext(), result.Index); err != nil {
		return none, err
	}
	return APIKeyChange{Key: key, Secret: secret, Index: result.Index}, nil
}
