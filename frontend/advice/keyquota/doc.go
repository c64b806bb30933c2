// Package keyquota chooses the quota of a new API key, and explains a key's quota to a person.
// `stemectl keys` and the console share it.
//
// The default belongs to these two front ends. POST /v1/keys must never apply it, because programs
// that create keys for untrusted agents rely on the small quotas by signer.
package keyquota
