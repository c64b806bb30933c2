package console

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/presentation"
)

// hidden reports whether a character is invisible, or reorders the text around it.
// Joiners are not among them: Persian, Indic scripts and emoji need those.
func hidden(r rune) bool {
	switch r {
	case '\n', '\r', '\t':
		return false
	case '\u200b', '\u2060', '\ufeff', '\u2028', '\u2029':
		return true
	}
	const firstTag, lastTag = 0xe0000, 0xe007f
	return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || firstTag <= r && r <= lastTag
}

// excerpt spells out hidden characters, as in [U+202E], and cuts the result after about
// limit characters. Whoever checks a claim must see what a program would read.
func excerpt(limit int, text string) (shown string, cut bool) {
	var out strings.Builder
	for _, r := range text {
		if limit <= 0 {
			return out.String() + "…", true
		}
		if hidden(r) {
			n, _ := fmt.Fprintf(&out, "[%U]", r)
			limit -= n
			continue
		}
		out.WriteRune(r)
		limit--
	}
	return out.String(), false
}

func clip(limit int, text string) string {
	shown, _ := excerpt(limit, text)
	return shown
}

func visible(text string) string { return clip(math.MaxInt, text) }

// withHidden undoes visible in a text that a person has edited, for the hidden characters that the original has.
func withHidden(edited, original string) string {
	for _, r := range original {
		if !hidden(r) {
			continue
		}
		if spelled := visible(string(r)); strings.Contains(edited, spelled) && !strings.Contains(original, spelled) {
			edited = strings.ReplaceAll(edited, spelled, string(r))
		}
	}
	return edited
}

// words makes the name of a predicate read as prose.
func words(name string) string {
	return cmp.Or(strings.TrimSpace(strings.ReplaceAll(name, "_", " ")), name)
}

// sentence gives a message of the API a capital and a full stop.
func sentence(text string) string {
	if text == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}

// fullStop ends a sentence whose last words are text, which may have one already.
func fullStop(text string) string {
	if strings.HasSuffix(text, ".") {
		return ""
	}
	return "."
}

func day(unix uint64) string { return time.Unix(int64(unix), 0).UTC().Format("2 Jan 2006") }

func moment(unix uint64) string {
	return time.Unix(int64(unix), 0).UTC().Format("2 Jan 2006, 15:04:05 UTC")
}

// bound is a day if it is at midnight, and otherwise a moment.
func bound(unix uint64) string { return strings.TrimSuffix(moment(unix), ", 00:00:00 UTC") }

// percent keeps the number and its sign on one line.
func percent(share float64) string {
	return strings.ReplaceAll(presentation.Percent(share), " ", "\u00a0")
}

func fixed(n float64) string { return strconv.FormatFloat(n, 'f', 2, 64) }

// count writes an integer of any type with its noun: "1 claim", "1,200 claims".
func count(n any, noun string) string {
	if text := presentation.Digits(n); text != "1" {
		return text + " " + noun + "s"
	}
	return "1 " + noun
}

// webLink returns a text if it is the address of a web page, else "".
func webLink(text string) string {
	if u, err := url.Parse(text); err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == "http") {
		return text
	}
	return ""
}

var findingTexts = map[string]string{
	"low_quality":       "The text is of low quality",
	"near_copy":         "Its author has repeated it many times",
	"overconfident":     "More confident than its author is trusted",
	"pattern":           "The text matches a blocked pattern",
	"prompt_injection":  "The text tries to instruct its reader",
	"sensitive_wording": "The text mentions a secret or gives an order",
}

func findingText(f assertion.Finding) string { return cmp.Or(findingTexts[f.Code], f.String()) }

func first[T any](n int, all []T) []T { return all[:min(n, len(all))] }
