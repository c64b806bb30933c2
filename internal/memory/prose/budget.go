package prose

import (
	"cmp"
	"sort"
	"unicode"
	"unicode/utf8"
)

// The budgets of a prompt, in tokens. The default leaves room for a usual reply in a window of 4,096.
const (
	MinBudget     = 2000
	DefaultBudget = 3200
	MaxBudget     = 100_000
)

const (
	// frameTokens are set aside for the keys of Material, and for what a chat template puts around the messages.
	frameTokens = 50
	// maxPartTokens bounds the passages of a prompt with any budget, because the reply grows with them.
	maxPartTokens = 2500
)

// Room returns the tokens that a budget leaves beside the Instructions. A budget of 0 is the default.
func Room(budget int) int {
	return cmp.Or(budget, DefaultBudget) - Tokens(Instructions+forgetRule) - frameTokens
}

// PartTokens returns how many tokens of a budget the passages may take.
func PartTokens(budget int) int { return min(Room(budget)/2, maxPartTokens) }

// ItemTokens is what one more item in a list of Material takes.
func ItemTokens[T string | Passage](item T) int { return Tokens(encode(item)) }

// sixths guesses high what a character takes, in sixths of a token. Many models have a token for each digit.
func sixths(r rune) int {
	switch {
	case r >= utf8.RuneSelf:
		return 3 * utf8.RuneLen(r)
	case unicode.IsDigit(r):
		return 6
	case unicode.IsLower(r) || r == ' ':
		return 2
	}
	return 3
}

// Tokens estimates the tokens of a text. A node does not know the model, so it guesses high.
func Tokens(text string) int {
	sum := 0
	for _, r := range text {
		sum += sixths(r)
	}
	return (sum + 5) / 6
}

// Abridge leaves out the middle of a text that has more than so many tokens.
func Abridge(text string, tokens int) string {
	const gap = " … "
	if Tokens(text) <= tokens {
		return text
	}
	runes := []rune(text)
	left := 6 * (tokens - Tokens(gap))
	for kept := 0; ; kept++ {
		left -= sixths(runes[kept]) + sixths(runes[len(runes)-1-kept])
		if left < 0 {
			return string(runes[:kept]) + gap + string(runes[len(runes)-kept:])
		}
	}
}

// Beginning leaves out the end of a text that takes more than so many tokens in Material. It may leave nothing.
func Beginning(text string, tokens int) string {
	if ItemTokens(text) <= tokens {
		return text
	}

	runes := []rune(text)
	kept := sort.Search(len(runes), func(n int) bool { return ItemTokens(string(runes[:n+1])+"…") > tokens })
	if kept == 0 {
		return ""
	}
	return string(runes[:kept]) + "…"
}
