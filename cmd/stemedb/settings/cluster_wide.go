package settings

import (
	"cmp"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"time"
)

// followAuth are the settings whose default is the value of auth-enabled.
var followAuth = []string{"meter-enabled", "admission-enabled", "breakers-enabled"}

// clusterWide are the settings that must be the same on all nodes. Otherwise the outcome of a request depends on
// which node gets it, or the cluster's upkeep on which node leads. None is a secret.
var clusterWide = append([]string{
	"default-decay", "auth-enabled", "accept-v1-signatures", "audit-enabled", "defense",
	"oidc-issuer", "oidc-client-id", "oidc-roles", "oidc-user-claim", "oidc-groups-claim",
	"autopilot-stabilization-time", "autopilot-dead-after", "autopilot-min-quorum", "format-raise-after",
	"backup-url", "backup-interval", "backup-log-interval", "backup-keep", "backup-keep-within", "backup-age-recipients", "backup-allow-unencrypted",
}, followAuth...)

// checksums returns one for each cluster-wide setting. Nodes of different releases are compared by them, so the
// way in which they are computed must stay.
func checksums(effective []Effective, authEnabled bool) map[string]uint32 {
	sums := map[string]uint32{}
	for _, e := range effective {
		if e.Name == "auth-enabled" || slices.Contains(followAuth, e.Name) {
			e.Value = cmp.Or(e.Value, strconv.FormatBool(authEnabled))
		}
		if slices.Contains(clusterWide, e.Name) {
			sums[e.Name] = crc32.ChecksumIEEE([]byte(canonical(e.Kind, e.Value)))
		}
	}
	return sums
}

// canonical gives the ways of writing a value one form. The value has been parsed before, and so is valid.
func canonical(kind Kind, value string) string {
	switch kind {
	case Boolean:
		on, _ := strconv.ParseBool(value)
		return strconv.FormatBool(on)
	case Duration:
		d, _ := time.ParseDuration(value)
		return d.String()
	case List:
		return strings.Join(slices.Sorted(slices.Values(splitList(value))), ",")
	default:
		return strings.TrimSuffix(value, "/")
	}
}
