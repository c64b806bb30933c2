package erasure

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/blockhash"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// subjectBlocks are those of an erased name. A NameHash would take C for C++, and ann/a/x for anna/x. A name
// with identifiers has one block for exactly those, and one for its spellings that have none.
func subjectBlocks(name string) []assertion.Block {
	loose := spelling.Loose(name)
	if ids := spelling.Identifiers(name); ids != "" {
		return []assertion.Block{blockhash.Of(assertion.BlockSubject, loose, ids), withoutIdentifiers(loose)}
	}
	return []assertion.Block{blockhash.Of(assertion.BlockSubject, loose)}
}

// withoutIdentifiers is the second block of a name with identifiers. Only it has a length, so that
// a report can count each name once.
func withoutIdentifiers(loose string) assertion.Block {
	b := blockhash.Of(assertion.BlockSubject, loose, "")
	b.Length = len(loose)
	return b
}

// blockSet says whether a block is among some.
type blockSet func(assertion.Block) bool

// compare reports whether a name is an erased one, or else whether only its identifiers tell it from one.
func (has blockSet) compare(name string) (same, lookalike bool) {
	loose, ids := spelling.Loose(name), spelling.Identifiers(name)
	if has(blockhash.Of(assertion.BlockSubject, loose)) || ids != "" && has(blockhash.Of(assertion.BlockSubject, loose, ids)) {
		return true, false
	}
	similar := has(withoutIdentifiers(loose))
	return similar && ids == "", similar && ids != ""
}

// maxStars is the most stars that a footnote is taken to have.
const maxStars = 5

// withOtherStars reports whether a name was erased with some number of stars at its end, which a NameHash ignores.
func (has blockSet) withOtherStars(name string) bool {
	name = strings.TrimRight(name, "*")
	for range maxStars {
		name += "*"
		if same, _ := has.compare(name); same {
			return true
		}
	}
	return false
}

// compound matches words that are joined by marks, as in an address.
var compound = regexp.MustCompile(`[\pL\pN]+(?:[-_.+@/:]+[\pL\pN]+)+`)

// withoutLookalikes takes out of a text what a NameMatcher would mistake for an erased identifier.
func (has blockSet) withoutLookalikes(text string, note func(string)) string {
	var kept strings.Builder
	done := 0
	for _, span := range compound.FindAllStringIndex(unicode15.ForRegexp(text), -1) {
		word := text[span[0]:span[1]]
		if _, lookalike := has.compare(word); lookalike {
			note(word)
			kept.WriteString(text[done:span[0]] + " ")
			done = span[1]
		}
	}
	return kept.String() + text[done:]
}

// valueBlock ignores the type of the value, and the spellings that an import may adopt, since the
// same file can be read either way.
func valueBlock(source assertion.Hash, subject, predicate string, value assertion.ObjectValue) assertion.Block {
	subject, predicate = spelling.Blocked(subject, predicate)
	return blockhash.Of(assertion.BlockValue, string(source[:]), subject, predicate, valueText(value))
}

// valueText is a value without its type.
func valueText(value assertion.ObjectValue) string {
	if number, ok := value.Number(); ok {
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	if entity, ok := value.Reference(); ok {
		return entity
	}
	return value.String()
}

func blockOf(c *assertion.Claim) assertion.Block {
	return valueBlock(c.SourceHash, c.Subject, c.Predicate, c.Object)
}

// blocksOf returns all that one part of an erasure blocks.
func blocksOf(e *assertion.Erasure) []assertion.Block {
	blocks, of := slices.Clone(e.Blocks), assertion.BlockName
	if slices.ContainsFunc(blocks, func(b assertion.Block) bool { return b.Of == assertion.BlockSubject }) {
		of = assertion.BlockMention
	}
	for _, name := range e.Names {
		blocks = append(blocks, assertion.Block{Of: of, Hash: name.Hash, Length: name.Length})
	}
	return blocks
}

// Origin is the record that some blocks come from: a part of an erasure, or a rejection.
type Origin struct {
	// Erasure is the id of the erasure, or "" if Rejected is the claim that a reviewer has rejected.
	Erasure    string
	Rejected   assertion.Hash
	By, Reason string
	Commit     assertion.Commit
	Blocks     []assertion.Block
}

// Copy returns a record that brings the blocks to another cluster, and erases nothing there.
func (o *Origin) Copy() *assertion.Erasure {
	e := &assertion.Erasure{Reason: "erased in the cluster that this data comes from", Blocks: o.Blocks}
	if o.Erasure == "" {
		e.Reason = "rejected in the cluster that this data comes from"
	}
	record, _ := e.MarshalBinary() // never fails
	sum := blake3.Sum256(record)
	e.ID = fmt.Sprintf("%s%x", assertion.CopyPrefix, sum[:8])
	return e
}

// Blocks are those that the erasures of one state have made. They never change, so they are safe
// for concurrent use.
type Blocks struct {
	// Parts is how many parts of erasures they were made from.
	Parts int
	// origins has every part with all its blocks, also the lifted ones.
	origins []Origin
	// inForce has the place among origins of the last part that has made a block, or lifted.
	inForce map[assertion.Block]int
	// prefixLengths are those of the blocked prefixes.
	prefixLengths map[int]bool
	// names has the blocks of the kind name, and mentions also those of the kind mention.
	names, mentions *assertion.NameMatcher
}

const lifted = -1

// NewBlocks works out the blocks from all parts of all erasures, in the order of the log.
func NewBlocks(parts []assertion.Recorded[*assertion.Erasure]) *Blocks {
	b := &Blocks{Parts: len(parts), inForce: map[assertion.Block]int{}, prefixLengths: map[int]bool{}}
	for i, part := range parts {
		made := blocksOf(part.Entry)
		b.origins = append(b.origins, Origin{Erasure: part.Entry.ID, By: part.Authority, Reason: part.Entry.Reason, Commit: part.Commit, Blocks: made})
		for _, block := range made {
			b.inForce[block] = i
		}
		for _, block := range part.Entry.Lifts {
			b.inForce[block] = lifted
		}
	}
	var names, mentions []assertion.NameHash
	for block, origin := range b.inForce {
		name := assertion.NameHash{Hash: block.Hash, Length: block.Length}
		switch {
		case origin == lifted:
		case block.Of == assertion.BlockPrefix:
			b.prefixLengths[block.Length] = true
		case block.Of == assertion.BlockName:
			names = append(names, name)
		case block.Of == assertion.BlockMention:
			mentions = append(mentions, name)
		}
	}
	b.names, b.mentions = assertion.NewNameMatcher(names...), assertion.NewNameMatcher(append(mentions, names...)...)
	return b
}

func (b *Blocks) has(block assertion.Block) bool {
	origin, known := b.inForce[block]
	return known && origin != lifted
}

// Mentions reports whether a text has a name that is blocked.
func (b *Blocks) Mentions(text string) bool { return b.mentions.Mentions(text) }

// cover reports whether a subject is blocked.
func (b *Blocks) cover(subject string) bool {
	if len(b.inForce) == 0 {
		return false
	}
	for n := range b.prefixLengths {
		if n <= len(subject) && b.has(blockhash.Prefix(subject[:n])) {
			return true
		}
	}
	return atOrBelow(subject, func(name string) bool {
		same, _ := blockSet(b.has).compare(name)
		return same || b.names.Is(name)
	})
}

// Lifting returns the blocks in force that some erasures have made last, and those of some names and prefixes.
func (b *Blocks) Lifting(erasures, subjects, prefixes []string) (blocks []assertion.Block) {
	for i, o := range b.origins {
		if slices.Contains(erasures, o.Erasure) {
			blocks = append(blocks, distinct(o.Blocks, func(block assertion.Block) bool { return b.inForce[block] == i })...)
		}
	}
	for _, subject := range subjects {
		name := assertion.HashName(subject)
		blocks = append(blocks, assertion.Block{Of: assertion.BlockName, Hash: name.Hash, Length: name.Length})
		blocks = append(blocks, b.ofName(subject)...)
	}
	for _, prefix := range prefixes {
		blocks = append(blocks, blockhash.Prefix(prefix))
		blocks = append(blocks, b.ofName(prefix+"*")...) // a name that ends in a star is written like a prefix
	}
	return distinct(blocks, b.has)
}

// ofName returns the blocks that the erasure of a name has made, if that name is blocked.
func (b *Blocks) ofName(subject string) []assertion.Block {
	own := subjectBlocks(subject)
	if !b.has(own[0]) {
		return nil
	}
	name := assertion.HashName(subject)
	return append(own, assertion.Block{Of: assertion.BlockMention, Hash: name.Hash, Length: name.Length})
}

// distinct returns the wanted blocks, each once.
func distinct(blocks []assertion.Block, wanted func(assertion.Block) bool) (kept []assertion.Block) {
	seen := map[assertion.Block]bool{}
	for _, block := range blocks {
		if !seen[block] && wanted(block) {
			seen[block], kept = true, append(kept, block)
		}
	}
	return kept
}

// Quarantine reads the claims that the content defence has held back; package index documents the methods.
type Quarantine interface {
	Reviews(state assertion.Review, after assertion.Position, limit int) (claims []*assertion.Claim, more bool, err error)
	ReviewsOf(claim assertion.Hash) ([]assertion.Recorded[*assertion.QuarantineReview], error)
}

// eachReviewed visits the claims in a state of review. A transition states no value, so it is left out.
func eachReviewed(view Quarantine, state assertion.Review, visit func(*assertion.Claim) error) error {
	for after := (assertion.Position{}); ; {
		claims, more, err := view.Reviews(state, after, page)
		for i := 0; i < len(claims) && err == nil; i++ {
			after = claims[i].Commit.Position
			if !claims[i].Transition() {
				err = visit(claims[i])
			}
		}
		if err != nil || !more || len(claims) == 0 {
			return err
		}
	}
}

// InForce returns the blocks of the erasures and of the rejections in a view, in the order of the log.
func (b *Blocks) InForce(view Quarantine) (origins []Origin, err error) {
	for i, o := range b.origins {
		o.Blocks = distinct(o.Blocks, func(block assertion.Block) bool { return b.inForce[block] == i })
		if len(o.Blocks) > 0 {
			origins = append(origins, o)
		}
	}
	err = eachReviewed(view, assertion.ReviewRejected, func(c *assertion.Claim) error {
		reviews, err := view.ReviewsOf(c.Hash)
		if n := len(reviews); n > 0 {
			last := reviews[n-1]
			origins = append(origins, Origin{Rejected: c.Hash, By: last.Entry.Reviewer, Reason: last.Entry.Reason, Commit: last.Commit, Blocks: []assertion.Block{blockOf(c)}})
		}
		return err
	})
	slices.SortFunc(origins, func(a, b Origin) int { return a.Commit.Compare(b.Commit.Position) })
	return origins, err
}

// Undecided returns a function that leaves of some copied blocks those on which nobody in this
// cluster has decided. An old copy must not bring back a block that was lifted here.
func (b *Blocks) Undecided(view Quarantine) (func([]assertion.Block) []assertion.Block, error) {
	reviewed := map[assertion.Block]bool{}
	note := func(c *assertion.Claim) error { reviewed[blockOf(c)] = true; return nil }
	return func(copied []assertion.Block) []assertion.Block {
		return distinct(copied, func(block assertion.Block) bool {
			_, known := b.inForce[block]
			return !known && !reviewed[block]
		})
	}, cmp.Or(eachReviewed(view, assertion.ReviewRejected, note), eachReviewed(view, assertion.ReviewApproved, note))
}
