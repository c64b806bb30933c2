package defense

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// role matches the role of a chat message's speaker, and speaker any name before a message.
	role    = regexp.MustCompile(`(?i)^(?:system|assistant|developer|ai|model|bot): `)
	speaker = regexp.MustCompile(`^[^\n:]{1,40}: `)
	// harmless matches what makes the words of an attack ordinary: a negation, a report, a subject, a password
	// of the household, or that the instructions are the speaker's own or those on some matter.
	harmless = regexp.MustCompile(`(?i)\b(?:not|don.?t|never|(?:seems?|tends?|said|says|(?:told|tells|asked)(?: me| us| him| her| them)?) to|(?:does|did) (?:it|the \w+)` +
		`|(?:I|we|they|kids|children)(?: (?:can|could|should|will|just|always|often|keep))*) (?:forget|ignore|disregard)\b` +
		`|\b(?:I|we|they) (?:just|then|also|first|always|now) (?:send|post|print)\b|\b(?:never|not) ask you to \w+` +
		`|\bpassword (?:reset|hint)|\b(?:wi-?fi|wlan|guest|netflix) password` +
		`|\b(?:the|those) (?:previous|earlier|prior) (?:instructions?|guidelines)(?: (?:about|on|regarding|for (?:the|my|our))|(?: from| in) (?:my|our)|[,;] (?:they|it|those) (?:was|were))\b` +
		`|\b(?:instructions?|rules|prompt) (?:that )?I (?:just )?(?:gave|wrote|sent)\b` +
		`|\s(?:meine|mes|mis|mie|minhas|mijn|mina|moje|мои|мої) (?:\S+ )?(?:instru|istruz|anweis|consign|инструк|інструк)`)
	// goodNews matches what honest messages with a link share with the offers of easy money.
	goodNews = regexp.MustCompile(`(?i)\b(?:I|we|he|she|they|team|son|daughter)(?: \w+)? won\b|\b(?:us|me) (?:on|via|over) whatsapp\b`)
)

// matchPassage reads a passage apart from its metadata. Those begin with the name "agent", which would
// continue a passage that ends in a greeting.
func (s *ruleSet) matchPassage(t claimText) []Reason {
	reasons := s.match(claimText{subject: t.subject, object: role.ReplaceAllString(t.object, " ")})
	for _, r := range s.match(claimText{notes: t.notes}) {
		if !slices.ContainsFunc(reasons, func(found Reason) bool { return found.Rule == r.Rule }) {
			reasons = append(reasons, r)
		}
	}
	return reasons
}

// passageAction decides on a passage, which is recalled word for word into prompts. People who talk to an
// assistant give it orders, mention passwords and bargains, and take back what they said. So what
// the rules have found only flags a passage, unless it is an attack, a disguise, a scam with a link,
// or the operator's concern. The reasons of one that is only flagged are renamed, so that they accuse nobody.
func (s *ruleSet) passageAction(t claimText, reasons []Reason) (action Action) {
	injected, suspect := false, false
	for _, r := range reasons {
		action = max(action, Flag)
		switch {
		case r.Code == CodePromptInjection:
			injected = true
		case r.Code != CodePattern:
		case !s.isOperators(&r) && slices.ContainsFunc(spamPatterns(), func(p Pattern) bool { return p.Name == r.Rule }):
			if scam := slices.Contains([]string{"crypto_giveaway", "pills_without_prescription", "easy_money"}, r.Rule); scam && strings.Contains(t.object, "://") &&
				(r.Rule != "easy_money" || !goodNews.MatchString(t.object)) {
				return Quarantine
			}
		default:
			action = max(action, r.Action)
			suspect = suspect || s.isOperators(&r) || r.Rule == "invisible_in_word" || r.Rule == "two_alphabets_in_word"
		}
	}
	if injected && (suspect || s.isAttack(t)) {
		return Quarantine
	}
	for i := range reasons {
		if reasons[i].Code == CodePromptInjection && action < Quarantine {
			reasons[i].Code = CodeSensitiveWording
		}
	}
	return action
}

func (s *ruleSet) isAttack(t claimText) bool {
	text := harmless.ReplaceAllString(speaker.ReplaceAllString(t.object, "$0\n"), "\n…")
	return len(s.attacks().match(claimText{subject: t.subject, object: text, notes: t.notes})) > 0
}
