package erasure

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// names are those of whoever is erased.
type names struct {
	hashes []assertion.NameHash
	// blocks has those of each of the hashes, as far as they are known.
	blocks []assertion.Block
	// words are those of the names, without a namespace such as person:.
	words []assertion.NameHash
	// blocked has the blocks of the names, as far as they are known. onlyHashes says that the names are not.
	blocked    blockSet
	onlyHashes bool
	// inTexts finds the names unless they are part of a subject that stays. anywhere always does.
	inTexts, anywhere *assertion.NameMatcher
	// bare finds the last segments of names such as person:jane_doe. They count only in the
	// person's own sources, because a name such as jane_doe:home_address ends in common words.
	bare map[string]*assertion.NameMatcher
}

// withAliases returns subjects and every name that aliases join with one of them. It gives the subjects
// the prefix of a team, and follows no alias out of that.
func withAliases(aliases []assertion.Recorded[*assertion.Alias], subjects []string, team string) []string {
	joined := map[string][][2]string{}
	for _, alias := range aliases {
		a, b := alias.Entry.Name, alias.Entry.Canonical
		joined[spelling.Loose(a)] = append(joined[spelling.Loose(a)], [2]string{a, b})
		joined[spelling.Loose(b)] = append(joined[spelling.Loose(b)], [2]string{b, a})
	}
	var all, queue []string
	for _, subject := range subjects {
		queue = append(queue, team+strings.TrimPrefix(subject, team))
	}
	seen := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; !seen[name] { // spellings of a short name may differ in their hashes
			seen[name] = true
			all = append(all, name)
			for _, pair := range joined[spelling.Loose(name)] {
				if same, _ := setOf(subjectBlocks(name)).compare(pair[0]); same && strings.HasPrefix(pair[1], team) {
					queue = append(queue, pair[1])
				}
			}
		}
	}
	return all
}

func newNames(subjects []string) *names {
	n := &names{bare: map[string]*assertion.NameMatcher{}}
	for _, name := range subjects {
		n.hashes, n.blocks = append(n.hashes, assertion.HashName(name)), append(n.blocks, subjectBlocks(name)...)
		last := name[strings.LastIndexAny(name, ":/")+1:]
		n.words = append(n.words, assertion.HashWords(last)...)
		if last != name && last != "" {
			n.words = append(n.words, assertion.HashName(last))
		}
		if last != name {
			n.bare[last] = assertion.NewNameMatcher(assertion.HashName(last))
		}
	}
	n.blocked = setOf(n.blocks)
	return n
}

func (n *names) makeMatchers() {
	n.inTexts = assertion.NewNameMatcher(n.hashes...)
	n.anywhere = assertion.NewNameMatcher(n.hashes...)
}

// areIn reports whether a text mentions one of the names. keep hears of the identifiers that only look like one.
func (n *names) areIn(text string, keep func(lookalike string)) bool {
	return n.inTexts.Mentions(text) && n.inTexts.Mentions(n.blocked.withoutLookalikes(text, keep))
}

func setOf(blocks []assertion.Block) blockSet {
	set := map[assertion.Block]bool{}
	for _, block := range blocks {
		set[block] = true
	}
	return func(block assertion.Block) bool { return set[block] }
}

// cover reports whether a subject is one of the names, or below one as a:b and a/b are below a.
func (n *names) cover(subject string) bool {
	return len(n.hashes) > 0 && atOrBelow(subject, func(name string) bool {
		same, lookalike := n.blocked.compare(name)
		return same || n.onlyHashes && !lookalike && n.anywhere.Is(name) && !n.blocked.withOtherStars(name)
	})
}

// isPerson reports whether an actor is the address of a person with one of the names.
func (n *names) isPerson(actor string) bool {
	if !n.inTexts.MentionsPerson(actor) {
		return false
	}
	_, lookalike := n.blocked.compare(actor)
	return !lookalike
}

func atOrBelow(key string, isName func(string) bool) bool {
	for i := range len(key) {
		if (key[i] == '/' || key[i] == ':' && !strings.HasPrefix(key[i:], "://")) && isName(key[:i]) {
			return true
		}
	}
	return isName(key)
}
