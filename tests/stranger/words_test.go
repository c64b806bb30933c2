package stranger

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	porter "github.com/blevesearch/go-porterstemmer"
	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/internal/spelling"
)

var (
	wordPattern = regexp.MustCompile(`\d+(\.\d+)?|\p{Lu}?\p{Ll}+|\pL+`)
	accents     = regexp.MustCompile(`\p{Mn}`)
	stopWords   = strings.Fields(`a about all also among an and any are as at be been both but by can currently did do does for from
		had has have how i in is it its list many me much not now of on one ones or our s that the their them there they this
		those to us was we were what when where whether which who whom whose why will with`)
)

// words splits text at separators and changes of case, and drops accents and stop words.
func words(text string) []string {
	all := wordPattern.FindAllString(accents.ReplaceAllString(norm.NFD.String(text), ""), -1)
	return slices.DeleteFunc(all, func(word string) bool { return slices.Contains(stopWords, strings.ToLower(word)) })
}

// alike reports whether two words differ only by case, ending or a typo.
func alike(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	if a == b || unicode.IsDigit(rune(a[0])) {
		return a == b
	}
	short, long := porter.StemString(a), porter.StemString(b)
	if len(short) > len(long) {
		short, long = long, short
	}
	if len(short) >= 3 && len(long)-len(short) < len(short) && strings.HasPrefix(long, short) {
		return true
	}
	return spelling.Typo(a, b)
}

// without returns those of some that are like none of others.
func without(some, others []string) []string {
	return slices.DeleteFunc(slices.Clone(some), func(word string) bool {
		return slices.ContainsFunc(others, func(other string) bool { return alike(word, other) })
	})
}

// shared counts those of some that are like one of others.
func shared(some, others []string) int { return len(some) - len(without(some, others)) }

// mentions reports whether all words of a name are among those asked.
func mentions(asked []string, name string) bool {
	return len(words(name)) > 0 && len(without(words(name), asked)) == 0
}

// proper reports whether a word looks like part of a name.
func proper(word string) bool { return !unicode.IsLower([]rune(word)[0]) }

// best returns the first item with the highest score, if that is positive.
func best[T any](items []T, score func(T) int) (winner T, found bool) {
	highest := 0
	for _, item := range items {
		if s := score(item); s > highest {
			winner, highest = item, s
		}
	}
	return winner, highest > 0
}
