package prose

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/internal/load/bodies"
)

// reasoningMarks begin and end the reasoning of open models, which a server without a reasoning parser
// leaves in the reply. The first may be missing, because a chat template has already written it.
var reasoningMarks = [][2]string{
	{"<think>", "</think>"}, {"<thinking>", "</thinking>"}, {"<reasoning>", "</reasoning>"}, {"<thought>", "</thought>"},
	{"<seed:think>", "</seed:think>"}, {"[THINK]", "[/THINK]"}, {"◁think▷", "◁/think▷"}, {"<|channel|>analysis", "<|channel|>final"},
}

// anyMark matches one side of the reasoningMarks.
func anyMark(side int) string {
	var marks []string
	for _, pair := range reasoningMarks {
		marks = append(marks, regexp.QuoteMeta(pair[side]))
	}
	return strings.Join(marks, "|")
}

// Spoken returns a reply in prose without the reasoning that it begins with. A mark that it only talks
// about stays: one that opens within the text, or that closes after a space or a quotation mark.
func Spoken(reply string) string {
	for _, mark := range reasoningMarks {
		for first := true; ; first = false {
			before, after, closed := strings.Cut(reply, mark[1])
			quoted := strings.TrimRight(before, " `\"'(") != before || strings.Contains(before, mark[0])
			if !strings.HasPrefix(strings.TrimSpace(before), mark[0]) && (!first || !closed || quoted) {
				break
			}
			reply = strings.TrimSpace(strings.TrimPrefix(after, "<|message|>"))
		}
	}
	return reply
}

var (
	reasoningEnd = regexp.MustCompile(anyMark(1))
	// landmark matches a mark of reasoning, or the start of a JSON object or of an array of them.
	landmark = regexp.MustCompile(`(` + anyMark(0) + `)|(` + anyMark(1) + `)|\{\s*"|\[\s*\{`)
	// meantAsClaims tells an answer, even a broken one, from other JSON.
	meantAsClaims = regexp.MustCompile(`(?is)"claims"|^\[.*"(?:subject|quote)"`)
	emptyList     = regexp.MustCompile("^\\s*(?:```\\w*\\s*)?\\[\\s*\\]\\s*(?:```\\s*)?$")
)

// finalAnswer returns the last list of claims after a model's reasoning. Words and other JSON may stand
// around it. If that list is broken, an earlier one is only a draft. A mark inside JSON is quoted text.
func finalAnswer(reply string) (claims []json.RawMessage, problem error) {
	nothing := errors.New("it holds no JSON object")
	problem, reasoning, answer := nothing, false, reply
	for rest := reply; ; {
		at := landmark.FindStringSubmatchIndex(rest)
		switch {
		case at == nil && reasoning:
			return nil, errors.New("it ends within its reasoning")
		case at == nil && emptyList.MatchString(answer):
			return nil, nil
		case at == nil:
			return claims, problem
		case at[2] >= 0:
			reasoning, rest = true, rest[at[1]:]
		case at[4] >= 0:
			reasoning, rest, answer, problem = false, rest[at[1]:], rest[at[1]:], nothing
		default:
			rest = rest[at[0]:]
			text, found, err := readClaims(rest)
			if errors.Is(problem, nothing) && err != nil || meantAsClaims.MatchString(text) {
				claims, problem = found, err
			}
			rest = rest[len(text):]
		}
	}
}

// readClaims reads the JSON value that s begins with. text is that value, or what could be read of it.
func readClaims(s string) (text string, claims []json.RawMessage, _ error) {
	var raw json.RawMessage
	if err := json.NewDecoder(strings.NewReader(s)).Decode(&raw); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			s = s[:max(syntax.Offset-1, 1)]
		}
		if marks := reasoningEnd.FindAllStringIndex(s, -1); marks != nil { // a draft may break off inside a string
			s = s[:marks[len(marks)-1][0]]
		}
		return s, nil, fmt.Errorf("its JSON is broken (%w)", err)
	}
	if bodies.CountValues(raw) > maxJSONValues {
		return string(raw), nil, errTooManyValues
	}
	var document struct{ Claims []json.RawMessage }
	var into any = &document
	if s[0] == '[' {
		into = &document.Claims
	}
	if json.Unmarshal(raw, into) != nil || document.Claims == nil {
		return string(raw), nil, errors.New(`it has no array "claims"`)
	}
	return string(raw), document.Claims, nil
}
