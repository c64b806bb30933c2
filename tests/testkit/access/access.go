// Package access is the fixed expectation of who may call which route of the API.
// Each route declares the right that it demands. Tests compare those with this table, so that a
// change cannot open a route unnoticed.
package access

import "github.com/stemedb/stemedb/guard/auth"

// Expected is what every route demands, by method and path as in OpenAPI.
func Expected() map[string]auth.Access {
	return map[string]auth.Access{
		"GET /livez":     auth.Probe,
		"GET /readyz":    auth.Probe,
		"GET /v1/health": auth.Probe,

		"GET /docs":         auth.Docs,
		"GET /openapi.json": auth.Docs,
		"GET /metrics":      auth.Metrics,

		"GET /v1/admission/status":      auth.Read,
		"GET /v1/assertions/{hash}":     auth.Read,
		"GET /v1/cluster":               auth.Read,
		"GET /v1/cluster/keys":          auth.Read,
		"GET /v1/concepts/{path}":       auth.Read,
		"GET /v1/concepts/aliases":      auth.Read,
		"GET /v1/verdicts":              auth.Read,
		"GET /v1/conflicts":             auth.Read,
		"GET /v1/constraints":           auth.Read,
		"GET /v1/diff":                  auth.Read,
		"GET /v1/epochs/{hash}":         auth.Read,
		"GET /v1/imports":               auth.Read,
		"GET /v1/imports/{hash}":        auth.Read,
		"GET /v1/feed":                  auth.Read,
		"GET /v1/hashes/{prefix}":       auth.Read,
		"GET /v1/layered":               auth.Read,
		"GET /v1/lenses":                auth.Read,
		"GET /v1/log/checkpoint":        auth.Read,
		"GET /v1/log/consistency":       auth.Read,
		"GET /v1/log/inclusion/{hash}":  auth.Read,
		"GET /v1/predicates":            auth.Read,
		"GET /v1/decisions":             auth.Read,
		"GET /v1/query":                 auth.Read,
		"GET /v1/search":                auth.Read,
		"POST /v1/spellings":            auth.Read,
		"POST /v1/search":               auth.Read,
		"GET /v1/answer":                auth.Read,
		"GET /v1/skeptic":               auth.Read,
		"GET /v1/source-report":         auth.Read,
		"GET /v1/sources":               auth.Read,
		"GET /v1/sources/{hash}":        auth.Read,
		"GET /v1/sources/{hash}/impact": auth.Read,
		"GET /v1/subjects":              auth.Read,
		"GET /v1/subjects/{name}":       auth.Read,
		"GET /v1/directory":             auth.Read,
		"GET /v1/table":                 auth.Read,
		"GET /v1/follow":                auth.Read,
		"GET /v1/find":                  auth.Read,
		"GET /v1/lint":                  auth.Read,
		"GET /v1/trace/{hash}":          auth.Read,
		"GET /v1/trust/{agent}":         auth.Read,
		"GET /v1/watch":                 auth.Read,
		"POST /v1/assert/prepare":       auth.Read, // stores nothing
		"POST /v1/texts/prepare":        auth.Read,
		"POST /v1/texts/extract":        auth.Read,
		"POST /v1/forget/prepare":       auth.Read,

		"POST /v1/assert":             auth.Write,
		"POST /v1/assert/batch":       auth.Write,
		"POST /v1/imports":            auth.Write,
		"POST /v1/epoch":              auth.Write,
		"POST /v1/sources":            auth.Write,
		"POST /v1/supersede":          auth.Write,
		"POST /v1/trust/endorsements": auth.Write,
		"POST /v1/vote":               auth.Write,

		"GET /v1/admin/quarantine":                 auth.Review,
		"POST /v1/admin/quarantine/{hash}/approve": auth.Review,
		"POST /v1/admin/quarantine/{hash}/reject":  auth.Review,
		"POST /v1/concepts/aliases":                auth.Review,
		"POST /v1/decisions":                       auth.Review,

		"POST /v1/predicates": auth.Describe,

		"GET /v1/log/records":      auth.Audit,
		"GET /v1/audit/acts":       auth.Audit,
		"GET /v1/audit/queries":    auth.Audit,
		"GET /v1/audit/query/{id}": auth.Audit,
		"GET /v1/erasures":         auth.Audit,
		"GET /v1/keys":             auth.Audit,

		"GET /v1/cluster/backup": auth.Backup, // holds everything, hashes of keys included

		// Unsigned, or about others: these change everybody's answers.
		"DELETE /v1/keys/{id}":                          auth.Admin,
		"GET /v1/admin/circuit_breakers":                auth.Admin,
		"POST /v1/admin/circuit_breakers/{agent}/reset": auth.Admin,
		"GET /debug/pprof/{profile}":                    auth.Admin,
		"POST /v1/erasures":                             auth.Admin,
		"GET /v1/admin/log_level":                       auth.Admin,
		"POST /v1/admin/log_level":                      auth.Admin,
		"GET /v1/admin/gold":                            auth.Admin,
		"GET /v1/admin/settings":                        auth.Admin,
		"GET /v1/cluster/autopilot":                     auth.Admin,
		"GET /v1/cluster/purge":                         auth.Admin,
		"POST /v1/cluster/purge":                        auth.Admin,
		"GET /v1/export":                                auth.Admin, // of everything, at the cost of one read
		"PATCH /v1/keys/{id}":                           auth.Admin,
		"POST /v1/admin/gold":                           auth.Admin,
		"POST /v1/cluster/demote":                       auth.Admin,
		"POST /v1/cluster/join":                         auth.Admin,
		"POST /v1/cluster/promote":                      auth.Admin,
		"POST /v1/cluster/remove":                       auth.Admin,
		"POST /v1/cluster/restore":                      auth.Admin,
		"POST /v1/cluster/snapshot":                     auth.Admin,
		"POST /v1/cluster/transfer":                     auth.Admin,
		"POST /v1/cluster/raise_format":                 auth.Admin,
		"POST /v1/keys":                                 auth.Admin,
		"POST /v1/keys/{id}/rotate":                     auth.Admin,
		"POST /v1/sources/{hash}/reinstate":             auth.Admin,
		"POST /v1/sources/{hash}/retract":               auth.Admin,
		"POST /v1/trust/seeds":                          auth.Admin,
	}
}
