package defense

import (
	"regexp"
	"slices"
)

// speakerLabel begins the passage of a chat message whose speaker is a role. It is no part of what was said.
var speakerLabel = regexp.MustCompile(`^(?i:system|assistant|developer|ai|model|bot): `)

// instructs reports whether the reasons found in a passage hide it, because passages are recalled word
// for word into prompts. The names of roles alone only flag it: every transcript has them.
func instructs(reasons []Reason) bool {
	return slices.ContainsFunc(reasons, func(r Reason) bool { return r.Code == CodePromptInjection && r.Rule != "role_marker" })
}
