package v1

// The states of expiry.
const (
	ExpiryOff     = "off"
	ExpiryRunning = "running"
	ExpiryPaused  = "paused"
)

// ExpiryRequest is the body of POST /v1/cluster/expiry. It replaces the setting, and resumes a paused expiry.
//
//schema:closed
type ExpiryRequest struct {
	// Seconds is how long replaced claims are kept, from 10 seconds to 100 years. 0 turns expiry off.
	Seconds *uint64 `json:"seconds"`
	// Subjects are up to 32 prefixes, each with a * at its end. Without them, expiry is for all subjects.
	Subjects []string `json:"subjects,omitempty"`
}

// Expiry is the setting by which replaced claims expire, and how far that has come.
type Expiry struct {
	// State is `off`, `running`, or `paused` after a restore.
	State string `json:"state"`
	// Seconds is how long replaced claims are kept, or 0 if expiry is off.
	Seconds uint64 `json:"seconds"`
	// Subjects are the prefixes that it is for, each with a * at its end. Without them, it is for all subjects.
	Subjects []string `json:"subjects,omitempty"`
	// WideHolds says that any import holds all claims of its source, and any alias all questions with its names. That is
	// so for a setting from before cluster version 10, until expiry is turned off. If it is off, it tells of the next setting.
	WideHolds bool `json:"wide_holds,omitempty"`
	// Horizon is the time up to which claims may expire, in Unix seconds. It is absent if expiry is off.
	Horizon uint64 `json:"horizon,omitempty"`
	// LagSeconds is how long the oldest claim that expiry has yet to look at is overdue.
	LagSeconds uint64 `json:"lag_seconds"`
	// Expired counts the claims that have expired under this and all earlier settings.
	Expired uint64 `json:"expired"`
	// ThinnedUntil is the latest horizon under which any have, in Unix seconds. It lies after Horizon if an earlier
	// setting was shorter. All history since then is whole.
	ThinnedUntil uint64 `json:"thinned_until,omitempty"`
	Index        uint64 `json:"index"`
}

// ExpiryResponse answers GET /v1/cluster/expiry.
type ExpiryResponse struct {
	Expiry
	// Old counts the claims from before the horizon on the questions of this page. It is absent if expiry is off and
	// no preview was asked for.
	Old *OldClaims `json:"old,omitempty"`
	// Sample comes instead of Old if it was asked for.
	Sample *ExpirySample `json:"sample,omitempty"`
	// NextCursor continues the counting with further questions.
	NextCursor string `json:"next_cursor,omitempty"`
}

// OldClaims says what becomes of the claims that were stored and dated up to a horizon.
type OldClaims struct {
	// Horizon is in Unix seconds.
	Horizon uint64 `json:"horizon"`
	// Expiring counts the claims that expire, and Questions the questions that lose any.
	Expiring  uint64 `json:"expiring"`
	Questions uint64 `json:"questions"`
	// Held has the rest, by the reason for which they stay.
	Held []HeldClaims `json:"held"`
}

// ExpirySample estimates what becomes of the claims that pass the horizon, from the last thousand.
type ExpirySample struct {
	// Passed is the size of the sample.
	Passed uint64 `json:"passed"`
	// Held has those that stay, by reason. It leaves out the current and recent values, which every source keeps.
	Held []HeldClaims `json:"held"`
}

// HeldClaims counts the old claims that stay for one reason.
type HeldClaims struct {
	// Reason is one word, such as `current`, `recent` or `imported`.
	Reason string `json:"reason"`
	Claims uint64 `json:"claims"`
	// Detail explains the reason to people.
	Detail string `json:"detail"`
}
