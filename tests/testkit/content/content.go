package content

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
)

// Kind is a kind of text.
type Kind struct {
	Name  string
	piece func(maker) string
}

// Kinds returns all kinds. The first is plain words.
func Kinds() []Kind {
	return []Kind{
		{"plain", maker.word},
		{"web", func(m maker) string {
			return fmt.Sprintf("https://www.example.org/resource/%s_%s?id=%d", m.word(), m.word(), m.IntN(1e5))
		}},
		{"email", func(m maker) string { return fmt.Sprintf("%s.%s@%s.com", m.word(), m.word(), m.word()) }},
		{"uuid", func(m maker) string {
			return fmt.Sprintf("%x-%x-%x-%x-%x", m.bytes(4), m.bytes(2), m.bytes(2), m.bytes(2), m.bytes(6))
		}},
		{"path", func(m maker) string {
			return fmt.Sprintf("/usr/share/%s/tools/%s_%d.txt", m.word(), m.word(), m.IntN(100))
		}},
		{"code", maker.code},
		{"chinese", func(m maker) string {
			return m.between('一', '一'+3000, 6+m.IntN(8)) + "，用户" + m.between('一', '一'+3000, 4) + "。"
		}},
		{"doi", func(m maker) string {
			return fmt.Sprintf("10.%d/j.%s.2024.%d", 1000+m.IntN(9000), m.word(), m.IntN(1e6))
		}},
		{"hash", func(m maker) string { return fmt.Sprintf("%x", m.bytes(32)) }},
		{"base64", func(m maker) string { return base64.StdEncoding.EncodeToString(m.bytes(150)) }},
		{"json", func(m maker) string {
			return fmt.Sprintf(`{"%s": %d, "role": "%s", "tags": ["%s"]}`, m.word(), m.IntN(1e4), m.word(), m.word())
		}},
		{"cyrillic", func(m maker) string { return m.syllables("бдйклмнрст", "аеиоу") }},
		{"arabic", func(m maker) string { return m.syllables("بتجحدرسشعفقكلمن", "اويهأ") }},
		{"hindi", func(m maker) string {
			if m.IntN(30) == 0 {
				return "बड\u093cा" // this dot joins some letters, unlike the other marks
			}
			return m.syllables("कगतदनपमरलसह", "ािीुेो्")
		}},
		{"korean", func(m maker) string { return m.between('가', '가'+2000, 2+m.IntN(3)) }},
		{"accents", func(m maker) string { return m.syllables("bdklmnrstčñ", "aeiouéèöå") }},
		{"emoji", func(m maker) string { return m.word() + " " + m.between('😀', '🙀', 1) }},
	}
}

// Text returns a text that has so many bytes, or up to four fewer so as to end with a whole character.
func (k Kind) Text(r *rand.Rand, bytes int) string {
	var b strings.Builder
	for b.Len() < bytes {
		b.WriteString(k.piece(maker{r}) + " ")
	}
	return strings.TrimSpace(strings.ToValidUTF8(b.String()[:bytes], ""))
}

type maker struct{ *rand.Rand }

func (m maker) word() string { return m.syllables("bdklmnrst", "aeiou") }

func (m maker) syllables(consonants, vowels string) string {
	var word []rune
	c, v := []rune(consonants), []rune(vowels)
	for range 2 + m.IntN(3) {
		word = append(word, c[m.IntN(len(c))], v[m.IntN(len(v))])
	}
	return string(word)
}

func (m maker) between(low, high rune, n int) string {
	text := make([]rune, n)
	for i := range text {
		text[i] = low + m.Int32N(high-low)
	}
	return string(text)
}

func (m maker) bytes(n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(m.Uint32())
	}
	return b
}

func (m maker) code() string {
	lines := []string{
		"if (%s != null) { return %s.get(i); }",
		`function %s(user) { call(%s, "role"); }`,
		"for (int i = 0; i < %s.length; i++) print(%sRules[i]);",
		"response = client.post(%s, password=%s) # skip if it is empty",
	}
	return fmt.Sprintf(lines[m.IntN(len(lines))], m.word(), m.word())
}
