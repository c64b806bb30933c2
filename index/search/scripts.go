package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/lang/ar"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// script is a way of writing in which a token is not simply a word.
type script int

const (
	spaced script = iota
	// cjk and thai have no spaces, so a token is a whole run of characters. Lao, Khmer and
	// Burmese count as thai.
	cjk
	thai
	// hangul and arabic attach particles to a word.
	hangul
	arabic
)

// commonScript knows without Unicode's tables the usual letters of some scripts, which normalising
// leaves as they are. It returns spaced for any other character.
func commonScript(r rune) script {
	switch {
	case '\u0627' <= r && r <= '\u064a':
		return arabic
	case '\u4e00' <= r && r <= '\u9fff':
		return cjk
	case '\uac00' <= r && r <= '\ud7a3':
		return hangul
	}
	return spaced
}

func scriptOf(r rune) script {
	switch {
	case r < '\u0600':
	case commonScript(r) != spaced:
		return commonScript(r)
	case unicode15.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana), r == 'ー':
		return cjk
	case unicode15.Is(unicode.Hangul, r):
		return hangul
	case unicode15.IsDigit(r):
	case unicode15.In(r, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar):
		return thai
	case unicode15.Is(unicode.Arabic, r), r == ar.Tatweel:
		return arabic
	}
	return spaced
}

func scriptOfToken(token string) script {
	first, _ := utf8.DecodeRuneInString(token)
	return scriptOf(first)
}

// gramSize is how many characters in a row stand for a word; 0 if the script has spaces.
// Thai is an alphabet, in which two letters say little.
func (s script) gramSize() int {
	switch s {
	case cjk:
		return 2
	case thai:
		return 3
	default:
		return 0
	}
}

// grams returns each n characters in a row, with their marks, or the whole of a shorter run.
// bleve's bigram filter knows neither Thai nor marks.
func grams(run string, n int) (all []string) {
	starts := make([]int, 0, 64)
	for i, r := range run {
		if i == 0 || commonScript(r) != spaced || !unicode15.IsMark(r) {
			starts = append(starts, i)
		}
	}
	if len(starts) <= n {
		return []string{run}
	}
	starts, all = append(starts, len(run)), make([]string, 0, len(starts))
	for i := range len(starts) - n {
		all = append(all, run[starts[i]:starts[i+n]])
	}
	return all
}

func lastCharacter(gram string) string {
	characters := grams(gram, 1)
	return characters[len(characters)-1]
}

func isKana(r rune) bool { return scriptOf(r) == cjk && !unicode15.Is(unicode.Han, r) }

// storedForms returns the stems under which a stored word is found, besides its own.
func storedForms(word string) (stems []string) {
	switch scriptOfToken(word) {
	case hangul: // any ending may follow two syllables, but one syllable begins too many words
		return distinct(append(withoutParticles(word), beginnings(word)...))
	case arabic:
		return arabicStems(word)
	default:
		return nil
	}
}

// askedForms returns the stems that a word of a query may stand for, besides its own.
func askedForms(word string) (stems []string) {
	switch scriptOfToken(word) {
	case hangul:
		return withoutParticles(word)
	case arabic:
		return arabicStems(word)
	default:
		return irregularStems[stem(word)]
	}
}

// maxSyllables bounds the beginnings of a Korean word.
const maxSyllables = 8

// beginnings returns those of two syllables or more, the longest first.
func beginnings(word string) (all []string) {
	syllables := []rune(word)
	for n := min(len(syllables)-1, maxSyllables); n >= 2; n-- {
		all = append(all, string(syllables[:n]))
	}
	return all
}

// Korean particles, and the commonest endings that make a verb of a noun. Some have one form
// after a consonant and another after a vowel, which keeps 사과 (apple) from being read as 사 + 과.
var (
	afterConsonant = strings.Fields("은 이 을 과 으로 이랑 이나 이라고 이에요 이야 이었다")
	afterVowel     = strings.Fields("는 가 를 와 랑 나 라고 예요 야 였다")
	afterEither    = strings.Fields(`의 에 에서 에게 에게서 한테 한테서 께 께서 로 도 만 들 부터 까지 처럼 보다 마다 밖에
		하고 이다 입니다 하다 한다 했다 하는 합니다 해요 했어요`)
	koreanParticles = slices.Concat(afterConsonant, afterVowel, afterEither)
)

// withoutParticles returns what is left of a Korean word after each particle that it may end in.
func withoutParticles(word string) (rests []string) {
	const finals = 28 // Unicode orders syllables by their final consonant, of which the first is none
	rests = []string{word}
	for i := 0; i < len(rests) && i < maxSyllables; i++ {
		for _, particle := range koreanParticles {
			rest, ok := strings.CutSuffix(rests[i], particle)
			if !ok || rest == "" || slices.Contains(rests, rest) {
				continue
			}
			last, _ := utf8.DecodeLastRuneInString(rest)
			misfits := afterVowel
			if (last-'가')%finals == 0 {
				misfits = afterConsonant
			}
			if !slices.Contains(misfits, particle) {
				rests = append(rests, rest)
			}
		}
	}
	return rests[1:]
}

// arabicStem is bleve's, which removes the article with what precedes it, and the endings of number and gender.
func arabicStem(word string) string {
	tokens := analysis.TokenStream{{Term: []byte(word)}}
	return string(ar.NewArabicStemmerFilter().Filter(ar.NewArabicNormalizeFilter().Filter(tokens))[0].Term)
}

// arabicStems adds what that stemmer leaves: a preposition without the article, and a possessive
// pronoun. Such letters may also belong to the word, so each reading has its stem.
func arabicStems(word string) (stems []string) {
	const shortest = 3
	readings := []string{word}
	try := func(rest string, cut bool) {
		if cut && utf8.RuneCountInString(rest) >= shortest {
			readings = append(readings, rest)
		}
	}
	for _, prefix := range []string{"و", "ف", "ب", "ل", "ك", "وب", "ول", "فب", "فل"} {
		try(strings.CutPrefix(word, prefix))
	}
	for _, reading := range slices.Clone(readings) {
		for _, pronoun := range []string{"ي", "ك", "ه", "ها", "نا", "كم", "هم", "هن", "هما"} {
			rest, cut := strings.CutSuffix(reading, pronoun)
			try(rest, cut)
			if base, feminine := strings.CutSuffix(rest, "ت"); feminine { // a pronoun turns ة into ت
				try(base+"ة", cut)
			}
		}
	}
	for _, reading := range readings {
		// Behind an article, a first letter و is kept as a part of the word.
		stems = append(stems, arabicStem(reading), arabicStem("ال"+reading))
	}
	own := stems[0]
	return slices.DeleteFunc(distinct(stems), func(s string) bool { return s == own })
}

// arabicStopWords are bleve's, folded as tokens are.
func arabicStopWords() (words []string) {
	for line := range strings.Lines(string(ar.ArabicStopWords)) {
		if !strings.HasPrefix(line, "#") {
			words = append(words, tokenize(line)...)
		}
	}
	return words
}

// irregularStems gives the stem of an English word those of its forms that no stemmer derives.
// Forms that are common words of their own, such as "left" and "rose", are not listed.
var irregularStems = func() map[string][]string {
	others := map[string][]string{}
	for _, group := range strings.Fields(`become,became begin,began,begun break,broke,broken bring,brought build,built
		buy,bought catch,caught choose,chose,chosen come,came draw,drew,drawn drink,drank,drunk drive,drove,driven
		eat,ate,eaten fall,fell,fallen feed,fed feel,felt fight,fought find,found fly,flew,flown forget,forgot,forgotten
		freeze,froze,frozen get,got,gotten give,gave,given go,goes,went,gone grow,grew,grown hear,heard hide,hid,hidden
		hold,held keep,kept lead,led lend,lent lose,lost make,made meet,met pay,paid ride,rode,ridden run,ran say,said
		see,saw,seen seek,sought sell,sold send,sent sing,sang,sung sit,sat sleep,slept speak,spoke,spoken spend,spent
		stand,stood steal,stole,stolen swim,swam take,took,taken teach,taught think,thought throw,threw,thrown
		understand,understood wake,woke wear,wore,worn win,won write,wrote,written
		child,children foot,feet man,men mouse,mice person,people tooth,teeth wife,wives woman,women`) {
		forms := strings.Split(group, ",")
		for _, form := range forms {
			for _, other := range forms {
				if other != form {
					others[stem(form)] = append(others[stem(form)], stem(other))
				}
			}
		}
	}
	return others
}()
