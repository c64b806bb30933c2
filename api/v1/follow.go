package v1

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// MaxHops bounds the path of GET /v1/follow.
const MaxHops = 8

// ParseHop reads one step of a path: a predicate, with a leading ^ to go backwards. A predicate whose
// own name begins with ^ is followed forwards by writing a backslash before it.
func ParseHop(text string) (predicate string, backwards bool) {
	if strings.HasPrefix(text, `\^`) {
		return text[1:], false
	}
	if rest, ok := strings.CutPrefix(text, "^"); ok && strings.TrimSpace(rest) != "" {
		return strings.TrimSpace(rest), true
	}
	return text, false
}

// FollowResponse answers GET /v1/follow.
type FollowResponse struct {
	// Subject is where the path starts.
	Subject string `json:"subject"`
	// Text names in a few words where the path ends, without the ends of rival chains. It is empty
	// if the verdict is none.
	Text string `json:"text"`
	// Verdict is the weakest among the chains that reach the end of the path and take no rival.
	// Without such a chain it is none.
	Verdict string `json:"verdict" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged|none"`
	// Chains are the ways along the path: first those that reach its end, then those that break
	// off, then those that take a rival.
	Chains []Chain `json:"chains"`
	// Total counts the chains of all pages.
	Total int    `json:"total"`
	Lens  string `json:"lens"`
	// Truncated says that a limit was reached, so that there may be other chains. Notes say which.
	Truncated bool `json:"truncated,omitempty"`
	// Notes say which limits were reached, and which values were followed under another spelling.
	Notes []string `json:"notes,omitempty"`
	// DidYouMean are similar questions that have claims, if the first hop goes forwards and has none.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	NextCursor string       `json:"next_cursor,omitempty"`
	Index      uint64       `json:"index"`
}

// Chain is one way along a path. It forks wherever a hop leads to several values.
type Chain struct {
	// Verdict is that of the weakest hop. From weakest to strongest, the verdicts are none, tied,
	// disputed, challenged, leading, single_source, settled and confirmed.
	Verdict string `json:"verdict" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged|none"`
	// Rival says that one of the hops takes a rival.
	Rival bool `json:"rival,omitempty"`
	// Hops has one entry for each step of the path, up to the first that leads nowhere.
	Hops []Hop `json:"hops"`
}

// Hop is one step of a chain.
type Hop struct {
	// From is the entity at which the hop starts.
	From      string `json:"from"`
	Predicate string `json:"predicate"`
	// Backwards says that the hop goes from a value to a subject that has it.
	Backwards bool `json:"backwards,omitempty"`
	// To is the value that the hop leads to, or for a hop backwards a reference to the subject. It is
	// absent if the hop leads nowhere.
	To *assertion.ObjectValue `json:"to,omitempty"`
	// Text is To in words, with its unit, and with "not" before a denied value.
	Text string `json:"text,omitempty"`
	// Denied says that the answer is "not To". Only the last hop of a path can have it.
	Denied bool `json:"denied,omitempty"`
	// Verdict is that of the value that the hop takes, since each value of a list is judged by
	// itself. A rival has the verdict of its answer, and a hop that leads nowhere has none.
	Verdict string `json:"verdict" constraint:"enum=confirmed|single_source|leading|disputed|tied|settled|challenged|none"`
	// Rival says that the hop takes a value that lost. Rivals are followed only where the answer is
	// disputed, tied or challenged.
	Rival bool `json:"rival,omitempty"`
	// Answer is the answer that the hop rests on. It is absent if nothing is claimed.
	Answer *Answer `json:"answer,omitempty"`
}
