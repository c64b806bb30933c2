// Package openid finds out from an OpenID Connect provider who a person is, and which roles their
// groups give them. The console turns the result into a session.
//
// It uses the authorization code flow with PKCE, a state and a nonce (provider.go), reads the
// person from the provider's claims (claims.go), and maps groups to roles (rules.go). The protocol
// and the checks of tokens are those of coreos/go-oidc and golang.org/x/oauth2.
//
// Invariants:
//   - Nothing about a sign-in is kept on a node. The browser carries the [Attempt], so any node can
//     finish what another began.
//   - The provider is first asked when somebody signs in, so a node starts and serves without it.
//   - The client secret, codes and tokens appear in no error, and tokens are not kept.
//   - A person never gets a right on a subject that no single rule gives them there.
//   - Groups that cannot be read refuse the sign-in. They never count as having no groups.
package openid
