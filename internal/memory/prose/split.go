package prose

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// MaxPassage bounds a passage, in characters. That is a paragraph: enough to be understood by
	// itself, and short enough that several fit into a prompt.
	MaxPassage = 600
	// minPassage keeps a heading with the paragraph that follows it.
	minPassage = 80
)

var (
	paragraphEnd = regexp.MustCompile(`\n[^\S\n]*\n`)
	// otherEnds are the places to cut a long paragraph, the best first.
	otherEnds = []*regexp.Regexp{
		regexp.MustCompile(`(\p{Ll}{2}|\p{Lu}{2}|[\p{Lo}\p{M}\p{N}%)])[.!?…؟।]+["'”’»)\]]*\s|[。！？]+[」』”）]*`), // of a sentence, not of "Dr." or "e.g."
		regexp.MustCompile(`\n`),
		regexp.MustCompile(`[\s，、；]`),
	}
)

// Split cuts a text into passages, at paragraphs where it can and else at sentences, lines or words.
func Split(text string) (passages []string) {
	for text = strings.TrimSpace(text); text != ""; {
		end := passageEnd(text)
		passages = append(passages, strings.TrimSpace(text[:end]))
		text = strings.TrimLeftFunc(text[end:], unicode.IsSpace)
	}
	return passages
}

func passageEnd(text string) int {
	least, most := offset(text, minPassage), offset(text, MaxPassage)
	if at := paragraphEnd.FindStringIndex(text[least:most]); at != nil {
		return least + at[0]
	}
	if most == len(text) {
		return most
	}
	for _, ends := range otherEnds {
		if all := ends.FindAllStringIndex(text[least:most], -1); all != nil {
			return least + all[len(all)-1][1]
		}
	}
	for end := most; end > least; end-- { // a mark stays with its letter
		if r, _ := utf8.DecodeRuneInString(text[end:]); utf8.RuneStart(text[end]) && !unicode.IsMark(r) {
			return end
		}
	}
	return most
}

// offset is where the first n characters of a text end.
func offset(text string, n int) int {
	for i := range text {
		n--
		if n < 0 {
			return i
		}
	}
	return len(text)
}
