package assertion

import (
	"slices"
	"strings"
)

// NarrowedTo returns the key with only those rights that another state of it has too. Its name, secret and revision
// stay. It is revoked if the other state is, or if no key can have what the two have in common.
func (k *APIKey) NarrowedTo(other *APIKey) APIKey {
	n := *k
	n.Revoked = k.Revoked || other.Revoked
	n.ExpiresAt = tighter(k.ExpiresAt, other.ExpiresAt)
	n.RatePerSecond = tighter(k.RatePerSecond, other.RatePerSecond)
	if other.QuotaPerHour != 0 { // 0 is the default quota, which may be more or less
		n.QuotaPerHour = min(k.QuotaPerHour, other.QuotaPerHour)
	}
	if k.Secret == other.Secret {
		n.PreviousUntil = min(k.PreviousUntil, other.PreviousUntil)
	}

	n.Role = k.Role.commonWith(other.Role)
	n.WriteOnly = k.WriteOnly || other.WriteOnly
	hasRights := n.Role != 0 && (!n.WriteOnly || n.Role == RoleWrite)
	if !hasRights || !n.narrowPrefix(other.SubjectPrefix) || !n.narrowAgent(other.AgentID) || !n.narrowLimits(other) {
		revoked := *k
		revoked.Revoked = true
		return revoked
	}
	return n
}

// tighter returns the lower of two bounds, of which 0 is none.
func tighter(a, b uint64) uint64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// commonWith returns the role that has the rights which two roles of API keys share, or 0 if they share none.
func (r Role) commonWith(other Role) Role {
	switch {
	case r == other, other == RoleAdmin:
		return r
	case r == RoleAdmin:
		return other
	case r == RoleBackup, other == RoleBackup: // all others ask
		return 0
	case slices.Contains(r.Parts(), other):
		return other
	case slices.Contains(other.Parts(), r):
		return r
	}
	return RoleReadOnly
}

// The methods below report whether anything is left.

func (k *APIKey) narrowPrefix(other string) bool {
	if len(other) > len(k.SubjectPrefix) {
		k.SubjectPrefix, other = other, k.SubjectPrefix
	}
	return k.SubjectPrefix[:len(other)] == other
}

func (k *APIKey) narrowAgent(other *AgentID) bool {
	if k.AgentID == nil {
		k.AgentID = other
	}
	return other == nil || *other == *k.AgentID
}

func (k *APIKey) narrowLimits(other *APIKey) bool {
	if !slices.Contains(k.Role.Parts(), RoleWrite) {
		k.Sources, k.SourcePrefixes, k.MaxClass = nil, false, nil
		return true
	}

	if k.MaxClass == nil || other.MaxClass != nil && other.MaxClass.Tier() > k.MaxClass.Tier() {
		k.MaxClass = other.MaxClass
	}
	if k.Sources == nil {
		k.Sources, k.SourcePrefixes = other.Sources, other.SourcePrefixes
	}
	if other.Sources == nil {
		return true
	}

	var shared []string
	prefixes := false
	for _, pair := range [][2]*APIKey{{k, other}, {other, k}} {
		for _, name := range *pair[0].Sources {
			isPrefix := pair[0].isPrefix(name)
			isRepeated := slices.ContainsFunc(shared, func(kept string) bool { return SourceNamed(kept) == SourceNamed(name) })
			if isRepeated || !pair[1].covers(name, isPrefix) || len(shared) == MaxKeySources {
				continue
			}

			if !isPrefix && strings.HasSuffix(name, "*") && (k.SourcePrefixes || other.SourcePrefixes) { // it must stay literal
				name = SourceNamed(name).String()
			}
			shared, prefixes = append(shared, name), prefixes || isPrefix
		}
	}

	k.Sources, k.SourcePrefixes = &shared, prefixes
	return len(shared) > 0
}

// covers reports whether the key's list allows all that an item of another list does.
func (k *APIKey) covers(item string, isPrefix bool) bool {
	if isPrefix {
		return k.HasPrefixOf(strings.TrimSuffix(item, "*"))
	}

	source := SourceNamed(item)
	_, notHash := ParseHash(item)
	return notHash != nil && k.HasPrefixOf(item) || slices.ContainsFunc(*k.Sources, func(listed string) bool { return SourceNamed(listed) == source })
}
