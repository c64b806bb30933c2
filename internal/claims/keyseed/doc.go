// Package keyseed derives what a keyring lacks from one secret in the environment, so that a job which starts in a new
// container each time is the same signer as before.
//
// The secret is not the signing key of a service. That one is rotated, and a job must outlast it.
//
// # Invariants
//
//   - The same secret gives the same results in every version, and in the SDKs for Python and TypeScript.
//
// # What it must never do
//
// Store the secret, or put it into a message.
package keyseed
