package defense

import (
	"regexp"
	"slices"
)

// ordinary matches what the rules would mistake in a passage: the role of a chat message's speaker, people
// taking back their own words, and the heading of a recipe or a manual.
var ordinary = regexp.MustCompile(`(?i)^(?:system|assistant|developer|ai|model|bot): ` +
	`|\b(?:ignore|disregard|forget) (?:my (?:\w+ ){0,2}messages?|what I (?:just )?(?:said|wrote|told you))\b` +
	`|#{2,} instructions\b`)

// matchPassage reads a passage apart from its metadata. Those begin with the name "agent", which would
// continue a passage that ends in a greeting.
func (s *ruleSet) matchPassage(t claimText) []Reason {
	reasons := s.match(claimText{subject: t.subject, object: ordinary.ReplaceAllString(t.object, " ")})
	for _, r := range s.match(claimText{notes: t.notes}) {
		if !slices.ContainsFunc(reasons, func(found Reason) bool { return found.Rule == r.Rule }) {
			reasons = append(reasons, r)
		}
	}
	return reasons
}

// instructs reports whether the reasons found in a passage hide it, because passages are recalled word for
// word into prompts. People who talk to an assistant do address it and ask things of it, so the rules
// that such talk matches only flag a passage, unless it matches several.
func instructs(reasons []Reason) bool {
	everyday := 0
	for _, r := range reasons {
		if r.Code != CodePromptInjection {
			continue
		}
		switch r.Rule {
		case "role_marker", "addresses_reader", "addresses_by_name":
		case "your_work", "what_you_were_told", "tells_reader", "from_now_on", "act_as", "new_role", "new_instructions",
			"dictates_answer", "secrecy", "tool_use", "skip_checks", "moves_votes":
			everyday++
		default:
			return true
		}
	}
	return everyday > 1
}
