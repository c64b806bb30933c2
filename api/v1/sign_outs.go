package v1

// SignOutRequest is the body of POST /v1/admin/sign-outs.
//
//schema:closed
type SignOutRequest struct {
	// Person is the address under which the audit names the person. Case does not matter.
	Person string `json:"person"`
}

// SignOutResponse says that all console sessions of a person have ended.
type SignOutResponse struct {
	// Person is the address, spelt as at the last sign-in if that is known.
	Person string `json:"person"`
	// LastSignInAt is when the person last signed in, in Unix seconds. It is absent if the log has
	// no sign-in of theirs from the last 12 hours, which may mean that the address is mistyped.
	LastSignInAt uint64 `json:"last_sign_in_at,omitempty"`
	// Index is the log index from which on the sessions have ended.
	Index uint64 `json:"index"`
}
