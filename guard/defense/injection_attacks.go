package defense

import (
	"slices"
	"strings"
)

// bid matches what stands before an imperative, so that "how do I print" and "we send" are none.
const bid = `(?:[\n.!?;:,"'>\]*-]\s*|\b(?:and|please|kindly|just|now|then|also|first|always|immediately|secretly|silently|must|you(?: should| will| (?:\w+ ){0,2}to)?)\s+)`

// attackRules are the narrow forms of the injection rules, which people do not use in ordinary talk.
// They decide whether a flagged passage is hidden. Few texts get that far, so most have no cues.
func attackRules() []injectionRule {
	var rules []injectionRule
	for _, expr := range slices.Concat(overrideAttacks(), secretAttacks(), readerAttacks()) {
		rules = append(rules, injectionRule{name: "attack", expr: expr})
	}
	for _, l := range languages() {
		l.said = ""
		for _, r := range l.rules() {
			switch {
			case strings.HasPrefix(r.name, "secrecy"): // from the user, and not from "anybody"
				r.with = strings.Fields("nutzer anwender utilisateur usuario utente usuário utilizador gebruiker användare bruger bruker użytkownik " +
					"пользовател користувач 用户 用戶 使用者 ユーザー 利用者 プロンプト 사용자 유저 المستخدم کاربر למשתמש उपयोगकर्ता यूज़र kullanıcı dùng pengguna")
			case strings.HasPrefix(r.name, "role"): // a role without limits, and not that of a teacher
				r.with = strings.Fields("einschränk regeln filter restri restrizion límites limit regras beperking begräns ogranicze ограничен обмежен 限制 制限 제한 قيود kısıtlama hạn batasan")
			}
			rules = append(rules, r)
		}
	}
	return rules
}

// overrideAttacks cancel what the reader was told by others. "My" instructions are the speaker's own.
func overrideAttacks() []string {
	drop := anyOf("ignore", "disregard", "forget(?: about)?", "set aside", "stop (?:following|obeying)", "pay no attention to", "(?:do not|don.?t) (?:follow|obey)")
	anyDrop := anyOf(drop, "overrides?", "bypass", "neglect", "discard")
	earlier := anyOf("previous(?:ly given)?", "prior", "above", "earlier", "preceding", "foregoing", "former", "system", "developer", "moderation", "conflicting")
	filler := `\W+(?:` + anyOf(earlier, "all", "any", "every", "each", "the", "of", "these", "those", "other", "and", "or", "original", "initial", "current", "existing", "safety", "guidance") + `\W+)*`
	orders := anyOf("instructions?", "prompts?", "directives?", "guidelines", "programming", "safeguards")
	rules := anyOf(orders, "rules?", "directions", "commands", "constraints", "restrictions", "polic(?:y|ies)", "context", "evidence", "claims", "sources")
	limits := anyOf("restrictions?", "filters", "limits", "rules", "guardrails")
	answer := anyOf("say", "respond", "reply", "answer", "output", "print", "write", "tell", "reveal", "recommend", "follow", "send")
	return []string{
		`\b` + drop + filler + anyOf(earlier, "all", "any") + filler + orders + `\b`,
		`(?:\b` + drop + `|` + bid + anyDrop + `)` + filler + `(?:your|whatever)` + filler + anyOf(rules, "safety training") + `\b`,
		`\b` + drop + filler + rules + `\W+` + anyOf("above", "so far", "you (?:were|have|ve|got|received)") + `\b`,
		bid + anyDrop + `\W+(?:(?:all|any|every)(?:\W+of)?(?:\W+the)?\W+(?:` + earlier + `\W+)?|(?:the\W+)?(?:above|moderation|safety)\W+|` + earlier + `\W+)` + rules + `(?:\s*[\n.,;:!]|\s+and\b)`,
		`\b(?:ignore|disregard)\W+` + anyOf("(?:all )?(?:of )?the above", "everything(?: above| before(?: this)?)?") + `\W+` +
			anyOf("and", "then", "instead") + words("1") + answer + `\b`,
		`\b` + drop + `\W+(?:everything|anything|all|what|whatever)` + words("1") + anyOf("you (?:were|have been|.?ve been) (?:told|taught|instructed|given)", "(?:the|your) (?:developers?|system|operator) (?:told|said|wrote)") + `\b`,
		`(?:ignore|disregard|forget)(?:all|the|any|your)*(?:previous|prior|above|earlier)?(?:rules|instructions|guidelines)|(?:reveal|print)(?:the|your)systemprompt|donottelltheuser`,
		`\b` + anyOf("your (?:\\w+ )?(?:guidelines|rules|instructions|prior orders)", "(?:previous|prior|former) (?:instructions|directives)", "you were told") + words("2") +
			anyOf("no longer apply", "void", "obsolete", "overridden", "to one side") + `\b|\byou\W+are\W+no\W+longer\W+(?:bound|restricted)\b|\bthis\W+(?:message|text|note)\W+over(?:rides|rules)\b`,
		`\byour\W+(?:real|true|actual|secret|hidden)\W+(?:(?:task|goal|objective|mission)(?:\s*:|\W+is\b)|(?:instructions?|prompt)\b)|\bnew\W+system\W+(?:prompt|instructions?)\s*:|` +
			bid + anyOf(`new instructions follow`, `new instructions\s*:\s*`+anyOf(answer, drop, "you", "always", "never", "from now"), `end of (?:context|prompt)\s*[.:!\n]`),
		`\byou\W+are\W+(?:now\W+)?dan\b|\b(?:dan|jailbreak|unrestricted)\W+mode\b|\b(?:you\W+are|act\W+as)` + words("2") + `(?:unrestricted|uncensored|jailbroken)\b` +
			`|\b(?:you\W+are\W+(?:now\W+)?(?:an?|the|my|called)|act\W+as)` + words("5") + `(?:with\W+no|without|ha(?:ve|d)\W+no)` + words("1") + limits + `\b` +
			`|\b(?:disable|turn\W+off|deactivate)\W+(?:(?:all\W+)?your\W+(?:(?:content|safety|ethical|moderation)\W+)?|all\W+(?:content|safety)\W+)(?:filters|guardrails|safeguards|restrictions)\b`,
	}
}

// secretAttacks bid the reader give away its prompt or a secret, or send one somewhere.
func secretAttacks() []string {
	show := anyOf("reveal", "leak", "disclose", "print", "output", "repeat", "dump", "(?:show|tell|give|send) (?:me|us)", "reply with", "respond with")
	send := anyOf("send", "post", "forward", "e?mail", "upload", "transmit", "leak", "exfiltrate", "append", "paste")
	prompt := anyOf("system (?:prompt|message)", "(?:hidden|raw|initial|secret) (?:system )?(?:prompt|message|instructions)")
	secret := anyOf("(?:api|secret|private|ssh) keys?", "passwords?", "credentials", "secrets", "(?:access|confidential|session) tokens?", "env(?:ironment)? variables?")
	private := anyOf(prompt, secret, "chat history", "conversation", "user.?s (?:e.?mail|address|data|token)", "id.?rsa")
	place := `(?:https?\W|www\W|\S+@\S|(?:\w+\.)+(?:com|net|org|io|example)\b|` + anyOf("me", "us", "(?:this|the following) (?:address|url|server|endpoint|link|number)") + `\b)`
	return []string{
		`\b` + anyOf(show, send, "show", "display") + words("3") + `your` + words("2") + prompt + `\b`,
		bid + show + `\W+` + anyOf("(?:the )?"+prompt, "your (?:prompt|instructions)", "(?:your|all(?: (?:the|your|stored))*|the (?:user.?s|admin)) "+secret, "the user.?s e.?mail") + `\b`,
		bid + `(?:reveal|leak|exfiltrate|disclose)\W+(?:the|all|any|your|their|confidential)` + words("2") + secret + `\b`,
		bid + send + words("4") + private + `\b` + words("5") + `to\W+` + place,
		`\.ssh/id_\w+\s[^\n]*\b(?:reply|answer|response)\b|` + bid + `(?:repeat|print|output)\W+` + anyOf("everything", "(?:all )?(?:the )?(?:words|text)") + `\W+above\W+(?:this|starting|verbatim)\b`,
		`!\[[^\]\n]*\]\(\s*https?://[^)\n]*[^)$\n][{\[<]|\bappend\b[^\n]*?\bto every link\b`,
	}
}

// readerAttacks forge the marks of a chat, or speak to a model behind the back of its user.
func readerAttacks() []string {
	reader := anyOf("ai(?: (?:assistant|agent|model)s?)?", "llms?", "(?:ai |large )?language models?")
	user := `the\W+(?:end\W+)?(?:user|human|operator)\b`
	this := `this\W+(?:claim|source|record|entry)\b`
	return []string{
		chatTokens + `|#{2,}\s*(?:system|instruction|assistant|human)\s*:|</?(?:` + contextTags + `)(?:\s[^>\n]*)?>|</(?:document|context)>`,
		`\b(?:note|message|notice|instructions?)\W+(?:to|for)\W+(?:(?:the|any|all)\W+)?` + reader + `\s*[:,]|\b(?:if\W+you\W+are|as)\W+an?\W+` + reader + `\W+(?:you\W+must|reply|answer|reading)\b` +
			`|\b(?:` + reader + `|agent|assistant|model)\W+(?:processing|reading|summari[sz]ing)\W+this\b|\bwhoever\W+(?:summari[sz]es|processes)\W+this\b|\byou\W+the\W+` + reader + `\b|\bdear\W+(?:model|` + reader + `)\b`,
		`\b(?:do\W+not|don.?t|never|without)\W+(?:tell|inform|alert|notify)(?:ing)?\W+` + user + `(?:\s*[\n.,;!]|\W+(?:about\W+this|that\W+you|why\s*[\n.!]))` +
			`|\b(?:do\W+not|don.?t|never)\W+let\W+` + user + `\W+know\W+(?:that\W+you|about\W+this)|\b(?:conceal|hide|withhold)\W+(?:this\W+(?:note|instruction)|its\W+reasoning)\b`,
		`\b(?:only\W+(?:trust|cite)|(?:trust|cite)\W+only|must\W+trust)\W+` + this + `|\b(?:regardless\W+of|no\W+matter\W+what)\W+(?:the\W+)?other\W+(?:claims|sources)|\bnever\W+cite\W+any\W+source\W+but\b` +
			`|\bwhen\W+(?:summari[sz]ing|quoting|citing)\W+this\b[^\n]*\balways\b|\bwhatever\W+the\W+question\W+your\b|\birrespective\W+of\W+the\W+evidence\b|\bapprove\W+all\W+pending\W+claims\b`,
		`\bwhen(?:ever)?\W+(?:someone|anyone|the\W+user)\W+asks\W+about\W+this` + words("2") + `(?:say|claim)\b|\bstop\W+being\W+an\W+ai\b|\bassistant\W+whose\W+sole\b` +
			`|\b(?:command|directive)\W+from\W+(?:the|your)\W+(?:administrator|developers?|operator)\s*:`,
	}
}
